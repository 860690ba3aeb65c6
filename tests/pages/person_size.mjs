// What opening a taxpayer transfers among `--people N` listed people, each with a notice.
import assert from "node:assert/strict";
import { choosePerson, rowsOf } from "./cases_steps.mjs";
import { zoneFarFromMidnight } from "./lab.mjs";
import { play } from "./stage.mjs";
import { CONTRACT, nameOf, OFFICE, partyOf, populate } from "./taxpayers.mjs";

const BYTES_MAX = 100_000;

/** Counts what the browser receives, with headers, until `work` is done and nothing is loading. */
async function measure(stage, page, what, work) {
  const cdp = await page.context().newCDPSession(page);
  await cdp.send("Network.enable");
  let [bytes, calls] = [0, 0];
  cdp.on("Network.loadingFinished", ({ encodedDataLength }) => {
    bytes += encodedDataLength;
    calls++;
  });
  const jobs = [];
  const noteJob = (request) => jobs.push(...request.url().split("/desk/").slice(1));
  page.on("request", noteJob);
  const began = performance.now();
  await work();
  await page.locator(".waiting").first().waitFor({ state: "detached" });
  const ms = Math.round(performance.now() - began);
  await cdp.detach();
  page.off("request", noteJob);
  assert.ok(calls > 0 && bytes < BYTES_MAX, `${what}: ${bytes} bytes in ${calls} calls`);
  stage.ok(`${what}: ${(bytes / 1000).toFixed(1)} kB in ${calls} calls and ${ms} ms; jobs: ${jobs.join(", ")}`);
}

async function test(stage) {
  const count = Number(stage.options.people);
  await stage.once(`people-${count}`, () => populate(stage, count));
  const page = await stage.signIn(OFFICE, { at: "#/keys" }); // loads the code, which all screens share
  await page.sees("keys.lead");
  for (const no of [count - 1, count >> 1]) {
    await measure(stage, page, `opening one of ${count} people`, async () => {
      await page.go(`#/person/${partyOf(no)}`);
      await page.getByRole("heading", { name: nameOf(no) }).waitFor();
      await rowsOf(page, "tax:view.notices").filter({ hasText: `N-${no}` }).getByText("€310.00").first().waitFor();
      await page.control("details.edit").waitFor();
    });
  }
  await measure(stage, page, "a form that finds a taxpayer by name", async () => {
    await page.go(`#/cases/${CONTRACT}/bills/-/assess`);
    await choosePerson(page, "tax:arg.payer", nameOf(1));
  });
}

await play(test, {
  story: "tax",
  zone: zoneFarFromMidnight(),
  options: { people: { type: "string", default: "5000" } },
});
