"""concordat-gateway before real nodes: forms of HTTP, errors, CORS, limits, events, read rights, a
node that goes and returns. `--readers 1000` judges the memory, `--cost 5000` the time it adds."""
import base64
import contextlib
import io
import json
import os
import re
import shutil
import signal
import socket
import ssl
import subprocess
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import harness
from harness import check, equal, wait_for
from persons_town import GRANTS, MEALS, PAY, Town

try:
    from gateway_crowd import WALLET, WATCH, check_cost, check_crowd, pay, positions, watch_url
    from gateway_h2 import Http2
except ImportError as missing:
    print(f"SKIP: {missing}")
    raise SystemExit(77) from missing
from gateway_rights import Caller, check_rights
from gateways import PATIENCE, Gateway, events, frame, frames

DESK = {"desk": "ville/client/client"}
APP = "https://app.example"
BALANCE = "/concordat.v1.Query/Balance"
JSON = {"content-type": "application/json"}


def curl(*words: str) -> str:
    return subprocess.run(["curl", "-sS", "--noproxy", "*", "-m", str(PATIENCE), *words],
                          capture_output=True, text=True, check=True).stdout


def raw(gateway: Gateway, *pieces: bytes) -> bytes:
    """All that is answered until the gateway closes."""
    with socket.create_connection(("127.0.0.1", gateway.port), PATIENCE) as s:
        for piece in pieces:
            s.sendall(piece)
        return s.makefile("rb").read()


def submission(town: Town, signer: str | None = None) -> dict[str, str]:
    body = town.body("lea", MEALS, "give", {"creditor": "eva", "amount": 1})
    return {"envelope": base64.b64encode(town.envelope(body, signer)).decode()}


def settings(town: Town) -> None:
    gateway = Gateway(town.bench, tokens=DESK)

    def checked(text: str) -> tuple[int, str]:
        command = [gateway.program, "--check", "--config", gateway.write("a.yaml", text)]
        done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE)
        return done.returncode, done.stdout + done.stderr

    example = subprocess.check_output([gateway.program, "--example-config"], text=True)
    good = "".join(line + "\n" for line in example.splitlines() if line[:1].isalpha())
    shutil.copy(gateway.authority, gateway.folder)
    token = gateway.settings["tokens"][0]
    equal(checked("\ufeff" + example.replace("\n", "\r\n"))[0], 0, "the example passes --check")
    for more, words in (
            ("origin: x", "a.yaml:5: origin: unknown key"), ("node: b", "node: given twice"),
            (f"origins: [{APP}/]", "no path or slash"), (f"origins: {APP}:443", "no :443"),
            ("trusted_proxies: [10.0.0.0/33]", "10.0.0.0/8"), ("stall_s: 1m", "a number from 1"),
            ("listen: 0.0.0.0:7180", "in the clear"), ("listen: 7180", "a.yaml:5: listen"),
            ("certificate: ca.crt", "or neither"), ("---\nstall_s: 1", "second document"),
            ("tokens: [{token_file: a}]", "each has token_file"), ("a: [", "not YAML"),
            (f"tokens: {json.dumps([token, token])}", "the same token"),
            (f"tokens: {json.dumps({**token, 'token_file': gateway.write('t', 'short')})}", "32"),
            (f"tokens: {json.dumps({**token, 'token_file': gateway.authority})}", "chmod")):
        code, said = checked(good + more)
        assert code == 1 and words in said, (more, said)
    print("ok: wrong settings are refused with place and remedy")


