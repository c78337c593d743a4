// A person teaches a probe in the browser, skips a pair and takes a label back. The run is killed in the middle, and resumed.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { browser, faults, look, page } from "./look.mjs";

const labels = 12;
writeFileSync("probed.yaml", `
name: probed
revision: 4
data: {world_pairs: 100}
model: {path: "${process.argv[2]}", dialogue_template: world}
sampling: {temperature: 1.5, max_new_tokens: 20}
judge: {form: probe, probe: {pairs: 0}}
stages:
  - {name: Taught, method: self-judge, steps: 4, prompts: 8, samples: 4, learning_rate: 1e-4, stop_on_drift: false}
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
  await pick("s", 0);
  let last;
  for (let done = 1; done <= 7; done++) last = await pick("ArrowLeft", done);
  await page.getByText(/now agrees with you on \d+ % of 7 pairs/).waitFor();
  await pick("u", 6);
  await page.getByText(/% of 6 pairs/).waitFor();
  await look("probe", ".answer");
  run.kill("SIGKILL");
  await once(run, "exit");

  await start("resume", "probed");
  assert.equal(await pick("ArrowRight", 7), last);
  for (let done = 8; done <= labels; done++) await pick("ArrowRight", done);
  await look("probe-end", "[data-final]");
  assert.equal(JSON.parse(readFileSync("probed/result.json")).teaching.labels, labels);
  assert.equal(JSON.parse(readFileSync("probed/final/probe.json")).preference.pairs, labels);
  assert.deepEqual(faults, []);
} finally {
  run?.kill();
  await browser.close();
}
