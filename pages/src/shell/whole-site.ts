/**
 * What the pages need on a site that shows several ledgers. `ledgers/` implements it, in a script
 * that a site with one ledger does not load.
 */
import type { WebCryptoSigner } from "concordat";
import type { ComponentChildren, ComponentType } from "preact";
import type { Load } from "./load";
import type { Menu, Service } from "./task";

/** In a frame, the pages show nothing at this address, and answer the page that has the frame. */
export const FRAME_ADDRESS = "#/summary";

/** What a passkey has answered. */
export interface Assertion {
  id: ArrayBuffer;
  /** The first word of its user handle: a party, or "*". */
  holder: string;
  /** The PRF output. */
  secret: Uint8Array;
}

export interface NewPasskey {
  /** Its key on this ledger, which is not registered yet. */
  signer: WebCryptoSigner;
  assertion: Assertion;
  /** Whether signing out revokes it; undefined if that is still for her to say. */
  isTemporary?: boolean;
}

export type ObtainPasskey = (party: string) => Promise<NewPasskey>;

/** For a form that signs in, while the browser may be signed in to the site's other ledgers. */
export interface SamePerson {
  /** Asks whether those accounts are hers. */
  question: ComponentChildren;
  /** Runs `enter`, with her passkey if she has one, and signs another person's accounts out. */
  signIn<T>(enter: (obtain?: ObtainPasskey) => Promise<T>, obtain?: ObtainPasskey): Promise<T>;
}

/** Of another ledger. */
export interface Answer<T> {
  path: string;
  /** In the reader's words. */
  name: string;
  /** `away`: it has failed; `out`: she is not signed in there; `apart`: she must do it there. */
  state: "answered" | "away" | "out" | "apart";
  value?: T;
  /** With which passkey she is signed in there, compared with here. */
  passkey?: "same" | "other" | undefined;
}

/** The keys of ANSWERS in app/screens.ts. */
export type ScreenQuestion = "keys" | "devices" | "paper" | "log" | "export";

export interface Asking {
  input?: unknown;
  /** It changes keys, and she has just confirmed the passkey that she uses here, if any. */
  isConfirmed?: boolean;
}

export interface WholeSite {
  /** Before the first visit. */
  begin(): Promise<void>;
  answerParent(): Promise<void>;
  ownName(): string;
  /** The id of the ledger whose PRF input the site's passkeys use. */
  firstLedger(): Promise<string>;
  /** The strictest `sign_out_s` of this ledger and those where she is signed in. */
  signOutS(): number;
  askOthers<T>(question: ScreenQuestion, how: Asking): Promise<Answer<T>[]>;
  unnamedSigner(party: string, secret: Uint8Array, ledger: string): Promise<WebCryptoSigner>;
  /** On every ledger that knows the passkey. */
  signIn(assertion: Assertion): Promise<void>;
  /** Whether her passkey has signed her in within the last five minutes, in this tab. */
  hasJustSignedIn(): boolean;
  /** Adds a passkey to the other accounts that she has opened with this visit's passkey. */
  carryOver(assertion: Assertion): Promise<void>;
  /** True if the code is another ledger's, whose page then opens with it. Throws if it is none's. */
  forwardCode(party: string, typed: string): Promise<boolean>;
  /** The same for a key file, with which she is then signed in there. */
  forwardKeyFile(party: string, keys: CryptoKeyPair): Promise<boolean>;
  takeForwardedCode(): string | undefined;
  /** Gives the path of a ledger where she must still decide about her only key, if `mayAsk`. */
  leaveOthers(mayAsk: boolean): Promise<string | undefined>;
  useSamePerson(): SamePerson;
  /** The services of the other ledgers, for the main menu. */
  otherServices(): Promise<Service[]>;
  Home: ComponentType<{ menu: Load<Menu> }>;
  /** Names the ledgers that have not answered. `address`: the same screen there. */
  Missing: ComponentType<{ answers: Answer<unknown>[]; address: string }>;
  /** For a screen that shows only this ledger: leads to the same `address` on her others. */
  OnlyHere: ComponentType<{ address: string }>;
  /** `isSecond`: she uses a passkey here, and may have another for the rest. */
  AddToPasskey: ComponentType<{ run(obtain: ObtainPasskey): Promise<void>; isSecond?: boolean }>;
  Elsewhere: ComponentType;
  Hosts: ComponentType;
}

let load: (() => Promise<WholeSite>) | undefined;
let joined: WholeSite | undefined;

/** `ledgers/` uses most other folders, so only main.tsx can name it. */
export function offerWholeSite(loader: () => Promise<WholeSite>): void {
  load = loader;
}

export function loadWholeSite(): Promise<WholeSite> {
  if (load === undefined) throw new Error("the pages have not started");
  return load();
}

export async function joinWholeSite(): Promise<void> {
  const whole = await loadWholeSite();
  await whole.begin();
  joined = whole;
}

/** Undefined on a site with one ledger. */
export const wholeSite = (): WholeSite | undefined => joined;

export async function askOthers<T>(question: ScreenQuestion, how: Asking = {}) {
  return (await joined?.askOthers<T>(question, how)) ?? [];
}
