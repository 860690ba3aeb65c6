/** A receipt, checked here in the browser. */
import { type Ledger, NotProved, type ProvedRecord, verifyReceipt } from "concordat";
import { save } from "./controls";
import * as format from "./format";
import { Notice } from "./layout";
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

export function Proved({ proof }: { proof: Proof }) {
  const { position, time, cosigned } = proof.record;
  const values = { position, time: format.time(time), institutions: format.list(cosigned) };
  return (
    <Notice tone="good" live="status">
      <p data-receipt={`${position}`}>
        <strong>{t("receipt.proved")}.</strong> {t("receipt.says", values)}
      </p>
      <details>
        <summary>{t("receipt.keep")}</summary>
        <p>{t("receipt.keep.help")}</p>
        <div class="buttons">
          <button type="button" onClick={() => save(`${position}.tlog-proof`, proof.receipt)}>
            {t("receipt.save")}
          </button>
          <button type="button" onClick={() => save("ledger.policy", proof.policy)}>
            {t("receipt.save_policy")}
          </button>
        </div>
      </details>
    </Notice>
  );
}

/** `ledger`: of a party that sees the record, where the visitor does not. */
export function Receipt({
  position,
  ledger = visit().ledger,
}: {
  position: bigint;
  ledger?: Ledger;
}) {
  const load = useLoad(async () => {
    const proof = await prove(await ledger.receipt(position), await ledger.policy());
    if (proof.record.position === position) return proof;
    throw new NotProved(`it is the receipt of ${proof.record.position}`, "ask another node");
  }, [position]);
  return (
    <Loaded load={load} waiting={t("receipt.checking")}>
      {(proof) => <Proved proof={proof} />}
    </Loaded>
  );
}
