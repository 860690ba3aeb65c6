/**
 * Pages record only on a ledger with the current feature level and contracts. A contract is known by
 * its events and tables, so an edited copy passes too. Reading needs no check.
 */
import type { SchemaReply } from "concordat/proto/contracts";
import type { ComponentChildren } from "preact";
import { Notice } from "./layout";
import { contractVersions, ledgerLevel, schemaOfVersion } from "./live";
import { Loaded, useLoad } from "./load";
import { isKindOf, serviceName } from "./presentation";
import { visit } from "./visit";
import { t, UserError } from "./words";

const CURRENT_LEVEL = 6;

interface Needs {
  /** Each is "event" or "event.argument". */
  events: string[];
  tables?: string[];
  /** Only versions with this table need them. */
  ifTable?: string;
}

/** By template. The contracts of a template without own needs may still have the module `bank`. */
const NEEDS: Record<string, Needs> = {
  community: { events: ["set_key", "set_deposit", "close_books", "close_part.invoiced_gross"] },
  care: {
    events: ["recalculate", "submit.other_care", "submit.seen_revision", "confirm.proposal"],
  },
  "care-office": { events: ["admit_funder"] },
  "care-recovery": { events: ["charge_recovery"] },
  documents: { events: ["share_agreement", "register.funder"] },
  mandates: { events: ["share_hold"], tables: ["lineup"] },
  local: { events: [] },
  market: { events: [] },
  tax: { events: [] },
  trigger: { events: [] },
};
const BANK_NEEDS: Needs = {
  events: ["bank_order.amounts", "bank_withdraw.return_code", "bank_returned.return_code"],
  ifTable: "bank_entry",
};
/** Orders and bookings by hand also work without these. */
const IMPORT_NEEDS: Needs = { events: ["bank_record", "bank_undo"] };

/** Legal holds and revocations cannot wait for a vote. By template. */
const ALWAYS_OPEN: Record<string, string[]> = {
  holds: ["place", "lift"],
  retention: ["place_hold", "lift_hold"],
  mandates: ["revoke", "suspend", "end_entitlement", "cancel_card"],
  documents: ["end_entitlement"],
  directory: ["dispute"],
};

/** Without an event, any work in the contract. Without a contract, any work on the ledger. */
export interface Recordable {
  contract?: string | undefined;
  event?: string | undefined;
}

/** The command with which the institutions upgrade, and the contract unless it is the level. */
export interface Upgrade {
  command: string;
  contract?: string;
}

function fits({ events, tables }: SchemaReply, needs: Needs): boolean {
  const has = (name: string) => tables.some((table) => table.name === name);
  if (needs.ifTable && !has(needs.ifTable)) return true;
  const declared = events.flatMap((event) => [
    event.name,
    ...event.arguments.map(({ name }) => `${event.name}.${name}`),
  ]);
  return needs.events.every((name) => declared.includes(name)) && (needs.tables ?? []).every(has);
}

/** Of the versions that begin on one day, only the latest governs. */
async function governingVersions(contract: string): Promise<SchemaReply[]> {
  const today = (await visit().schemas()).find((one) => one.contract?.name === contract);
  if (today === undefined) return [];
  const own = (await contractVersions()).filter(({ name }) => name === contract);
  const governing = own.filter(
    ({ version, effectiveDate }) =>
      !own.some((other) => other.effectiveDate === effectiveDate && other.version > version),
  );
  return Promise.all(governing.map(({ version }) => schemaOfVersion(today, version)));
}

/** Undefined if the work can be recorded. Votes always can, since an upgrade needs them. */
export async function upgradeFor({
  contract = "",
  event,
}: Recordable): Promise<Upgrade | undefined> {
  await visit().schemas(); // they tell the contracts' kinds
  const isOpen = Object.entries(ALWAYS_OPEN).some(
    ([kind, events]) => events.includes(event ?? "") && isKindOf(kind, contract),
  );
  if (contract === "ledger" || isOpen) return undefined;
  if ((await ledgerLevel()) < CURRENT_LEVEL) return { command: "concordat upgrade raise" };
  const [template, own] = Object.entries(NEEDS).find(([kind]) => isKindOf(kind, contract)) ?? [];
  const needsBank = event?.startsWith("bank_") && isKindOf("bank", contract);
  const needs = [own, needsBank && BANK_NEEDS, event === "bank_record" && IMPORT_NEEDS].filter(
    (one) => typeof one === "object",
  );
  if (needs.length === 0) return undefined;
  const versions = await governingVersions(contract);
  if (versions.every((schema) => needs.every((one) => fits(schema, one)))) return undefined;
  const command = template
    ? `concordat proposal new upgrades ${template} --contract ${contract} --repair --effective 2000-01-01`
    : "concordat proposal new contract FILE";
  return { command, contract };
}

async function firstUpgradeFor(works: Recordable[]): Promise<Upgrade | undefined> {
  return (await Promise.all(works.map(upgradeFor))).find(Boolean);
}

function textOf({ contract }: Upgrade): string {
  return contract ? t("upgrade.contract", { service: serviceName(contract) }) : t("upgrade.level");
}

/** The last check before a signature. Throws UserError. */
export async function requireUpToDate(...works: Recordable[]): Promise<void> {
  const upgrade = await firstUpgradeFor(works);
  if (upgrade) throw new UserError(textOf(upgrade), { cause: upgrade.command });
}

export function UpgradeNotice({ upgrade }: { upgrade: Upgrade }) {
  return (
    <Notice tone="warn" live="status">
      <p>{textOf(upgrade)}</p>
      <p>
        {t("upgrade.command")} <code translate={false}>{upgrade.command}</code>
      </p>
    </Notice>
  );
}

/** Names the upgrade in place of its children. */
export function UpToDate({
  works,
  children,
}: {
  works: Recordable[];
  children: ComponentChildren;
}) {
  const key = works.map(({ contract, event }) => `${contract} ${event}`).join();
  const load = useLoad(() => firstUpgradeFor(works), [key]);
  return (
    <Loaded load={load}>
      {(upgrade) => (upgrade ? <UpgradeNotice upgrade={upgrade} /> : children)}
    </Loaded>
  );
}
