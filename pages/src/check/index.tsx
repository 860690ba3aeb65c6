/** Checks a receipt that was saved, without signing in. */
import { useState } from "preact/hooks";
import type { Area } from "../shell/area";
import { Files } from "../shell/controls";
import { Card, Facts, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { Proved, prove } from "../shell/receipt";
import { currentVisit } from "../shell/visit";
import { t } from "../shell/words";

function Verdict({ receipt, policy }: { receipt: File; policy: File | undefined }) {
  const load = useLoad(async () => {
    const list = (await policy?.text()) ?? (await currentVisit()?.ledger.policy());
    return prove(await receipt.text(), list ?? "");
  }, [receipt, policy]);
  return (
    <Loaded load={load}>
      {(proof) => (
        <>
          <Proved proof={proof} />
          <Facts
            items={[
              [t("check.contract"), proof.record.contract],
              [t("receipt.seal"), <code key="seal">{proof.seal}</code>],
            ]}
          />
          <p class="hint">{t("check.seal")}</p>
        </>
      )}
    </Loaded>
  );
}

function Check() {
  const [receipt, setReceipt] = useState<File>();
  const [policy, setPolicy] = useState<File>();
  const signedIn = currentVisit() !== undefined;
  return (
    <Page title={t("check.title")} lead={t("check.help")}>
      <Card>
        <Files label={t("receipt.title")} onFiles={([file]) => setReceipt(file)} />
        <Files
          label={t("check.policy")}
          hint={signedIn ? t("check.policy.own") : undefined}
          onFiles={([file]) => setPolicy(file)}
        />
        {receipt && (policy || signedIn) && <Verdict receipt={receipt} policy={policy} />}
      </Card>
    </Page>
  );
}

export const check: Area = {
  name: "check",
  title: "check.title",
  for: "anybody",
  aside: true,
  View: Check,
};
