// A person teaches a probe in the browser, skips a pair and takes a label back. The run is killed in the middle, and resumed.
// The person ends the labelling early, and tries the model.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { browser, faults, follow, look, page, press } from "./look.mjs";

let labels = 2;
writeFileSync("probed.yaml", `
name: probed
revision: 4
data: {world_pairs: 100}
model: {path: "${process.argv[2]}", dialogue_template: world}
sampling: {temperature: 1.5, max_new_tokens: 20}
judge: {form: probe, probe: {pairs: 0}}
stages:
  - {name: Taught, method: self-judge, steps: 4, prompts: 8, samples: 4, learning_rate: 1e-2, adapter: {r: 4}, stop_on_drift: false}
evaluation: {baseline: start, prompts: 4}
`);

let run;
async function start(...words) {
  run = spawn(process.env.SELFJUDGE, words, { stdio: ["ignore", "pipe", "inherit"] });
  let said = "";
  const address = await new Promise((resolve, reject) => {
    run.stdout.on("data", text => (said += text).match(/http\S+\/label\S*(?=\s)/)?.forEach(resolve));
    run.on("exit", () => reject(new Error(said)));
  });
  while (!(await page.goto(address)).ok()) await page.waitForTimeout(200);
}

async function pick(key, counted) {
  const id = await page.locator("[data-question]").getAttribute("data-question");
  await page.keyboard.press(key);
  await page.locator(`[data-question="${id}"]`).waitFor({ state: "detached" });
  await page.getByText(`${counted} of ${labels} pairs labelled`).waitFor();
  return id;
}

try {
  await start("train", "probed.yaml", "--teacher", "me", "--labels", `${labels}`, "--out", "probed", "--port", "0");
  const port = new URL(page.url()).port;
  await page.getByLabel("Pick the answer that is more").pressSequentially("stunning\n");
  await pick("s", 0);
  await pick("t", 1);
  const failed = once(run, "exit");
  await pick("t", 2);
  await page.getByText("All your labels are ties").waitFor();
  assert.deepEqual(await failed, [1, null]);
  assert.ok(!existsSync("probed/metrics.jsonl") || readFileSync("probed/metrics.jsonl", "utf8") === "");

  labels = 14;
  await start("resume", "probed", "--labels", `${labels}`, "--port", port);
  assert.equal(await page.locator("#style").inputValue(), "stunning");
  let last;
  for (let done = 3; done <= 9; done++) last = await pick("ArrowLeft", done);
  await page.getByText(/now agrees with you on \d+ % of 7 pairs/).waitFor();
  await pick("u", 8);
  await page.getByText(/% of 6 pairs/).waitFor();
  await look("probe", ".answer");

  run.kill("SIGKILL");
  await once(run, "exit");
  await start("resume", "probed", "--port", port);
  assert.equal(new URL(page.url()).port, port);
  // The page stands still, as a second tab would, and its second pick comes too late.
  await page.uncheck("#live");
  const right = await page.locator(".answer").last().getAttribute("data-post");
  assert.ok(right.includes(encodeURIComponent(last)));
  await fetch(new URL(right, page.url()), { method: "POST", headers: { "X-Requested-With": "test" } });
  await page.keyboard.press("ArrowLeft");
  await page.getByText("That was not taken").waitFor();
  await page.reload();
  await pick("ArrowRight", 10);
  await page.keyboard.press("n");

  const answered = id => page.locator(`#${id}[aria-busy=false]:not(.alarm)`).textContent();
  await press(/^Answer$/);
  assert.notEqual(await answered("after"), "");
  await page.getByRole("slider").fill("0");
  assert.equal(await answered("after"), await answered("before"));
  await page.getByRole("slider").fill("2");
  const generate = ["generate", await page.getByRole("textbox").inputValue(), "--model", "probed", "--strength", "2", "--seed", "1"];
  assert.equal((await answered("after")).trim(), `${execFileSync(process.env.SELFJUDGE, generate)}`.trim() || "(empty)");
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.getByRole("button", { name: "Copy" }).last().click();
  await page.getByText("Copied").waitFor();
  assert.match(await page.evaluate(() => navigator.clipboard.readText()), /^selfjudge serve --model \S+probed --strength 2$/);
  const [download] = await Promise.all([page.waitForEvent("download"), follow("Download your 8 picks")]);
  assert.equal(readFileSync(await download.path(), "utf8").trimEnd().split("\n").length, 8);

  // A second tab keeps the program up while this one stands still.
  const other = await browser.newPage();
  await other.goto(page.url());
  await look("probe-end", "[data-final]");
  await follow("Back to the job");
  await page.getByText("learned 10 labels").waitFor();
  const ended = once(run, "exit");
  run.kill();
  assert.deepEqual(await ended, [0, null]);
  assert.equal(JSON.parse(readFileSync("probed/adapter/probe.json")).preference.pairs, 8);
  assert.deepEqual(faults, []);
} finally {
  run?.kill();
  await browser.close();
}
