/** Where on this site she is signed in, and asking the other ledgers as her. */
import { hex } from "../shell/hex";
import { type Place, site } from "../shell/site";
import { forget, keep, recall, recallAll } from "../shell/store";
import {
  currentVisit,
  forgetVisitor,
  isKeyRefused,
  PASSKEY_VISIT_MS,
  storedVisitor,
  type Visitor,
  visitorName,
  whyEnded,
} from "../shell/visit";
import type { Answer, Asking, Assertion } from "../shell/whole-site";
import { Apart, askFrame, type Request } from "./frames";
import { allPaths, nameOf, rootPath } from "./paths";

export type Account = Visitor & { place: Place };

/** The ledgers that could not be asked when she signed in, so that she may have an account there. */
export interface Missed {
  paths: string[];
  passkey: Omit<Assertion, "secret">;
  expires: number;
}

const MISSED = "missed";

export async function recallMissed(): Promise<Missed | undefined> {
  const missed = await recall<Missed>(MISSED, "");
  return missed && Date.now() < missed.expires ? missed : undefined;
}

export function keepMissed(paths: string[], { id, holder }: Assertion): Promise<void> {
  const missed: Missed = { paths, passkey: { id, holder }, expires: Date.now() + PASSKEY_VISIT_MS };
  return keep(MISSED, missed, "");
}

export const forgetMissed = () => forget(MISSED, "");

/** On the other ledgers. It needs no gateway. */
export async function otherAccounts(): Promise<Account[]> {
  const first: Place = { path: rootPath(), scope: "", signOutS: 0 };
  const accounts: Account[] = [];
  for (const visitor of await recallAll<Visitor>(visitorName(""), "")) {
    const place = visitor.place?.scope
      ? visitor.place
      : { ...first, ...visitor.place, path: first.path };
    if (place.scope === site().place.scope || !(await storedVisitor(place.scope))) continue;
    accounts.push({ ...visitor, place });
  }
  return accounts;
}

export function passkeyOf({ passkey }: Account): Answer<unknown>["passkey"] {
  if (passkey === undefined) return undefined;
  const identity = currentVisit()?.identity;
  const own = identity && "signer" in identity ? identity.passkey : undefined;
  return own && hex(new Uint8Array(own)) === hex(new Uint8Array(passkey)) ? "same" : "other";
}

export interface Other {
  path: string;
  account: Account | undefined;
  isMissed: boolean;
}

/** In the order of the site's settings. */
export async function otherLedgers(): Promise<Other[]> {
  const [listed, accounts, missed] = await Promise.all([
    allPaths().catch(() => [rootPath()]),
    otherAccounts(),
    recallMissed(),
  ]);
  const paths = new Set([
    ...listed,
    ...accounts.map(({ place }) => place.path),
    ...(missed?.paths ?? []),
  ]);
  paths.delete(site().place.path);
  return [...paths].map((path) => {
    const account = accounts.find(({ place }) => place.path === path);
    return { path, account, isMissed: !account && !!missed?.paths.includes(path) };
  });
}

export async function askOther<T>(
  { path, account, isMissed }: Other,
  question: Request["question"],
  { input, isConfirmed }: Asking = {},
): Promise<Answer<T>> {
  const about = { path, name: nameOf(path), passkey: account && passkeyOf(account) };
  if (account === undefined) return { ...about, state: isMissed ? "away" : "out" };
  if (isConfirmed && about.passkey === "other") return { ...about, state: "apart" };
  try {
    const value = await askFrame<T>(path, { question, visitor: account, input });
    return { ...about, state: "answered", value };
  } catch (error) {
    if (!isKeyRefused(error)) return { ...about, state: error instanceof Apart ? "apart" : "away" };
    await forgetVisitor(account.place.scope);
    return { ...about, passkey: undefined, state: "out" };
  }
}

export async function askOthers<T>(
  question: Request["question"],
  how: Asking,
): Promise<Answer<T>[]> {
  return Promise.all((await otherLedgers()).map((other) => askOther<T>(other, question, how)));
}

/** If her key here has ended, as a lost phone's does, the other ledgers are asked about theirs. */
export async function validAccounts(): Promise<Account[]> {
  if (whyEnded() !== undefined) await askOthers("services", {});
  return otherAccounts();
}
