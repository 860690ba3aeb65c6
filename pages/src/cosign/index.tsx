/** #/sign: review a request that another party prepared, and sign it with one's own key. */
import { Refused, type Signer } from "concordat";
import { useState } from "preact/hooks";
import { Recording } from "../community/recording";
import type { Unsigned } from "../community/requests";
import { contractsSignedBy } from "../directory";
import { Confirm, useConfirmation } from "../outbox/Confirm";
import { hasPassed } from "../outbox/clock";
import { Verdict } from "../outbox/Outbox";
import { subjectOfBody } from "../outbox/subject";
import type { Area } from "../shell/area";
import { Files } from "../shell/controls";
import * as format from "../shell/format";
import { Notice, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { useNames } from "../shell/names";
import { Receipt } from "../shell/receipt";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { Events } from "./Events";
import { Deadline, PassOn, SignAndPassOn } from "./HandOver";
import { decode, type PartlySigned, readFile, type ShownEvent } from "./request";

/** Otherwise anybody could send a resident a payment from her own account to sign. */
async function requireOwn(signers: string[], events: ShownEvent[]): Promise<void> {
  const { party } = visit();
  if (!signers.includes(party)) {
    throw new UserError(t("cosign.not_yours", { parties: format.list(signers) }));
  }
  const schemas = await visit().schemas();
  const namesHer = ({ contract, action }: ShownEvent) =>
    schemas
      .find((schema) => schema.contract?.name === contract)
      ?.events.some(({ name, signers }) => name === action && signers?.parties.includes(party));
  if (!events.every(namesHer)) throw new UserError(t("cosign.not_needed"));
}

const unlessRefused = (error: unknown) =>
  error instanceof Refused ? undefined : Promise.reject(error);

async function inspect(partly: PartlySigned) {
  const { request, body, signatures, events } = partly;
  const { ledger, party, signer } = visit();
  const isOwn = body.onBehalf === party;
  await requireOwn([...new Set([body.onBehalf, ...body.signers])], isOwn ? [] : events);
  const keyId = await crypto.subtle.digest("SHA-256", Uint8Array.from(signer?.publicKey ?? []));
  const hasSigned =
    isOwn || signatures.some((one) => `${one.keyId}` === `${new Uint8Array(keyId)}`);
  const isExpired = body.notAfterNs !== 0n && (await hasPassed(ledger, body.notAfterNs));
  const done = await ledger.outcome(request.id, { as: request.party }).catch(unlessRefused);
  return { ...partly, hasSigned, isExpired, done };
}

type Inspected = Awaited<ReturnType<typeof inspect>>;

function signCopy({ request }: PartlySigned) {
  return visit()
    .ledger.restore(request.bytes)
    .sign(visit().signer as Signer);
}

function LastSignature({ of }: { of: Inspected }) {
  const confirmation = useConfirmation({
    subject: subjectOfBody(of.body),
    identity: of.body.events.map(({ contract, action, args }) => [contract, action, `${args}`]),
    sign: () => signCopy(of),
    onDone() {},
  });
  const { attempt, result } = confirmation;
  if (attempt && result?.is === "recorded") {
    return (
      <>
        <Verdict item={attempt.item} result={result} />
        <Receipt position={result.done.position} />
      </>
    );
  }
  return (
    <>
      <Deadline ns={of.body.notAfterNs} />
      <Confirm of={confirmation} label={t("forms.sign")} />
    </>
  );
}

function NextStep({ of }: { of: Inspected }) {
  const { body, done, signatures } = of;
  if (done) {
    const item = { name: "", subject: subjectOfBody(body) };
    return <Verdict item={item} result={{ is: "recorded", done }} />;
  }
  if (of.isExpired) return <Notice tone="warn">{t("cosign.expired")}</Notice>;
  if (of.hasSigned) return <PassOn request={of.request} />;
  if (signatures.length + 1 >= body.signers.length) return <LastSignature of={of} />;
  return (
    <>
      <Deadline ns={of.body.notAfterNs} />
      <SignAndPassOn sign={() => signCopy(of)} />
    </>
  );
}

function Cosigning({ of }: { of: Inspected }) {
  const nameOf = useNames(of.events[0]?.contract);
  return (
    <>
      <p>{t("cosign.signers", { parties: format.list(of.body.signers.map(nameOf)) })}</p>
      <Events events={of.events} />
      <NextStep of={of} />
    </>
  );
}

function Batch({ requests }: { requests: Unsigned[] }) {
  return (
    <>
      <Notice tone="warn">{t("cosign.unsigned")}</Notice>
      <Events events={requests.flatMap(({ events }) => events)} />
      <Recording as={visit()} requests={requests} label={t("forms.sign")} />
    </>
  );
}

async function open(source: File | string): Promise<Inspected | Unsigned[]> {
  const read = typeof source === "string" ? decode(source) : await readFile(source);
  if (!Array.isArray(read)) return inspect(read);
  for (const { as, events } of read) await requireOwn([as], events);
  return read;
}

function Opened({ source }: { source: File | string }) {
  const load = useLoad(() => open(source), [source]);
  return (
    <Loaded load={load}>
      {(read) => (Array.isArray(read) ? <Batch requests={read} /> : <Cosigning of={read} />)}
    </Loaded>
  );
}

function Sign({ path: [encoded] }: { path: string[] }) {
  const [file, setFile] = useState<File>();
  const source = encoded ?? file;
  return (
    <Page title={t("cosign.title")}>
      {!encoded && <Files label={t("cosign.file")} onFiles={([one]) => setFile(one)} />}
      {source && <Opened source={source} />}
    </Page>
  );
}

export const cosign: Area = {
  name: "sign",
  title: "cosign.title",
  for: "party",
  aside: true,
  concerns: async (visitor) => (await contractsSignedBy(visitor)).length > 0,
  View: Sign,
};
