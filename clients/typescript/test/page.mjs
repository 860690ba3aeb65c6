// A person in a browser, on another origin than the gateways, under a policy that forbids eval.
import * as c from "./concordat.js";

const CLUB = "club.test";
const passed = [];
const post = (path, ...args) => fetch(path, { method: "POST", body: JSON.stringify(args) });
const base64 = (bytes) => btoa(String.fromCharCode(...bytes));
const thrown = (work) =>
  work.then(
    () => undefined,
    (error) => error,
  );

function check(fact, text) {
  if (!fact) throw new Error(text);
  passed.push(text);
}

async function withLibrary(profile, signer) {
  // Nobody listens at port 1: the library goes on to the next gateway.
  const nodes = [{ ...profile.nodes[0], gateway: "http://127.0.0.1:1" }, ...profile.nodes];
  const ledger = await c.Ledger.open({ ...profile, nodes }, { signer, timeout: 120 });
  const give = (amount, options) =>
    ledger.submit(CLUB, "give", { creditor: "tom", amount }, options);
  const done = await give("2.50 EUR", { id: "first", receipt: true });
  const twice = await give("2.5 EUR", { id: "first" });
  check(twice.position === done.position, "a session; an id is recorded once");
  check(`${await ledger.balance(CLUB, "purse", "eva")}` === "-2.50 EUR", "her balance");
  const other = await thrown(ledger.balance(CLUB, "purse", "tom"));
  check(other instanceof c.OthersData && other.name === "OthersData", "not another's");
  const { value } = await ledger.statement(CLUB, "purse", ["eva"], { newestFirst: true }).next();
  check(value.position === done.position && value.counter === "purse[tom]", "her statement");

  const options = { parties: "eva", checkpoint: c.storageCheckpoint(localStorage, "watch") };
  const watch = ledger.watch(options);
  check((await watch.next()).value.position === done.position, "a watch tells what was");
  const [next, second] = await Promise.all([watch.next(), give("1 EUR")]);
  check(next.value.position === second.position, "and what comes");
  await watch.return();
  const again = [];
  for await (const entry of ledger.watch({ ...options, follow: false })) again.push(entry.position);
  check(`${again}` === `${second.position}`, "it goes on from localStorage");

  const policy = await ledger.policy();
  check((await c.verifyReceipt(done.receipt, policy)).position === done.position, "a receipt");
  const at = done.receipt.length - 20;
  const flipped = done.receipt[at] === "A" ? "B" : "A";
  const forged = done.receipt.slice(0, at) + flipped + done.receipt.slice(at + 1);
  check(/forged/.test(await thrown(c.verifyReceipt(forged, policy))), "but no forged one");
  return ledger.prepare(CLUB, "give", { creditor: "tom", amount: "4 EUR" });
}

async function withFetch(profile, signer, request) {
  const { gateway, institution, name } = profile.nodes[1];
  const headers = { "content-type": "application/json" };
  const call = async (method, message) => {
    const init = { method: "POST", headers, body: JSON.stringify(message) };
    const response = await fetch(`${gateway}/concordat.v1.${method}`, init);
    if (response.status < 500 && ![409, 429].includes(response.status)) return response;
    await new Promise((resolve) => setTimeout(resolve, 100));
    return call(method, message);
  };
  const ask = async (method, message) => (await call(method, message)).json();
  const { challenge } = await ask("Persons/Challenge", {});
  const node = `${institution}/${name}`;
  const text = `concordat/session/v1\n${profile.ledger_id}\n${node}\neva\nperson\n${challenge}\n`;
  const signature = base64(await signer.sign(new TextEncoder().encode(text)));
  const opening = { challenge, node, party: "eva", publicKey: base64(signer.publicKey), signature };
  headers["concordat-session"] = (await ask("Persons/Open", opening)).session;
  const { outcomes } = await ask("Ledger/Submit", { envelope: base64(request.bytes) });
  check(outcomes[0].end === "END_ACCEPTED", "fetch: a session and a request");
  const account = (place) => ({ account: { contract: CLUB, place } });
  check(
    (await ask("Query/Balance", account("purse[eva]"))).amount === "-7.50 EUR",
    "fetch: a read",
  );
  const refused = await call("Query/Balance", account("purse[tom]"));
  const reason = refused.headers.get("concordat-reason");
  check(refused.status === 403 && reason === "OTHERS_DATA", "fetch: a refusal, with its header");
  check(/account\.place/.test((await ask("Query/Balance", account(7))).message), "fetch: bad JSON");
  const stream = await call("Ledger/Watch", { fromPosition: outcomes[0].position, untilNow: true });
  check(/"action":"give".*event: end/s.test(await stream.text()), "fetch: server-sent events");
}

try {
  check((await thrown((async () => new Function(""))())) instanceof EvalError, "eval is forbidden");
  const profile = await (await fetch("profile.json")).json();
  const signer = await c.WebCryptoSigner.generate("eva");
  check(await thrown(crypto.subtle.exportKey("pkcs8", signer.keys.privateKey)), "her key stays in");
  const early = await c.Ledger.open("profile.json", { signer, timeout: 120 });
  check((await thrown(early.status())) instanceof c.UnknownParty, "it must be registered");
  await post("/register", "eva", signer.publicText);
  await early.status();
  await withFetch(profile, signer, await withLibrary(profile, signer));
  await post("/report", { passed });
} catch (error) {
  await post("/report", { passed, error: `${error.stack}` });
}
