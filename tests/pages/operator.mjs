// The operator's page beside `concordat status`, while parts of the installation fail.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "./expect.mjs";

const HOUR_NS = 3_600_000_000_000n;

const verdict = (page, word) => page.locator(".verdict").getByText(page.t(word)).waitFor();
const role = (page, node, word) =>
  page.locator(`[data-node=${node}]`).getByText(page.t(word)).waitFor();

function everyAlarmHasATitle(stage) {
  const read = (path) => readFileSync(join(stage.root, path), "utf8");
  const names = (text, pattern) => new Set([...text.matchAll(pattern)].map(([, name]) => name));
  assert.deepEqual(
    names(read("pages/words/operator.tsv"), /^operator\.alarm\.([a-z-]+)\t/gm),
    names(read("server/monitor/alarm_list.h"), /X\(\w+, "([a-z-]+)"/g),
  );
  assert.deepEqual(
    names(read("pages/words/operator.tsv"), /^operator\.finding\.([a-z-]+)\t/gm),
    new Set([
      ...names(read("cli/doctor/verdict.c"), /add\(s, "([a-z-]+)"/g),
      ...names(read("clients/core/mail_state.c"), /"(mail-[a-z-]+)"/g),
    ]),
  );
}

/** Against the times of the records that an officer reads; an hour may begin at any moment of this test. */
async function lastDay(stage, page, { profile }) {
  const ledger = await stage.ledger(undefined, { profile });
  const { hours, at, clockNs } = await ledger.call("Operator/Status", { hours: true });
  const told = [];
  for await (const { time, position } of ledger.watch({ follow: false })) {
    if (position < at.size) told.push(time.ns); // that node may lag
  }
  const within = ({ fromNs }) => told.filter((ns) => ns >= fromNs && ns < fromNs + HOUR_NS).length;
  assert.equal(hours.length, 24);
  assert.equal(hours.at(-1).fromNs, clockNs - (clockNs % HOUR_NS));
  assert.equal(hours.reduce((sum, { records }) => sum + BigInt(records), 0n), at.size);
  assert.ok(told.length > 0 && hours.every((hour) => hour.records >= within(hour)));
  assert.deepEqual((await ledger.status()).hours, []);
  await page.sees("operator.day.plot", { count: Number((await ledger.status()).at.size) });
  stage.ok("the last day counts each record in its hour");
}

/** The gateway of ville alone knows it. */
async function tokenOf(stage, page, { cert, key }) {
  const token = randomBytes(32).toString("hex");
  const file = stage.scratch("night.token", token);
  const entry = { token_file: file, certificate: cert, private_key: key };
  const path = stage.path("ville", "gateway", "gateway.yaml");
  const settings = readFileSync(path, "utf8");
  writeFileSync(path, settings.replace("tokens: [", `tokens: [${JSON.stringify(entry)}, `));
  await stage.kill("ville/gateway");
  await agree(stage, page, "degraded", "gateway-unreachable");
  await page.locator("[data-gateway=ville]").getByText(page.t("operator.role.away")).waitFor();
  stage.ok("with its own gateway stopped, the page asks another one, and is not green");
  await stage.start("ville/gateway");
  return token;
}

async function handOver(page, node) {
  await page.press("operator.hand");
  await page.choose("operator.hand.to", node);
  await page.press("operator.hand.run");
}

const VERDICTS = { good: "good", degraded: "degraded", "no quorum": "no_quorum" };

/**
 * Waits until the command has this verdict and cause, and the page has its verdict, alarms and
 * findings. Alarms come and go while an election runs, and a busy machine's disk may be slow.
 */
function agree(stage, page, wanted, cause) {
  return stage.until(`page and command say ${wanted}, with ${cause}`, async () => {
    const { alarms, installation } = await stage.json("status", { exit: null }).catch(() => ({}));
    if (installation === undefined) return false;
    const problems = [...alarms, ...installation.findings];
    const isBusy = problems.length > 0 && problems.every(({ code }) => code === "disk-slow");
    const cards = await page.locator("[data-alarm]").allTextContents();
    const shown = await page.locator(".verdict").textContent();
    const says = ({ code, remedy }, at) =>
      cards[at].includes(code) && cards[at].includes(remedy.replaceAll("`", ""));
    return (
      installation.verdict === (wanted === "good" && isBusy ? "degraded" : wanted) &&
      (cause === undefined || problems.some(({ code }) => code === cause)) &&
      shown === page.t(`operator.${VERDICTS[installation.verdict]}`) &&
      cards.length === problems.length &&
      problems.every(says)
    );
  });
}

async function pausedContract(stage, page) {
  await stage.run("contract", "deploy", join(stage.root, "contracts/transfer.rules"));
  await stage.run("contract", "pause", "transfer.roquefort");
  await agree(stage, page, "degraded", "contract-paused");
  await page.getByRole("term").getByText("transfer.roquefort").waitFor();
  await stage.run("contract", "resume", "transfer.roquefort", "--grace", "5min");
  stage.ok("a paused contract is listed, and the page is not green");
}

/** The node reads it when it starts again. */
async function proveBackup(stage) {
  const [folder, settings] = [stage.scratch("backups"), stage.path("ville", "node.yaml")];
  await stage.run("backup", "new", folder, "--config", settings);
  await stage.run("backup", "verify", folder);
  appendFileSync(settings, `backups: ${JSON.stringify(folder)}\n`);
}

export async function operator(stage) {
  everyAlarmHasATitle(stage);
  await stage.party("sleepless");
  const page = await stage.staff({ lang: "de", at: "#/operator" });
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await agree(stage, page, "degraded", "backup-missing");
  await stage.audit(page, "operator-no-backup");
  stage.ok("without a backup, neither the page nor the command is green");
  const officer = await stage.officer();
  await lastDay(stage, page, officer);
  await proveBackup(stage);

  const token = await tokenOf(stage, page, officer);
  const local = await stage.staff({ lang: "fr", at: "#/operator", token, abroad: false });
  const shownTo = new Set();
  local.on("request", (request) => shownTo.add(new URL(request.url()).origin));
  await handOver(page, "social");
  await page.sees("operator.hand.denied");
  await stage.run("node", "transfer", "social", { exit: null, profile: officer.profile });
  await handOver(local, "ville");
  await stage.until("ville leads", async () => {
    await local.reach("operator.hand.run");
    const done = await local.locator("details .notice.good").isVisible();
    // On a busy machine a handover may fail, or an election follow it.
    return (done && (await stage.leader()) === "ville") || local.press("operator.hand.run");
  });
  stage.ok("an officer's token hands leadership over, a client's does not");

  await stage.kill("ville");
  await agree(stage, page, "degraded", "node-unreachable");
  await role(page, "ville", "operator.role.away");
  await page.sees("operator.role.leader");
  const { elections } = await stage.json("status", { exit: null });
  const elected = page.getByRole("table", { name: page.t("operator.elections") }).getByRole("cell");
  await elected.getByText(`${elections[0].term}`, { exact: true }).waitFor();
  const focused = () => page.evaluate(() => document.activeElement.textContent);
  await expect.poll(focused).toBe(page.t("operator.hand.run"));
  await page.bringToFront();
  await page.press(page.locator("[data-alarm=node-unreachable] button").first());
  await page.sees("shell.copied");
  assert.equal(
    await page.evaluate(() => navigator.clipboard.readText()),
    "systemctl start concordat-node",
  );
  await stage.audit(page, "operator-degraded");
  stage.ok("with the leader dead, this gateway's own, the page goes on and leaves the focus alone");

  await agree(stage, local, "degraded", "node-unreachable");
  await stage.kill("social");
  await page.reload();
  await agree(stage, page, "no quorum", "no-quorum");
  await stage.audit(page, "operator-no-quorum");
  await page.setViewportSize({ width: 1440, height: 900 });
  const hidden = await page.locator(".nodes").evaluate((box) => box.scrollWidth - box.clientWidth);
  assert.equal(hidden, 0, "the widest table of nodes fits a desktop");
  stage.ok("with two nodes down it loads, and has the alarms of `concordat status`");

  await stage.kill("energie");
  await verdict(local, "operator.silent");
  await local.sees("operator.miss.node", { node: "ville" });
  await local.sees("operator.last_known");
  await stage.audit(local, "operator-silent");
  await local.press("shell.sign_out");
  await local.go("#/operator");
  await local.enter("entry.token", token);
  await local.press("entry.token.go");
  await local.sees("operator.miss.node", { node: "ville" });
  await local.context().close();
  assert.deepEqual([...shownTo], [stage.url("ville")]);
  stage.ok("a token stays at its own gateway, and its bearer is told what to start");

  for (const node of ["energie", "social", "ville"]) await stage.start(node);
  await pausedContract(stage, page);
  await agree(stage, page, "good");
  await page.sees("operator.backup");
  await page.sees("operator.latency.tail");
  await stage.audit(page, "operator-well");
  await page.clock.install();
  await page.press("operator.refresh");
  await page.clock.setSystemTime(Date.now() + 120_000); // an hour would also sign her out
  await verdict(page, "operator.stale");
  await page.sees("operator.last_known");
  await expect(page.locator(".nodes .badge")).toHaveCount(0);
  await stage.audit(page, "operator-stale");
  stage.ok("with a backup and all parts running it is green; old figures are called old");
}
