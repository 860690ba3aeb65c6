/** The pages in a hidden frame: they answer the page of another ledger of this site. */
import { WebCryptoSigner } from "concordat";
import { Contracts } from "concordat/proto/contracts";
import { loadScreens } from "../app/later";
import { signerInUse } from "../entry/enrol";
import { dropTemporaryKey } from "../entry/leave";
import { changeKeys } from "../entry/registry";
import { noteChange } from "../shell/cache";
import { loadFirstPresentations } from "../shell/presentation";
import { loadSite } from "../shell/site";
import {
  currentVisit,
  isKeyRefused,
  lacksPasskey,
  resumeAs,
  type Visitor,
  visit,
} from "../shell/visit";
import { language, loadFirstWords } from "../shell/words";
import { ownerOf } from "./find";
import { Apart, isFrom, READY, type Reply, type Request } from "./frames";
import { listServices, summarize } from "./summary";

/** Longer than an election takes. The library would try for 30 s before the ledger is named. */
const PATIENCE_MS = 8000;

async function become(visitor: Visitor): Promise<void> {
  const { publicText } = await WebCryptoSigner.from(visitor.party, visitor.keys);
  if (!currentVisit() || signerInUse().publicText !== publicText) await resumeAs(visitor);
}

/** A read that needs a leader. It also opens a session. */
async function checkServed(): Promise<void> {
  const signal = AbortSignal.timeout(PATIENCE_MS);
  await visit().ledger.call(Contracts.method.list, { pageSize: 1 }, { signal });
}

/** False if she must first decide about her only key. */
async function leave(): Promise<boolean> {
  // Only a session can close the others of its key.
  const signal = AbortSignal.timeout(PATIENCE_MS);
  await visit()
    .ledger.call("Health/Check", {}, { signal })
    .catch(() => undefined);
  const isDone = await dropTemporaryKey();
  await visit().signOut();
  return isDone;
}

let turn: Promise<unknown> = Promise.resolve();

async function answer({ question, visitor, input }: Request): Promise<unknown> {
  if (question === "owner") return ownerOf(input as CryptoKeyPair);
  if (visitor === undefined) throw new Error(`${question} needs a visitor`);
  // Two questions at once must not each begin a visit, and close the other's.
  turn = turn.catch(() => undefined).then(() => become(visitor));
  await turn;
  if (question === "leave") return leave();
  if (lacksPasskey(visit())) throw new Apart("it requires a passkey");
  await checkServed();
  noteChange(); // a frame has no watch
  if (question === "summary") return summarize();
  if (question === "services") return listServices();
  if (question === "passkey") {
    return changeKeys(signerInUse(), { add: { text: `${input}`, purpose: "passkey" } });
  }
  return (await loadScreens()).ANSWERS[question](input as boolean);
}

function failureOf(error: unknown): Reply {
  const failure = isKeyRefused(error) ? "refused" : error instanceof Apart ? "apart" : "other";
  return { failure, details: `${error}` };
}

export async function answerParent(): Promise<void> {
  await Promise.all([loadSite(), loadFirstWords(language()), loadFirstPresentations(language())]);
  addEventListener("message", async (event) => {
    if (!isFrom(parent, event)) return;
    const reply = await answer(event.data).then((value) => ({ value }), failureOf);
    event.ports[0]?.postMessage(reply);
  });
  parent.postMessage(READY, location.origin);
}
