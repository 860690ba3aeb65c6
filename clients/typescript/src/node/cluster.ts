/** The nodes of a profile, kept true while nodes move and authorities are exchanged. */
import { create } from "@bufbuild/protobuf";
import { Caller, type Nodes } from "../caller.js";
import { CertificateError, messageOf } from "../errors.js";
import { type NodesReply, Operator } from "../gen/concordat/v1/operator_pb.js";
import { Limit } from "../limit.js";
import { type Channel, Link, Miss, only, type Person } from "../link.js";
import type { Profile } from "../profile.js";
import { countRevocations } from "../proof/recovery.js";
import { type Address, Addresses } from "./addresses.js";
import { Beside } from "./files.js";
import { Connection, type Dial, parseAddress } from "./grpc.js";
import { learn } from "./learning.js";
import { GENESIS, isLater, latest } from "./revision.js";
import {
  type Credentials,
  checkIssuer,
  homeOfGuest,
  RENEW,
  Stranger,
  strangerError,
  Trust,
} from "./trust.js";

const SILENCE_MS = 2000;
const CONNECT_MS = 10_000;
const LEARN_MS = { least: 2000, most: 600_000 }; // between two times that bring nothing
const REFUSED_CERTIFICATE = /ALERT_(.*CERTIFICATE.*|UNKNOWN_CA|DECRYPT_ERROR|ACCESS_DENIED)$/;

/** Work that is done by one at a time, and ever more rarely while it fails. */
class Chore {
  #running: Promise<void> | undefined;
  #pauseMs = LEARN_MS.least;
  #dueAt = 0;

  run(work: () => Promise<boolean>): Promise<void> | undefined {
    if (this.#running === undefined && performance.now() >= this.#dueAt) {
      this.#running = work()
        .catch(() => false)
        .then((done) => {
          this.#dueAt = done ? 0 : performance.now() + this.#pauseMs;
          this.#pauseMs = done ? LEARN_MS.least : Math.min(2 * this.#pauseMs, LEARN_MS.most);
          this.#running = undefined;
        });
    }
    return this.#running;
  }
}

export class Cluster implements Nodes {
  links: Link[] = [];
  readonly #trust: Trust;
  readonly #addresses: Addresses;
  readonly #byAddress = new Map<string, Link>();
  /** The last changes, as trailers have told them. */
  readonly #changed = { nodes: GENESIS, charter: GENESIS, revocations: 0 };
  readonly #discovering = new Chore();
  readonly #learning = new Chore();
  #discovered = false;
  /** The node that was last asked who certifies did not answer in time. */
  #unanswered = false;

  constructor(
    private readonly profile: Profile,
    path: string | undefined,
    private readonly person: Person | undefined,
  ) {
    const beside = (ending: string) => new Beside(path, ending, profile.ledger_id);
    this.#trust = new Trust(profile, beside("authorities"));
    const written = profile.nodes.map(({ name, address = "" }) => ({ name, address }));
    this.#addresses = new Addresses(written, beside("nodes"));
    this.#relink();
  }

