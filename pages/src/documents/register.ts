/** An issuer's entitlements and documents. */
import { Contracts } from "concordat/proto/contracts";
import { type Deployed, rows, secretName } from "../proofs/contracts";
import { save } from "../shell/controls";
import { recall } from "../shell/store";
import { visit } from "../shell/visit";
import { writeCertificate } from "./certificate";

export type State = "valid" | "pending" | "revoked" | "superseded" | "suspended" | "expired";

/** More are found by their reference. */
export const LISTED_MAX = 50;

/** What the browser that registered a file needs to write its certificate. */
export interface Stored {
  name: string;
  salt: Uint8Array;
  request: Uint8Array;
}

interface Row {
  id: string;
  no: bigint;
  issuer: string;
  type: string;
  seal: Uint8Array;
  from: string;
  until?: string;
  recorded: string;
}

interface Act {
  id: string;
  no: bigint;
  what: "suspend" | "resume" | "revoke";
  effective: string;
  recorded: string;
  reason: string;
}

interface Succession {
  type: string;
  former: string;
  who: string;
  since: string;
}

export interface Version extends Row, Deployed {
  state: State;
  isLatest: boolean;
  /** The first day of the last version that is not void. The next version begins later. */
  follows?: string;
  stored?: Stored;
}

/** As `void_versions` in the contract. */
function isVoid({ from }: Row, acts: Act[]): boolean {
  return acts.some(
    ({ what, effective, recorded, reason }) =>
      what === "revoke" && effective === from && (reason === "error" || recorded < from),
  );
}

/** As `check_document` decides. `next` is the first later version that is not void. */
export function stateOf(row: Row, next: Row | undefined, acts: Act[], today: string): State {
  const isRevoked = acts.some(({ what, effective }) => what === "revoke" && effective <= today);
  if (isRevoked || isVoid(row, acts)) return "revoked";
  if (next && next.from <= today) return "superseded";
  if (acts.findLast(({ effective }) => effective <= today)?.what === "suspend") return "suspended";
  if (row.until && row.until <= today) return "expired";
  return row.from <= today ? "valid" : "pending";
}

export async function successions(contract: string, today: string): Promise<Succession[]> {
  const schema = (await visit().schemas()).find((one) => one.contract?.name === contract);
  if (!schema?.tables.some(({ name }) => name === "successor")) return [];
  return (await rows<Succession>(contract, "successor")).filter(({ since }) => since <= today);
}

/** The newest, or all versions with one reference. */
export async function loadVersions({ contract, today }: Deployed, id = ""): Promise<Version[]> {
  const keys = id ? [id] : [];
  const [all, acts, handed] = await Promise.all([
    rows<Row>(contract, "document", keys),
    rows<Act>(contract, "act", keys),
    successions(contract, today),
  ]);
  const inCharge = ({ issuer, type }: Row) =>
    handed.find((one) => one.type === type && one.former === issuer)?.who ?? issuer;
  const actsOn = (row: Row) => acts.filter((act) => act.id === row.id && act.no === row.no);
  const own = all.filter((row) => inCharge(row) === visit().party && row.type !== "agreement");
  own.reverse().sort((a, b) => b.recorded.localeCompare(a.recorded));
  return Promise.all(
    own.slice(0, LISTED_MAX).map(async (row) => {
      const versions = all.filter((one) => one.id === row.id);
      const counting = versions.filter((one) => !isVoid(one, actsOn(one)));
      const next = counting.find((one) => one.no > row.no);
      const state = stateOf(row, next, actsOn(row), today);
      const stored = await recall<Stored>(secretName(row.seal));
      const isLatest = versions.at(-1) === row;
      return { ...row, contract, today, state, isLatest, follows: counting.at(-1)?.from, stored };
    }),
  );
}

export async function saveCertificate({ name, salt, request }: Stored): Promise<void> {
  const { ledger, party } = visit();
  const requestId = ledger.restore(request).id;
  const { outcome, outcomeJson } = await ledger.call(Contracts.method.explain, {
    party,
    requestId,
  });
  const receipt = new TextEncoder().encode(await ledger.receipt(outcome?.position ?? 0n));
  save(`${name}.certificate`, writeCertificate({ salt, request, outcome: outcomeJson, receipt }));
}
