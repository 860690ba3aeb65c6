// Every kind of process sees the date of `tests/run --date`; meson.build sets it for this test.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import { play } from "./stage.mjs";

const DAY = "2024-02-29";
const ON_DAY = new RegExp(`^${DAY}T12:`);
const output = (program, ...args) => execFileSync(program, args, { encoding: "utf8" });

/** What a job says of a due date, which it compares with its own clock. */
async function exportMessages(stage, due) {
  const response = await fetch(`${stage.url()}/desk/bank-export`, {
    method: "POST",
    headers: { authorization: `Bearer ${stage.token}`, "content-type": "application/json" },
    body: JSON.stringify({ options: { contract: "missing", due } }),
  });
  return (await response.json()).messages;
}

await play(async (stage) => {
  assert.match(new Date().toISOString(), ON_DAY);
  const python = "import time; print(time.strftime('%FT%T', time.gmtime(time.time())))";
  assert.match(output("/usr/bin/python3", "-c", python), ON_DAY);
  const imports = spawnSync("/usr/bin/python3", ["-v", "-c", "import json"], { encoding: "utf8" });
  assert.match(imports.stderr, /json.*\.pyc matches/, "Python still uses its bytecode");
  const page = await stage.visit();
  assert.match(await page.evaluate(() => new Date().toISOString()), ON_DAY);
  stage.ok("Node, Python and the browser");

  const startOf = (file) => output("openssl", "x509", "-in", file, "-noout", "-startdate");
  assert.match(startOf(stage.path("ville/client/client.crt")), /Feb 2[89] .* 2024/);
  const [key, certificate] = [stage.path("ville/client/client.key"), stage.scratch("own.crt")];
  output("openssl", "req", "-x509", "-key", key, "-subj", "/CN=test", "-out", certificate);
  assert.match(startOf(certificate), /Feb 29 12:.* 2024/);
  stage.ok("the command and openssl");

  const contract = join(stage.root, "contracts/transfer.rules");
  assert.match((await stage.json("contract", "deploy", contract)).time, ON_DAY);
  assert.match(await exportMessages(stage, "2025-03-10"), /more than a year ahead/);
  assert.match(await exportMessages(stage, "2025-02-27"), /no contract 'missing'/); // the next check
  stage.ok("nodes and gateway jobs");
});
