/** Takes back a whole file, or one order, with one review and one signature. */

import { useState } from "preact/hooks";
import { type Job, runJob } from "../jobs/job";
import { money, NOTHING } from "../jobs/parts";
import { hasFailed, JobResult } from "../jobs/screen";
import { Recording } from "../outbox/recording";
import { insist } from "../outbox/requests";
import { BackLink } from "../shell/back";
import { Field } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Facts, Notice, Nowhere, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { type Bank, bankHref } from "./contract";
import { type BankFile, fileNamed, fileNameOf, hasAny } from "./files";
import { Holder, useNaming } from "./payees";

type Withdrawal = Job<
  { withdrawn: number; sum: string },
  { batch: string; who: string; return_code?: string }
>;
type Props = { of: Bank; file: BankFile; who: string | undefined };

const CODE_LENGTH = 4;

async function withdrawalOf({ of, file, who }: Props, reason: string): Promise<Withdrawal> {
  const job: Withdrawal = await runJob(
    { name: "bank-withdraw", actions: ["bank_withdraw"], of, as: visit() },
    { options: { batch: file.name, who: who ?? "", reason } },
  );
  insist(job.events.length === (job.report?.withdrawn ?? 0), "other withdrawals than those shown");
  for (const { args } of job.events) {
    const isShown = fileNameOf(args.batch) === file.name && args.who === (who ?? args.who);
    insist(isShown, `the withdrawal of ${args.who} from ${args.batch}`);
  }
  return job;
}

function Review(props: Props) {
  const { of, file, who } = props;
  const [code, setCode] = useState("");
  const [isDone, setDone] = useState(false);
  const isTyping = code !== "" && code.length < CODE_LENGTH;
  const reason = isTyping ? "" : code;
  const load = useLoad(() => withdrawalOf(props, reason), [reason]);
  const report = load.value?.report;
  const linesOf = useNaming(of);
  const unknown = load.state === "loading" ? "…" : NOTHING;
  const count = report?.withdrawn ?? 0;
  const orders = t(`bank.count.${file.way}`, { count, number: format.number(count) });
  return (
    <Card>
      <Facts
        items={[
          who
            ? [t("arg.name"), <Holder key="who" of={of} who={who} />]
            : [t("bank.orders"), report ? orders : unknown],
          [t("community.amount"), report ? money(report.sum) : unknown],
          [t("community.day"), format.day(file.due)],
          [t("bank.file"), `${file.name}.xml`],
        ]}
      />
      {!isDone && (
        <Notice tone="warn">
          <p>{t(who ? "bank.withdraw.warning.order" : "bank.withdraw.warning")}</p>
          {!who && hasAny(file.booked) && <p>{t("bank.withdraw.booked")}</p>}
        </Notice>
      )}
      {!isDone && (
        <Field
          label={t("bank.withdraw.code")}
          hint={t("bank.withdraw.code.hint")}
          maxLength={CODE_LENGTH}
          value={code}
          onValue={(typed) => setCode(typed.replace(/[^a-z0-9]/gi, "").toUpperCase())}
        />
      )}
      <JobResult
        {...{ load, linesOf }}
        isFaulty={hasFailed}
        notes={false}
        onDone={() => setDone(true)}
      >
        {({ signing }) =>
          count === 0 ? (
            <p>{t("bank.withdraw.none")}</p>
          ) : (
            !isTyping && <Recording {...signing} label={t("bank.withdraw.sign")} />
          )
        }
      </JobResult>
      {isDone && (
        <div class="buttons">
          <a class="button primary" href={bankHref(of, file.way)}>
            {t(who ? "bank.see_due" : "bank.order_again")}
          </a>
        </div>
      )}
    </Card>
  );
}

/** It is not live: what she reviews must not change under her. */
export function WithdrawalPage({ of, name, who }: Omit<Props, "file"> & { name: string }) {
  const load = useLoad(() => fileNamed(of, name), [name]);
  if (load.state === "ready" && !load.value) return <Nowhere />;
  return (
    <div class="narrow">
      <Page title={t(who ? "bank.withdraw.order" : "bank.withdraw.file")} lead={of.title()}>
        <Loaded load={load}>{(file) => file && <Review of={of} file={file} who={who} />}</Loaded>
        <BackLink href={who ? bankHref(of, "file", name) : bankHref(of)} />
      </Page>
    </div>
  );
}
