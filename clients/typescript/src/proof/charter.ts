/** Who takes part in a ledger, proved step by step from its founding document. */
import { Cursor, hex, text } from "../bytes.js";
import { sha256 } from "../crypto.js";
import { LOG, notProved, printKey, WITNESS } from "./note.js";
import { Policy, sealOf } from "./policy.js";
import { proveReceipt } from "./receipt.js";

/** The policy of those who take part after a block (docs/reference/formats/receipts.md). */
export interface Charter {
  height: bigint;
  text: string;
}

/** What a charter needs of a genesis (docs/reference/formats/records.md). */
function readGenesis(genesis: Uint8Array) {
  const from = new Cursor(genesis);
  if (from.number(2) > 1) from.take(5); // level, draft
  const origin = text(from.sized());
  from.take(8); // time
  from.list(() => from.sized()); // measures
  from.sized(); // zone
  from.take(37); // limits, head interval, public reading
  from.list(() => from.take(2)); // thresholds
  const institutions = from.list(() => {
    const name = text(from.sized());
    from.list(() => from.sized()); // authorities
    from.list(() => from.take(32)); // governance keys
    from.list(() => [from.sized(), from.take(32)]); // officers
    return name;
  });
  const nodes = from.list(() => {
    const name = { id: from.u64(), institution: text(from.sized()) };
    for (let i = 0; i < 5; i++) from.sized(); // name, addresses, transport keys
    const keys = [from.take(32), from.take(32)];
    return { ...name, keys: keys.filter((key) => key.some((byte) => byte !== 0)) };
  });
  return { origin, institutions, nodes };
}

/** Enough of the first charter to check the next one. */
export async function firstCharter(genesis: Uint8Array, ledgerId: string): Promise<Charter> {
  if (hex(await sha256(genesis)) !== ledgerId)
    notProved("the founding document is another ledger's");
  const { origin, institutions, nodes } = readGenesis(genesis);
  const lines = [];
  const witnesses = new Map(institutions.map((name) => [name, [] as string[]]));
  for (const { id, institution, keys } of nodes) {
    for (const [i, key] of keys.entries()) {
      const name = `${institution}/${id}.${i}`;
      lines.push(`log ${await printKey(origin, LOG, key)}`);
      lines.push(
        `witness ${name} ${await printKey(`${origin}/${institution}/${id}`, WITNESS, key)}`,
      );
      witnesses.get(institution)?.push(name);
    }
  }
  for (const [name, members] of witnesses) lines.push(`group ${name} any ${members.join(" ")}`);
  lines.push(`group majority ${(institutions.length >> 1) + 1} ${institutions.join(" ")}`);
  return { height: 0n, text: `${lines.join("\n")}\nquorum majority\n` };
}

/** Throws NotProved unless the receipt shows `told` to whoever has `known`. */
export async function proveCharter(
  known: Charter,
  told: Charter,
  receipt: string,
  ledgerId: string,
): Promise<void> {
  const record = await proveReceipt(receipt, await Policy.parse(known.text));
  const holds =
    told.height > known.height &&
    record.checkpoint.ledgerId === ledgerId &&
    record.contract === "ledger" &&
    record.height === told.height &&
    hex(record.textHash) === (await sealOf(told.text));
  if (!holds) notProved(`the receipt does not name the charter of block ${told.height}`);
}
