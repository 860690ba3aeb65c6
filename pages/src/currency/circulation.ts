/** Statistics of a local currency that can be published. Amounts are in its smallest unit. */

/** A published figure has at least this many payers and this many payees. */
export const GROUP_MIN = 5;
/** The last round also counts all later ones. */
const ROUNDS = 4;

export class Group {
  sum = 0n;
  readonly #payers = new Set<string>();
  readonly #payees = new Set<string>();

  add(amount: bigint, payer: string, payee = payer): void {
    if (amount === 0n) return;
    this.sum += amount;
    this.#payers.add(payer);
    this.#payees.add(payee);
  }

  merge(other: Group): void {
    this.sum += other.sum;
    for (const party of other.#payers) this.#payers.add(party);
    for (const party of other.#payees) this.#payees.add(party);
  }

  get isSmall(): boolean {
    return this.sum > 0n && Math.min(this.#payers.size, this.#payees.size) < GROUP_MIN;
  }

  get published(): bigint | undefined {
    return this.isSmall ? undefined : this.sum;
  }
}

class Month {
  readonly issued = new Group();
  readonly redeemed = new Group();
  readonly paid = new Group();
  readonly categories = new Map<string, Group>();
  readonly rounds = Array.from({ length: ROUNDS }, () => new Group());
}

/**
 * Small categories are pooled under "". A pool that is still small also takes the smallest other
 * category, as it could otherwise be found by subtraction from the total.
 */
function publishCategories({ categories, paid }: Month): Map<string, bigint> {
  const [pool, published] = [new Group(), new Map<string, bigint>()];
  if (paid.isSmall) return published;
  const isPooled = ([name, group]: [string, Group]) => name === "" || group.isSmall;
  const ordered = [...categories].sort(
    (a, b) => +isPooled(b) - +isPooled(a) || Number(a[1].sum - b[1].sum),
  );
  for (const [name, group] of ordered) {
    if (isPooled([name, group]) || pool.isSmall) pool.merge(group);
    else published.set(name, group.sum);
  }
  return pool.sum > 0n ? published.set("", pool.sum) : published;
}

/** Later rounds are merged into earlier ones until no group is small. */
function publishRounds(months: Month[]): bigint[] {
  const rounds = Array.from({ length: ROUNDS }, () => new Group());
  for (const month of months.filter(({ paid }) => !paid.isSmall)) {
    for (const [index, group] of month.rounds.entries()) rounds[index]?.merge(group);
  }
  while (rounds.some(({ isSmall }) => isSmall) || rounds.at(-1)?.sum === 0n) {
    const last = rounds.pop() as Group;
    rounds.at(-1)?.merge(last);
  }
  return rounds.map(({ sum }) => sum);
}

/** An account, and the party that holds it. */
export type Holder = { account: string; party: string };

export interface Movement {
  month: string;
  /** "other" moves money without counting it, as demurrage does. */
  kind: "issued" | "paid" | "redeemed" | "other";
  amount: bigint;
  from?: Holder;
  to?: Holder;
  /** Of the payee. */
  category?: string;
}

export class Circulation {
  readonly #months = new Map<string, Month>();
  /** Each account's balance, split by how often that money has been spent. */
  readonly #holdings = new Map<string, bigint[]>();

  #held({ account }: Holder): bigint[] {
    const parts = this.#holdings.get(account) ?? Array<bigint>(ROUNDS).fill(0n);
    this.#holdings.set(account, parts);
    return parts;
  }

  /** Money is fungible, so it leaves each part pro rata. */
  #withdraw(from: Holder, amount: bigint): bigint[] {
    const held = this.#held(from);
    let [balance, rest] = [held.reduce((sum, part) => sum + part), amount];
    if (balance < amount) throw new Error("the currency's history is incomplete");
    return held.map((part, round) => {
      const taken = part === 0n ? 0n : (rest * part) / balance;
      [balance, rest, held[round]] = [balance - part, rest - taken, part - taken];
      return taken;
    });
  }

  /** Takes all movements since the currency began, in order. */
  add({ month: name, kind, amount, from, to, category = "" }: Movement): void {
    const month = this.#months.get(name) ?? new Month();
    this.#months.set(name, month);
    const payer = (from ?? to)?.party ?? "";
    const parts = from ? this.#withdraw(from, amount) : [amount];
    const held = to ? this.#held(to) : [];
    for (const [round, part] of parts.entries()) {
      const next = kind === "paid" ? Math.min(round + 1, ROUNDS - 1) : round;
      held[next] = (held[next] ?? 0n) + part;
      if (kind === "paid") month.rounds[round]?.add(part, payer, to?.party);
    }
    if (kind !== "other") month[kind].add(amount, payer, to?.party);
    if (kind !== "paid") return;
    const group = month.categories.get(category) ?? new Group();
    month.categories.set(category, group);
    group.add(amount, payer, to?.party);
  }

  get years(): string[] {
    return [...new Set([...this.#months.keys()].map((month) => month.slice(0, 4)))];
  }

  /** A figure that is undefined has been suppressed. */
  publish(names: string[]) {
    const months = names.map((name) => this.#months.get(name) ?? new Month());
    return {
      months: months.map((month, index) => ({
        month: names[index] as string,
        issued: month.issued.published,
        paid: month.paid.published,
        redeemed: month.redeemed.published,
        categories: publishCategories(month),
      })),
      rounds: publishRounds(months),
    };
  }
}