def versions(town: Town, plain: Gateway) -> None:
    own = {name: shutil.copy(town.bench.lab.path("ville", "node", "node" + end), plain.folder)
           for name, end in (("certificate", ".crt"), ("private_key", ".key"))}
    with Gateway(town.bench, tls=True, tokens=DESK, **own) as secure:
        for gateway, option, version in (
                (plain, "--http1.0", "1.1"), (plain, "--http1.1", "1.1"), (plain, "--http2", "1.1"),
                (plain, "--http2-prior-knowledge", "2"), (secure, "--http1.1", "1.1"),
                (secure, "--no-alpn", "1.1"), (secure, "--http2", "2")):
            words = [option, "--cacert", gateway.authority, "-w", "%{http_version}",
                     "--oauth2-bearer", gateway.tokens["desk"]]
            said = curl(*words, "--json", json.dumps(WALLET), gateway.url + BALANCE).splitlines()
            stream = curl(*words, "--json", '{"untilNow": true}', gateway.url + WATCH)
            check("EUR" in json.loads(said[0])["amount"] and said[1] == version and
                  stream.endswith("\n\n" + version) and "event: end" in stream and
                  '"error"' not in stream, f"a call and a stream: curl {option} {gateway.url}")
        equal([g.ask("GET", "/health").headers.get("strict-transport-security")
               for g in (secure, plain)], ["max-age=31536000", None], "HSTS, with TLS only")
        for name, end in (("certificate", ".crt"), ("private_key", ".key")):
            shutil.copy(town.bench.lab.path("energie", "node", "node" + end), own[name])
        secure.process.send_signal(signal.SIGHUP)
        wait_for(lambda: "read again" in secure.log(), "SIGHUP")
        secure.context = ssl.create_default_context(
            cafile=town.bench.lab.path("energie", "keys", "ca.crt"))
        equal(secure.ask("GET", "/openapi.json").status, 200, "SIGHUP takes a new certificate")


def forms(town: Town, gateway: Gateway, lea: Caller) -> None:
    request = town.schema.message(town.schema.calls["Query/Balance"].input_type, **WALLET)
    answer = gateway.call("Query/Balance", request.SerializeToString(),
                          {**lea.headers(), "content-type": "application/proto"})
    check(b"EUR" in answer.body and answer.headers["content-type"] == "application/proto",
          "protobuf is answered as protobuf")
    messages, end = frames(gateway.call("Ledger/Watch", frame(b"\x18\x01"), {
        **lea.headers(), "content-type": "application/connect+proto"}).body)
    check(PAY.encode() in b"".join(messages) and "error" not in end, "in a stream, too")
    body = json.dumps(WALLET).encode()
    head = (f"POST {BALANCE} HTTP/1.1\r\nContent-Type: Application/JSON; charset=utf-8\r\n"
            f"Host: a\r\nConcordat-Session:  {lea.session} \r\n").encode()
    whole = head + b"content-length: %d\r\n\r\n%b" % (len(body), body)
    said = raw(gateway, whole[:1], whole[1:] + whole,
               b"HEAD http://a/openapi.json HTTP/1.1\r\nHost: a\r\n\r\n", head,
               b"transfer-encoding: chunked\r\nexpect: 100-continue\r\nconnection: close\r\n\r\n" +
               b"".join(b"1\r\n%c\r\n" % c for c in body) + b"0\r\nconcordat-session: x\r\n\r\n")
    check(re.findall(rb"HTTP/1.1 (\d+)", said) == [b"200"] * 3 + [b"100", b"200"] and
          said.count(b'"amount"') == 3 and b"paths" not in said,
          "requests in a row, in pieces, in chunks, with Expect, and HEAD")
    check(BALANCE in gateway.ask("GET", "/openapi.json").json()["paths"], "/openapi.json")
    submit = submission(town)
    first, again = (gateway.call("Ledger/Submit", submit, lea.headers()).json() for _ in range(2))
    check(again == {**first, "duplicate": True}, "Submit: committed, once")
    answer = gateway.call("Ledger/Submit", submission(town, "tom"), lea.headers())
    check(answer.brief() == (403, "NOT_A_SIGNER") and answer.headers["concordat-retry"] == "never"
          and answer.json()["code"] == "permission_denied", "Submit: refused, with its reason")


def long_messages(town: Town, gateway: Gateway) -> None:
    desk = Caller(town, gateway, "desk")
    body = town.body("nurse", MEALS, "put_meeting", *(
        {"no": i, "text": f"\N{EURO SIGN}{i}" * 100} for i in range(100, 300)))
    reply = desk.start("Ledger/Submit", envelope=town.envelope(body))
    officer = Caller(town, gateway, "chief")
    direct = town.certified("ville", "ville", "officer")
    check(len(reply.outcomes) == 200 and
          officer.ask("Ledger/Watch", until_now=True) == direct.ask("Ledger/Watch", until_now=True)
          and officer.start("Archive/Blocks", from_height=reply.height).blocks[0] ==
          direct.start("Archive/Blocks", from_height=reply.height).blocks[0],
          "a long request, a long answer and all records arrive as they do by gRPC")


