import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import axe from "axe-core";
import { chromium } from "playwright-core";

const { SELFJUDGE, PICTURES, CHROMIUM } = process.env;
const programs = [];

// Starts a console, and gives the address in the first line that begins so.
function start(line, ...words) {
  const program = spawn(SELFJUDGE, [...words, ...(words[0] === "serve" ? ["--listen", "127.0.0.1:0"] : ["--port", "0"])], { stdio: ["ignore", "pipe", "inherit"] });
  programs.push(program);
  let said = "";
  return new Promise((resolve, reject) => {
    program.on("exit", () => reject(new Error(said)));
    program.stdout.on("data", text => {
      const found = (said += text).match(`${line} (http\\S+)\\s`);
      if (found) resolve(found[1]);
    });
  });
}

const train = (line, out, steps) => start(line, "train", "smoke", "--keep", "--out", out, ...[
  "data.world_pairs=2000", "stages.JSFT.steps=30", `stages.Self-Judge.steps=${steps}`, "stages.Self-Judge.prompts=8",
  "stages.Self-Judge.samples=4", "stages.Self-Judge.learning_rate=1e-6", "evaluation.prompts=20", "judge.held_out_pairs=20",
].flatMap(setting => ["--set", setting]));

const browser = await chromium.launch({ executablePath: CHROMIUM });
const page = await browser.newPage();
const faults = [];
page.setDefaultTimeout(120_000);
page.on("pageerror", error => faults.push(error.message));
page.on("dialog", dialog => (dialog.type() === "alert" && faults.push(dialog.message()), dialog.accept()));
const follow = name => page.getByRole("link", { name, exact: true }).click();
const press = name => page.getByRole("button", { name }).click();

async function look(name, awaited) {
  await page.locator(awaited).first().waitFor();
  await page.waitForLoadState();
  if (await page.locator("#live").count()) await page.uncheck("#live");
  await page.evaluate(axe.source);
  for (const [width, colorScheme] of [[390, "dark"], [390, "light"], [1400, "dark"], [1400, "light"]]) {
    await page.setViewportSize({ width, height: 1100 });
    await page.emulateMedia({ colorScheme });
    const { violations } = await page.evaluate(() => window.axe.run());
    faults.push(...violations.map(v => `${name}, ${width}: ${v.id}: ${v.nodes[0].html.slice(0, 150)}`));
    if (await page.evaluate(() => document.documentElement.scrollWidth > innerWidth)) faults.push(`${name} is wider than ${width}`);
    await page.screenshot({ path: `${PICTURES}/${name}-${width}-${colorScheme}.png` });
  }
}

try {
  await train("pages at", "done", 8);
  const address = await train("watch it at", "going", 100_000);

  // Two clicks lead from the printed address to a bracket, which goes on by itself.
  await page.goto(address);
  await follow("going");
  await look("run", "a.line");
  await page.locator("a.line").first().click();
  const step = await page.getByText("in the batch").textContent();
  await page.getByText(step).waitFor({ state: "detached" });
  await look("bracket", ".matches td");
  await follow("Cluster");
  await look("cluster", "td:text('embedded')");
  await follow("All runs");
  await look("list", "td:text('running')");
  await follow("going");
  await press("Cancel");
  await page.getByText("selfjudge resume").waitFor();

  const past = await start("pages at", "ui");
  await page.goto(past);
  for (const run of ["done", "going"]) await page.getByLabel(`Compare ${run}`).check();
  await press("Compare");
  await look("compare", "figcaption :text('going')");
  await follow("All runs");
  await follow("done");
  await look("result", ".headline:has-text('win rate')");
  const api = page.url().replace("/runs/", "/api/runs/");
  await follow("Samples");
  await look("samples", ".card");

  // Somebody who agrees on the first ten pairs, and not on the next two.
  const triplets = [];
  for (let i = 0, some; (some = await (await fetch(`${api}/triplets?page=${i}`)).json()).length; i++) triplets.push(...some);
  await follow("Test the judge");
  for (let i = 0; i < 12; i++) {
    const pair = page.locator("fieldset").nth(i), prompt = await pair.locator("legend").textContent();
    const texts = await pair.locator("span").allTextContents();
    const shown = turns => turns.at(-1).content || "(empty)";
    const isFirst = triplets.some(t => shown(t.prompt) === prompt && shown(t.chosen) === texts[0] && shown(t.rejected) === texts[1]);
    await pair.locator("input").nth(isFirst === i < 10 ? 0 : 1).check();
  }
  await press("Compare with the judge");
  await look("judge", ".headline");
  assert.match(await page.innerText(".headline"), /10 of 12 pairs: 83 % \(55–95\)/);

  await page.goto(`file://${process.cwd()}/done/report.html`);
  await look("report", ".headline");
  await page.getByText("Self-Judge: 32 prompts with 128 samples").click();
  await page.locator(".stored summary").last().click();
  await page.locator(".stored .card").last().scrollIntoViewIfNeeded();
  await look("stored", ".stored[open] .matches td");
  await page.pdf({ path: `${PICTURES}/report.pdf` });

  // A person asks the run's model, and gets the sample that won.
  await page.goto(await start("try them at", "serve", "--model", "done"));
  await page.locator("option").waitFor({ state: "attached" });
  await page.getByLabel("Your message").fill(triplets[0].prompt.at(-1).content + " <img src=x onerror=alert(1)>");
  await press("Ask");
  await look("play", "h2:text('The answer is sample')");
  const winner = Number((await page.innerText("h2")).split(" ").at(-1));
  assert.equal(await page.textContent("#answer"), await page.locator("#drawn .said").nth(winner - 1).textContent());
  assert.equal(await page.locator("#bracket .score").count(), 3);

  await page.goto(past);
  await Promise.all([page.waitForResponse(/prune$/), press("Prune done")]);
  assert.ok(existsSync("done/report.html") && !existsSync("done/checkpoints"));
  await press("Delete done");
  await page.getByLabel("Compare done").waitFor({ state: "detached" });
  assert.ok(!existsSync("done"));
  assert.deepEqual(faults, []);
} finally {
  programs.forEach(program => program.kill("SIGKILL"));
  await browser.close();
}
