/**
 * gRPC on Node's own TLS and HTTP/2. The socket is ours because the library must know who is at its
 * other end and whether a call has left, and must be able to drop a handshake that hangs.
 */
import { createHash, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { type ClientHttp2Session, connect, constants, type IncomingHttpHeaders } from "node:http2";
import { isIP } from "node:net";
import { connect as connectTls, type SecureContext, type TLSSocket } from "node:tls";
import { type DescMethod, fromBinary, type Message, toBinary } from "@bufbuild/protobuf";
import { type Channel, Miss, missOf, type Replies, statusMiss } from "../link.js";

const MESSAGE_BYTES_MAX = 16 << 20;
const WINDOW_BYTES = 1 << 20;

export function parseAddress(address: string | undefined) {
  const [, bracketed, plain, port] =
    /^(?:\[([^\]]+)\]|([^:\s/]+)):(\d{1,5})$/.exec(address ?? "") ?? [];
  const host = bracketed ?? plain;
  return host && Number(port) > 0 && Number(port) < 65536
    ? { host, port: Number(port) }
    : undefined;
}

/** How a session names whoever has this key (persons.proto). */
export function nodeOfKey(spki: Uint8Array): string {
  return `key:${createHash("sha256").update(spki).digest("hex")}`;
}

function framed(message: Uint8Array): Buffer {
  const head = Buffer.alloc(5);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}

async function* messages(chunks: AsyncIterable<Buffer>): AsyncGenerator<Uint8Array> {
  let pending: Buffer[] = [];
  let [have, need] = [0, 5];
  for await (const chunk of chunks) {
    pending.push(chunk);
    have += chunk.length;
    while (have >= need) {
      const all = pending.length === 1 ? (pending[0] as Buffer) : Buffer.concat(pending);
      need = 5 + all.readUInt32BE(1);
      if (all[0] !== 0 || need > MESSAGE_BYTES_MAX) throw new Miss("its message cannot be read");
      pending = [all];
      if (have < need) break;
      yield new Uint8Array(all.subarray(5, need));
      [pending, have, need] = [[all.subarray(need)], have - need, 5];
    }
  }
  if (have > 0) throw new Miss("its answer has broken off");
}

function percentDecoded(text: string): string {
  const bytes = text.replace(/%([0-9a-f]{2})/gi, (_, pair) =>
    String.fromCharCode(Number.parseInt(pair, 16)),
  );
  return Buffer.from(bytes, "latin1").toString();
}

export interface Dial {
  host: string;
  port: number;
  context: SecureContext;
  /** Throws unless the node is to be trusted; nothing was sent to it yet. */
  judge(socket: TLSSocket, leaf: X509Certificate): void;
  /** For Channel.home. */
  home(leaf: X509Certificate): string | undefined;
  /** The trailers of each answer. May throw a better Miss. */
  onTrailers(trailer: (name: string) => string | undefined, channel: Channel): void;
}

export class Connection implements Channel {
  private constructor(
    readonly node: string,
    readonly home: string | undefined,
    private readonly http: ClientHttp2Session,
    private readonly socket: TLSSocket,
    private readonly dial: Dial,
  ) {}

  /** Resolves once the node has sent its settings: only then has it taken our certificate. */
  static async open(dial: Dial, signal: AbortSignal): Promise<Connection> {
    const { host, port } = dial;
    const socket = connectTls({
      host,
      port,
      ...(isIP(host) ? {} : { servername: host }),
      secureContext: dial.context,
      ALPNProtocols: ["h2"],
      // A node is known by its identity, not by its address; judge() reads socket.authorized.
      rejectUnauthorized: false,
      checkServerIdentity: () => undefined,
    });
    socket.unref().on("error", () => {});
    try {
      await once(socket.setNoDelay(), "secureConnect", { signal });
      const leaf = new X509Certificate(socket.getPeerCertificate().raw);
      dial.judge(socket, leaf);
      await once(socket, "readable", { signal });
      if (socket.readableLength === 0) throw new Error("it has closed the connection");
      const http = connect(`https://${isIP(host) === 6 ? `[${host}]` : host}:${port}`, {
        createConnection: () => socket,
        settings: { initialWindowSize: WINDOW_BYTES },
        maxSessionMemory: 256, // MB; requests that wait count, too
      });
      http.on("error", () => {}).unref();
      http.once("connect", () => http.destroyed || http.setLocalWindowSize(WINDOW_BYTES));
      const node = nodeOfKey(leaf.publicKey.export({ type: "spki", format: "der" }));
      return new Connection(node, dial.home(leaf), http, socket, dial);
    } catch (error) {
      socket.destroy();
      throw error;
    }
  }

  get closed(): boolean {
    return this.http.closed || this.http.destroyed;
  }

  async *call(method: DescMethod, input: Message, session: string, signal: AbortSignal): Replies {
    if (this.closed || signal.aborted) throw new Miss("the connection has ended", { unsent: true });
    const body = framed(toBinary(method.input, input));
    const trailers: IncomingHttpHeaders = {};
    let cancel = () => {};
    try {
      const stream = this.http.request({
        ":method": "POST",
        ":path": `/${method.parent.typeName}/${method.name}`,
        "content-type": "application/grpc",
        te: "trailers",
        ...(session && { "concordat-session": session }),
      });
      cancel = () => {
        stream.close(constants.NGHTTP2_CANCEL);
        stream.destroy();
      };
      signal.addEventListener("abort", cancel);
      const keep = (told: IncomingHttpHeaders) => Object.assign(trailers, told);
      stream
        .on("response", keep)
        .on("trailers", keep)
        .on("error", () => {})
        .end(body);
      for await (const message of messages(stream)) yield fromBinary(method.output, message);
    } catch (error) {
      // A node that refuses early resets the stream behind its answer.
      if ((trailers["grpc-status"] ?? "0") === "0") throw missOf(error);
    } finally {
      signal.removeEventListener("abort", cancel);
      cancel();
    }
    const trailer = (name: string) => trailers[name]?.toString();
    const status = trailer("grpc-status");
    if (status === undefined) throw new Miss("the connection was lost");
    this.dial.onTrailers(trailer, this);
    if (status !== "0") {
      throw statusMiss(Number(status), percentDecoded(trailer("grpc-message") ?? status), trailer);
    }
  }

  close(): void {
    this.http.destroy();
    this.socket.destroy();
  }
}
