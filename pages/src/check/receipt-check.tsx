/** Checks a receipt that was saved, without signing in. */
import { useState } from "preact/hooks";
import { Files } from "../shell/controls";
import { Card, Facts } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { serviceName } from "../shell/presentation";
import { Proved, prove } from "../shell/receipt";
import { currentVisit } from "../shell/visit";
import { t, UserError, type Word } from "../shell/words";

/** A slip with the files is no reason to doubt the institutions. */
async function textOf(file: File, mark: RegExp, other: Word): Promise<string> {
  const text = await file.text();
  if (!mark.test(text)) throw new UserError(t(other, { name: file.name }));
  if (text.includes("\r\n")) throw new UserError(t("check.edited", { name: file.name }));
  return text;
}

function Verdict({ receipt, policy }: { receipt: File; policy: File | undefined }) {
  const load = useLoad(async () => {
    const text = await textOf(receipt, /^c2sp\.org\/tlog-proof/, "check.no_receipt");
    const list = policy
      ? await textOf(policy, /^log /m, "check.no_policy")
      : await currentVisit()?.ledger.policy();
    return prove(text, list ?? "");
  }, [receipt, policy]);
  return (
    <Loaded load={load}>
      {(proof) => (
        <>
          <Proved proof={proof} isOpen />
          <Facts
            items={[
              [t("check.contract"), serviceName(proof.record.contract)],
              [t("receipt.seal"), <code key="seal">{proof.seal}</code>],
            ]}
          />
          <p class="hint">{t("check.seal")}</p>
        </>
      )}
    </Loaded>
  );
}

export function ReceiptCheck() {
  const [receipt, setReceipt] = useState<File>();
  const [policy, setPolicy] = useState<File>();
  const signedIn = currentVisit() !== undefined;
  return (
    <Card>
      <Files label={t("receipt.title")} onFiles={([file]) => setReceipt(file)} />
      <Files
        label={t("check.policy")}
        hint={t(signedIn ? "check.policy.own" : "check.policy.needed")}
        onFiles={([file]) => setPolicy(file)}
      />
      {receipt && (policy || signedIn) && <Verdict receipt={receipt} policy={policy} />}
    </Card>
  );
}
