"""Stock tools do all that a gRPC client does. Every method of the .proto files is called by grpcio
at a node, by curl and buf curl at its gateway, and by buf curl at the node with reflection alone:
all get the same. What curl exchanged is as the OpenAPI description says, which is valid."""
import base64
import contextlib
import glob
import json
import os
import shutil
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

from google.protobuf import json_format

import harness
import reflection
from harness import check, equal, wait_for
from lab_client import CHANNEL, CONTRACT, PARTY, grpc, serialization, stock

HERE = os.path.dirname(os.path.abspath(__file__))
NODE = "ville"
V1 = "/concordat.v1."
ENDLESS = "/grpc.health.v1.Health/Watch"  # its first message counts
# What differs from one call to the next: it must be there.
FLEETING = {"clockNs", "uptimeMs", "challenge", "lastsMs"}
# And what may be 0 besides.
GAUGES = {"lastContactMs", "diskFreeBytes", "syncP99Us", "stallUs", "stallWorstUs",
          "heartbeatLateUs", "heartbeatLateWorstUs"}
SECONDS = 120
NOTES = """
table note [no: int] { text: string(40) }

on put_note(no: int, text: string(40)) signed by office dated day(now, "Europe/Paris") {
  clause 2 "The office keeps notes"
  set note[no] = { text: text }
}
"""


def b64(data):
    return base64.b64encode(data).decode()


def steady(value):
    if isinstance(value, dict):
        return {k: k in FLEETING or steady(v) for k, v in value.items() if k not in GAUGES}
    if not isinstance(value, list):
        return value
    if any(isinstance(item, dict) and "nextPosition" in item for item in value):  # cut anywhere
        value = [{**value[-1], "entries": [e for item in value for e in item.get("entries", [])]}]
    return [steady(item) for item in value]


def install(folder):
    """buf, and the validator; None if the machine cannot have them."""
    shutil.copytree(os.path.join(HERE, "stock"), folder)
    done = shutil.which("npm") and subprocess.run(
        ["npm", "ci", "--loglevel=error", "--ignore-scripts", "--no-audit", "--no-fund",
         "--prefer-offline"],
        cwd=folder, capture_output=True, text=True, timeout=300)
    if not done or done.returncode != 0:
        why = "npm ci: " + " ".join(done.stderr.split())[:300] if done else "npm is not installed"
        harness.skip_part("buf curl and the validator", why)
        return None
    return glob.glob(os.path.join(folder, "node_modules", "@bufbuild", "buf-*", "bin", "buf"))[0]


@contextlib.contextmanager
def running(command, given):
    plain = {k: v for k, v in os.environ.items() if not k.lower().endswith("_proxy")}
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
                          stderr=subprocess.STDOUT, env=plain) as process:
        try:
            process.stdin.write(given)
            process.stdin.close()
            yield process.stdout
        finally:
            process.kill()


