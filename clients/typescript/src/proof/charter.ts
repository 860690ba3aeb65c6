/** Who takes part in a ledger, proved step by step from its founding document. */
import { Cursor, hex, text } from "../bytes.js";
import { sha256 } from "../crypto.js";
import { LOG, notProved, printKey, WITNESS } from "./note.js";
import { Policy, sealOf } from "./policy.js";
import { proveReceipt } from "./receipt.js";

/** The policy of those who take part after a block (docs/reference/formats/receipts.md). */
export interface Charter {
  epoch: number;
  height: bigint;
  text: string;
  /** Only if the text lists no CAs, as at the start of an epoch. */
  members?: string[];
  keyChanges: KeyChange[];
}

/** Of a governance key. The genesis adds its keys at height 0. */
export interface KeyChange {
  height: number;
  action: string;
  institution: string;
  key: string;
}

export interface Genesis {
  ledgerId: string;
  origin: string;
  institutions: string[];
  governance: KeyChange[];
  nodes: { id: bigint; institution: string; keys: Uint8Array[] }[];
}

/** What a charter needs of a genesis (docs/reference/formats/records.md). */
export async function readGenesis(genesis: Uint8Array, ledgerId: string): Promise<Genesis> {
  if (hex(await sha256(genesis)) !== ledgerId) notProved("the genesis is another ledger's");
  const from = new Cursor(genesis);
  if (from.number(2) > 1) from.take(5); // level, draft
  const origin = text(from.sized());
  from.take(8); // time
  from.list(() => from.sized()); // measures
  from.sized(); // zone
  from.take(37); // limits, head interval, public reading
  from.list(() => from.take(2)); // thresholds
  const governance: KeyChange[] = [];
  const institutions = from.list(() => {
    const name = text(from.sized());
    from.list(() => from.sized()); // authorities
    for (const key of from.list(() => hex(from.take(32)))) {
      governance.push({ height: 0, action: "key_add", institution: name, key });
    }
    from.list(() => [from.sized(), from.take(32)]); // officers
    return name;
  });
  const nodes = from.list(() => {
    const name = { id: from.u64(), institution: text(from.sized()) };
    for (let i = 0; i < 5; i++) from.sized(); // name, addresses, transport keys
    const keys = [from.take(32), from.take(32)];
    return { ...name, keys: keys.filter((key) => key.some((byte) => byte !== 0)) };
  });
  return { ledgerId, origin, institutions, governance, nodes };
}

/** For the first nodes of an epoch with `size` members: enough to check the next charter. */
export async function charterText(
  origin: string,
  nodes: Genesis["nodes"],
  size: number,
): Promise<string> {
  const institutions = [...new Set(nodes.map(({ institution }) => institution))];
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
  const needed = (Math.max(size, institutions.length) >> 1) + 1;
  lines.push(`group majority ${needed} ${institutions.join(" ")}`);
  return `${lines.join("\n")}\nquorum majority\n`;
}

export async function firstCharter({ origin, nodes, institutions }: Genesis): Promise<Charter> {
  const text = await charterText(origin, nodes, institutions.length);
  return { epoch: 1, height: 0n, text, members: institutions, keyChanges: [] };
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
