/** An issuer's entitlements and documents. */
import { Contracts } from "concordat/proto/contracts";
import { contractsWith, type Deployed, rows, secretName } from "../check/contracts";
import { save } from "../shell/controls";
import { recall } from "../shell/store";
import { visit } from "../shell/visit";
import { writeCertificate } from "./certificate";

export type State = "valid" | "pending" | "revoked" | "superseded" | "suspended" | "expired";

/** More are found by their reference. */
export const LISTED_MAX = 50;

export interface Entitlement extends Deployed {
  type: string;
  who: string;
  from: string;
  until: string;
}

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
}

export interface Version extends Row, Deployed {
  state: State;
  isLatest: boolean;
  stored?: Stored;
}

/** Past ones too: a former issuer can still revoke. */
export async function loadEntitlements(): Promise<Entitlement[]> {
  const found = [];
  for (const deployed of await contractsWith("check_document")) {
    const all = await rows<Entitlement>(deployed.contract, "issuer");
    const own = all.filter(({ who, type }) => who === visit().party && type !== "agreement");
    found.push(...own.map((one) => ({ ...one, ...deployed })));
  }
  return found;
}

/** As `check_document` decides, except that a revocation shows before its first day. */
function stateOf(row: Row, next: Row | undefined, acts: Act[], today: string): State {
  if (acts.some(({ what }) => what === "revoke")) return "revoked";
  if (next && next.from <= today) return "superseded";
  if (acts.findLast(({ effective }) => effective <= today)?.what === "suspend") return "suspended";
  if (row.until && row.until <= today) return "expired";
  return row.from <= today ? "valid" : "pending";
}

/** The newest, or all versions with one reference. */
export async function loadVersions({ contract, today }: Deployed, id = ""): Promise<Version[]> {
  const keys = id ? [id] : [];
  const [all, acts] = await Promise.all([
    rows<Row>(contract, "document", keys),
    rows<Act>(contract, "act", keys),
  ]);
  const own = all.filter(({ issuer, type }) => issuer === visit().party && type !== "agreement");
  own.reverse().sort((a, b) => b.recorded.localeCompare(a.recorded));
  return Promise.all(
    own.slice(0, LISTED_MAX).map(async (row) => {
      const next = own.find((one) => one.id === row.id && one.no === row.no + 1n);
      const its = acts.filter((act) => act.id === row.id && act.no === row.no);
      const state = stateOf(row, next, its, today);
      const stored = await recall<Stored>(secretName(row.seal));
      return { ...row, contract, today, state, isLatest: !next, stored };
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
