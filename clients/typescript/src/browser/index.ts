/** Concordat for browsers, and for whatever else has fetch: calls go to the nodes' gateways. */
import type { Platform } from "../context.js";
import {
  BadArgument,
  checkOptions,
  checkTypes,
  messageOf,
  ProfileError,
  REGISTER,
  refusal,
  Unavailable,
  UnknownParty,
} from "../errors.js";
import { BaseLedger, type LedgerOptions as BaseOptions } from "../ledger.js";
import { Limit } from "../limit.js";
import { Link, Miss, type Person } from "../link.js";
import { badProfile, isContent, type Profile, parseProfile } from "../profile.js";
import { checkSigner, type Signer } from "../signer.js";
import { credentials, Gateway } from "./gateway.js";

export * from "../api.js";

export interface LedgerOptions extends BaseOptions {
  /** A token of the gateway, with the rights of a certificate. Without one the signer reads. */
  token?: string | undefined;
}

const SILENCE_MS = 5000; // a gateway has many idle readers

async function load(source: string | URL | Profile): Promise<Profile> {
  if (!(source instanceof URL) && (typeof source !== "string" || isContent(source))) {
    return parseProfile(source, "profile");
  }
  try {
    const response = await fetch(source);
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
    return parseProfile(await response.text(), `${source}`, true);
  } catch (error) {
    if (error instanceof ProfileError) throw error;
    throw new ProfileError(
      `${source}: ${messageOf(error)}`,
      "give a profile's URL, or its content",
    );
  }
}

function personOf(profile: Profile, { signer, token }: LedgerOptions): Person | undefined {
  const party = profile.person ?? profile.auditor;
  if (token !== undefined && !/^[!-~]+$/.test(token)) {
    throw new BadArgument(
      "token",
      "it is empty, or has a blank or a line end",
      "give the token alone",
    );
  }
  if (token !== undefined && party === undefined) return undefined;
  if (signer === undefined || signer.party !== (party ?? signer.party)) {
    const remedy = "give the option `signer`, such as a WebCryptoSigner, or a gateway's `token`";
    throw new ProfileError(
      `there is no key${party ? ` of ${party}` : ""} to open a session`,
      remedy,
    );
  }
  return { ledgerId: profile.ledger_id, auditor: profile.auditor !== undefined, signer };
}

function linksOf(profile: Profile, options: LedgerOptions): Link[] {
  const person = personOf(profile, options);
  const links = profile.nodes.flatMap(({ name, institution, gateway }) => {
    if (gateway === undefined) return [];
    if (institution === undefined || !/^(https?:\/)?\//.test(gateway)) {
      badProfile("profile", `nodes: ${name} needs "institution", and as "gateway" a URL`);
    }
    const node = `${institution}/${name.replace(/^.*\//, "")}`;
    const channel = new Gateway(node, gateway.replace(/\/+$/, ""), options.token);
    return new Link(name, async () => channel, person, SILENCE_MS);
  });
  return links.length > 0 ? links : badProfile("profile", 'nodes: none has a "gateway"');
}

function platformOf(signer: Signer | undefined): Platform {
  return {
    keyOf(party) {
      if (signer?.party === party) return signer;
      throw new UnknownParty(
        "UNKNOWN_KEY",
        `there is no key of '${party}'`,
        `give its signer, and ${REGISTER}`,
      );
    },
    checkpointFile() {
      const remedy = 'give a store, such as storageCheckpoint(localStorage, "watch")';
      throw new BadArgument("checkpoint", "there are no files here", remedy);
    },
  };
}

export class Ledger extends BaseLedger {
  #links: readonly Link[] = [];
  #token: string | undefined;

  /** From a profile's URL or content. It connects at the first call. */
  static async open(source: string | URL | Profile, options: LedgerOptions = {}): Promise<Ledger> {
    checkOptions(options, ["as", "signer", "timeout", "token", "batch"]);
    const profile = await load(source);
    const signer = options.signer === undefined ? undefined : checkSigner(options.signer);
    const links = linksOf(profile, options);
    const ledger = new Ledger(profile, { links }, platformOf(signer), options);
    ledger.#links = links;
    ledger.#token = options.token;
    return ledger;
  }

  /** What shows that node's gateway who calls, for a fetch of one's own. `fresh`: a new session. */
  async headers(node: string, options: { fresh?: boolean } = {}): Promise<Record<string, string>> {
    checkOptions(options, ["fresh"]);
    const fresh = options.fresh ?? false;
    const session = await this.#askAt(node, (link, limit) => link.session(limit, fresh));
    return credentials(session, this.#token);
  }

  /** The party that has the signer's key, which that node finds if the signer's party is "". */
  party(node: string): Promise<string> {
    return this.#askAt(node, (link, limit) => link.party(limit));
  }

  async #askAt(node: string, ask: (link: Link, limit: Limit) => Promise<string>): Promise<string> {
    checkTypes({ node });
    const link = this.#links.find(({ name }) => name === node);
    if (link === undefined) {
      throw new BadArgument("node", `'${node}' has no gateway`, "name a node of the profile");
    }
    return new Limit(SILENCE_MS)
      .during((limit) => ask(link, limit))
      .catch((error) => {
        if (!(error instanceof Miss)) throw error;
        const { reason, retry } = error.facts;
        const what = `${node}: ${error.message}`;
        throw reason && retry === "never"
          ? refusal(reason, what)
          : new Unavailable(what, "try again, or at another gateway");
      });
  }
}