def errors(gateway: Gateway, lea: Caller) -> None:
    own, desk = {**JSON, **lea.headers()}, {**JSON, **gateway.bearer("desk")}
    toms = json.dumps({"account": {"contract": PAY, "place": "wallet[tom]"}})
    cookie = {"cookie": f"a=b; concordat-session={lea.session}"}
    cases: tuple[tuple[str, str, dict[str, str], str | None, int, str, str], ...] = (
        ("POST", BALANCE, own, '{"account": {"place": 1}}', 400, "MALFORMED", "account.place"),
        ("POST", BALANCE + "s/", own, "{}", 404, "MALFORMED", "openapi.json"),
        ("POST", BALANCE + "?local=true", own, toms, 400, "MALFORMED", "body of a POST"),
        ("GET", BALANCE, own, None, 405, "MALFORMED", "takes POST"),
        ("POST", BALANCE, lea.headers(), "{}", 415, "MALFORMED", "application/json"),
        ("POST", BALANCE, {**own, "content-encoding": "gzip"}, "", 501, "MALFORMED", "ident"),
        ("POST", BALANCE, {**own, "connect-timeout-ms": "1s"}, "", 400, "MALFORMED", "digits"),
        ("POST", BALANCE, {**own, "content-length": "4194305"}, "", 413, "TOO_LARGE", "4 MiB"),
        ("POST", BALANCE, own, toms, 403, "OTHERS_DATA", ""),
        ("POST", BALANCE, {**desk, **own}, toms, 403, "OTHERS_DATA", ""),
        ("POST", BALANCE, JSON, toms, 401, "DENIED", "session"),
        ("POST", BALANCE, {**JSON, **cookie}, json.dumps(WALLET), 401, "DENIED", "session"),
        ("POST", BALANCE, {**own, "authorization": "Bearer x"}, toms, 401, "DENIED", "token"),
        ("POST", BALANCE, {**JSON, "authorization": "Bearer"}, toms, 401, "DENIED", "token"),
        ("POST", BALANCE, {**desk, "concordat-session": ""}, toms, 401, "SESSION_ENDED", ""),
        ("POST", BALANCE, {**desk, "concordat-session": "x"}, toms, 401, "SESSION_ENDED", ""),
        ("POST", BALANCE, {**desk, "concordat-session": "\xe9"}, toms, 400, "MALFORMED", ""),
        ("GET", WATCH, {}, None, 401, "DENIED", "session"),
        ("GET", WATCH + "?contract=a", own, None, 400, "MALFORMED", "`message`"),
        ("GET", WATCH + "?message=%7", own, None, 400, "MALFORMED", "`message`"),
        ("GET", watch_url(digest="AAAA"), own, None, 400, "BAD_REQUEST", "32 bytes"),
        ("GET", WATCH, {**own, "last-event-id": "1-"}, None, 400, "MALFORMED", "Last-Event"))
    for method, path, headers, body, status, reason, words in cases:
        answer = gateway.ask(method, path, headers, body)
        assert answer.brief() == (status, reason) and words in answer.json()["message"], (
            method, path, headers, answer)
    equal(gateway.ask("POST", BALANCE, desk, toms).status, 200,
          "each wrong call has its status and reason; a token alone has a certificate's rights")
    check(positions(gateway.ask("GET", watch_url(untilNow=True), cookie).body),
          "a cookie opens events, and nothing else")
    big = gateway.write("big", " " * ((4 << 20) + 1))
    for option in ("--http1.1", "--http2-prior-knowledge"):
        check("TOO_LARGE" in curl(option, "-H", "transfer-encoding: chunked", "--json", "@" + big,
                                  gateway.url + BALANCE), f"a long body in chunks: {option}")
    for request, code in ((b"\x16\x03\x01\x00", b"400"),
                          (b"GET / HTTP/1.1\r\na: " + b"a" * 17000, b"431"),
                          (b"POST / HTTP/1.1\r\nhost: a\r\ncontent-length: 1\r\n"
                           b"transfer-encoding: chunked\r\n\r\n0\r\n\r\n", b"400")):
        assert raw(gateway, request)[9:12] == code, request[:40]
    check(b"TOO_LARGE" in raw(gateway, b"GET /" + b"a" * 17000), "a long head has its reason")
    _, end = frames(gateway.call("Ledger/Watch", b"{}", {
        "content-type": "application/connect+json"}).body)
    check(end["metadata"]["concordat-reason"] == ["MALFORMED"], "a stream ends with its error")


