/** Asks the pages of another ledger, which run in a hidden frame. answer.ts is the other end. */
import { Refused, Unavailable } from "concordat";
import type { Visitor } from "../shell/visit";
import { FRAME_ADDRESS, type ScreenQuestion } from "../shell/whole-site";
import { language, UserError } from "../shell/words";
import { ledgerAt } from "./paths";

const READY_MS = 30_000;
/** Longer than the frame itself tries, so this ends only the wait for a frame that has died. */
const ANSWER_MS = 120_000;

export const READY = "concordat/ready";

export interface Request {
  question: ScreenQuestion | "summary" | "services" | "owner" | "passkey" | "leave";
  /** As whom it answers. A frame never reads or changes who is signed in. */
  visitor?: Visitor;
  input?: unknown;
}

export type Reply =
  { value: unknown } | { failure: "refused" | "apart" | "other"; details: string };

/** That ledger does it only on its own page. */
export class Apart extends UserError {}

export function isFrom(source: Window | null, event: MessageEvent): boolean {
  return source !== null && event.source === source && event.origin === location.origin;
}

function within<T>(
  ms: number,
  path: string,
  wait: (done: (value: T) => void, signal: AbortSignal) => void,
) {
  const waiting = new AbortController();
  let timer: ReturnType<typeof setTimeout>;
  return new Promise<T>((resolve, reject) => {
    timer = setTimeout(() => reject(new Unavailable(`${path} does not answer`, "try again")), ms);
    wait(resolve, waiting.signal);
  }).finally(() => {
    clearTimeout(timer);
    waiting.abort();
  });
}

async function load(path: string): Promise<HTMLIFrameElement> {
  // A frame does not tell that it has failed to load.
  if (!(await ledgerAt(path))) throw new Unavailable(`${path} is not served`, "check site_paths");
  const frame = Object.assign(document.createElement("iframe"), {
    hidden: true,
    src: path + FRAME_ADDRESS,
  });
  try {
    return await within(READY_MS, path, (done: (frame: HTMLIFrameElement) => void, signal) => {
      const check = (event: MessageEvent) =>
        isFrom(frame.contentWindow, event) && event.data === READY && done(frame);
      addEventListener("message", check, { signal });
      // Preact owns the body's children.
      document.documentElement.append(frame);
    });
  } catch (error) {
    frame.remove();
    throw error;
  }
}

/** By path and language, since a frame keeps the texts that it started with. */
const frames = new Map<string, Promise<HTMLIFrameElement>>();

const keyOf = (path: string) => `${path} ${language()}`;

function frameAt(path: string): Promise<HTMLIFrameElement> {
  const key = keyOf(path);
  const frame = frames.get(key) ?? load(path);
  frames.set(key, frame);
  frame.catch(() => frames.get(key) === frame && frames.delete(key));
  return frame;
}

async function post<T>(path: string, frame: HTMLIFrameElement, request: Request): Promise<T> {
  const { port1, port2 } = new MessageChannel();
  const reply = await within<Reply>(ANSWER_MS, path, (done) => {
    port1.onmessage = ({ data }) => done(data);
    frame.contentWindow?.postMessage(request, location.origin, [port2]);
  }).finally(() => port1.close());
  if ("value" in reply) return reply.value as T;
  const what = `${path}: ${reply.details}`;
  if (reply.failure === "refused") throw new Refused("KEY_REVOKED", what, "sign in again");
  throw reply.failure === "apart" ? new Apart(what) : new Unavailable(what, "try again");
}

/** Throws Unavailable, Apart, or Refused if the visitor's key has ended. */
export async function askFrame<T>(path: string, request: Request): Promise<T> {
  return post(path, await frameAt(path), request);
}

/** Then removes that ledger's frames, with all that they have read. */
export async function askFrameLast<T>(path: string, request: Request): Promise<T> {
  const frame = frameAt(path);
  const ending = [...frames].filter(([key]) => key.startsWith(`${path} `));
  for (const [key] of ending) frames.delete(key);
  try {
    return await post(path, await frame, request);
  } finally {
    for (const [, one] of ending)
      one.then(
        (element) => element.remove(),
        () => undefined,
      );
  }
}
