/** The shared contract in which a partly signed request waits for its next signer. */
import { fromBinary } from "@bufbuild/protobuf";
import { Amount, type Request, Time } from "concordat";
import { EnvelopeSchema } from "concordat/proto/ledger";
import { nextExpiry } from "../outbox/clock";
import { href } from "../shell/address";
import { cached, noteChange } from "../shell/cache";
import * as format from "../shell/format";
import { hex } from "../shell/hex";
import { ledgerSize, ledgerToday } from "../shell/live";
import { gather } from "../shell/load";
import { partyName } from "../shell/names";
import { isOutage } from "../shell/outage";
import { contractsSignedByVisitor } from "../shell/roles";
import type { Task } from "../shell/task";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { titleOf } from "../values/labels";
import { decode, type PartlySigned } from "./request";

export const QUEUE = "registry.requests";
const PART_BYTES = 4096;
const PARTS_MAX = 16;
const SIGNATURE_DOMAIN = "concordat/request/v1\n";

interface Row {
  who: string;
  sender: string;
  hash: Uint8Array;
  of: string;
  action: string;
}

export type Waiting = Row & { from: bigint; partly: PartlySigned };
/** Without a reason, it was signed. */
export type Answered = Row & { day: string; reason?: string };

const sha256 = async (bytes: Uint8Array) =>
  new Uint8Array(await crypto.subtle.digest("SHA-256", Uint8Array.from(bytes)));
const bytesOf = (digits: string) =>
  Uint8Array.from(digits.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));

async function hasQueue(): Promise<boolean> {
  return (await visit().schemas()).some(({ contract }) => contract?.name === QUEUE);
}

/** Anybody can ask, so only those count who sign some event together with the visitor. */
async function cosigners(): Promise<string[]> {
  if (!(await hasQueue())) return [];
  const { party } = visit();
  const events = (await contractsSignedByVisitor()).flatMap((schema) => schema.events);
  const named = events.map(({ signers }) => signers?.parties ?? []);
  const others = named.filter((all) => all.includes(party)).flat();
  return [...new Set(others)].filter((one) => one !== party).slice(0, 100);
}

/** Whether every event of the request names this party as a signer. */
export async function namesAsSigner({ events }: Pick<PartlySigned, "events">, party: string) {
  const schemas = await visit().schemas();
  return events.every(({ contract, action }) =>
    schemas
      .find((schema) => schema.contract?.name === contract)
      ?.events.some(({ name, signers }) => name === action && signers?.parties.includes(party)),
  );
}

async function isSignedBy(bytes: Uint8Array, key: Uint8Array): Promise<boolean> {
  const { body, signatures } = fromBinary(EnvelopeSchema, bytes);
  const keyId = hex(await sha256(key));
  const signature = signatures.find((one) => hex(one.keyId) === keyId)?.signature ?? [];
  const signed = Uint8Array.from([
    ...new TextEncoder().encode(SIGNATURE_DOMAIN),
    ...(await sha256(body)),
  ]);
  const imported = await crypto.subtle.importKey("raw", Uint8Array.from(key), "Ed25519", false, [
    "verify",
  ]);
  return crypto.subtle.verify("Ed25519", imported, Uint8Array.from(signature), signed);
}

/** Null unless its sender is a named signer and has signed it. */
async function requestOf(row: Row & { from: bigint }): Promise<PartlySigned | null> {
  const filter = { contract: QUEUE, actions: "ask", ends: "accepted", parties: row.who } as const;
  const asks = visit().ledger.watch({
    ...filter,
    fromPosition: row.from,
    follow: false,
    skipPruned: true,
  });
  for await (const { args } of asks) {
    if (args.hash !== hex(row.hash) || !Array.isArray(args.envelope)) continue;
    const bytes = bytesOf(args.envelope.join(""));
    try {
      const partly = decode(bytes);
      const checks = [
        hex(await sha256(bytes)) === hex(row.hash),
        await isSignedBy(bytes, bytesOf(`${args.key}`)),
        await namesAsSigner(partly, row.sender),
      ];
      if (!checks.includes(false)) return partly;
    } catch (error) {
      // Otherwise it is not a request, or not a key.
      if (isOutage(error)) throw error;
    }
  }
  return null;
}

/** The requests that wait for the visitor (`who`), or that she has sent (`sender`). */
export async function waitingRequests(as: "who" | "sender"): Promise<Waiting[]> {
  const others = await cosigners();
  if (others.length === 0) return [];
  const where = { who: others, sender: others, [as]: visit().party };
  const rows = await gather(visit().ledger.rows<Waiting>(QUEUE, "waiting", [], { where }));
  const all = rows.map(async (row) => {
    const key = ["request", row.who, row.sender, hex(row.hash), `${row.from}`];
    const partly = await cached(key, () => requestOf(row));
    return partly ? [{ ...row, partly }] : [];
  });
  return (await Promise.all(all)).flat();
}

