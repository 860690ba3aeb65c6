/** The checks that need no account: mandate cards, certified documents and receipts. */

import { DOCUMENT, isOffered, MANDATE } from "../proofs/quorum";
import { href } from "../shell/address";
import { Page, Tabs } from "../shell/layout";
import { AtPublicAddress } from "../shell/public";
import { site } from "../shell/site";
import { t } from "../shell/words";
import { CardCheck } from "./card-check";
import { DocumentCheck } from "./document-check";
import { ReceiptCheck } from "./receipt-check";

const RECEIPT = { name: "receipt", View: ReceiptCheck } as const;
const ONLINE = [
  { name: "card", View: CardCheck, kind: MANDATE },
  { name: "document", View: DocumentCheck, kind: DOCUMENT },
] as const;

export function Check({ path: [wanted] }: { path: string[] }) {
  const offered = [...ONLINE.filter(({ kind }) => isOffered(kind)), RECEIPT];
  const shown = offered.find(({ name }) => name === wanted) ?? offered[0] ?? RECEIPT;
  const tabs = offered.map(({ name }) => ({
    href: href("check", name),
    label: t(`check.${name}`),
    current: name === shown.name,
  }));
  return (
    <Page title={t(`check.${shown.name}.title`)} lead={t(`check.${shown.name}.help`)}>
      {tabs.length > 1 && <Tabs tabs={tabs} />}
      {site().staff && shown !== RECEIPT ? <AtPublicAddress /> : <shown.View />}
    </Page>
  );
}
