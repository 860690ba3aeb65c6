// Staff sign in through OpenID Connect, each with her own rights, among a thousand colleagues.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { appendFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "./expect.mjs";
import { withKeyboard } from "./keyboard.mjs";
import { PATIENCE_MS } from "./lab.mjs";
import { startServers } from "./sso_servers.mjs";
import { play } from "./stage.mjs";

const COLLEAGUES = 1000;
const CONTRACT = "transfer.roquefort";
const STATUS = "/concordat.v1.Operator/Status";

/** Takes single calls, the library's calls and a job, each through the proxy. */
async function voteOnContract(stage, page) {
  const keyOf = (institution) => stage.path(institution, "keys", "governance.key");
  const source = join(stage.root, "contracts/vote.rules");
  const { proposal } = await stage.json("proposal", "new", "contract", source, `--key=energie=${keyOf("energie")}`);
  await page.press("operator.title");
  await page.sees("operator.role.leader");
  await page.press("council.title");
  const job = page.waitForResponse("**/desk/proposal");
  await page.press(page.locator(`main a[href="#/council/${proposal.number}"]`));
  const { exit, messages } = await (await job).json();
  assert.equal(exit, 0, messages);
  await page.sees("council.do.contract"); // new here, although its text replaces an earlier version
  await page.choose("council.vote.for", "ville");
  await page.press("council.yes");
  await page.upload("council.vote.key", keyOf("ville"));
  await page.sees("council.vote.signs");
  await page.press("council.vote.send");
  await page.sees("council.vote.counted", { ballot: page.t("council.yes") });
  await expect(page.locator("[data-receipt]")).toBeVisible();
  assert.equal((await stage.json("proposal", "show", proposal.number)).state, "executed");
  stage.ok("she sees the nodes, reads a proposal and casts the deciding vote");
}

async function offerChecks(stage, config) {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const settings = [
    "check_documents: [permits]",
    "sign_out_s: 1800",
    "public_party: checker",
    `public_party_key: ${await stage.party("checker")}`,
    `credential_key: ${stage.scratch("credential.key", privateKey.export({ type: "pkcs8", format: "pem" }))}`,
  ];
  appendFileSync(config, `${settings.join("\n")}\n`);
  await stage.kill("ville/gateway");
  await stage.start("ville/gateway");
}

async function anonymousPages(stage, page) {
  await page.go("#/vote");
  await expect(page.control("shell.public.open")).toHaveAttribute("href", `${stage.url()}/#/vote`);
  await page.press("check.title");
  await expect(page.control("shell.public.open")).toHaveAttribute("href", `${stage.url()}/#/check`);
  await page.press("council.title");
  stage.ok("ballots and public checks lead to the public address, where she is anonymous");
}

