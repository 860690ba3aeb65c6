// reader.mjs node|gateway PROFILE JOB: does one read for library_reads.py and prints the result as JSON.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { ConcordatError, Ledger } from "concordat";
import * as browser from "concordat/browser";

const [way, profile, job] = process.argv.slice(2);
const { read, contract, actions, position, digest, checkpoint, every, table, family, keys } = JSON.parse(job);
const text = (path) => (existsSync(path) ? readFileSync(path, "utf8").trim() : null);
const ledger =
  way === "node"
    ? await Ledger.open(profile, { timeout: 120 })
    : await browser.Ledger.open(text(profile), { timeout: 120, token: text("gateway.token") });
const store = { load: () => text(checkpoint), save: (saved) => writeFileSync(checkpoint, saved) };

const reads = {
  async watch() {
    const found = ledger.watch({
      ...{ contract, actions, fromPosition: position, follow: false, checkpointEvery: every },
      digest: digest && Buffer.from(digest, "hex"),
      checkpoint: checkpoint && (way === "node" ? checkpoint : store),
    });
    const entries = [];
    for await (const { position, digest, effects, sifted, ...entry } of found) {
      entries.push({
        position: Number(position),
        digest: Buffer.from(digest).toString("hex"),
        effects,
        sifted,
        party: entry.party,
        request_id: Buffer.from(entry.requestId).toString("hex"),
        args: entry.args,
        request_sifted: entry.requestSifted,
        erased: entry.erased,
        named_effects: entry.namedEffects,
        saved: checkpoint && JSON.parse(store.load())?.next_position,
      });
    }
    return { entries, sifted: found.sifted };
  },
  async rows() {
    const found = ledger.rows(contract, table, [], { pageSize: 1 });
    let count = 0;
    for await (const _ of found) count++;
    return { count, sifted: found.sifted };
  },
  explain: () => ledger.explain(position).then(({ effects, sifted }) => ({ effects, sifted })),
  balances: () => ledger.balances(keys.map((key) => [contract, "purse", key])),
  async accounts() {
    const all = [];
    for await (const one of ledger.accounts(contract, family, keys, { pageSize: 1 })) {
      all.push([one.keys, `${one.balance}`]);
    }
    return all;
  },
  trial: () => ledger.call("Query/TrialBalance").then(({ sifted }) => ({ sifted })),
};

const result = await reads[read]().catch((error) => {
  if (!(error instanceof ConcordatError)) throw error;
  return { error: error.reason ?? error.name, text: error.message };
});
console.log(JSON.stringify(result));
