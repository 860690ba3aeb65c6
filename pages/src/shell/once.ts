/** One call at one gateway. The library gives an attempt ten seconds, and then tries again. */
import {
  create,
  type DescMessage,
  type DescMethod,
  fromJson,
  type JsonValue,
  type MessageInitShape,
  type MessageShape,
  toJsonString,
} from "@bufbuild/protobuf";
import { type Ledger, Refused, Unavailable } from "concordat";
import { site } from "./site";

/** The gateway itself gave no answer; any other Unavailable is its word about its node. */
export class NoGateway extends Unavailable {}

/** So that a gateway tells of its silent node before it is given up itself. */
const GRACE_MS = 2000;

interface Where {
  /** Shows who calls. */
  ledger: Ledger;
  node: string;
  seconds: number;
}

async function post(where: Where, path: string, body: string, fresh = false): Promise<JsonValue> {
  const { ledger, node } = where;
  const ms = where.seconds * 1000;
  const gateway = site().profile.nodes.find(({ name }) => name === node)?.gateway;
  const headers = {
    "content-type": "application/json",
    "connect-timeout-ms": `${ms}`,
    ...(await ledger.headers(node, { fresh })),
  };
  const signal = AbortSignal.timeout(ms + GRACE_MS);
  const { ok, status, answer } = await fetch(`${gateway}/${path}`, {
    ...{ method: "POST", headers, body, signal },
    ...{ credentials: "same-origin", redirect: "error" },
  })
    .then(async (got) => ({ ok: got.ok, status: got.status, answer: await got.json() }))
    .catch((error) => Promise.reject(new NoGateway(`${node}: ${error}`, "try again")));
  if (ok) return answer;
  const { reason, message = `HTTP ${status}` } = answer;
  if (reason === "SESSION_ENDED" && !fresh) return post(where, path, body, true);
  if (!reason || status === 429 || status >= 500) {
    throw new Unavailable(`${node}: ${message}`, "try again");
  }
  throw new Refused(reason, `${node}: ${message}`, `ask who runs ${gateway}`);
}

/** A job without options or files, whatever its exit code. */
export async function runOnce(
  where: Where,
  job: string,
): Promise<{ exit: number; output: string }> {
  return (await post(where, `desk/${job}`, "{}")) as { exit: number; output: string };
}

export async function askOnce<I extends DescMessage, O extends DescMessage>(
  where: Where,
  method: DescMethod & { input: I; output: O },
  fields: MessageInitShape<I>,
): Promise<MessageShape<O>> {
  const body = toJsonString<I>(method.input, create<I>(method.input, fields));
  const answer = await post(where, `${method.parent.typeName}/${method.name}`, body);
  return fromJson<O>(method.output, answer, { ignoreUnknownFields: true });
}
