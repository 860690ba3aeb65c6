/** The requests that wait for the visitor, those that she has sent, and declining one. */
import { useState } from "preact/hooks";
import { confirmSigning } from "../entry/passkey";
import { Action, Field, Form } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Table } from "../shell/layout";
import { Loaded, useLive } from "../shell/load";
import { Name } from "../shell/names";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import {
  type Answered,
  addressOf,
  answeredRequests,
  declineRequest,
  gistOf,
  titleOfRow,
  type Waiting,
  waitingRequests,
  withdrawRequest,
} from "../signing/queue";

const REASON_BYTES_MAX = 200;

function describe(one: Waiting): string {
  const { subject, amount } = gistOf(one);
  return [titleOfRow(one), subject, amount].filter(Boolean).join(" · ");
}

export function Queue() {
  const load = useLive(async (before?: unknown) => {
    if (before === undefined) await visit().noticeDeployments();
    return Promise.all([waitingRequests("who"), waitingRequests("sender"), answeredRequests()]);
  }, []);
  const head = t("cosign.request");
  const withdraw = (one: Waiting) => confirmSigning().then(() => withdrawRequest(one));
  return (
    <Loaded load={load}>
      {([waiting, sent, answered]) => (
        <>
          {waiting.length > 0 && (
            <Card title={t("home.waiting")}>
              <Table
                caption={t("home.waiting")}
                rows={waiting}
                columns={[
                  { head, cell: (one) => <a href={addressOf(one)}>{describe(one)}</a> },
                  {
                    head: t("cosign.sender"),
                    cell: (one) => <Name contract={one.of} party={one.sender} />,
                  },
                ]}
              />
            </Card>
          )}
          {sent.length > 0 && (
            <Card title={t("cosign.sent")}>
              <Table
                caption={t("cosign.sent")}
                rows={sent}
                isWide
                columns={[
                  { head, cell: describe },
                  {
                    head: t("cosign.signer"),
                    cell: (one) => <Name contract={one.of} party={one.who} />,
                  },
                  {
                    head: t("cases.actions"),
                    cell: (one) => (
                      <Action
                        key={addressOf(one)}
                        label={t("cosign.withdraw")}
                        run={() => withdraw(one)}
                      />
                    ),
                  },
                ]}
              />
              <p class="hint">{t("cosign.withdraw.hint")}</p>
            </Card>
          )}
          {answered.length > 0 && (
            <Card title={t("cosign.answers")}>
              <Table<Answered>
                caption={t("cosign.answers")}
                rows={answered}
                columns={[
                  { head, cell: titleOfRow },
                  {
                    head: t("cosign.signer"),
                    cell: (one) => <Name contract={one.of} party={one.who} />,
                  },
                  { head: t("arg.day"), cell: ({ day }) => format.day(day) },
                  {
                    head: t("cosign.answer"),
                    cell: ({ reason }) =>
                      reason ? t("cosign.answer.no", { reason }) : t("cosign.answer.yes"),
                  },
                ]}
              />
            </Card>
          )}
        </>
      )}
    </Loaded>
  );
}

export function Decline({ waiting, onDeclined }: { waiting: Waiting; onDeclined(): void }) {
  const [reason, setReason] = useState("");
  async function run(): Promise<void> {
    const size = new TextEncoder().encode(reason.trim()).length;
    if (size === 0) throw new UserError(t("cosign.decline.why"));
    if (size > REASON_BYTES_MAX)
      throw new UserError(t("forms.text.long", { count: REASON_BYTES_MAX }));
    await confirmSigning();
    await declineRequest(waiting, reason.trim());
    onDeclined();
  }
  return (
    <details>
      <summary>{t("cosign.decline.open")}</summary>
      <Form label={t("cosign.decline")} run={run} isSecondary>
        <Field
          label={t("arg.reason")}
          hint={t("cosign.decline.hint")}
          value={reason}
          onValue={setReason}
        />
      </Form>
    </details>
  );
}
