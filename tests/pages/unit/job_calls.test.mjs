// How often the pages ask a gateway for a job.
import assert from "node:assert/strict";
import { test } from "node:test";
import { filesOf } from "pages/bank/files";
import { waitingOf } from "pages/bank/waiting";
import { readMeterNumbers } from "pages/community/meter-numbers";
import { findPerson, showPerson } from "pages/directory/person";
import { ownPrefix } from "pages/invitations/registrar";
import { useSurvey } from "pages/operator/survey";
import { noteChange } from "pages/shell/cache";
import { desk } from "pages/shell/desk";
import { isOutage } from "pages/shell/outage";
import { loadSite } from "pages/shell/site";
import { signOut, visit } from "pages/shell/visit";
import { show } from "./screen.mjs";
import { signInAs } from "./visitor.mjs";

const SCHEMA = { contract: { name: "c" }, tables: [], events: [{ signers: { parties: ["manager"] } }] };
const done = (report) => () => Response.json({ exit: 0, findings: [], output: JSON.stringify(report) });

/** Signs a manager in at a gateway with these jobs. `runs` counts the calls of each. */
async function gatewayWith(jobs) {
  const gateway = { runs: {}, size: 1n };
  const status = async () => ({ clockNs: 0n, at: { size: gateway.size } });
  await signInAs("manager", { headers: async () => ({}), status });
  visit().schemas = async () => [SCHEMA];
  globalThis.fetch = async () => Response.json({ nodes: [{ name: "ville" }], desk: Object.keys(jobs) });
  await loadSite();
  globalThis.fetch = async (url) => {
    const [, job] = url.split("/desk/");
    if (job === undefined) return Response.json({ manager: true });
    gateway.runs[job] = (gateway.runs[job] ?? 0) + 1;
    return jobs[job]();
  };
  return gateway;
}

test("the parts of a screen share one answer about a person, and a form gets its own", async () => {
  const { runs } = await gatewayWith({
    "directory-names": done({ owners: ["manager"] }),
    "directory-show": done({ party: "ann", listed: true, versions: [{}] }),
  });
  await Promise.all([findPerson("c", "ann"), findPerson("c", "ann")]);
  assert.equal((await findPerson("c", "ann")).party, "ann");
  assert.equal(runs["directory-show"], 1);
  await showPerson("c", "ann");
  assert.equal(runs["directory-show"], 2);
  noteChange(); // as after an edit
  await findPerson("c", "ann");
  assert.equal(runs["directory-show"], 3);
});

test("what waits at the bank is asked again only after a record or an import", async ({ mock }) => {
  mock.timers.enable({ apis: ["Date"] });
  const gateway = await gatewayWith({ "bank-waiting": done({ entries: [] }), "bank-import": done({}) });
  async function runsAfterRefresh() {
    noteChange();
    await waitingOf({ name: "c", schema: SCHEMA });
    return gateway.runs["bank-waiting"];
  }
  assert.deepEqual([await runsAfterRefresh(), await runsAfterRefresh()], [1, 1]);
  gateway.size++;
  assert.equal(await runsAfterRefresh(), 2);
  await desk("bank-import", {});
  assert.equal(await runsAfterRefresh(), 3);
  mock.timers.tick(60_000);
  assert.equal(await runsAfterRefresh(), 4, "or when an idle page refreshes");
});

test("a job that has timed out is an error, and a refresh does not start it again", async () => {
  const { runs } = await gatewayWith({ slow: () => Response.json({ code: "deadline_exceeded" }, { status: 504 }) });
  const isTold = (error) => /took too long/.test(error.message) && !isOutage(error);
  await assert.rejects(desk("slow", {}), isTold);
  await assert.rejects(desk("slow", {}), isTold);
  assert.equal(runs.slow, 1);
  await assert.rejects(desk("slow", { options: { month: "2026-05" } }), isTold);
  assert.equal(runs.slow, 2, "another request is tried");
});

test("a job that ends with an error is no empty answer", async () => {
  const fails = () => Response.json({ exit: 2, findings: [], output: "", messages: "unreadable" });
  await gatewayWith({
    "directory-names": done({ owners: ["manager"] }),
    "bank-files": fails,
    "community-meters": fails,
    "directory-propose": fails,
  });
  const isTold = (error) => error.cause === "unreadable";
  await assert.rejects(filesOf({ name: "c", schema: SCHEMA }, [{ name: "f", isLarge: true }]), isTold);
  await assert.rejects(readMeterNumbers({ name: "c" }), isTold);
  await assert.rejects(ownPrefix("c"), isTold);
});

test("a job that crashes is an error at once, and a busy gateway is asked again", async () => {
  const busy = () => Response.json({ code: "resource_exhausted", reason: "BUSY" }, { status: 429 });
  const { runs } = await gatewayWith({
    crash: () => Response.json({ code: "internal", message: "signal 9" }, { status: 500 }),
    busy: () => (runs.busy === 1 ? busy() : done({})()),
  });
  await assert.rejects(desk("crash", {}), (error) => error.cause === "signal 9" && !isOutage(error));
  assert.equal((await desk("busy", {})).exit, 0);
  assert.deepEqual(runs, { crash: 1, busy: 2 });
});

test("the operator's page stops asking when she signs out, also before its cleanup has run", async (context) => {
  const { runs } = await gatewayWith({ status: done({}) });
  visit().nodes = [{ name: "ville" }];
  context.mock.timers.enable({ apis: ["setTimeout"] });
  const survey = show(context, () => useSurvey(true));
  while (survey() === undefined) await new Promise(setImmediate);
  Object.assign(visit(), { identity: {}, async signOut() {} });
  await signOut();
  context.mock.timers.tick(60_000);
  await new Promise(setImmediate); // a rejection that nobody handles fails the test
  assert.equal(runs.status, 1);
});
