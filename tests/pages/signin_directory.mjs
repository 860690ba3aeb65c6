// Who stores a list, who sees which name, and the institution's details.
import assert from "node:assert/strict";
import { readFileSync, statSync } from "node:fs";
import { step } from "./journey.mjs";

const LIST = `\ufeffPartij;Naam;Straat;Postcode;Plaats;IBAN;Zichtbaar voor\r
dorp.kantoor;Loket Burenhulp;Dorpsstraat 1;1153 PC;Zuiderwoude;;\r
p1;Zoë <b>de Wit</b>;Gouw 3;1153 PJ;Zuiderwoude;NL91ABNA0417164300;\r
p2;Samira Amrani;Aandammergouw 8;1153 PA;Zuiderwoude;NL02ABNA0123456789;\r
p3;Kees Bakker;;;;;p10\r
p4;Oma Truus;;;;;P1, p9\r
p5;Bakkerij Smit;;;;;Iedereen\r
`;

/** Signs in, and gives a function that posts a job with that session. */
async function caller(stage, party) {
  const page = await stage.signIn(party, { lang: "nl", at: "#/directory" });
  const sent = await page.waitForRequest((one) => one.headers()["concordat-session"]);
  const session = { "concordat-session": sent.headers()["concordat-session"] };
  await page.close();
  return (...order) => post(stage, session, ...order);
}

async function post(stage, credentials, job, options, list) {
  const content = Buffer.from(list ?? "").toString("base64");
  const files = list ? [{ role: "list", name: "list.csv", content }] : [];
  const headers = { "content-type": "application/json", ...credentials };
  const request = { method: "POST", headers, body: JSON.stringify({ options, files }) };
  const response = await fetch(`${stage.url()}/desk/${job}`, request);
  return { status: response.status, ...(await response.json()) };
}

/** In Windows-1250, these bytes are "Jiří"; in Windows-1252, "Jiøí". */
const CZECH = Buffer.from("Partij;Naam\r\ndorp.kantoor;Loket Burenhulp\r\nq1;Ji\xf8\xed Nov\xe1k\r\n", "latin1");

async function otherEncoding(stage, page) {
  const upload = (name) => page.upload("directory.file", stage.scratch(name, Buffer.concat([CZECH, Buffer.from("q1;Twice\r\n")])));
  await upload("geannuleerd.csv");
  await page.press("outbox.cancel");
  await page.sees("geen UTF-8");
  await page.upload("directory.file", stage.scratch("praha.csv", CZECH));
  await page.getByRole("button", { name: /West-Europees\s*Jiøí/ }).waitFor();
  await step(stage, page, "directory-encoding");
  await page.press(page.getByRole("button", { name: /Midden-Europees\s*Jiří/ }));
  await page.sees("Jiří Novák");
  await upload("later.csv");
  await page.sees("encoding.kept", { file: "later.csv", encoding: page.t("encoding.central") });
  await Promise.all([page.waitForEvent("load"), page.press("encoding.forget")]);
  await upload("later.csv");
  await page.sees("encoding.question", { file: "later.csv" });
  await page.press("outbox.cancel");
  stage.ok("a list in Windows-1250 raises one question, whose answer is kept and can be changed");
}

async function storing(stage) {
  const page = await stage.signIn("dorp.kantoor", { lang: "nl" });
  await page.press("directory.title");
  await page.upload("directory.file", stage.scratch("inwoners.csv", LIST));
  await page.sees("directory.stored", { count: 6 });
  await page.locator("header").getByText("Loket Burenhulp").waitFor();
  await step(stage, page, "directory");
  await page.upload("directory.file", stage.scratch("fout.csv", `${LIST}p1;Nog eens;;;;;\r\n`));
  await page.sees("community.faults");
  await step(stage, page, "directory-refused");
  assert.equal(readFileSync((await page.saved("directory.download")).path, "utf8"), LIST);
  stage.ok("the office stores its list; one with errors leaves it as it was");
  await otherEncoding(stage, page);

  assert.match(await page.title(), /Gemeente Zuiderwoude$/);
  const logo = page.locator(".brand img[src='institution.svg']");
  await logo.evaluate((image) => image.decode());
  const links = await page.locator("footer a").evaluateAll((all) => all.map(({ href }) => href));
  for (const link of ["tel:+31205550100", "https://zuiderwoude.example/privacy"]) {
    assert.ok(links.includes(link), `${links}`);
  }
  await page.close();
  stage.ok("the pages carry the institution's name, logo, contact details and links");
}

export async function directory(stage, { contract }) {
  await storing(stage);
  const office = await stage.ledger("dorp.kantoor");
  await office.submit(contract, "assign", { holder: "p1", carer: "p2", note: "p3" });
  await office.submit(contract, "assign", { holder: "p3", carer: "p2", note: "" });
  const [holder, stranger] = [await caller(stage, "p1"), await caller(stage, "stad.kantoor")];
  const own = await holder("directory-names", { contract });
  assert.deepEqual(JSON.parse(own.output), {
    owners: ["dorp.kantoor"],
    names: {
      "dorp.kantoor": "Loket Burenhulp",
      p1: "Zoë <b>de Wit</b>",
      p2: "Samira Amrani",
      p4: "Oma Truus",
      p5: "Bakkerij Smit",
    },
    own: { name: "Zoë <b>de Wit</b>", address: "Gouw 3\n1153 PJ Zuiderwoude", iban: "NL91ABNA0417164300" },
  });
  assert.deepEqual([own.messages, own.files], ["", []]);
  const { names } = JSON.parse((await stranger("directory-names", { contract })).output);
  assert.deepEqual(Object.keys(names), ["dorp.kantoor", "p5"]);
  stage.ok("a resident sees her own entry and her helper's name, but not his other client");

  const token = (...order) => post(stage, { authorization: `Bearer ${stage.token}` }, ...order);
  const forged = "party,name\np5,Forged\n";
  for (const [status, answer] of [
    [401, await post(stage, {}, "directory-names", { contract })],
    [400, await holder("directory-names", { contract, reader: "dorp.kantoor" })],
    [400, await holder("directory-names", { contract: `../directory/${contract}` })],
    [403, await holder("directory-get", { contract })],
    [403, await holder("directory-store", { contract }, forged)],
    [400, await stranger("directory-get", { contract })],
    [400, await token("directory-get", { contract })],
    [403, await token("directory-store", { contract }, forged)],
  ]) {
    assert.equal(answer.status, status, JSON.stringify(answer));
  }
  assert.equal((await stranger("directory-store", { contract }, forged)).reason, "UNSIGNED");
  const stored = (owner) => stage.path("ville/gateway/directory", contract, `${owner}.csv`);
  assert.throws(() => statSync(stored("stad.kantoor")));
  assert.equal(statSync(stored("dorp.kantoor")).mode & 0o777, 0o600);
  stage.ok("residents, tokens and other contracts' managers neither fetch nor replace the list");
}
