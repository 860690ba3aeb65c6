// Not a test: takes the README's picture, the home page of the resident of `deploy/demo city`.
import { join } from "node:path";
import { expect } from "./expect.mjs";
import { play } from "./stage.mjs";

await play(
  async (stage) => {
    const { party, name } = stage.story.resident;
    const page = await stage.signIn(party, { at: "#/", viewport: { width: 1100, height: 800 } });
    await page.locator("h1").getByText(name).waitFor();
    await page.locator(".service .figure strong").first().waitFor();
    await expect(page.locator(".waiting, [aria-busy=true]")).toHaveCount(0);
    await expect(page.getByText(page.t("home.card.failed"))).toHaveCount(0);
    const { y, height } = await page.locator("main").boundingBox();
    const clip = { x: 0, y: 0, width: 1100, height: y + height };
    const path = join(stage.root, "docs/images/web-ui.png");
    await page.screenshot({ path, fullPage: true, clip, caret: "initial" });
    stage.ok(`wrote ${path}`);
  },
  { story: "city" },
);
