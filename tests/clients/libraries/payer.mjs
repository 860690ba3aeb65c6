// The same as payer.py.
import { appendFileSync, readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { Ledger, OutcomeUnknown, Unavailable } from "concordat";

const [profile, name, journal, way, fatal] = process.argv.slice(2);
const notes = readFileSync(journal, "utf8").split("\n").filter(Boolean).map((l) => JSON.parse(l));
const saved = new Map(notes.filter((n) => "bytes" in n).map((n) => [n.bill, n.bytes]));
const first = notes.filter((n) => "position" in n).length;

function note(facts) {
  appendFileSync(journal, JSON.stringify(facts) + "\n");
}

async function patiently(call) {
  for (;;) {
    try {
      return await call();
    } catch (error) {
      if (!(error instanceof OutcomeUnknown || error instanceof Unavailable)) throw error;
    }
  }
}

async function pay(ledger, bill) {
  const crash = (moment) => {
    if (moment === fatal && bill === first + 1) process.kill(process.pid, "SIGKILL");
  };
  let request;
  if (saved.has(bill)) {
    request = ledger.restore(Buffer.from(saved.get(bill), "hex"));
  } else {
    const amount = `1.${String(bill % 100).padStart(2, "0")} EUR`;
    request = await patiently(() =>
      ledger.prepare("transfer.roquefort", "pay", { debtor: name, creditor: `bill.${bill}`, amount },
        way === "id" ? { id: `${name}/${bill}` } : {}));
    crash("prepared");
    if (way === "bytes") note({ bill, bytes: Buffer.from(request.bytes).toString("hex") });
    crash("saved");
  }
  const done = await patiently(() => request.send());
  crash("sent");
  note({ bill, position: Number(done.position), duplicate: done.duplicate });
}

const ledger = await Ledger.open(profile, { as: "pmo.roquefort", timeout: 2 });
let bill = first;
for await (const line of createInterface({ input: process.stdin })) {
  for (; bill < Number(line); bill++) await pay(ledger, bill);
}
ledger.close();