await play(async (stage) => {
  const { url, issuer, map } = await startServers(stage.url());
  const dir = stage.path("ville", "gateway", "staff");
  const config = stage.path("ville", "gateway", "gateway.yaml");
  const tokenOf = (name) => readFileSync(join(dir, name, "token"), "utf8");
  const accepts = async (token) =>
    (await fetch(`${stage.url()}/health`, { headers: { authorization: `Bearer ${token}` } })).ok;

  function staff(...words) {
    const options = ["--dir", dir, "--map", map, "--unit", "none"];
    execFileSync(join(stage.root, "deploy/proxy/concordat-staff"), [...options, ...words]);
    const { gateways } = JSON.parse(readFileSync(stage.path("lab.json"), "utf8"));
    process.kill(gateways["ville/gateway"].pid, "SIGHUP");
  }

  async function hire(name, ...parties) {
    const places = ["--institution-dir", stage.path("ville", "keys"), "--dir", stage.path(name)];
    await stage.run("certificate", "new", name, ...places, ...parties.map((p) => `--party=${p}`));
    staff("add", name, `id-${name}`, stage.path(name));
    await stage.until(`${name}'s token works`, () => accepts(tokenOf(name)));
  }

  const traffic = [];
  async function record(request) {
    const response = await request.response();
    const parts = [request.allHeaders(), response.allHeaders(), response.text().catch(() => "")];
    const text = JSON.stringify([request.url(), await Promise.all(parts)]);
    traffic.push({ origin: new URL(request.url()).origin, text });
  }

  async function logIn(account, acr = "eidas2") {
    const context = await (await stage.browser()).newContext({ ignoreHTTPSErrors: true });
    context.setDefaultTimeout(PATIENCE_MS);
    context.on("requestfinished", (request) => record(request).catch(() => {}));
    const page = withKeyboard(await context.newPage(), "en");
    await stage.until("Apache listens", () => page.request.get(url).catch(() => false));
    await page.goto(url);
    await page.fill("[name=account]", account);
    await page.fill("[name=acr]", acr);
    const start = page.waitForResponse(`${url}/`);
    await page.click("button");
    return { page, status: (await start).status() };
  }

  function call(page, path, data = {}, headers = {}) {
    const always = { accept: "application/json", "sec-fetch-mode": "cors" };
    return page.request.post(url + path, { data, headers: { ...always, ...headers } });
  }

  await stage.run("contract", "deploy", join(stage.root, "contracts/transfer.rules"));
  await stage.party("lea");
  const office = await stage.ledger("pmo.roquefort");
  const payment = { debtor: "lea", creditor: "mill", amount: "1.00 EUR" };
  const pay = () => office.submit(CONTRACT, "pay", payment);
  await pay();

  await offerChecks(stage, config);
  mkdirSync(dir);
  appendFileSync(config, "token_dir: staff\n");
  await hire("ben");
  for (let i = 0; i < COLLEAGUES; i++) {
    cpSync(stage.path("ben"), join(dir, `n${i}`), { recursive: true });
    writeFileSync(join(dir, `n${i}`, "account"), `id-${i}`);
    writeFileSync(join(dir, `n${i}`, "token"), randomUUID(), { mode: 0o600 });
  }
  mkdirSync(join(dir, "broken"));
  await hire("anna", "pmo.roquefort");
  for (let i = 0; i < COLLEAGUES; i += 37) assert.ok(await accepts(tokenOf(`n${i}`)));
  stage.ok("1,002 tokens are loaded without a restart, beside a broken one");

  const [{ page: anna }, { page: ben }] = [await logIn("id-anna"), await logIn("id-ben")];
  await anna.locator(".who").getByText("anna").waitFor();
  await ben.locator(".who").getByText("ben").waitFor();
  stage.ok("the web UI notices the login");
  await voteOnContract(stage, anna);
  await anonymousPages(stage, anna);

  const accounts = [{ contract: CONTRACT, place: "wallet[lea]" }];
  const balances = ["/concordat.v1.Query/Balances", { accounts }];
  const forged = { "concordat-user": "id-anna", authorization: `Bearer ${tokenOf("anna")}` };
  assert.equal((await call(anna, ...balances)).status(), 200);
  assert.equal((await call(ben, ...balances, forged)).status(), 403);
  const lea = await stage.signIn("lea", { at: "#/looks" });
  await lea.sees("looks.by.client", { name: "anna" });
  stage.ok("each has her own rights, whatever her browser sends, and the access log names her");

  const stranger = await logIn("<b>stranger");
  assert.equal(stranger.status, 401);
  await stranger.page.sees(/%3cb%3estranger/i);
  assert.equal((await logIn("id-anna", "eidas1")).status, 401);
  assert.equal((await call(anna, STATUS, {}, { origin: issuer })).status(), 403);
  stage.ok("an unlisted account, a lower assurance level and a foreign origin are refused");

  for (const page of [anna, ben]) {
    await page.evaluate(() => {
      window.source = new EventSource("concordat.v1.Ledger/Watch");
      window.seen = { open: 0, message: 0 };
      for (const name in window.seen) window.source.addEventListener(name, () => window.seen[name]++);
    });
  }
  const received = async (page, count) => (await page.evaluate("seen.message")) > count;
  await stage.until("events arrive", async () => (await pay()) && received(anna, 0));
  const tokens = [tokenOf("anna"), tokenOf("ben")];
  appendFileSync(config, "a typo\n");
  staff("remove", "anna");
  assert.equal((await call(anna, STATUS)).status(), 401);
  await stage.until("her stream has ended", () => anna.evaluate("source.readyState === 2"));
  await anna.sees("entry.proxy.ended");
  assert.equal(await accepts(tokens[0]), false);
  assert.deepEqual(await ben.evaluate("[seen.open, source.readyState]"), [1, 1]);
  stage.ok("removing her ends her page and stream, despite a typo in the configuration; not his");

  assert.ok(traffic.some(({ text }) => text.includes("ledger_id")));
  for (const { origin, text } of traffic) {
    assert.ok([url, issuer].includes(origin), origin);
    assert.ok(!tokens.some((token) => text.includes(token)));
  }
  stage.ok("no token reaches the browser, which calls no other gateway");

  await ben.press("shell.sign_out");
  await stage.until("he is signed out", async () => (await call(ben, STATUS)).status() === 401);
  stage.ok("without a login, calls get 401");

  const { page: idle } = await logIn("id-ben");
  await idle.locator(".who").getByText("ben").waitFor();
  await idle.evaluate(() => {
    const { now } = Date;
    Date.now = () => now() + 1_801_000;
  });
  await idle.waitForURL((address) => address.hash !== "" || `${address}` !== `${url}/`);
  await stage.until("Apache has ended his session", async () => (await call(idle, STATUS)).status() === 401);
  stage.ok("a page that nobody uses ends its session at the proxy");
});
