import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { cpSync, existsSync } from "node:fs";
import { browser, faults, follow, look, page, press } from "./look.mjs";

const { SELFJUDGE, PICTURES } = process.env;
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
  await look("cluster-run", ".silo h2:has-text('embedded')");
  assert.match(await page.innerText(".flow"), /Trainer.*Policy version/s);
  await follow("Jobs");
  await look("jobs", ".state:has-text('Running')");
  await follow("going");
  await press("Cancel");
  await page.getByText("selfjudge resume").waitFor();

  const past = await start("pages at", "ui");
  await page.goto(past);
  for (const run of ["done", "going"]) await page.getByLabel(`Compare ${run}`).check();
  await press("Compare");
  await look("compare", ".legend :text('going')");
  assert.match(await page.innerText("table"), /stages\.Self-Judge\.steps\s+(8\s+100000|100000\s+8)/);

  // A run is found by the name that the console prints, too.
  await page.goto(new URL("/runs/done", past).href);
  await look("result", ".headline:has-text('win rate')");
  const api = page.url().replace("/runs/", "/api/runs/");

  // Without smoothing, a chart shows under the pointer what the run logged.
  await follow("Curves");
  await page.getByLabel("Smoothing").fill("0");
  const chart = page.locator(".chart", { hasText: "Loss on responses" });
  await chart.locator(".plot").hover({ position: { x: 1, y: 50 } });
  const [{ values }] = await (await fetch(`${api}/metrics`)).json();
  assert.equal(await chart.locator(".cursor b").textContent(), "step 1");
  assert.ok(Math.abs((await chart.locator(".legend b").textContent()) - values["loss/response"]) < 0.01);

  await follow("Samples");
  await follow("Search all samples");
  await look("samples", ".card");

  // Somebody who agrees on the first ten pairs, and not on the next two.
  const triplets = [];
  for (let i = 0, some; (some = await (await fetch(`${api}/triplets?page=${i}`)).json()).length; i++) triplets.push(...some);
  await follow("Back to the job");
  await follow("Judge");
  await follow("Test the judge yourself");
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

  cpSync("done", "kept/model", { recursive: true }); // for the cluster's batch

  // A person asks the run's model, and gets the sample that won.
  await page.goto(await start("try them at", "serve", "--model", "done"));
  await page.locator("option").waitFor({ state: "attached" });
  await page.getByLabel("Your message").fill(triplets[0].prompt.at(-1).content + " <img src=x onerror=alert(1)>");
  await press("Ask");
  await look("play", "h2:text('The answer is sample')");
  const winner = Number((await page.innerText("h2")).split(" ").at(-1));
  assert.equal(await page.textContent("#answer"), await page.locator("#drawn .said").nth(winner).textContent());
  assert.equal(await page.locator("#bracket .score").count(), 3);

  await page.goto(past);
  await page.getByLabel("More for done").click();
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