class Tools:
    """Each way to call answers a list of messages as JSON has them, or {"code", "message"}."""

    def __init__(self, bench, buf):
        self.bench, self.buf_program, self.exchanges, self.compared = bench, buf, [], set()
        self.ways = [self.grpcio, self.curl]
        self.ways += [self.buf_at_gateway, self.buf_at_node] if buf else []
        self.described = reflection.Described(bench.build)
        self.profile = json.loads(stock.read(bench.lab.profile))
        node = next(n for n in self.profile["nodes"] if n["name"] == NODE)
        self.address, self.gateway = node["address"], node["gateway"]
        self.ca = bench.lab.path(NODE, "keys", "ca.crt")
        self.key, self.cert = (bench.lab.path(self.profile[name]) for name in ("key", "cert"))
        self.token = stock.read(bench.lab.path("gateway.token")).decode().strip()
        self.certified, self.stranger = (
            grpc.secure_channel(self.address, grpc.ssl_channel_credentials(
                *map(stock.read, files)), [*CHANNEL, ("grpc.http2.bdp_probe", 0)])  # small windows
            for files in ((self.ca, self.key, self.cert), (self.ca,)))

    def grpcio(self, path, request, session=None):
        method = self.described.methods[path]
        asked, told = (self.described.types[t[1:]] for t in (method.input_type, method.output_type))
        call = self.certified.unary_stream(path, asked.SerializeToString, told.FromString)(
            json_format.ParseDict(request, asked()), timeout=SECONDS, wait_for_ready=True,
            metadata=[("concordat-session", session)] if session else [])
        try:
            return list(map(json_format.MessageToDict, [next(call)] if path == ENDLESS else call))
        except grpc.RpcError as error:
            return {"code": error.code().name.lower(), "message": error.details()}
        finally:
            call.cancel()

    def header(self, session):
        return ["-H", f"concordat-session: {session}" if session else
                f"authorization: Bearer {self.token}"]

    def curl(self, path, request, session=None):
        """A request that is a text goes as it is."""
        command = ["curl", "-sSiN", "-m", str(SECONDS), "--json", "@-", *self.header(session),
                   self.gateway + path]
        is_text, replies = isinstance(request, str), []
        with running(command, request if is_text else json.dumps(request)) as out:
            head = list(iter(lambda: out.readline().strip(), ""))
            status = head[0].split()[1]
            if not any("text/event-stream" in line for line in head):
                replies.append(json.load(out))
            for line in out:
                if line.startswith("data:"):
                    replies.append(json.loads(line[5:]))
                if line.strip() == "event: end":
                    end = json.loads(next(out)[5:])
                    if "error" in end:
                        return {name: end["error"][name] for name in ("code", "message")}
                if replies and path == ENDLESS:
                    break
        self.exchanges.append({"path": path, "request": None if is_text else request,
                               "status": status, "replies": replies})
        return replies if status == "200" else {n: replies[0][n] for n in ("code", "message")}

    def buf(self, path, request, *arguments):
        command = [self.buf_program, "curl", "--timeout", f"{SECONDS}s", "-d", "@-", *arguments]
        replies, text = [], ""
        with running(command, json.dumps(request)) as out:
            for line in out:
                text += line
                if line.rstrip() in ("}", "{}"):
                    replies.append(json.loads(text))
                    text = ""
                    if path == ENDLESS:
                        break
        if text:
            return {"code": "buf failed", "message": text}
        return replies[-1] if "code" in replies[-1] else replies

    def buf_at_gateway(self, path, request, session=None):
        schema = os.path.join(self.bench.build, "proto", "descriptor.pb#format=binpb")
        return self.buf(path, request, "--schema", schema, *self.header(session),
                        self.gateway + path)

    def buf_at_node(self, path, request, session=None):
        shown = ([*self.header(session), "--reflect-header", "*"] if session else
                 ["--cert", self.cert, "--key", self.key])
        return self.buf(path, request, "--protocol", "grpc", "--cacert", self.ca, *shown,
                        f"https://{self.address}{path}")

    def answer(self, call, request):
        """By curl, which asks until it is answered."""
        return wait_for(lambda: self.curl(V1 + call, request), call,
                        lambda got: not isinstance(got, dict), SECONDS)[0]

    def compare(self, path, request, session=None, code=None):
        """Late signatures of a head change answers, so all are asked again until they agree."""
        deadline = time.monotonic() + SECONDS
        while True:
            got = {way.__name__: steady(way(path, request, session)) for way in self.ways}
            right = got["grpcio"]
            if (all(answer == right for answer in got.values()) and
                    code == (right["code"] if isinstance(right, dict) else None)):
                self.compared.add(path if code is None else None)
                return
            assert time.monotonic() < deadline, f"{path} {request}:\n{json.dumps(got, indent=1)}"
            time.sleep(0.2)


def submit_by_shell(tools, name):
    """The example of the docs, in a folder of that name; again until it is answered."""
    bench, folder = tools.bench, os.path.join(tools.bench.folder, name)
    os.makedirs(folder, exist_ok=True)
    settings = {"GATEWAY": tools.gateway, "TOKEN": bench.lab.path("gateway.token"), "no_proxy": "*",
                "LEDGER_ID": tools.profile["ledger_id"], "PROTO": stock.PROTO,
                "KEY": bench.lab.path(tools.profile["parties"][PARTY])}
    for _ in range(20):
        done = subprocess.run([os.path.join(harness.ROOT, "docs", "examples", "submit.sh")],
                              cwd=folder, env=os.environ | settings, capture_output=True, text=True)
        if done.returncode == 0:
            return json.loads(stock.read(f"{folder}/request.json")), json.loads(done.stdout)
        time.sleep(1)
    raise AssertionError(done.stdout + done.stderr)


