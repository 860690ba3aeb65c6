// Compiles against the installed package, without the types of Node; it is never run.
import { Amount, type Done, Ledger, Refused, type Signer, verifyReceipt } from "concordat";
import { Operator } from "concordat/proto/operator";

interface Admit {
  meter: string;
}

export async function program(signer: Signer, admit: Admit): Promise<bigint[]> {
  const ledger = await Ledger.open("profile.json", { signer });
  const done: Done = await ledger.submit("solar.roquefort", "admit", admit, { id: "1" });
  const counts = [done.position, (await ledger.balance("c", "wallet", "c01", 2n)).count];
  for await (const row of ledger.rows<{ energy: Amount }>("c", "supply"))
    counts.push(row.energy.count);
  for await (const entry of ledger.watch({ ends: ["rejected"] })) counts.push(entry.time.ns);
  counts.push((await ledger.call(Operator.method.nodes, { ever: true })).leaderId);
  counts.push((await verifyReceipt(await ledger.receipt(0), await ledger.policy())).height);
  await ledger.outcome("1").catch((error) => error instanceof Refused && error.reason);
  // @ts-expect-error: a float is no amount
  new Amount(12.5);
  // @ts-expect-error: no such end
  ledger.watch({ ends: ["refused"] });
  return counts;
}
