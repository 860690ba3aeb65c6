// Three parties sign one request, each in her own browser; a job's requests go to their signer.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { step } from "./journey.mjs";

async function byThree(stage, { contract, fresh, giftOf }, office) {
  const who = fresh("gever");
  await office.go(`#/forms/${contract}/correct`);
  await office.enter("arg.who", who);
  await office.enter("arg.amount", "1.250,50");
  await office.press("forms.check");
  await office.press("cosign.sign");
  const at = new URL(await office.control("cosign.status").getAttribute("href")).hash;
  await stage.audit(office, "cosign-first");

  const stranger = await stage.signIn("p1", { at });
  await stranger.sees("cosign.not_yours");
  await stranger.go(at.slice(0, -12));
  await stranger.sees("cosign.unreadable");
  const payer = await stage.signIn("dorp.kas", { lang: "nl", at });
  for (const text of [who, "1.250,50", "cosign.deadline"]) await payer.sees(text);
  await step(stage, payer, "cosign-second");
  await payer.press("cosign.sign");
  const file = await payer.saved("cosign.save");
  assert.equal(await giftOf(who), undefined);

  const auditor = await stage.signIn("dorp.toezicht", { lang: "fr", node: "social" });
  await auditor.press("cosign.title");
  await auditor.upload("cosign.file", file.path);
  await auditor.press("confirm");
  await auditor.locator("[data-receipt]").waitFor();
  await step(stage, auditor, "cosign-done");
  assert.equal(await giftOf(who), "1250.50 EUR");
  await office.press("cosign.status");
  await office.sees("outbox.recorded");
  for (const page of [stranger, payer, auditor]) await page.close();
  stage.ok("three parties sign by link and file, each with her own key only");
}

async function expired(stage, { contract }, office) {
  const args = { who: "p1", amount: "1.00 EUR" };
  const options = { notAfter: "2020-01-01T00:00:00Z" };
  const { bytes } = await (await stage.ledger("dorp.kas")).prepare(contract, "correct", args, options);
  await office.go(`#/sign/${Buffer.from(bytes).toString("base64url")}`);
  await office.sees("cosign.expired");
}

async function unsigned(stage, { contract }, office) {
  function file(action, args) {
    const id = randomBytes(16).toString("hex");
    const request = { id, as: "dorp.kantoor", atomic: false, events: [{ contract, action, args }] };
    return stage.scratch(`${action}.jsonl`, `\ufeff${JSON.stringify(request)}\r\n\r\n`);
  }
  await office.go("#/sign");
  await office.upload("cosign.file", file("give", { amount: "900.00 EUR" }));
  await office.sees("cosign.not_needed");
  await office.upload("cosign.file", file("assign", { holder: "p7", carer: "p8", note: "<i>" }));
  await office.sees("<i>");
  await office.press("confirm");
  await office.sees("community.recorded", { count: 1, all: 1 });
  stage.ok("a job's requests are signed by the party that the contract names, and no other events");
}

export async function cosigning(stage, village) {
  const office = await stage.signIn("dorp.kantoor", { lang: "nl" });
  for (const part of [byThree, expired, unsigned]) await part(stage, village, office);
  await office.close();
}
