// Makes the traffic that tests/integration/apps/city/separation.py searches, in the lab of `deploy/demo city --separate`.
// The sites of a lab share a host name, so her passkey, which also opens care, signs in at the supplier's too.
import { expect } from "./expect.mjs";
import { addAuthenticator, evict } from "./journey.mjs";
import { Lab } from "./lab.mjs";
import { play } from "./stage.mjs";

const CARDS = { ville: 4, energie: 3, social: 3 };

async function redeem(page, roles) {
  await page.goto(roles.resident.address);
  await page.press("entry.code.go");
  await page.press("passkey.create");
  await page.sees("passkey.created");
  for (const role of ["resident's care", "resident's energy"]) {
    await page.goto(roles[role].address);
    await page.press("site.passkey.add");
    await page.sees("passkey.created");
  }
}

/** Signs in, opens each service, and reads her access log, for which the page calls all hosts. */
async function useSite(page, site, cards) {
  const showsHome = async () => {
    await expect(page.locator(".service .figure strong")).toHaveCount(cards);
    await expect(page.locator(".waiting, [aria-busy=true]")).toHaveCount(0);
  };
  await page.goto(site);
  await evict(page);
  await page.press("passkey.sign_in");
  for (let card = 0; card < cards; card++) {
    await showsHome();
    await page.press(page.locator(".service").nth(card).getByRole("link").first());
    await expect(page.locator(".service")).toHaveCount(0);
    await page.locator("main h1").waitFor();
    await expect(page.locator(".waiting, [aria-busy=true]")).toHaveCount(0);
    await page.goto(site);
  }
  await showsHome();
  await page.press("looks.title");
  await page.saved("looks.export");
}

await play(async (stage) => {
  const { ledgers, roles, sites } = stage.story;
  stage.furtherLabs = ["/care/", "/energy/"].map((path) => new Lab(ledgers[path].dir));
  const page = await stage.visit();
  await addAuthenticator(page);
  await redeem(page, roles);
  for (const [institution, site] of Object.entries(sites)) {
    await useSite(page, site, CARDS[institution]);
    stage.ok(`one passkey opens her ${CARDS[institution]} services at the site of ${institution}`);
  }
});
