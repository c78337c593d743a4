// A batch from the page teaches a run, and one of its prompts is followed to the trainer. It takes a finished run.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { promisify } from "node:util";
import { browser, faults, follow, look, page, press } from "./look.mjs";

const selfjudge = async (...words) => (await promisify(execFile)(process.env.SELFJUDGE, words)).stdout;
const prompts = ["dog", "bear", "fox", "cat", "<b>owl</b>"].map(animal => `where does the ${animal} live ?`).join("\n");
writeFileSync("monday.txt", prompts);

try {
  const address = (await selfjudge("cluster", "up", "--silos", "1", "--detach", "--port", "0")).match(/browser: +(\S+)/)[1];
  await selfjudge("submit", "monday.txt", "--model", process.argv[2], "--learn", "monday", "--detach");
  await page.goto(new URL("/batches/new?learn", address).href);
  await page.locator("textarea").fill(prompts);
  await page.locator("[name=model]").selectOption({ label: "monday" });
  await page.getByLabel("Samples").fill("8");
  await page.getByLabel("New run").fill("../tuesday");
  await press("Submit");
  await look("learn-form", "output:has-text('leave out slashes')");
  await page.getByLabel("New run").fill("tuesday");
  await press("Submit");
  await look("learned", "#lineage td:has-text('tuesday')");
  await page.getByText("5 of 5 prompts").waitFor();

  const download = async what => (await (await fetch(`${page.url()}/${what}`)).text()).trim().split("\n").map(JSON.parse);
  const answers = (await download("results")).map(row => row.answer.trim());
  assert.equal(answers.length, 5);
  const pairs = await download("pairs");
  assert.ok(pairs.length > 0);
  for (const pair of pairs) assert.ok(answers.includes(pair.chosen[0].content.trim()));

  await follow("Follow a prompt");
  await look("learned-prompts", "#answers");
  await page.getByLabel("Search").fill("OWL");
  await page.keyboard.press("Enter");
  await page.getByText("0: where").waitFor({ state: "detached" });
  await follow("4: where does the <b>owl</b> live ?");
  await look("learned-prompt", `#timeline :text("Trainer's step 1")`);
  assert.match(await page.locator("#triplets").innerText(), /version 0 wrote the samples.*version 1\./);
  assert.deepEqual(faults, []);
} finally {
  await selfjudge("cluster", "down");
  await browser.close();
}
