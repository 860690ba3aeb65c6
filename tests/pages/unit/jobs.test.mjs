// When a job asks for the visitor's passkey.
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { runAndSeal } from "pages/jobs/job";
import { loadSite } from "pages/shell/site";
import { visit } from "pages/shell/visit";
import { signInAs } from "./visitor.mjs";
import "./screen.mjs";

/** Runs a job whose one request has this event, for a visitor who cancels every passkey prompt. */
async function runWith(event) {
  await signInAs("manager", { headers: async () => ({}) });
  visit().identity = { signer: {}, passkey: new ArrayBuffer(16) };
  globalThis.fetch = async () => Response.json({ nodes: [{ name: "ville" }] });
  await loadSite();
  const request = { id: "0".repeat(32), as: "manager", events: [event] };
  const files = [{ name: "requests.jsonl", content: btoa(JSON.stringify(request)) }];
  globalThis.fetch = async () => Response.json({ exit: 0, findings: [], files });
  return runAndSeal("bills", { options: { contract: "c" } });
}

test("a job asks for the passkey only if it has documents to seal", async () => {
  const prompt = mock.fn(async () => null);
  navigator.credentials = { get: prompt };
  const { requests } = await runWith({ contract: "c", action: "close", args: {} });
  assert.deepEqual([requests.length, prompt.mock.callCount()], [1, 0]);
  await assert.rejects(runWith({ contract: "registry.directory", action: "seal", args: { list_of: "c" } }));
  assert.equal(prompt.mock.callCount(), 1);
});
