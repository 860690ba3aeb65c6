// A household types addresses of pages, calls and desk that name its neighbour. Part of entry.mjs.
import assert from "node:assert/strict";

export const PAY = "transfer.roquefort";
/** The neighbour's one payment, in any language and as quanta. */
const SECRET = /813[.,]57|"-?481357"/;

/** An answer, with what it holds in base64. */
function plain(text) {
  return text.replace(/"[\w+/]{16,}=*"/g, (bytes) => Buffer.from(bytes, "base64").toString());
}

/** What the page sends with its calls, and a way to call the same gateway with it. */
async function sessionOf(page) {
  const bearing = (request) => request.headers()["concordat-session"];
  const [request] = await Promise.all([page.waitForRequest(bearing), page.reload()]);
  const post = async (path, body, session = bearing(request)) => {
    const headers = { "content-type": "application/json" };
    if (session) headers["concordat-session"] = session;
    const options = { method: "POST", headers, body: JSON.stringify(body) };
    const response = await fetch(new URL(`/${path}`, request.url()), options);
    const text = await response.text();
    const answer = text.startsWith("{") ? JSON.parse(text) : {};
    return { status: response.status, text: plain(text), answer };
  };
  return { post };
}

async function typePages(page, { other, position }) {
  const wallet = `${PAY}/wallet[${other}]`;
  const typed = [
    `my/entry/${position}`,
    `my/paid/${position}`,
    `my/${other}`,
    `my/account/${other}`,
    `my/account/${wallet}`,
    `my/account/${encodeURIComponent(wallet)}`,
    `my/bills/2026-07/${other}`,
    `care/${other}`,
    `community/members/${other}`,
    "council",
    "operator",
    `looks/${other}`,
    `keys/end/${other}`,
  ];
  const answers = [];
  const textOf = async (request) => (await request.response()).text();
  const note = (request) => answers.push(textOf(request).catch(() => ""));
  page.on("requestfinished", note);
  for (const address of typed) {
    await page.go(`#/${address}`);
    await page.evaluate(() => new Promise(requestAnimationFrame));
    await page.locator("main:has(h1):not(:has(.waiting))").waitFor();
    assert.doesNotMatch(await page.locator("body").innerText(), SECRET, address);
    if (address === `my/entry/${position}`) await page.sees("my.not_yours");
    if (address === `my/paid/${position}`) await page.sees("problem.others");
  }
  page.off("requestfinished", note);
  for (const text of await Promise.all(answers)) assert.doesNotMatch(plain(text), SECRET);
}

async function typeCalls(stage, { post }, { own, other, position }) {
  const account = (party) => ({ contract: PAY, place: `wallet[${party}]` });
  const call = (name, body, session) => post(`concordat.v1.${name}`, body, session);
  assert.match((await call("Query/Balance", { account: account(own) })).text, /18\.73/);
  assert.match(await stage.run("account", "show", `${PAY}/wallet[${other}]`), SECRET);
  for (const [name, body] of [
    ["Query/Balance", { account: account(other) }],
    ["Query/Balances", { accounts: [account(own), account(other)] }],
    ["Query/Statement", { account: account(other) }],
    ["Query/ProveStatement", { account: account(other) }],
    ["Ledger/Watch", { accounts: [`${PAY}/wallet[${other}]`], untilNow: true }],
    ["Ledger/GetReceipt", { position: `${position}` }],
    ["Contracts/Explain", { position: `${position}` }],
    ["Persons/Keys", { party: other }],
    ["Query/TrialBalance", {}],
    ["Archive/Blocks", { fromHeight: "1" }],
  ]) {
    for (const session of [undefined, ""]) {
      const { status, answer, text } = await call(name, body, session);
      assert.ok(["OTHERS_DATA", "DENIED"].includes(answer.reason), `${name}: ${status} ${text}`);
    }
  }
  const { text } = await call("Ledger/Watch", { untilNow: true });
  assert.match(text, /18\.73/);
  assert.doesNotMatch(text, SECRET);
}

async function typeDesk(stage, { post }, { other }) {
  const { desk } = await (await fetch(`${stage.url()}/profile.json`)).json();
  const base = { contract: PAY, month: "2026-07" };
  for (const job of desk) {
    for (const options of [base, { ...base, party: other }, { ...base, member: other }]) {
      const { status, answer, text } = await post(`desk/${job}`, { options });
      assert.ok(status !== 200 || answer.exit !== 0, `${job} ${JSON.stringify(options)}: ${text}`);
      assert.doesNotMatch(text, SECRET);
    }
    assert.notEqual((await post(`desk/${job}`, { options: base }, "")).status, 200);
  }
  const { keys } = await stage.office.call("Persons/Keys", { party: other });
  assert.equal(keys.length, 1, "the neighbour has her key, and no other");
}

/** `position` is that of the other's payment. Gives the page's session. */
export async function othersStayUnseen(stage, page, whose) {
  await stage.party(whose.other);
  const session = await sessionOf(page);
  await typePages(page, whose);
  await typeCalls(stage, session, whose);
  await typeDesk(stage, session, whose);
  stage.ok("no address of a page, a call or the desk shows another's account");
  return session;
}
