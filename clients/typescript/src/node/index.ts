/** Concordat for Node: calls go to the nodes themselves, by gRPC. */
import { createHash, createPublicKey, randomBytes, verify } from "node:crypto";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { primitives } from "../crypto.js";
import { checkOptions, nearest, REGISTER, UnknownParty } from "../errors.js";
import { BaseLedger, type LedgerOptions as BaseOptions } from "../ledger.js";
import { badProfile, isContent, type Profile, parseProfile } from "../profile.js";
import { checkSigner, type Signer } from "../signer.js";
import { Cluster } from "./cluster.js";
import { checkpointFile, readPublic } from "./files.js";
import { parseAddress } from "./grpc.js";
import { KeyFile } from "./keyfile.js";

export * from "../api.js";
export { KeyFile };

export interface LedgerOptions extends BaseOptions {
  /** Of the profile's party keys; default: the lines of $CONCORDAT_PASSPHRASE_FILE. */
  passphrase?: string | undefined;
}

// Unlike WebCrypto's, these need no other thread.
primitives.sha256 = async (data) => Uint8Array.from(createHash("sha256").update(data).digest());
primitives.random = (size) => Uint8Array.from(randomBytes(size));
primitives.verify = async (publicKey, message, signature) => {
  const key = { kty: "OKP", crv: "Ed25519", x: Buffer.from(publicKey).toString("base64url") };
  return verify(null, message, createPublicKey({ key, format: "jwk" }), signature);
};

function checkForNode(profile: Profile, where: string): void {
  const { ca, cert, key, person = profile.auditor } = profile;
  for (const { name, address } of profile.nodes) {
    if (!parseAddress(address)) badProfile(where, `nodes: the address of ${name} is no HOST:PORT`);
  }
  if (ca === undefined) badProfile(where, "ca: is missing");
  if (person === undefined && !(cert && key))
    badProfile(where, `${cert ? "key" : "cert"}: is missing`);
  if (person !== undefined && (cert || key)) {
    badProfile(where, `${person} reads without a certificate: leave out cert and key`);
  }
}

/** With whole paths, which a later change of the working directory does not touch. */
function load(source: string | URL | Profile) {
  if (source instanceof URL && source.protocol !== "file:")
    badProfile(`${source}`, "a file: URL is expected");
  const named = source instanceof URL ? fileURLToPath(source) : source;
  const path = typeof named === "string" && !isContent(named) ? resolve(named) : undefined;
  const remedy = "give the path of a profile.json, or set $CONCORDAT_PROFILE";
  const profile = parseProfile(path ? readPublic(path, remedy) : named, path ?? "profile");
  checkForNode(profile, path ?? "profile");
  const whole = (file: string) => resolve(dirname(path ?? "."), file);
  profile.ca = profile.ca?.map(whole) ?? [];
  if (profile.cert && profile.key)
    [profile.cert, profile.key] = [whole(profile.cert), whole(profile.key)];
  const keys = new Map<string, string>();
  for (const [prefix, files] of [
    ["", profile.parties],
    ["ledger.", profile.governance],
    ["ledger.", profile.officers],
  ] as const) {
    for (const [name, file] of Object.entries(files ?? {})) keys.set(prefix + name, whole(file));
  }
  return { profile, path, keys };
}

function keyring(files: Map<string, string>, where: string, { signer, passphrase }: LedgerOptions) {
  const read = new Map<string, Signer>(
    signer === undefined ? [] : [[checkSigner(signer).party, signer]],
  );
  return (party: string): Signer => {
    const file = files.get(party);
    if (file !== undefined && !read.has(party))
      read.set(party, new KeyFile(party, file, passphrase));
    const key = read.get(party);
    if (key !== undefined) return key;
    throw new UnknownParty(
      "UNKNOWN_KEY",
      `${where} has no key of '${party}'${nearest(party, [...files.keys()])}`,
      `name its key file under "parties" or give a signer, and ${REGISTER}`,
    );
  };
}

export class Ledger extends BaseLedger {
  /**
   * From a profile's path or content; default: $CONCORDAT_PROFILE, or
   * ~/.config/concordat/profile.json. It connects at the first call.
   */
  static async open(source?: string | URL | Profile, options: LedgerOptions = {}): Promise<Ledger> {
    checkOptions(options, ["as", "signer", "timeout", "passphrase", "batch"]);
    const { profile, path, keys } = load(
      source ?? process.env.CONCORDAT_PROFILE ?? join(homedir(), ".config/concordat/profile.json"),
    );
    const keyOf = keyring(keys, path ?? "the profile", options);
    const party = profile.person ?? profile.auditor;
    const person =
      party === undefined
        ? undefined
        : { ledgerId: profile.ledger_id, auditor: party === profile.auditor, signer: keyOf(party) };
    const nodes = new Cluster(profile, path, person);
    return new Ledger(profile, nodes, { keyOf, checkpointFile }, options);
  }
}