def cors(gateway: Gateway, lea: Caller) -> None:
    asks = {"access-control-request-method": "POST",
            "access-control-request-headers": "concordat-session,content-type"}
    given = gateway.ask("OPTIONS", BALANCE, {**asks, "origin": APP}).headers
    check(given["access-control-allow-origin"] == APP and given["vary"] == "origin" and
          "concordat-session" in given["access-control-allow-headers"], "CORS: a preflight")
    given = gateway.call("Query/Balance", WALLET, {"origin": APP}).headers
    check(given["access-control-allow-origin"] == APP and
          "concordat-reason" in given["access-control-expose-headers"], "a page may read reasons")
    for other in (APP + ".evil.example", "null"):
        answers = (gateway.ask("OPTIONS", BALANCE, {**asks, "origin": other}),
                   gateway.call("Query/Balance", WALLET, {**lea.headers(), "origin": other}))
        check([a.status for a in answers] == [403, 200] and
              not any("access-control" in str(a.headers) for a in answers), f"none of {other} may")


def resuming(town: Town, gateway: Gateway) -> None:
    desk, first = gateway.bearer("desk"), pay(town, 60) - 59
    url = watch_url(contract=PAY, fromPosition=first, untilNow=True)
    whole = gateway.ask("GET", url, desk).body
    *parts, _ = events(io.BytesIO(whole))
    before = [int(e["position"]) for e in parts[0]["data"]["entries"]]
    rest = gateway.ask("GET", url, {**desk, "last-event-id": parts[0]["id"]}).body
    direct = list(range(first, first + 60))
    check(len(parts) > 1 and before + positions(rest) == positions(whole) == direct,
          "events go on behind Last-Event-ID")
    other = parts[0]["id"][:-64] + "0" * 64
    equal(gateway.ask("GET", url, {**desk, "last-event-id": other}).brief(),
          (400, "RECORDS_REPLACED"), "unless the ledger has another record there")
    *_, end = events(io.BytesIO(gateway.ask("GET", watch_url(fromPosition=direct[-1] + 1), {
        **desk, "connect-timeout-ms": "100"}).body))
    check(end["data"]["error"]["code"] == "deadline_exceeded", "a stream keeps its deadline")


def until_limited(gateway: Gateway, headers: Any) -> Any:
    """One call a second is allowed. headers: of the call with that number."""
    for number in range(1000):
        answer = gateway.call("Persons/Challenge", {}, headers(number))
        if answer.status == 429:
            return answer.brief(), answer.headers["retry-after"]
    return None


def limits(town: Town, roomy: Gateway) -> None:
    limited = (429, "RATE_LIMITED"), "1"
    with Gateway(town.bench, tokens=DESK, person_calls_per_s=1) as gateway:
        lea, tom = (Caller(town, gateway).open(name) for name in ("lea", "tom"))
        check(until_limited(gateway, lambda _: lea.headers()) == limited and
              tom.ask("Operator/Nodes").nodes, "a person is limited, and not her neighbour")
    with Gateway(town.bench, tokens=DESK, address_calls_per_s=1) as gateway:
        equal(until_limited(gateway, lambda n: {
            "x-forwarded-for": f"192.0.2.{n % 250}", "concordat-session": f"mine-{n}"}), limited,
            "neither a made-up session nor a made-up address lifts the limit of an address")
        check(all(gateway.call("Operator/Nodes", {}, gateway.bearer("desk")).status == 200
                  for _ in range(10)), "a token has none")
        check("access-control" not in str(gateway.ask("OPTIONS", BALANCE, {"origin": APP}).headers),
              "no CORS by default")
    with Gateway(town.bench, address_calls_per_s=1, trusted_proxies=["127.0.0.0/8"]) as gateway:
        check(until_limited(gateway, lambda n: {
            "x-forwarded-for": f"192.0.2.{n % 250}, 2001:db8::{n}, 127.0.0.2"}) == limited and
            gateway.ask("GET", "/openapi.json", {"x-forwarded-for": "192.0.2.1"}).status == 200,
            "behind a trusted proxy the last other address counts, of IPv6 its network")
    sessions = [Caller(town, roomy).open(name).headers() for name in ("eva", "eva", "eva", "tom")]

    def watch(headers: dict[str, str]) -> tuple[Any, str | None]:
        stream = roomy.begin("GET", WATCH, headers)
        return stream, next(events(stream))["data"].get("error", {}).get("reason")
    streams, said = zip(*map(watch, sessions))
    check(said == (None, None, "RATE_LIMITED", None), "streams count by party, not by session")
    for stream in streams:
        stream.close()
    wait_for(lambda: watch(sessions[0])[1] is None, "a closed stream gives its place back")


