// What a mailing makes of the registrar's report.
import assert from "node:assert/strict";
import { test } from "node:test";
import { issueByRegistrar } from "pages/invitations/registrar";
import { loadSite } from "pages/shell/site";
import { signInAs } from "./visitor.mjs";

/** Invites one person, of whom the registrar reports this state. */
async function inviteWith(state) {
  await signInAs("manager", { headers: async () => ({}) });
  globalThis.fetch = async () => Response.json({ nodes: [{ name: "ville" }] });
  await loadSite();
  const output = JSON.stringify({ people: [{ party: "ann", state }] });
  globalThis.fetch = async () => Response.json({ exit: 0, findings: [], output });
  const invitation = { party: "ann" };
  await issueByRegistrar({ registrar: "c" }, [invitation]);
  return invitation;
}

test("a person whom only an officer can invite keeps the reason, and does not count as taken", async () => {
  for (const obstacle of ["outside", "role", "limit"]) {
    assert.deepEqual(await inviteWith(obstacle), { party: "ann", obstacle });
  }
});

test("a person who has an account or a valid code gets no new code", async () => {
  for (const state of ["invited", "signed-up", "taken"]) {
    assert.deepEqual(await inviteWith(state), { party: "ann", state: "taken" });
  }
});
