/** A receipt, checked here in the browser. */
import { type Ledger, NotProved, OthersData, type ProvedRecord, verifyReceipt } from "concordat";
import { Ledger as Writing } from "concordat/proto/ledger";
import type { ComponentChildren } from "preact";
import { save } from "./controls";
import * as format from "./format";
import { institutionName } from "./institution-names";
import { Loaded, useLoad } from "./load";
import { visit } from "./visit";
import { t } from "./words";

export interface Proof {
  record: ProvedRecord;
  receipt: string;
  policy: string;
  seal: string;
}

export async function prove(receipt: string, policy: string): Promise<Proof> {
  const record = await verifyReceipt(receipt, policy);
  return { record, receipt, policy, seal: policy.trimEnd().slice(-64) };
}

/** What a person quotes, and staff type into their search. */
export const referenceOf = (position: bigint): string => `R-${position}`;

export function positionIn(reference: string): bigint | undefined {
  const [, digits] = /^R[\s-]?(\d{1,15})$/i.exec(reference.trim()) ?? [];
  return digits === undefined ? undefined : BigInt(digits);
}

/** `isOpen`: the receipt is what the screen is about. */
export function Proved(props: { proof: Proof; isOpen?: boolean; children?: ComponentChildren }) {
  const { proof, isOpen } = props;
  const { position, time, cosigned } = proof.record;
  const values = {
    reference: referenceOf(position),
    time: format.time(time),
    institutions: format.list(cosigned.map(institutionName)),
  };
  return (
    <details class="receipt" open={isOpen} data-receipt={`${position}`}>
      <summary>{t("receipt.title")}</summary>
      <p>
        <strong>{t("receipt.proved")}</strong> {t("receipt.says", values)}
      </p>
      <p>{t("receipt.keep.help")}</p>
      <div class="buttons">
        <button type="button" onClick={() => save(`${position}.tlog-proof`, proof.receipt)}>
          {t("receipt.save")}
        </button>
        <button type="button" onClick={() => save("ledger.policy", proof.policy)}>
          {t("receipt.save_policy")}
        </button>
      </div>
      {props.children}
    </details>
  );
}

export interface RequestName {
  party: string;
  requestId: Uint8Array;
}

/**
 * The requests that were sent from this page, by their position. A record of which the signer sees
 * no effect, as a refusal, is told to her only by the name of her request.
 */
export const sent = new Map<bigint, RequestName>();

/** `ledger`: of a party that sees the record, where the visitor does not. */
export function Receipt({
  position,
  ledger = visit().ledger,
  request = sent.get(position),
  isOpen,
  children,
}: {
  children?: ComponentChildren;
  isOpen?: boolean;
  position: bigint;
  request?: RequestName;
  ledger?: Ledger;
}) {
  const load = useLoad(async () => {
    const receipt = await ledger.receipt(position).catch(async (error) => {
      if (!(error instanceof OthersData && request)) throw error;
      return (await ledger.call(Writing.method.getReceipt, request)).receipt;
    });
    const proof = await prove(receipt, await ledger.policy());
    if (proof.record.position === position) return proof;
    throw new NotProved(`it is the receipt of ${proof.record.position}`, "ask another node");
  }, [position]);
  return (
    <Loaded load={load}>
      {(proof) => (
        <Proved proof={proof} isOpen={isOpen}>
          {children}
        </Proved>
      )}
    </Loaded>
  );
}