  #relink(): void {
    const before = this.links;
    this.links = this.#addresses.nodes.map((node) => {
      const key = `${node.name} ${node.address}`;
      const link = this.#byAddress.get(key) ?? this.#link(node, false);
      this.#byAddress.set(key, link);
      return link;
    });
    for (const [key, link] of this.#byAddress) {
      if (before.includes(link) && !this.links.includes(link)) {
        link.close();
        this.#byAddress.delete(key);
      }
    }
  }

  /** `anybody`: whoever answers is taken, for what proves itself. */
  #link(node: Address, anybody: boolean): Link {
    const connect = (closing: Limit) => this.#connect(node, anybody, closing);
    return new Link(node.name, connect, this.person, SILENCE_MS);
  }

  async answered(link: Link): Promise<void> {
    if (!this.#discovered || isLater(this.#changed.nodes, this.#addresses.revision)) {
      await this.#discovering.run(() => this.#discover(link));
    }
    const known = this.#trust.told?.charter;
    if (
      isLater(this.#changed.charter, known) ||
      this.#changed.revocations > countRevocations(known)
    ) {
      const node = this.#addresses.nodes[this.links.indexOf(link)];
      if (node !== undefined)
        await this.#learning.run(() => this.#learn(node, new Limit(SILENCE_MS)));
    }
  }

  async #discover(link: Link): Promise<boolean> {
    const method = Operator.method.nodes;
    const revision = this.#changed.nodes;
    const { nodes } = await new Limit(CONNECT_MS).during((limit) =>
      only<NodesReply>(link.call(method, create(method.input, { ever: true }), limit)),
    );
    await this.#addresses.learn(nodes, revision);
    this.#relink();
    this.#discovered = true;
    return true;
  }

  async #learn(node: Address, limit: Limit): Promise<boolean> {
    const caller = new Caller({ links: [this.#link(node, true)] }, Infinity);
    limit.reached().then(() => caller.close());
    try {
      const told = await learn(caller, this.profile.ledger_id, this.#trust.told);
      if (told !== undefined) await this.#trust.adopt(told);
      return told !== undefined;
    } finally {
      this.#unanswered = limit.signal.aborted;
      limit.end();
      caller.close();
    }
  }

  async #connect(node: Address, anybody: boolean, closing: Limit): Promise<Channel> {
    const dial = () =>
      Limit.background(CONNECT_MS, closing).during((l) => this.#dial(node, anybody, l));
    try {
      return await dial().catch(async (error) => {
        if (!(error instanceof Stranger)) throw error;
        await this.#learning.run(() => this.#learn(node, Limit.background(CONNECT_MS, closing)));
        if (this.#unanswered) throw new Error(`its certificate is not trusted (${error.message})`);
        return dial();
      });
    } catch (error) {
      const certificate = this.#certificateError(node.name, error);
      throw certificate ? new Miss(certificate.what, { certificate }) : new Miss(messageOf(error));
    }
  }

  #certificateError(name: string, error: unknown): CertificateError | undefined {
    if (error instanceof CertificateError) return error;
    if (error instanceof Stranger) return strangerError(name, error);
    const alert = REFUSED_CERTIFICATE.exec(`${(error as NodeJS.ErrnoException).code}`)?.[1];
    if (alert === undefined) return undefined;
    const words = alert.toLowerCase().replaceAll("_", " ");
    const own = this.profile.cert ?? "a client without a certificate";
    return new CertificateError(`node ${name} does not take ${own} (${words})`, RENEW);
  }

  #dial({ name, address }: Address, anybody: boolean, limit: Limit): Promise<Connection> {
    const credentials = this.#trust.read();
    const dial: Dial = {
      ...(parseAddress(address) as { host: string; port: number }),
      context: credentials.context,
      judge: (socket, leaf) => {
        if (!anybody) checkIssuer(socket, name, credentials);
        this.#trust.checkNode(leaf, name);
      },
      home: (leaf) => homeOfGuest(credentials, leaf),
      onTrailers: (trailer, channel) => {
        this.#noteChanges(trailer);
        if (trailer("concordat-reason") === "DENIED") this.#checkRenewed(credentials, channel);
      },
    };
    return Connection.open(dial, limit.signal);
  }

  #noteChanges(trailer: (name: string) => string | undefined): void {
    const [stated, charter, revocations] = `${trailer("concordat-charter")}`.split(".");
    const epoch = Number(stated) || this.#addresses.revision.epoch; // none in an unchanged ledger
    const at = (height: unknown) => ({ epoch, height: Number(height) || 0 });
    const changed = this.#changed;
    changed.nodes = latest(changed.nodes, at(trailer("concordat-nodes")));
    changed.charter = latest(changed.charter, at(trailer("concordat-authorities")));
    changed.charter = latest(changed.charter, at(charter));
    changed.revocations = Number(revocations) || 0;
  }

  /** A connection outlives the certificate that it was made with. */
  #checkRenewed(credentials: Credentials, channel: Channel): void {
    try {
      if (this.#trust.read().own === credentials.own) return;
    } catch {
      // It has expired: the next connection says so.
    }
    channel.close();
    throw new Miss("the client's certificate has changed", { unsent: true });
  }
}
