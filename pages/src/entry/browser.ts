/** What this browser supports, and what kind of device it runs on. */
import { base64Decode } from "@bufbuild/protobuf/wire";
import { WebCryptoSigner } from "concordat";

export async function isSupported(): Promise<boolean> {
  const key = await WebCryptoSigner.generate("probe").catch(() => undefined);
  return key !== undefined && "locks" in navigator;
}

/** Release 0.3 marked a browser's key by ten leading zero bits, which its other keys avoid. */
export function isMarkedAsBrowser(publicText: string): boolean {
  const [first, second = 0] = base64Decode(publicText.replace("ed25519:", ""));
  return first === 0 && second < 64;
}

/** The ledger's labels, with the word of a user agent and the name for people. The first match counts. */
export const DEVICES = {
  android: ["Android", "Android"],
  iphone: ["iPhone", "iPhone"],
  ipad: ["iPad", "iPad"],
  chromebook: ["CrOS", "Chromebook"],
  mac: ["Macintosh", "Mac"],
  windows: ["Windows", "Windows"],
  linux: ["Linux", "Linux"],
} as const;

export type Device = keyof typeof DEVICES;

export function thisDevice(): Device | undefined {
  const labels = Object.keys(DEVICES) as Device[];
  const found = labels.find((label) => navigator.userAgent.includes(DEVICES[label][0]));
  return found === "mac" && navigator.maxTouchPoints > 1 ? "ipad" : found; // as iPadOS pretends
}