def opening(tools):
    """An OpenRequest. Shown again, it opens the same session."""
    challenge = tools.answer("Persons/Challenge", {})["challenge"]
    key = serialization.load_pem_private_key(
        stock.read(tools.bench.lab.path(tools.profile["parties"][PARTY])), None)
    lines = ("concordat/session/v1", tools.profile["ledger_id"], f"{NODE}/{NODE}", PARTY, "person",
             challenge, "")
    return {"challenge": challenge, "node": lines[2], "party": PARTY,
            "signature": b64(key.sign("\n".join(lines).encode())), "publicKey": b64(
                key.public_key().public_bytes(serialization.Encoding.Raw,
                                              serialization.PublicFormat.Raw))}


def contract(bench, head):
    """That of the example, with a table."""
    text = stock.read(os.path.join(harness.ROOT, "contracts", "transfer.rules")).decode()
    text = text.partition('\ntest "')[0].replace("version 1 effective 2020-01-01", head)
    with open(os.path.join(bench.folder, "notes.rules"), "w", encoding="utf-8") as f:
        f.write(text + NOTES)
    return f.name


def fill(tools):
    """A row, an open proposal and two payments, of which one is erased."""
    bench = tools.bench
    bench.run("contract", "deploy", contract(bench, "version 1 effective 2020-01-01"))
    bench.run("submit", CONTRACT, "put_note", "--as", PARTY, "--arg", "no=1",
              "--arg", 'text=Léa\'s "mill" \\ 😀')
    erased = submit_by_shell(tools, "erased")[1]["outcomes"][0]["position"]
    request, first = submit_by_shell(tools, "kept")
    again = submit_by_shell(tools, "kept")[1]
    check(first["outcomes"][0]["end"] == "END_ACCEPTED" and again == {**first, "duplicate": True},
          "docs/examples/submit.sh pays, and run again it gets the same answer")
    bench.run("erasure", "new", "request", erased)
    bench.run("erasure", "status", erased, "--wait", "110")
    bench.run("proposal", "new", "contract", contract(bench,
                                                      "version 2 effective 2099-01-01 replaces 1"),
              "--key", "energie=" + bench.lab.path("energie", "keys", "governance.key"))
    return request, first["outcomes"][0]["position"], erased


def cases(tools, request, position, erased):
    """A request for each method that needs no session."""
    types = tools.described.types
    envelope = types["concordat.v1.Envelope"].FromString(base64.b64decode(request["envelope"]))
    body = types["concordat.v1.Body"].FromString(envelope.body)
    named = {"party": PARTY, "requestId": b64(body.request_id)}
    body.request_id = bytes(16)
    account = {"contract": CONTRACT, "place": "wallet[lea]"}
    proposal = tools.answer("Proposals/List", {})["proposals"][0]["number"]
    return {V1 + name: fields for name, fields in {
        "Ledger/Submit": request, "Ledger/GetOutcome": named,
        "Ledger/SubmitSequence": {"envelopes": [request["envelope"]]},
        "Ledger/GetReceipt": {"position": position}, "Ledger/GetConsistency": {"oldSize": "1"},
        "Ledger/GetPolicy": {}, "Persons/Keys": {"party": PARTY}, "Persons/Parties": {},
        "Persons/Departed": {},
        "Persons/Classify": {"party": PARTY,
                             "records": [{"position": position, "requestHash": b64(bytes(32))}]},
        "Persons/CheckNames": {"contract": CONTRACT, "action": "put_note", "names": ["enedis"]},
        "Ledger/Watch": {"untilNow": True, "ends": ["END_ACCEPTED", "END_FAULT"]},
        "Query/Balance": {"account": account}, "Query/Statement": {"account": account},
        "Query/ProveStatement": {"account": account, "toPosition": position},
        "Query/Balances": {"accounts": [account, {"contract": "none"}], "partial": True},
        "Query/Accounts": {"contract": CONTRACT, "family": account["place"].partition("[")[0]},
        "Query/Rows": {"contract": CONTRACT, "place": "note"},
        "Query/RowsBatch": {"requests": [{"contract": CONTRACT, "place": "note"}, {}]},
        "Contracts/Schemas": {},
        "Query/TrialBalance": {"pageSize": 5}, "Query/Timers": {},
        "Contracts/List": {}, "Contracts/Get": {"name": CONTRACT}, "Contracts/Measures": {},
        "Contracts/Schema": {"contract": "ledger"},
        "Contracts/Simulate": {"body": b64(body.SerializeToString()), "language": "fr",
                               "signers": [{"party": PARTY}], "nowNs": str(time.time_ns() + 2**40)},
        "Contracts/Explain": {**named, "language": "de"},
        "Proposals/List": {"ended": True},
        "Proposals/Trial": {"number": proposal, "month": "2021-01"},
        "Archive/Genesis": {}, "Archive/Blocks": {"fromHeight": "1"}, "Archive/Heads": {},
        "Archive/Erasure": {"position": erased}, "Archive/History": {}, "Persons/Challenge": {},
        "Operator/Status": {}, "Operator/Nodes": {"ever": True}, "Operator/Institutions": {},
        "Operator/Charter": {},
    }.items()} | {"/grpc.health.v1.Health/Check": {}, ENDLESS: {"service": "concordat.v1.Ledger"}}


