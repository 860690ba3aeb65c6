/** The way to a node through concordat-gateway: JSON by fetch, and server-sent events. */
import { type DescMethod, fromJsonString, type Message, toJsonString } from "@bufbuild/protobuf";
import { type Channel, Miss, missOf, type Replies, statusMiss } from "../link.js";

/** Connect's names of the gRPC statuses that the library tells apart; 2 is UNKNOWN. */
const STATUS: Record<string, number> = {
  invalid_argument: 3,
  permission_denied: 7,
  unimplemented: 12,
  unauthenticated: 16,
};

interface Failure {
  code?: string;
  message?: string;
}

function failure(error: Failure, trailer: (name: string) => string | undefined): Miss {
  // Without a reason, these two are the gateway's words about a node that it does not reach.
  const silent = ["unavailable", "deadline_exceeded", undefined].includes(error.code);
  const status =
    silent && !trailer("concordat-reason") ? undefined : (STATUS[`${error.code}`] ?? 2);
  return statusMiss(status, error.message ?? `${error.code}`, trailer);
}

/** The events of a text/event-stream. */
async function* events(body: ReadableStream<Uint8Array>) {
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let [rest, name, data] = ["", "", [] as string[]];
  try {
    for (let read = await reader.read(); !read.done; read = await reader.read()) {
      const lines = decoder.decode(read.value, { stream: true }).split("\n");
      lines[0] = rest + lines[0];
      rest = lines.pop() ?? "";
      for (const line of lines.map((one) => one.replace(/\r$/, ""))) {
        if (line.startsWith("event:")) name = line.slice(6).trim();
        if (line.startsWith("data:")) data.push(line.slice(5));
        if (line === "" && data.length > 0) yield { name, data: data.join("\n") };
        if (line === "") [name, data] = ["", []];
      }
    }
  } finally {
    await reader.cancel().catch(() => {});
  }
}

export function credentials(session: string, token: string | undefined): Record<string, string> {
  return {
    ...(session && { "concordat-session": session }),
    ...(token && { authorization: `Bearer ${token}` }),
  };
}

export class Gateway implements Channel {
  /** The browser keeps the connections. */
  readonly closed = false;

  constructor(
    readonly node: string,
    private readonly url: string,
    private readonly token: string | undefined,
  ) {}

  async *call(method: DescMethod, input: Message, session: string, signal: AbortSignal): Replies {
    const read = (json: string) =>
      fromJsonString(method.output, json, { ignoreUnknownFields: true });
    try {
      const response = await this.#post(method, input, session, signal);
      if (method.methodKind === "unary" || response.body === null) {
        yield read(await response.text());
        return;
      }
      for await (const { name, data } of events(response.body)) {
        if (name === "") yield read(data);
        if (name !== "end") continue;
        const end: { error?: Failure; metadata?: Record<string, string[]> } = JSON.parse(data);
        if (end.error === undefined) return;
        throw failure(end.error, (trailer) => end.metadata?.[trailer]?.[0]);
      }
      throw new Miss("the stream has broken off");
    } catch (error) {
      throw missOf(error);
    }
  }

  async #post(
    method: DescMethod,
    input: Message,
    session: string,
    signal: AbortSignal,
  ): Promise<Response> {
    const response = await fetch(`${this.url}/${method.parent.typeName}/${method.name}`, {
      method: "POST",
      headers: { "content-type": "application/json", ...credentials(session, this.token) },
      body: toJsonString(method.input, input),
      credentials: "same-origin", // for the session cookie of a sign-in proxy
      redirect: "error",
      signal,
    }).catch((error) => {
      // A page is not told why, so that it cannot explore other origins.
      const cause = `${this.url} is not reached, or its "origins" lack this page's`;
      throw signal.aborted ? error : new Miss(cause);
    });
    if (response.ok) return response;
    const told: Failure | null = await response.json().catch(() => null);
    const error = { message: `HTTP ${response.status}`, ...told };
    throw failure(error, (name) => response.headers.get(name) ?? undefined);
  }

  close(): void {}
}
