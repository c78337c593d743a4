// A page in Chromium, and what is checked of every view of it.
import axe from "axe-core";
import { chromium } from "playwright-core";

const { PICTURES, CHROMIUM } = process.env;

export const browser = await chromium.launch({ executablePath: CHROMIUM });
export const page = await browser.newPage();
export const faults = [];
export const follow = name => page.getByRole("link", { name, exact: true }).click();
export const press = name => page.getByRole("button", { name }).click();

page.setDefaultTimeout(120_000);
page.on("pageerror", error => faults.push(error.message));
page.on("dialog", dialog => (dialog.type() === "alert" && faults.push(dialog.message()), dialog.accept()));

// Waits for an element, and then looks at the page narrow and wide, light and dark. The page stands still meanwhile.
export async function look(name, awaited) {
  await page.locator(awaited).first().waitFor();
  await page.waitForLoadState();
  if (await page.locator("#live").count()) await page.uncheck("#live");
  await page.evaluate(axe.source);
  for (const [width, colorScheme] of [[390, "dark"], [390, "light"], [1280, "dark"], [1280, "light"]]) {
    await page.setViewportSize({ width, height: 1100 });
    await page.emulateMedia({ colorScheme });
    const { violations } = await page.evaluate(() => window.axe.run());
    faults.push(...violations.map(v => `${name}, ${width}: ${v.id}: ${v.nodes[0].html.slice(0, 150)}`));
    if (await page.evaluate(() => document.documentElement.scrollWidth > innerWidth)) faults.push(`${name} is wider than ${width}`);
    const clip = { x: 0, y: 0, width, height: 3000 };
    await page.screenshot({ path: `${PICTURES}/${name}-${width}-${colorScheme}.png`, fullPage: true, clip });
  }
}
