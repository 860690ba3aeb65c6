/** Runs a job for the scheme that is shown. */
import type { ComponentChildren } from "preact";
import { scheme } from "../care/contracts";
import type { Screen } from "../care/parts";
import { type Essence, runJob } from "../jobs/job";
import { href } from "../shell/address";
import { BackLink } from "../shell/back";
import type { Order } from "../shell/desk";
import { Notice, Page } from "../shell/layout";
import { loadMessages } from "../shell/messages";
import { visit } from "../shell/visit";
import { t } from "../shell/words";

/** `actions`: the events that its requests may have, in the scheme's contracts. */
export async function runCareJob<Report, Args>(
  name: string,
  actions: string[],
  order: Order,
  essence?: Essence<Report, Args>,
) {
  const { care, documents, mandates, recovery } = scheme();
  const others = [documents, mandates, recovery];
  await loadMessages();
  const of = { name: care };
  return runJob<Report, Args>({ name, actions, of, others, as: visit(), essence }, order);
}

export function JobPage(props: {
  standing: Screen["standing"];
  title: string;
  lead: string;
  needs?: "officer";
  children: ComponentChildren;
}) {
  const { standing, needs } = props;
  const isClosed = needs === "officer" && !standing.officerOf;
  return (
    <Page title={props.title} lead={props.lead}>
      {isClosed ? <Notice tone="info">{t("care.officers_only")}</Notice> : props.children}
      <div class="buttons">
        <BackLink href={standing.officerOf ? href("care", "decide") : href("care")} />
      </div>
    </Page>
  );
}