def transfer(tools, way):
    """It cannot be asked twice for the same answer: each tool names another leader."""
    deadline = time.monotonic() + SECONDS
    while True:
        target = str(int(tools.answer("Operator/Nodes", {}).get("leaderId", 0)) % 3 + 1)
        got = way(V1 + "Operator/Transfer", {"node": target})
        if got == [{"leaderId": target}]:
            return
        assert time.monotonic() < deadline, f"{way.__name__}: {got}"
        time.sleep(0.2)


def sign_out(tools, way):
    session = tools.answer("Persons/Open", opening(tools))["session"]
    equal(way(V1 + "Persons/Close", {}, session), [{}], f"{way.__name__} signs out")
    ended = tools.grpcio(V1 + "Persons/Looks", {}, session)
    equal(ended["code"], "unauthenticated", "the session has ended")


def check_methods(tools, requests, session):
    with ThreadPoolExecutor(2) as pool:
        list(pool.map(tools.compare, requests, requests.values()))
    tools.compare(V1 + "Persons/Open", opening(tools))
    tools.compare(V1 + "Persons/Looks", {}, session)
    tools.compare(V1 + "Contracts/Get", {"name": "nobody's"}, code="not_found")
    tools.compare(V1 + "Operator/Transfer", {}, session, code="permission_denied")
    tools.compare(V1 + "Operator/ConfirmTime", {}, session, code="permission_denied")
    for way in tools.ways:
        transfer(tools, way)
        sign_out(tools, way)
        clocks = way(V1 + "Operator/Clocks", {})  # no two answers are equal
        equal(clocks[0]["majority"], 2, f"{way.__name__} reads the clocks")
    wanted = {path for path, m in tools.described.methods.items() if not m.client_streaming}
    left_out = wanted - tools.compared - {V1 + name for name in (
        "Operator/Transfer", "Operator/Clocks", "Operator/ConfirmTime", "Persons/Close")}
    assert not left_out, f"cases() has no request for {left_out}"
    print(f"ok: {len(tools.ways)} ways to call get the same of all {len(wanted)} methods")


def check_bad_json(tools):
    for call, text, words in (
            ("Contracts/Simulate", '{"signers":[{},{},{"party":7}]}', "signers[2].party"),
            ("Query/Balance", '{"account":{"plaec":"a"}}', "account.plaec"),
            ("Ledger/Watch", '{"from_position":1.5}', "from_position"),
            ("Ledger/Submit", '{"envelope":"é"}', "base64 -w0")):
        error = tools.curl(V1 + call, text)
        check(error["code"] == "invalid_argument" and words in error["message"], error["message"])


def check_description(tools, folder):
    file = os.path.join(tools.bench.build, "gateway", "openapi.json")
    with running(["curl", "-sS", tools.gateway + "/openapi.json"], "") as out:
        equal(out.read().encode(), stock.read(file), "the gateway serves the description")
    if tools.buf_program:
        done = subprocess.run(["node", os.path.join(folder, "validate.js"), file], text=True,
                              input=json.dumps(tools.exchanges), capture_output=True)
        check(done.returncode == 0, (done.stdout + done.stderr).strip())


def main(bench, _args):
    """curl, buf curl and grpcio call every method; reflection; the OpenAPI description."""
    folder = os.path.join(bench.folder, "stock")
    with ThreadPoolExecutor(1) as pool:
        buf = pool.submit(install, folder)
        # As an officer: every call must answer, and only officers get blocks.
        bench.up(3, options=["--gateways", "--no-pages"], apart=False)
    tools = Tools(bench, buf.result())
    requests = cases(tools, *fill(tools))
    session = tools.answer("Persons/Open", opening(tools))["session"]
    reflection.check_reflection(tools.described, tools.certified, tools.stranger, session)
    check_methods(tools, requests, session)
    check_bad_json(tools)
    check_description(tools, folder)


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
