// A person teaches a run in the browser. Its silo is killed in the middle, and every label is still learned exactly once.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { promisify } from "node:util";
import { browser, faults, look, page } from "./look.mjs";

const selfjudge = async (...words) => (await promisify(execFile)(process.env.SELFJUDGE, words)).stdout;
const rows = file => readFileSync(file, "utf8").trimEnd().split("\n").map(line => JSON.parse(line));
const keys = ["ArrowLeft", "ArrowRight", "t", "ArrowLeft", "s", "ArrowRight", "ArrowLeft", "ArrowLeft", "ArrowRight", "ArrowLeft", "ArrowRight", "ArrowLeft"];
writeFileSync("taught.yaml", `
name: taught
revision: 3
data: {world_pairs: 100}
model: {path: "${process.argv[2]}", dialogue_template: world}
sampling: {temperature: 1.5, max_new_tokens: 20}
judge: {gate_pairs: 0}
stages:
  - {name: Taught, method: self-judge, steps: 7, prompts: 8, samples: 4, learning_rate: 1e-4, checkpoint_every: 2, stop_on_drift: false}
`);

try {
  const address = (await selfjudge("cluster", "up", "--silos", "1", "--detach", "--port", "0")).match(/browser: +(\S+)/)[1];
  await selfjudge("train", "taught.yaml", "--teacher", "me", "--labels", `${keys.length}`, "--cluster", "local", "--detach", "--out", "taught");
  await page.goto(new URL("/runs/taught", address).href);
  await page.getByText("waiting for labels").first().waitFor();
  await page.getByText("Label pairs").click();
  const picked = [];
  for (const [done, key] of keys.entries()) {
    await page.getByText(`${done} of ${keys.length} pairs labelled`).waitFor();
    if (done === 7) {
      const { silos } = JSON.parse(readFileSync(`${process.env.XDG_STATE_HOME}/selfjudge/cluster/cluster.json`));
      process.kill(silos[0].process_id, "SIGKILL");
      await page.locator("#notice:has-text('connection is lost')").waitFor();
      await page.locator("#notice:has-text('connection is lost')").waitFor({ state: "detached", timeout: 120000 });
    }
    await page.locator("[data-question]").waitFor({ timeout: 120000 });
    if (done === 11) {
      await look("label", ".answer");
      await page.check("#live");
    }
    const [left, right] = await page.locator(".answer .said").allTextContents();
    if (key.startsWith("Arrow")) picked.push(key === "ArrowLeft" ? [left, right] : [right, left]);
    await page.keyboard.press(key);
  }
  await page.getByText("The run is completed").waitFor({ timeout: 120000 });

  await page.getByRole("textbox").fill("where does the dog live ?");
  await page.getByRole("button", { name: "Answer" }).click();
  for (const id of ["before", "after"]) assert.doesNotMatch(await page.locator(`#${id}[aria-busy=false]`).textContent(), /^No answer/);
  assert.equal(await page.getByRole("slider").count(), 0);
  const result = JSON.parse(readFileSync("taught/result.json"));
  assert.equal(result.interruptions.length, 1);
  assert.equal(result.teaching.labels, keys.length);
  assert.equal(rows("taught/questions.jsonl").length, keys.length);
  assert.equal(rows("taught/metrics.jsonl").reduce((sum, row) => sum + row["teacher/new_labels"], 0), keys.length);
  await selfjudge("data", "export", "taught", "--plain", "--out", "labelled.jsonl");
  assert.deepEqual(rows("labelled.jsonl").map(row => [row.chosen, row.rejected].map(text => text.trim() || "(empty)")),
    picked.map(pair => pair.map(text => text.trim())));
  assert.deepEqual(faults, []);
} finally {
  await selfjudge("cluster", "down");
  await browser.close();
}
