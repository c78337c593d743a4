// A workbook is uploaded, reviewed by keyboard, downloaded and taught. The silo is killed in between.
// It takes a model, the sample plants, and options of 'cluster up'. openpyxl writes and reads the workbooks.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";
import { browser, faults, follow, look, page, press } from "./look.mjs";

const [model, plants, ...options] = process.argv.slice(2);
const run = async (program, words) => (await promisify(execFile)(program, words)).stdout;
const selfjudge = (...words) => run(process.env.SELFJUDGE, words);
const python = (code, file) => run("/usr/bin/python3", ["-c", `import csv, json, openpyxl, sys\n${code}`, file]);
const silos = () => JSON.parse(readFileSync(`${process.env.XDG_STATE_HOME}/selfjudge/cluster/cluster.json`)).silos;
const row = (place, tab = page) => tab.locator(".reviewed").nth(place);
const corrected = "=A <img src=x onerror=alert(1)> rose.";

async function correct(tab, text) {
  await tab.keyboard.press("e");
  await tab.keyboard.press("Control+a");
  await tab.keyboard.type(text);
  await tab.keyboard.press("Enter");
}

async function download(name) {
  const [file] = await Promise.all([page.waitForEvent("download"), follow("Download")]);
  assert.match(file.suggestedFilename(), /\.xlsx$/);
  await file.saveAs(name);
  const code = "print(json.dumps({s.title: list(s.values) for s in openpyxl.load_workbook(sys.argv[1])}))";
  const { Stock: [header, ...rows], Notes } = JSON.parse(await python(code, name));
  assert.deepEqual(Notes, [["kept"]]);
  assert.deepEqual(header.slice(9), ["label", "doubt", "check", "answer_hash", "job"]);
  return check => rows.filter(cells => cells[11] === check).map(cells => cells[9]);
}

writeFileSync("plants.csv", readFileSync(plants, "utf8").split("\n").slice(0, 85).join("\n"));
await python(`rows = list(csv.reader(open(sys.argv[1])))
book = openpyxl.Workbook()
book.active.title = "Stock"
rows[100][1] = "<b>Bold</b>"
for row in [rows[0], *rows[100:105]]: book.active.append([cell or None for cell in row])
book.create_sheet("Notes").append(["kept"])
book.save("stock.xlsx")`, plants);
const brief = ["stages.0.steps=2", "stages.1.steps=1", "sampling.max_new_tokens=12", "task.rewrite=false"];
await selfjudge("align", "--model", model, "--data", "plants.csv", "--fill", "label", "--out", "nursery", "--port", "0",
  ...brief.flatMap(setting => ["--set", setting]));

try {
  const up = ["cluster", "up", "--silos", "1", "--detach", "--port", "0", "--serve", "shop=nursery", ...options];
  const address = (await selfjudge(...up)).match(/browser: +(\S+)/)[1];
  await page.goto(new URL("/play", address).href);
  await page.getByLabel("colour").fill("teal");
  await press("Ask");
  await look("play-row", "#bracket :text('teal')");

  await page.goto(new URL("/batches/new", address).href);
  await page.locator("[type=file]").setInputFiles("stock.xlsx");
  await press("Submit");
  await follow("Review the answers");
  await page.locator(".reviewed:focus").waitFor();
  await page.getByText("<b>Bold</b>", { exact: true }).waitFor();
  const colleague = await browser.newPage();
  await colleague.goto(page.url());

  await correct(page, corrected);
  await row(0).getByText("Corrected and saved").waitFor();
  await page.keyboard.press("a");
  await row(1).getByText("Accepted and saved").waitFor();
  await page.keyboard.type("o1");
  await row(2).getByText("Corrected and saved").waitFor();
  await page.keyboard.type("ku");
  await row(2).getByRole("button", { name: "Accept" }).waitFor();
  await correct(colleague, "Too late.");
  await row(0, colleague).getByText(`has meanwhile chosen “${corrected}”`).waitFor();
  await look("review", "mark:visible");

  process.kill(silos()[0].process_id, "SIGKILL");
  do await setTimeout(1000);
  while (!(await fetch(page.url()).catch(() => ({}))).ok);
  await page.reload();
  await row(0).getByText(corrected).waitFor();
  await row(1).getByText("Accepted and saved").waitFor();
  const reviewed = (await download("reviewed.xlsx"))("ok");
  assert.equal(reviewed.length, 2);
  assert.ok(reviewed.includes(corrected));

  await page.getByLabel("New run").fill("corrected");
  await press("Teach");
  await page.getByText("1 corrected, 1 confirmed, 3 unchecked").first().waitFor({ timeout: 400_000 });
  await follow("Review the answers");
  assert.deepEqual((await download("taught.xlsx"))("a person's text"), reviewed);
  assert.deepEqual(faults, []);
} finally {
  await selfjudge("cluster", "down");
  await browser.close();
}