def slow_senders(town: Town) -> None:
    """Waits for seconds, so it runs beside the others."""
    with contextlib.ExitStack() as stack:
        gateway = stack.enter_context(Gateway(town.bench, request_s=4, stall_s=3))
        sockets = []
        for begun in (b"", b"POST / HTTP/1.1\r\na: ",
                      b"POST / HTTP/1.1\r\nhost: a\r\ncontent-length: 9\r\n\r\n{"):
            sockets.append(stack.enter_context(
                socket.create_connection(("127.0.0.1", gateway.port), PATIENCE)))
            sockets[-1].sendall(begun)
        client = stack.enter_context(contextlib.closing(Http2(gateway.port)))
        unfinished = client.begin("POST", BALANCE, JSON, b"{", end=False)
        unread = client.begin("GET", "/openapi.json", {})
        check(client.answer(unfinished).status == 408 and
              [s.makefile("rb").read()[9:12] for s in sockets] == [b"", b"408", b"408"],
              "who sends too slowly is sent away")
        client.answer(unread)
        equal(type(client.ends[unread]).__name__, "StreamReset", "so is who takes nothing")


def behind_nginx(town: Town) -> None:
    """The directives of docs/how-to/operate/gateway.md, with this test's port and files."""
    nginx = shutil.which("nginx", path=os.environ["PATH"] + ":/usr/sbin")
    if nginx is None:
        harness.skip_part("the documented nginx block", "nginx is not installed")
        return
    with open(os.path.join(harness.ROOT, "docs/how-to/operate/gateway.md"), encoding="utf-8") as f:
        table = f.read().partition("| In nginx |")[2].partition("\n\n")[0]
    directives = "".join(f"{one};" for one in table.split("`")[1::2])
    check("proxy_buffering" in directives, "the guide has directives for nginx")
    block = ("server { listen 443 ssl http2; ssl_certificate /etc/ssl/ledger.crt;"
             " ssl_certificate_key /etc/ssl/ledger.key;"
             f" location / {{ proxy_pass http://127.0.0.1:7180; {directives} }} }}")
    with Gateway(town.bench, tokens=DESK, trusted_proxies="127.0.0.1") as gateway:
        way = os.path.join(gateway.folder, "s")
        block = block.replace("127.0.0.1:7180", f"127.0.0.1:{gateway.port}")
        block = block.replace("listen 443", f"listen unix:{way}").replace(
            "/etc/ssl/ledger.", town.bench.lab.path("ville", "node", "node."))
        folders = "".join(f"{kind}_temp_path {gateway.folder};" for kind in (
            "client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        config = gateway.write("nginx.conf", f"daemon off; master_process off; pid {way}.pid; "
                               f"events {{}} http {{ access_log off; {folders} {block} }}")
        words = ["--unix-socket", way, "--cacert", gateway.authority, "--oauth2-bearer",
                 gateway.tokens["desk"]]
        with subprocess.Popen([nginx, "-e", "stderr", "-c", config]) as proxy:
            try:
                wait_for(lambda: os.path.exists(way + ".pid") or proxy.poll(), "nginx listens")
                said = curl(*words, "--json", "@" + gateway.write(
                    "long", json.dumps(WALLET) + " " * (2 << 20)), "https://localhost" + BALANCE)
                with subprocess.Popen(["curl", "-sN", "--noproxy", "*", "-m", str(PATIENCE), *words,
                                       "https://localhost" + watch_url(fromPosition=pay(town, 1))],
                                      stdout=subprocess.PIPE) as reader:
                    first = next(events(reader.stdout))
                    reader.kill()
            finally:
                proxy.terminate()
    check("EUR" in said and first["data"]["entries"], "behind nginx: a long call, events at once")


def node_goes(town: Town) -> None:
    bench = town.bench
    node = "social" if bench.leader() != "social" else "energie"
    with Gateway(bench, node, tokens=DESK) as gateway:
        desk, lea, submit = gateway.bearer("desk"), Caller(town, gateway), submission(town)
        session = lea.open("lea").session
        url = watch_url(contract=PAY, fromPosition=pay(town, 1))
        stream = events(gateway.begin("GET", url, desk))
        last = next(e for e in stream if "entries" in e["data"])
        os.kill(bench.lab.pid(node), signal.SIGSTOP)
        silent = gateway.call("Ledger/Submit", submit, {**desk, "connect-timeout-ms": "200"})
        bench.kill(node)
        equal(silent.brief(), (504, None), "Submit: no answer in time is unknown, and no refusal")
        check(list(stream)[-1]["data"]["error"]["code"] == "unavailable" and
              gateway.call("Ledger/Submit", submit, desk).brief() == (503, None) and
              gateway.ask("GET", "/health").status == 503 and
              gateway.ask("GET", url, desk).status == 200, "a node that is killed is told of")
        missed = pay(town, 1)
        bench.start(node)
        wait_for(lambda: gateway.ask("GET", "/health").status == 200, "the node is back")
        wait_for(lambda: gateway.call("Ledger/Submit", submit, desk).status == 200, "it commits")
        stream = events(gateway.begin("GET", url, {**desk, "last-event-id": last["id"]}))
        found = next(e for e in stream if "entries" in e["data"])["data"]["entries"]
        check(int(found[0]["position"]) == missed and lea.ask("Operator/Nodes") == "SESSION_ENDED",
              "when it is back calls and events go on; sessions have ended")
        gateway.process.send_signal(signal.SIGTERM)
        check(list(stream)[-1]["data"]["error"]["reason"] == "DRAINING" and
              gateway.process.wait(PATIENCE) == 0, "SIGTERM tells readers, and it stops")
        check(session not in gateway.log() and "Ledger/Watch" in gateway.log(),
              "its most talkative log has no session")
    with Gateway(bench, node_address=town.addresses[node],
                 authority=bench.lab.path(node, "keys", "ca.crt")) as gateway:
        equal(gateway.ask("GET", "/health").status, 503, "it speaks to its own node alone")


def of_lab(town: Town) -> None:
    token = town.read("gateway.token").decode().strip()
    check(all(town.ledger_id == base64.b64decode(json.loads(curl(
        "--oauth2-bearer", token, "--json", "", node["gateway"] + "/concordat.v1.Operator/Status"
    ))["ledgerId"]).hex() for node in town.profile["nodes"]), "the lab has a gateway for each node")
    folder = os.path.join(town.bench.folder, "lea")
    town.bench.run("party", "write-profile", "lea", "--dir", folder)
    with open(os.path.join(folder, "profile.json"), encoding="utf-8") as f:
        equal(json.load(f)["nodes"], town.profile["nodes"], "a person's profile names them")


def main(bench: Any, args: Any) -> None:
    """concordat-gateway before real nodes."""
    bench.up(3, options=["--gateways", "--no-pages", "--head-interval-ms", "100"])
    town = Town(bench)
    town.enter("pmo.roquefort", PAY, "pay", {"debtor": "tom", "creditor": "lea", "amount": 5})
    if args.cost:
        check_cost(town, args.cost)
    if args.readers:
        check_crowd(town, args.readers, 2000, judge=True)
    if args.cost or args.readers:
        return
    of_lab(town)
    settings(town)
    for grant in GRANTS[:2]:
        town.grant(*grant)
    with contextlib.ExitStack() as stack:
        slow = stack.enter_context(ThreadPoolExecutor()).submit(slow_senders, town)
        gateway = stack.enter_context(Gateway(
            bench, tokens={**DESK, "chief": "ville/officer/officer"}, origins=[APP],
            person_streams=2))
        lea = Caller(town, gateway).open("lea")
        versions(town, gateway)
        forms(town, gateway, lea)
        long_messages(town, gateway)
        errors(gateway, lea)
        cors(gateway, lea)
        resuming(town, gateway)
        limits(town, gateway)
        check_rights(town)
        behind_nginx(town)
        check_crowd(town, 250, 400, judge=False)
        slow.result()
    node_goes(town)


if __name__ == "__main__":
    harness.main(main, strict_reads=False, readers=0, cost=0)
