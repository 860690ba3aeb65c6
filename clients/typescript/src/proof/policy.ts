/** Whose signatures make a checkpoint count (c2sp.org/tlog-policy, docs/reference/formats/receipts.md). */
import { equal, hex } from "../bytes.js";
import { sha256 } from "../crypto.js";
import {
  type Checkpoint,
  decimalOf,
  LOG,
  type Note,
  type NoteKey,
  notProved,
  parseKey,
  sameKey,
  signedBy,
  WITNESS,
} from "./note.js";

interface Group {
  needed: number;
  members: string[];
}

/** Tree sizes: from <= size < until. */
interface Range {
  from: bigint;
  until: bigint;
}

const EVER = 2n ** 64n;

function covers(range: Range, size: bigint): boolean {
  return range.from <= size && size < range.until;
}

/** The hash in the last line, which must be that of all before it. */
export async function sealOf(text: string): Promise<string> {
  const [, sealed, seal] = /^(.*\n)# sha256 ([0-9a-f]{64})\n$/s.exec(text) ?? [];
  if (sealed === undefined) notProved("policy: the last line is no seal '# sha256 HEX'");
  if (hex(await sha256(sealed)) !== seal)
    notProved("policy: it was altered: the seal is not its own");
  return seal;
}

export class Policy {
  readonly #logs: NoteKey[] = [];
  readonly #witnesses = new Map<string, NoteKey>();
  /** Members are earlier names, so a walk in order settles them all. */
  readonly #groups = new Map<string, Group>();
  readonly #validities: (Range & { key: NoteKey })[] = [];
  readonly #majorities: (Range & Group)[] = [];
  #quorum: string | undefined;
  #ledger: { id: string; from: bigint } | undefined;

  static async parse(text: string): Promise<Policy> {
    const policy = new Policy();
    if (/[^\t\n -~\x80-\uFFFF]/.test(text)) notProved("policy: a control character");
    if (!text.endsWith("\n")) notProved("policy: the last line does not end");
    for (const [i, line] of text.split("\n").entries()) {
      if (!(await policy.#read(line.split(/[ \t]+/).filter((word) => word !== "")))) {
        notProved(`policy: line ${i + 1} is malformed`);
      }
    }
    if (policy.#quorum === undefined) notProved("policy: there is no quorum line");
    return policy;
  }

  #knows(name: string): boolean {
    return this.#witnesses.has(name) || this.#groups.has(name);
  }

  async #read([first, ...words]: string[]): Promise<boolean> {
    const [name = ""] = words;
    const fresh = name !== "" && name !== "none" && !this.#knows(name);
    if (first === "#") return this.#readComment(words);
    if (first === undefined || first.startsWith("#")) return true;
    if (first === "group") return fresh && this.#readGroup(words);
    if (first === "quorum") {
      const single = this.#quorum === undefined && words.length === 1;
      this.#quorum = name;
      return single && (name === "none" || this.#knows(name));
    }
    // A key may be followed by the address of its owner.
    const [encoded = "", ...rest] = first === "log" ? words : words.slice(1);
    const key = await parseKey(encoded);
    const others = first === "log" ? this.#logs : [...this.#witnesses.values()];
    if (!key || rest.length > 1 || others.some((other) => equal(other.publicKey, key.publicKey))) {
      return false;
    }
    if (first === "log" && key.kind === LOG) this.#logs.push(key);
    else if (first === "witness" && key.kind === WITNESS && fresh) this.#witnesses.set(name, key);
    else return false;
    return true;
  }

  #areMembers(names: string[]): boolean {
    return new Set(names).size === names.length && names.every((name) => this.#knows(name));
  }

  #readGroup([name = "", how, ...members]: string[]): boolean {
    const needed = how === "any" ? 1 : how === "all" ? members.length : Number(decimalOf(how));
    const taken = [...this.#groups.values()].flatMap((group) => group.members);
    const good =
      needed >= 1 && needed <= members.length && this.#areMembers([...taken, ...members]);
    this.#groups.set(name, { needed, members });
    return good;
  }

  async #readComment([what, a = "", b, c, ...members]: string[]): Promise<boolean> {
    if (what === "valid") {
      const [key, from, until] = [await parseKey(a), decimalOf(b), c === "-" ? EVER : decimalOf(c)];
      if (!key || from === undefined || until === undefined || from > until) return false;
      this.#validities.push({ key, from, until });
    } else if (what === "majority") {
      const [from, until, needed] = [decimalOf(a), decimalOf(b), Number(decimalOf(c))];
      if (from === undefined || until === undefined || from >= until) return false;
      this.#majorities.push({ from, until, needed, members });
      return needed >= 1 && this.#areMembers(members);
    } else if (what === "ledger_id") {
      const from = decimalOf(b);
      if (this.#ledger || from === undefined || !/^[0-9a-f]{64}$/.test(a)) return false;
      this.#ledger = { id: a, from };
    }
    return true;
  }

  async #counts(note: Note, key: NoteKey, size: bigint): Promise<boolean> {
    const validity = this.#validities.find((one) => sameKey(one.key, key));
    return (await signedBy(note, key)) && (validity === undefined || covers(validity, size));
  }

  /** The institutions that have cosigned, if they are enough. */
  async check(note: Note, { origin, size, ledgerId }: Checkpoint): Promise<string[]> {
    if (this.#ledger && ledgerId !== (size >= this.#ledger.from ? this.#ledger.id : undefined)) {
      notProved("the checkpoint is of another ledger than the policy");
    }
    let logged = false;
    for (const key of this.#logs) {
      if ((await this.#counts(note, key, size)) && key.name === origin) logged = true;
    }
    if (!logged) notProved("no log of the policy has signed this checkpoint");
    const done = new Set<string>();
    const met = (group: Group) => group.members.filter((m) => done.has(m)).length >= group.needed;
    for (const [name, key] of this.#witnesses) {
      if (await this.#counts(note, key, size)) done.add(name);
    }
    for (const [name, group] of this.#groups) if (met(group)) done.add(name);
    const earlier = this.#majorities.find((majority) => covers(majority, size));
    if (!(earlier ? met(earlier) : this.#quorum === "none" || done.has(this.#quorum ?? ""))) {
      notProved("too few institutions have cosigned the checkpoint");
    }
    return [...this.#groups.keys()].filter((name) => name !== this.#quorum && done.has(name));
  }
}
