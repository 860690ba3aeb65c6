/** #/sign: review a request that another party prepared, and sign it with one's own key. */

import { type Outcome as Decision, Refused, type Signer } from "concordat";
import { useMemo, useState } from "preact/hooks";
import { Forecast } from "../forms/forecast";
import { trialOf } from "../forms/trial";
import { requireUnchanged } from "../forms/unchanged";
import { hasPassed } from "../outbox/clock";
import { Confirm, useConfirmation } from "../outbox/confirm";
import { Verdict } from "../outbox/outbox";
import { Home, Outcome } from "../outbox/outcome";
import { Recording } from "../outbox/recording";
import type { Unsigned } from "../outbox/requests";
import { subjectOfBody } from "../outbox/subject";
import { href } from "../shell/address";
import { Files } from "../shell/controls";
import * as format from "../shell/format";
import { Columns, Notice, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { useNames } from "../shell/names";
import { firstFailure, Rejections } from "../shell/problem";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { Deadline, PassOn, SignAndPassOn } from "../signing/hand-over";
import {
  addressOf,
  closeRequest,
  declineRequest,
  isStillWaiting,
  meaningOf,
  namesAsSigner,
  type Waiting,
  waitingRequests,
  withdrawRequest,
} from "../signing/queue";
import {
  decode,
  type PartlySigned,
  type RequestFile,
  readFile,
  type ShownEvent,
} from "../signing/request";
import { titleOf } from "../values/labels";
import { Case } from "./case";
import { Events } from "./events";
import { Decline, Queue } from "./queue";

/** Otherwise anybody could send a resident a payment from her own account to sign. */
async function requireOwn(signers: string[], events: ShownEvent[]): Promise<void> {
  const { party } = visit();
  if (!signers.includes(party)) {
    throw new UserError(t("cosign.not_yours", { parties: format.list(signers) }));
  }
  if (!(await namesAsSigner({ events }, party))) throw new UserError(t("cosign.not_needed"));
}

const unlessRefused = (error: unknown) =>
  error instanceof Refused ? undefined : Promise.reject(error);

/** Also withdraws her own equal request. What is left behind expires by itself. */
async function tidyQueue(waiting: Waiting | undefined, outcomes: Decision[] = []): Promise<void> {
  if (waiting === undefined) return;
  const answer = firstFailure(outcomes)
    ? declineRequest(waiting, t("cosign.refused"))
    : closeRequest(waiting);
  const isTwin = ({ partly }: Waiting) => meaningOf(partly) === meaningOf(waiting.partly);
  const withdrawTwins = async () =>
    Promise.all((await waitingRequests("sender")).filter(isTwin).map(withdrawRequest));
  await Promise.allSettled([answer, withdrawTwins()]);
}

async function inspect(partly: PartlySigned, waiting?: Waiting) {
  const { request, body, signatures, events } = partly;
  const { ledger, party, signer } = visit();
  const isOwn = body.onBehalf === party;
  await requireOwn([...new Set([body.onBehalf, ...body.signers])], isOwn ? [] : events);
  const keyId = await crypto.subtle.digest("SHA-256", Uint8Array.from(signer?.publicKey ?? []));
  const hasSigned =
    isOwn || signatures.some((one) => `${one.keyId}` === `${new Uint8Array(keyId)}`);
  const isExpired = body.notAfterNs !== 0n && (await hasPassed(ledger, body.notAfterNs));
  const done = await ledger.outcome(request.id, { as: request.party }).catch(unlessRefused);
  const isComplete = signatures.length >= body.signers.length;
  const [first] = events;
  const args = events.length === 1 ? { ...first?.args } : {};
  const tried = done || isExpired || isComplete ? undefined : await trialOf(request, args);
  const schema = (await visit().schemas()).find(
    ({ contract }) => contract?.name === first?.contract,
  );
  const declared = schema?.events.find(({ name }) => name === first?.action);
  const title = titleOf({ contract: first?.contract ?? "", event: first?.action ?? "" });
  if (done) await tidyQueue(waiting, done.outcomes);
  return { ...partly, hasSigned, isExpired, done, tried, declared, title, waiting };
}

type Inspected = Awaited<ReturnType<typeof inspect>> & { onChanged(): void };

async function signCopy({ request, waiting, tried, onChanged }: Inspected) {
  if (waiting && !(await isStillWaiting(waiting))) throw new UserError(t("cosign.gone"));
  await requireUnchanged(request, { tried, hasOwnWords: false, onChanged });
  return visit()
    .ledger.restore(request.bytes)
    .sign(visit().signer as Signer);
}

const wouldFail = ({ tried }: Inspected) => (tried?.told?.end ?? "accepted") !== "accepted";

type Step = { of: Inspected; onSigned(): void };

function LastSignature({ of, onSigned }: Step) {
  const confirmation = useConfirmation({
    subject: subjectOfBody(of.body),
    identity: of.body.events.map(({ contract, action, args }) => [contract, action, `${args}`]),
    sign: () => signCopy(of),
    onDone({ outcomes }) {
      onSigned();
      void tidyQueue(of.waiting, outcomes);
    },
  });
  const { result } = confirmation;
  if (result?.is === "recorded") {
    const failure = firstFailure(result.done.outcomes);
    return (
      <Outcome
        done={result.done}
        named={[confirmation.subject]}
        next={t("cosign.complete")}
        way={<Home />}
      >
        {failure && <Rejections outcomes={[failure]} />}
      </Outcome>
    );
  }
  return (
    <Confirm
      of={confirmation}
      secondary={wouldFail(of)}
      label={t("cosign.task", { act: of.title })}
    />
  );
}

function NextSignature({ of, onSigned }: Step) {
  const { body, signatures } = of;
  // Each signer asks the first one who is missing.
  const others = body.signers.filter((party) => party !== body.onBehalf);
  const earlier = [body.onBehalf, ...others.slice(0, signatures.length - 1)];
  const isInTurn = others[signatures.length - 1] === visit().party;
  const passedOn = () => tidyQueue(of.waiting).then(onSigned);
  return (
    <SignAndPassOn
      earlier={isInTurn ? earlier : body.signers}
      sign={() => signCopy(of)}
      onSigned={passedOn}
    />
  );
}

type Answer = "signed" | "declined";

function NextStep(props: { of: Inspected; answer?: Answer; onAnswer(answer: Answer): void }) {
  const { of, answer, onAnswer } = props;
  const { body, done, signatures, tried, waiting } = of;
  if (done) {
    const item = { name: "", subject: subjectOfBody(body) };
    return <Verdict item={item} result={{ is: "recorded", done }} />;
  }
  if (of.isExpired) return <Notice tone="warn">{t("cosign.expired")}</Notice>;
  if (of.hasSigned) return <PassOn request={of.request} />;
  if (answer === "declined") {
    return (
      <Notice tone="info" focus>
        {t("cosign.decline.done")}
      </Notice>
    );
  }
  const Signature = signatures.length + 1 >= body.signers.length ? LastSignature : NextSignature;
  return (
    <>
      {!answer && tried && <Forecast {...tried} declared={of.declared} />}
      {!answer && <Deadline ns={body.notAfterNs} />}
      <Signature of={of} onSigned={() => onAnswer("signed")} />
      {!answer && waiting && <Decline waiting={waiting} onDeclined={() => onAnswer("declined")} />}
    </>
  );
}

function Cosigning({ of }: { of: Inspected }) {
  const [first, second] = of.events;
  const nameOf = useNames(first?.contract);
  const [answer, setAnswer] = useState<Answer>();
  // The record was read before her signature, which may have changed it.
  const showsRecord = first && !second && answer !== "signed";
  return (
    <>
      {!answer && !of.done && (
        <p>{t("cosign.signers", { parties: format.list(of.body.signers.map(nameOf)) })}</p>
      )}
      <Columns>
        <div>{showsRecord && <Case key={of.tried} event={first} />}</div>
        <div>
          <Events events={of.events} />
          <NextStep of={of} answer={answer} onAnswer={setAnswer} />
        </div>
      </Columns>
    </>
  );
}

/** She sees only the arguments in the file, which cannot change. */
function Batch({ requests, onAgain }: { requests: Unsigned[]; onAgain(): void }) {
  const job = useMemo(() => ({ requests, isCurrent: async () => true }), [requests]);
  return (
    <>
      <Notice tone="warn">{t("cosign.unsigned")}</Notice>
      <Events events={requests.flatMap(({ events }) => events)} />
      <Recording as={visit()} job={job} onChanged={onAgain} label={t("forms.sign")} />
    </>
  );
}

type Read = RequestFile & { waiting?: Waiting };

async function open(source: File | string): Promise<Read> {
  await visit().noticeDeployments();
  if (typeof source === "string" && source.startsWith("#")) {
    const waiting = (await waitingRequests("who")).find((one) => addressOf(one) === source);
    if (waiting === undefined) throw new UserError(t("cosign.gone"));
    return { signed: [waiting.partly], waiting };
  }
  const read = typeof source === "string" ? { signed: [decode(source)] } : await readFile(source);
  for (const { as, events } of "unsigned" in read ? read.unsigned : [])
    await requireOwn([as], events);
  return read;
}

function One({ partly, waiting }: { partly: PartlySigned; waiting: Waiting | undefined }) {
  const load = useLoad(() => inspect(partly, waiting), [partly]);
  return (
    <Loaded load={load}>
      {(inspected) => <Cosigning of={{ ...inspected, onChanged: load.again }} />}
    </Loaded>
  );
}

/** The requests of a file are reviewed and signed one by one, in their order. */
function InTurn({ all, waiting }: { all: PartlySigned[]; waiting: Waiting | undefined }) {
  const [at, setAt] = useState(0);
  const partly = all[at];
  return (
    <>
      {all.length > 1 && (
        <Notice tone="info" live="status">
          {t("cosign.one_of", { number: at + 1, count: all.length })}
        </Notice>
      )}
      {partly && <One key={at} partly={partly} waiting={waiting} />}
      {at + 1 < all.length && (
        <button type="button" onClick={() => setAt(at + 1)}>
          {t("cosign.next")}
        </button>
      )}
    </>
  );
}

function Opened({ source }: { source: File | string }) {
  const load = useLoad(() => open(source), [source]);
  return (
    <Loaded load={load}>
      {(read) =>
        "unsigned" in read ? (
          <Batch requests={read.unsigned} onAgain={load.again} />
        ) : (
          <InTurn key={source} all={read.signed} waiting={read.waiting} />
        )
      }
    </Loaded>
  );
}

/** The path is a whole request, or waiting/SENDER/HASH for one in the queue. */
export function Sign({ path }: { path: string[] }) {
  const encoded = path[0] === "waiting" ? href("sign", ...path) : path[0];
  const [file, setFile] = useState<File>();
  const source = encoded ?? file;
  return (
    <Page title={t("cosign.title")}>
      {!source && <Queue />}
      {!encoded && <Files label={t("cosign.file")} onFiles={([one]) => setFile(one)} />}
      {source && <Opened source={source} />}
    </Page>
  );
}
