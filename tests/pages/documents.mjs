// In French: an issuer certifies, replaces and revokes a file, and a visitor without an account
// checks it at another institution.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { signUp, step } from "./journey.mjs";
import { PHONE, play } from "./stage.mjs";

const CONTENT = "Véranda de Mme Quenouille";

async function check(stage, page, [file, certificate = `${file}.certificate`], wanted, values) {
  await page.upload("documents.file", file);
  await page.upload("documents.certificate", certificate);
  await page.sees(`check.document.${wanted}`, values);
  const text = await page.locator("main").innerText();
  await step(stage, page, `document-${wanted}`);
  await page.press("check.document.next");
  return text;
}

async function certifiedByCommand(stage, visitor) {
  const permit = (name) => stage.path("permits", `${name}.txt`);
  await step(stage, visitor, "document-check");
  assert.match(await check(stage, visitor, [permit("valid")], "valid"), /Ville de Saint-Lac/);
  await check(stage, visitor, [permit("altered")], "altered.help");
  await check(stage, visitor, [permit("superseded")], "superseded");
  await check(stage, visitor, [permit("revoked")], "revoked", { who: "le tribunal" });
  await check(stage, visitor, [permit("valid"), permit("revoked")], "no_certificate");
  const text = readFileSync(`${permit("valid")}.certificate`, "utf8");
  const cut = stage.scratch("cut.certificate", text.slice(0, 200));
  await check(stage, visitor, [permit("valid"), cut], "damaged");
  const resaved = Buffer.from(`\uFEFF${text.replaceAll("\n", "\r\n")}`, "utf16le");
  await check(stage, visitor, [stage.scratch("notes.txt", resaved), permit("valid")], "valid");
  stage.ok("valid, altered, superseded and revoked, also with swapped and resaved files");
}

async function certify(stage, issuer, name) {
  const file = stage.scratch(name, `${CONTENT} ${name}`);
  await issuer.upload("documents.file", file);
  await step(stage, issuer, `certify-${name}`);
  await issuer.press("documents.certify.send");
  await issuer.sees("documents.certified");
  await step(stage, issuer, "certified");
  const { path } = await issuer.saved("documents.save");
  const args = ["--certificate", path, "--policy", stage.path("permits", "ledger.policy")];
  execFileSync(`${stage.build}/verify/concordat-verify`, ["document", file, ...args]);
  await issuer.press("documents.all");
  return [file, path];
}

async function certifiedInPage(stage, issuer, visitor) {
  const item = (name) => issuer.locator(".card", { hasText: name });
  const link = (name, word) => issuer.actionIn(item(name), word);
  await issuer.press("documents.certify");
  await issuer.press("documents.certify.send");
  await issuer.sees("documents.no_file");
  await issuer.enter("documents.first_day", "2/1/2026");
  await issuer.enter("documents.last_day", "31/12/2090");
  const first = await certify(stage, issuer, "véranda.pdf");
  const shown = await check(stage, visitor, first, "valid", { day: "2 janvier 2026" });
  assert.match(shown, /31 décembre 2090/);
  await issuer.press(link("véranda.pdf", "documents.replace"));
  const second = await certify(stage, issuer, "modificatif.pdf");
  await check(stage, visitor, first, "superseded");
  for (const [what, state] of [
    ["suspend", "suspended"],
    ["resume", "valid"],
    ["revoke", "revoked"],
  ]) {
    await issuer.press(link("modificatif.pdf", "documents.change"));
    await issuer.choose("documents.action", what);
    await step(stage, issuer, "document-change");
    await issuer.press(`documents:choice.${what}`);
    await item("modificatif.pdf")
      .getByText(issuer.t(`documents.${state}`), { exact: true })
      .waitFor();
    const text = await check(stage, visitor, second, state, { who: "l’émetteur" });
    assert.match(text, /31 décembre 2090/, "a new version keeps the last day");
  }
  await step(stage, issuer, "documents");
  stage.ok("the issuer certifies, replaces, suspends and revokes; concordat-verify agrees");
}

await play(
  async (stage) => {
    const where = { lang: "fr", node: "social", at: "#/check", viewport: PHONE };
    const visitor = await stage.visit(where);
    const invitation = await stage.json(
      "party",
      "invite",
      "urbanisme.lac",
      "--as",
      "ville.officer",
    );
    const issuer = await signUp(stage, invitation, { lang: "fr" });
    await issuer.locator("header.office").waitFor();
    const sent = [];
    for (const page of [visitor, issuer]) {
      page.on("request", (request) => sent.push(request.url(), request.postData()));
    }
    await certifiedByCommand(stage, visitor);
    await certifiedInPage(stage, issuer, visitor);
    assert.match(sent.join(), /"seal":/);
    assert.doesNotMatch(sent.join(), /Quenouille|garage|modificatif/);
    stage.ok("neither a file nor its name leaves the browser");
  },
  { story: "documents" },
);
