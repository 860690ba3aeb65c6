// Signs in a visitor whose ledger answers with fixed rows, for the sums that are made while reading.
import { afterEach } from "node:test";
import { Amount } from "concordat";
import { cache, noteChange } from "pages/shell/cache";
import { loadSite } from "pages/shell/site";
import { resume, Visit } from "pages/shell/visit";

export const eur = (figure) => new Amount(`${figure} EUR`);
export const wh = (figure) => new Amount(`${figure} Wh`);

// The cache's timers would keep the process alive.
afterEach(() => cache.removeQueries({ queryKey: ["current"] }));

/** A schema that declares these tables. Each is given as its name, or as `[name, keys, fields]`. */
export function schemaWith(...tables) {
  const named = (names = []) => names.map((name) => ({ name }));
  const tableOf = ([name, keys, fields]) => ({ name, keys: named(keys), fields: named(fields) });
  return { contract: { name: "c" }, events: [], families: [], tables: tables.map((one) => tableOf([one].flat())) };
}

/**
 * `tables` has the rows of each table, or a function from the keys to the rows. `balances` is keyed
 * by "FAMILY KEY". `calls` are further methods of the ledger.
 */
export async function signInAs(party, { tables = {}, balances = {}, ...calls } = {}) {
  const balance = (_, family, key) => eur(balances[`${family} ${key}`] ?? "0.00");
  const ledger = {
    rows(_, table, keys) {
      const rows = tables[table] ?? [];
      return typeof rows === "function" ? rows(...keys) : rows;
    },
    balance: async (...account) => balance(...account),
    balances: async (accounts) => accounts.map((account) => balance(...account)),
    status: async () => ({ clockNs: 0n, level: 6 }),
    ...calls,
  };
  const schemas = async () => [schemaWith(...Object.keys(tables))];
  Visit.open = async () => ({ party, ledger, schemas, contracts: async () => [], close() {} });
  globalThis.dispatchEvent = () => {};
  // Staff are signed in by their proxy, so no key store is needed.
  globalThis.fetch = async () => Response.json({ nodes: [] }, { headers: { "concordat-staff": party } });
  await loadSite();
  await resume();
  noteChange();
}
