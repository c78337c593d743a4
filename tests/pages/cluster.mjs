// Three commands give a cluster, a batch on it and a browser on its grains. A model host is killed in the middle.
// It takes a model and a number of prompts.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { promisify } from "node:util";
import { browser, faults, follow, look, page, press } from "./look.mjs";

const [model, count, ...options] = process.argv.slice(2);
const selfjudge = async (...words) => (await promisify(execFile)(process.env.SELFJUDGE, words)).stdout;
const silos = () => JSON.parse(readFileSync(`${process.env.XDG_STATE_HOME}/selfjudge/cluster/cluster.json`)).silos;
// Slow hosts, so that the batch lasts for the whole visit on any machine.
const slowly = ["--simulated-speed", "1500"];
const animals = ["dog", "bear", "fox", "cat", "owl"];
const prompts = Array.from({ length: Number(count) }, (_, id) => ({ id, prompt: `where does the ${animals[id % animals.length]} live ?` }));
writeFileSync("prompts.jsonl", prompts.map(row => `${JSON.stringify(row)}\n`).join(""));

try {
  const address = (await selfjudge("cluster", "up", "--silos", "3", "--detach", "--port", "0", ...slowly))
    .match(/browser: +(\S+)/)[1];
  await page.goto(address);
  await look("cluster-idle", ".headline:has-text('idle')");
  await page.check("#live");
  const id = (await selfjudge("submit", "prompts.jsonl", "--model", model, "--detach", ...options)).trim();
  const api = async path => (await fetch(new URL(`/api/${path}`, address))).json();

  while ((await api(`batches/${id}`)).done < prompts.length / 10) await page.waitForTimeout(200);
  await page.locator(".hosts :text('host-1')").waitFor();
  await page.locator(".cells .judging").first().waitFor();
  assert.equal(await page.locator(".silo").count(), 3);
  assert.ok((await api(`batches/${id}`)).done < prompts.length, "the batch ended before a host could be killed");
  process.kill(silos().find(silo => silo.name === "host-1").process_id, "SIGKILL");
  await page.locator(".title .state:has-text('host-1')").waitFor({ timeout: 5000 });
  await look("cluster-loss", ".silo.amiss");

  // The host comes back, and the batch goes on with both.
  await page.check("#live");
  await page.locator(".title .state").waitFor({ state: "detached" });
  await page.locator(".key:has-text('host-1 ended')").first().waitFor();
  await look("cluster", ".headline:has-text('bottleneck')");
  // Which grain is slow? Each count leads to its grains, and each grain to its calls and its silo.
  await follow("Policy replicas");
  await look("grains", ".grains a:has-text('PolicyReplica host-0')");
  assert.equal(await page.locator(".grains a:has-text('Prompt ')").count(), 0);
  await follow("PolicyReplica host-0");
  await look("grain", ".grains td:has-text('Sample')");
  await follow("host-0");
  await look("silo", ".log:has-text('host-1 ended')");

  await page.goto(new URL(`/cluster/prompt?grain=${id}/1`, address).href);
  await page.locator("#judge a").first().click();
  await look("prompt", "#judge .said:has-text('bear')");
  assert.match(await page.locator("#timeline").innerText(), /Queued.*Sampled\s+host-.*Round 1 judged\s+host-.*Delivered/s);
  assert.ok(await page.locator(".bracket .score").count());
  await follow("Back to the job");
  await look("batch", ".headline:has-text('prompts are answered')");

  await selfjudge("watch", id);
  await selfjudge("results", id, "--out", "answers.jsonl");
  const fetched = readFileSync("answers.jsonl", "utf8");
  const answers = fetched.trimEnd().split("\n").map(line => JSON.parse(line));
  assert.deepEqual(answers.map(answer => [answer.index, answer.id]), prompts.map(row => [row.id, row.id]));
  assert.equal(await (await fetch(new URL(`/batches/${id}/results`, address))).text(), fetched);
  await page.reload();
  await follow("Last");
  await page.getByText(`(id ${prompts.length - 1})`).waitFor();
  await page.getByRole("searchbox").fill(`${prompts.length - 2}`);
  await page.keyboard.press("Enter");
  await page.getByText("1 found").waitFor();

  await follow("Cluster");
  await press("Add a silo");
  await press("Start a model host");
  await page.locator("form[data-kept]").waitFor({ state: "detached" });
  await page.locator(".silo h2:has-text('host-2')").waitFor();
  await follow("Submit a batch");
  await press("Submit");
  await look("new-batch", "output:has-text('holds no rows')");
  await page.locator("[type=file]").setInputFiles({ name: "asked.csv", mimeType: "text/csv", buffer: Buffer.from("n,q\n=1,the dog\n") });
  await page.getByLabel("Column").fill("q");
  await press("Submit");
  await page.getByText("Its prompt is answered").waitFor();
  assert.match(await (await fetch(`${page.url()}/results?form=csv`)).text(), /^"n","q","answer","job"\n"'=1","the dog","/);
  const post = async (path, headers) => (await fetch(new URL(path, address), { method: "POST", body: "the dog", headers })).status;
  assert.equal(await post(`/batches?model=${encodeURIComponent(process.cwd())}`, { "X-Requested-With": "test" }), 403);
  assert.equal(await post("/cluster/silos", {}), 403);

  await follow("Jobs");
  await look("jobs-batch", `.job:has-text('${prompts.length.toLocaleString("en")} answers')`);

  await page.check("#live");
  await selfjudge("cluster", "down");
  await look("lost", "#notice:has-text('connection is lost')");
  assert.deepEqual(faults, []);
} finally {
  await selfjudge("cluster", "down");
  await browser.close();
}