export async function answeredRequests(): Promise<Answered[]> {
  if ((await cosigners()).length === 0) return [];
  return gather(visit().ledger.rows<Answered>(QUEUE, "answered", [visit().party]));
}

/** Asked just before signing: the page may have been open since it was withdrawn. */
export async function isStillWaiting({ who, sender, hash }: Row): Promise<boolean> {
  return (await gather(visit().ledger.rows(QUEUE, "waiting", [who, sender, hash]))).length > 0;
}

async function submit(event: string, args: Record<string, unknown>): Promise<void> {
  const { ledger } = visit();
  await ledger
    .submit(QUEUE, event, args, { notAfter: await nextExpiry(ledger) })
    .finally(noteChange);
}

/** Gives whom it has asked; nobody if there is no queue, or the request is too large for it. */
export async function askNextSigner(
  request: Request,
  signed: string[],
): Promise<string | undefined> {
  const { bytes } = request;
  const { body } = decode(bytes);
  const who = body.signers.find((party) => !signed.includes(party));
  const fits = bytes.length <= PART_BYTES * PARTS_MAX && body.notAfterNs !== 0n;
  if (who === undefined || !fits || !(await hasQueue())) return undefined;
  const envelope = Array.from({ length: Math.ceil(bytes.length / PART_BYTES) }, (_, at) =>
    bytes.slice(at * PART_BYTES, (at + 1) * PART_BYTES),
  );
  await submit("ask", {
    ...{ who, envelope, hash: await sha256(bytes), key: visit().signer?.publicKey },
    ...{ of: body.events[0]?.contract, action: body.events[0]?.action },
    from_position: await ledgerSize(),
    until: new Time(body.notAfterNs).toISOString().slice(0, 10),
  });
  return who;
}

export const closeRequest = ({ sender, hash }: Row) => submit("close", { sender, hash });
export const withdrawRequest = ({ who, hash }: Row) => submit("withdraw", { who, hash });
export const declineRequest = ({ sender, hash }: Row, reason: string) =>
  submit("decline", { sender, hash, reason });

/** Equal for requests that would do the same. */
export const meaningOf = ({ body }: Pick<PartlySigned, "body">): string =>
  JSON.stringify(body.events.map(({ contract, action, args }) => [contract, action, hex(args)]));

export const addressOf = ({ sender, hash }: Row) => href("sign", "waiting", sender, hex(hash));
export const titleOfRow = ({ of, action }: Row) => titleOf({ contract: of, event: action });

/** Its first text, which is usually the case's number. Other amounts than `amount` could mislead. */
export function gistOf({ partly }: Pick<Waiting, "partly">) {
  const args: Record<string, unknown> = { ...partly.events[0]?.args };
  const subject = `${Object.values(args).find((value) => typeof value === "string") ?? ""}`;
  return {
    subject,
    amount: args.amount instanceof Amount ? format.amount(args.amount) : undefined,
  };
}

export async function signatureTasks(): Promise<Task[]> {
  const [waiting, sent, answered] = await Promise.all([
    waitingRequests("who"),
    waitingRequests("sender"),
    answeredRequests(),
  ]);
  const named = async (one: Row) => ({
    who: await partyName(one.of, one.who),
    act: titleOfRow(one),
  });
  const toSign = waiting.map(async (one): Promise<Task> => {
    const { subject, amount } = gistOf(one);
    const from = t("cosign.from", { sender: await partyName(one.of, one.sender) });
    return {
      href: addressOf(one),
      title: t("cosign.task", { act: titleOfRow(one) }),
      subject: [subject, from].filter(Boolean).join(" · "),
      amount,
      due: new Date(+new Time(one.partly.body.notAfterNs)),
    };
  });
  const pending = sent.map(
    async (one): Promise<Task> => ({
      href: href("sign"),
      title: t("cosign.pending", await named(one)),
      ...gistOf(one),
      decided: await ledgerToday(),
    }),
  );
  const answers = answered.map(
    async (one): Promise<Task> => ({
      href: href("sign"),
      title: t(one.reason ? "cosign.declined" : "cosign.signed", await named(one)),
      subject: one.reason ?? "",
      decided: one.day,
    }),
  );
  return Promise.all([...toSign, ...pending, ...answers]);
}
