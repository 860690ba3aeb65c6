// The same as watcher.py.
import { appendFileSync } from "node:fs";
import { Ledger } from "concordat";

const [profile, journal, checkpoint, fatal] = process.argv.slice(2);
const note = (facts) => appendFileSync(journal, JSON.stringify(facts) + "\n");

const ledger = await Ledger.open(profile, { timeout: 600 });
note({ started: true });
for await (const entry of ledger.watch({ contract: "transfer.roquefort", checkpoint })) {
  if (fatal && entry.position >= BigInt(fatal)) process.kill(process.pid, "SIGKILL");
  note({ position: Number(entry.position) });
}
