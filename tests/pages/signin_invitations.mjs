// Staff print invitations, and replace a lost phone.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { evict, signUp, step } from "./journey.mjs";

const output = (program, ...args) => execFileSync(program, args, { encoding: "utf8" });
const officerKey = (stage, institution) => stage.path(institution, "keys/officer-officer.key");

/** The text of the letters, and the address in the first one's QR code. */
async function printed(page) {
  const { path } = await page.saved("invite.letter");
  output("pdftoppm", "-singlefile", "-gray", "-png", "-r", "130", path, path);
  const address = output("zbarimg", "--quiet", "--raw", "--nodbus", "-Sdisable", "-Sqrcode.enable", `${path}.png`);
  await page.press("shell.back");
  return { text: output("pdftotext", "-layout", path, "-"), address: address.trim() };
}

async function sign(stage, page, button, institution, answer) {
  await page.upload("invite.key", officerKey(stage, institution));
  await page.locator("[data-key-open=true]").waitFor();
  await page.press(button);
  await page.sees(...answer);
}

async function asNoManager(page) {
  const deny = (route) => route.fulfill({ status: 403, json: { reason: "DENIED" } });
  await page.route("**/desk/invitation-letters", deny);
  await page.press("invite.letter");
  await page.sees("invite.no_letters");
  await page.unroute("**/desk/invitation-letters");
}

async function fromList(stage, page, party) {
  const list = `Partij;Naam;Straat;Postcode;Plaats
${party};Daniël Öztürk;Gouw 12;1153 PJ;Zuiderwoude
dorp.kas;Dorpskas;;;
`;
  await page.upload("directory.file", stage.scratch("nieuw.csv", list));
  const isOffice = page.url().endsWith("#/directory");
  if (isOffice) {
    await page.sees("directory.removes");
    await page.press("directory.store");
    await page.sees("directory.stored");
    await page.go("#/invitations/list");
  }
  await page.press("forms.check");
  await sign(stage, page, "invite.sign", "energie", ["invite.wrong_key"]);
  await step(stage, page, "invitations-review");
  await sign(stage, page, "invite.sign", "ville", ["invite.done", { count: 1 }]);
  await page.sees("invite.taken", { count: 1, names: "Dorpskas" });
  assert.doesNotMatch(await page.locator("main").innerText(), /Dorpskas \(/);
  await step(stage, page, "invitations-done");
  if (isOffice) await asNoManager(page);
  const letter = await printed(page);
  for (const part of ["Daniël Öztürk", "Gouw 12", "Gemeente Zuiderwoude", "Dorpsstraat 1"]) {
    assert.ok(letter.text.includes(part), letter.text);
  }
  assert.ok(!letter.text.includes("Dorpskas"));
  return letter;
}

export async function invitations(stage, { fresh }) {
  const party = fresh("p");
  const staff = await stage.staff({ lang: "nl" });
  await staff.press("invite.title");
  await staff.press("invite.tab.list");
  const phone = await signUp(stage, await fromList(stage, staff, party), { lang: "nl" });
  const office = await stage.signIn("dorp.kantoor", { lang: "nl", at: "#/directory" });
  const [misdirected, denials] = [fresh("q"), []];
  office.on("response", (got) => got.url().endsWith("/Keys") && !got.ok() && denials.push(got.url()));
  await fromList(stage, office, misdirected);
  assert.deepEqual(denials, []);
  stage.ok("staff invite from a file, the office from its stored list; the printed QR code signs up");

  await staff.press("invite.tab.lost");
  await staff.enter("entry.name", "niemand");
  await staff.press("forms.check");
  await staff.sees("invite.unknown");
  await staff.enter("entry.name", party);
  await staff.enter("invite.name", 'Daniël "Daan" Öztürk');
  await step(stage, staff, "invitations-lost");
  await staff.press("forms.check");
  await sign(stage, staff, "invite.sign.lost", "ville", ["invite.done", { count: 1 }]);
  const letter = await printed(staff);
  assert.match(letter.text, /Daniël "Daan" Öztürk/);
  await evict(phone);
  await phone.press("passkey.sign_in");
  await phone.sees("passkey.unknown");
  await signUp(stage, letter);
  stage.ok("a lost phone's passkey stops working, and the new letter admits another phone");

  await staff.enter("entry.name", misdirected);
  await staff.press("invite.revoke_only");
  await staff.press("forms.check");
  await sign(stage, staff, "invite.sign.revoke", "ville", ["invite.revoked"]);
  await step(stage, staff, "invitations-revoked");
  assert.deepEqual((await stage.json("key", "list", misdirected)).keys, []);
  stage.ok("an invitation is withdrawn without a new one");
}
