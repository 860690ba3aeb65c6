"""The pages and the desk of concordat-gateway before real nodes: headers, the public profile, who
may ask for which job, what reaches a command line, limits, and that nothing stays behind."""
import base64
import contextlib
import glob
import gzip
import json
import os
import re
import signal
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import harness
from gateways import Answer, Gateway, Headers
from harness import check, equal, wait_for
from persons_town import PAY, Town

from gateway_rights import Caller  # after the town, which skips where gRPC is missing

TOKENS = {"staff": "ville/client/client"}
JSON = {"content-type": "application/json"}
JOB = "tax-notice"  # for any person, and for no token

# In the command's place where a job has to misbehave.
STAND_IN = """#!{python}
import json, os, signal, sys, time
try:
    os.symlink("{folder}/command", "out/link")
except PermissionError:  # the sandbox forbids it already
    pass
asked = " ".join(sys.argv)
while "please-wait" in asked and not os.path.exists("{folder}/go"):
    time.sleep(0.02)
if "please-crash" in asked:
    os.kill(os.getpid(), signal.SIGKILL)
if "please-flood" in asked:
    sys.stdout.write("x" * (33 << 20))
os.mkdir("out/more")
with open("out/more/made.bin", "wb") as f:
    f.write(bytes(range(256)))
profile = os.environ["CONCORDAT_PROFILE"]
print(json.dumps({{"argv": sys.argv[1:], "environment": sorted(os.environ),
                  "mode": os.stat("..").st_mode & 0o777, "profile": json.load(open(profile)),
                  "files": {{n: os.path.getsize(n) for n in os.listdir(".") if n != "out"}}}}))
sys.stderr.buffer.write(b"\\xff said")
sys.exit(5)
"""


def post(gateway: Gateway, job: str, headers: Headers, body: Any) -> Answer:
    return gateway.ask("POST", "/desk/" + job, {**JSON, **headers},
                       body if isinstance(body, bytes) else json.dumps(body))


def notice(selection: Any, **more: str) -> Any:
    """An order for JOB."""
    return {"options": {"contract": "a", "selection": selection, "lang": "en", **more}}


def with_desk(town: Town, **settings: Any) -> Gateway:
    lab = town.bench.lab
    return Gateway(town.bench, tokens=TOKENS, **{
        "profile": lab.profile, "desk": town.bench.cli, "pages": "none",
        "managers": ["pmo.roquefort"], **settings})


def write(path: str, text: str) -> str:
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o700), "w",
              encoding="utf-8") as f:
        f.write(text)
    return path


def left_behind() -> list[str]:
    return glob.glob(os.path.join(os.environ["TMPDIR"], "concordat-desk-*"))


# ---- pages ----

def compression(gateway: Gateway) -> None:
    plain = gateway.ask("GET", "/long.js")
    for accepted, coded in (("br, GZIP;q=0.5", True), ("*", True), ("br", False), ("", False),
                            ("gzip; q=0.0, *", False), ("*;q=0", False)):
        got = gateway.ask("GET", "/long.js", {"accept-encoding": accepted})
        assert (got.headers.get("content-encoding") == "gzip") == coded, accepted
        assert (gzip.decompress(got.body) if coded else got.body) == plain.body, accepted
        assert (got.headers["etag"] != plain.headers["etag"]) == coded, accepted
        again = {"accept-encoding": accepted, "if-none-match": got.headers["etag"]}
        assert gateway.ask("GET", "/long.js", again).status == 304, accepted
    check("accept-encoding" in plain.headers["vary"] and
          gateway.ask("GET", "/", {"accept-encoding": "gzip"}).body == b"index.html",
          "files are compressed where the client accepts it and it saves bytes")


def pages(town: Town) -> None:
    site = os.path.join(town.bench.folder, "site")
    for name in ("index.html", "pages.js", "a/pages.css", ".hidden"):
        write(os.path.join(site, name), name)
    write(os.path.join(site, "long.js"), "let a = 1;\n" * 1000)
    os.symlink(write(site + ".txt", "beside"), os.path.join(site, "link.txt"))
    with Gateway(town.bench, "energie", pages=site, profile=town.bench.lab.profile,
                 desk="none") as gateway:
        for path, name, kind in (("/", "index.html", "html"), ("/?a", "index.html", "html"),
                                 ("/pages.js", "pages.js", "javascript"),
                                 ("/a/pages.css", "a/pages.css", "css")):
            got = gateway.ask("GET", path)
            assert (got.body.decode(), got.headers["content-type"]) == (
                name, f"text/{kind}; charset=utf-8"), got
        for path in ("/.hidden", "/link.txt", "/../site.txt", "/%2e%2e/site.txt", "/a", "/a/"):
            assert gateway.ask("GET", path).status == 404, path
        compression(gateway)
        head = gateway.ask("HEAD", "/")
        tag = {"if-none-match": '"other", W/' + head.headers["etag"]}
        check((head.body, head.headers["content-length"]) == (b"", "10") and
              gateway.ask("GET", "/", tag).status == 304 and
              gateway.ask("POST", "/", body="").status == 405, "the site's files, and no others")
        urls = [town.profile["nodes"][i]["gateway"] for i in (1, 0, 2)]
        policy = dict(p.split(" ", 1) for p in head.headers["content-security-policy"].split("; "))
        check(set(policy.pop("connect-src").split()) == {"'self'", *urls} and
              set(policy.values()) == {"'none'", "'self'", "'script'"} and
              policy["default-src"] == policy["frame-ancestors"] == "'none'" and
              head.headers["referrer-policy"] == "no-referrer", "a policy without exceptions")
        equal(gateway.ask("GET", "/profile.json").json(), {
            "origin": town.profile["origin"], "ledger_id": town.ledger_id, "desk": [],
            "sign_in": {"require_passkey": True, "sign_out_s": 1800},
            "nodes": [{"name": name, "institution": name, "gateway": url}
                      for name, url in zip(("energie", "ville", "social"), urls)]},
              "the public profile, with its own node first")
        check(gateway.ask("OPTIONS", "/desk/" + JOB, {"origin": urls[2]}).headers[
            "access-control-allow-origin"] == urls[2] and
              gateway.ask("OPTIONS", "/desk/" + JOB, {"origin": "https://a.example"}).status ==
              403, "pages of the other gateways may call, and no others")
        write(os.path.join(site, "index.html"), "new")
        assert gateway.ask("GET", "/").body == b"index.html"
        gateway.process.send_signal(signal.SIGHUP)
        wait_for(lambda: "pages were read again" in gateway.log(), "SIGHUP")
        os.remove(os.path.join(site, "index.html"))
        gateway.process.send_signal(signal.SIGHUP)
        wait_for(lambda: "pages stay" in gateway.log(), "SIGHUP")
        equal(gateway.ask("GET", "/", tag).body, b"new", "SIGHUP takes new pages, if whole")


def shared_site(town: Town) -> None:
    site = os.path.dirname(write(town.bench.lab.path("blank", "index.html"), "blank"))
    shared: list[dict[str, Any]] = [{"site_paths": ["/care/", "/energy/"]}, {"site_root": "/"}]
    for more in shared:
        with Gateway(town.bench, pages=site, profile=town.bench.lab.profile, desk="none",
                     **more) as gateway:
            policy = gateway.ask("HEAD", "/").headers["content-security-policy"]
            told = gateway.ask("GET", "/profile.json").json()
            check("; frame-ancestors 'self'; frame-src 'self';" in policy and
                  {key: told[key] for key in told if key.startswith("site_")} == more and
                  told["hosts"] == ["ville", "energie", "social"],
                  f"with {more}, the pages learn of the site and may frame each other")


def settings(town: Town) -> None:
    def changed(**members: Any) -> str:
        return write(town.bench.lab.path(f"{len(cases)}.json"),
                     "\ufeff" + json.dumps({**town.profile, **members}))
    nodes = town.profile["nodes"]
    site = os.path.dirname(write(town.bench.lab.path("blank", "index.html"), "blank"))
    cases: list[tuple[dict[str, Any], str]] = [
        ({"pages": town.bench.lab.path("parties")}, "no index.html"),
        ({"desk": "missing"}, "desk: "), ({"desk": "none"}, "need the job runner"),
        ({"pages": site, "institution_iban": "FR4900000000000000000000010"}, "institution_iban: "),
        ({"managers": "a, b"}, "a party's name"),
        ({"site_paths": ["/care"]}, "a slash at each end"), ({"site_root": "//a/"}, "site_root: "),
        ({"site_paths": ["/care/", "/care/"]}, "each path once"),
        ({"site_paths": ["/care/"], "site_root": "/"}, "none has both"),
        ({"registrar": town.bench.lab.profile}, 'one key under "officers"')]
    cases.append(({"profile": changed()}, "everything is in order"))
    cases.append(({"profile": changed(nodes=nodes[1:])}, "give the node 'ville'"))
    cases.append(({"profile": changed(ca=["missing.crt"])}, "missing.crt"))
    for url in ("https://a.example; script-src *", "https://me:secret@a.example", "a.example"):
        cases.append(({"profile": changed(nodes=[{**nodes[0], "gateway": url}])}, "write https"))
    for more, words in cases:
        gateway = with_desk(town, **more)
        done = subprocess.run([gateway.program, "--config", gateway.config, "--check"],
                              capture_output=True, text=True)
        assert words in done.stdout + done.stderr, (more, done)
    print("ok: wrong settings are refused with their remedy")


# ---- the desk, with the command ----

def sessions(town: Town) -> None:
    bench, lab = town.bench, town.bench.lab
    new = lab.path("new.key")
    bench.run("key", "new", "lea", "--out", new)
    with with_desk(town) as gateway:
        lea = Caller(town, gateway).open("lea")
        for who in (lea.headers(), gateway.bearer("staff")):
            done = post(gateway, "proposal", who, {"options": {"number": "1"}}).json()
            assert done["exit"] == 0 and PAY in done["output"], done
        old = lab.path(town.profile["parties"]["lea"] + ".pub")
        for change, path in (("add", new + ".pub"), ("revoke", old)):
            bench.run("key", change, "lea", "--key", path, "--as", "ville.officer")
        wait_for(lambda: post(gateway, "proposal", lea.headers(), {"options": {"number": "1"}})
                 .brief() == (401, "SESSION_ENDED"), "the session of a revoked key runs no job")
        offered = gateway.ask("GET", "/profile.json").json()["desk"]
        check(not [job for job in offered if job.startswith("key-")], "no job changes keys")
        town.profile["parties"]["lea"] = "new.key"
        handed(town, lea.session, Caller(town, gateway).open("lea").session)
        check(not left_behind() and lea.session not in gateway.log(), "nothing stays behind")


def handed(town: Town, ended: str, session: str) -> None:
    """The command with a session in place of a key."""
    lab = town.bench.lab
    own = {name: town.profile[name] for name in ("origin", "ledger_id", "ca")}

    def balance(party: str, text: str, nodes: int, code: int) -> str:
        write(lab.path("session"), text + "\n")
        profile = write(lab.path("handed.json"), json.dumps({
            **own, "nodes": town.profile["nodes"][:nodes], "person": "lea", "session": "session"}))
        done = town.bench.run("account", "show", f"{PAY}/wallet[{party}]", profile=profile,
                              code=code)
        return str(done.stdout + done.stderr)
    check("5.00 EUR" in balance("lea", session, 1, 0) and
          "OTHERS_DATA" in balance("tom", session, 1, 1) and
          "SESSION_ENDED" in balance("lea", ended, 1, 1) and
          "only the node" in balance("lea", session, 3, 2),
          "the command reads by a session what its party may, at one node")


# ---- the desk, with a stand-in ----

class StandIn:
    def __init__(self, town: Town) -> None:
        self.folder = os.path.join(town.bench.folder, "stand-in")
        self.path = write(os.path.join(self.folder, "command"),
                          STAND_IN.format(python=sys.executable, folder=self.folder))

    def runs(self) -> list[str]:
        """The processes that run it."""
        found = []
        for path in glob.glob("/proc/[0-9]*/cmdline"):
            with contextlib.suppress(OSError), open(path, "rb") as f:
                if os.fsencode(self.path) in f.read().split(b"\0"):
                    found.append(path)
        return found


def refusals(town: Town, gateway: Gateway) -> None:
    good = notice("bill:1")
    lea = Caller(town, gateway).open("lea").headers()
    for headers, expected in (
            ({}, (401, "DENIED")), ({"authorization": "Bearer " + "x" * 32}, (401, "DENIED")),
            ({"cookie": "concordat-session=" + lea["concordat-session"]}, (401, "DENIED")),
            ({"concordat-session": lea["concordat-session"] + "A"}, (401, "SESSION_ENDED")),
            (Caller(town, gateway).open("court", True).headers(), (403, "DENIED")),
            ({**lea, "content-type": "text/plain"}, (415, "MALFORMED"))):
        assert post(gateway, JOB, headers, good).brief() == expected, headers
    check(f"{JOB} starts" not in gateway.log(), "a caller who is refused starts no job")
    assert post(gateway, JOB, gateway.bearer("staff"), good).brief() == (400, "MALFORMED")
    for body in (notice("1", lang="--profile=a"), notice("1", contract="../a"), notice("a\n--as"),
                 notice("a\0"), notice(""), notice(1), {}, [], b"{", json.dumps(good).encode() * 2,
                 b'{"options": {"lang": "en", "lang": "fr"}}', notice("1", to="tom"),
                 notice("1", profile="a"),
                 {**good, "files": [{"name": "a", "role": "people", "content": ""}]}):
        assert post(gateway, JOB, lea, body).brief() == (400, "MALFORMED"), body
    assert post(gateway, JOB, {**lea, "content-length": str(5 << 20)}, b"").status == 413
    assert {post(gateway, job, lea, good).status for job in ("", "keygen", JOB + "?a")} == {404}
    assert gateway.ask("GET", "/desk/" + JOB, lea).status == 405
    check(not left_behind(), "what is refused leaves nothing behind")


def answers(town: Town, gateway: Gateway) -> None:
    lea = Caller(town, gateway).open("lea").headers()
    done = post(gateway, JOB, lea, notice("AAAA")).json()
    seen = json.loads(done.pop("output"))
    check(seen["argv"] == ["letter", "write", "tax-notice", "--json", "--out", "out", "--to=lea",
                           "--lang=en", "--", "a", "AAAA"] and seen["mode"] == 0o700 and
          "OF_THE_GATEWAY" not in seen["environment"], "the command line is the table's")
    made = {"name": "more/made.bin", "content": base64.b64encode(bytes(range(256))).decode()}
    check(done == {"exit": 5, "messages": "\ufffd said", "files": [made],
                   "findings": [{"text": "\ufffd said", "severity": "error"}]},
          "and all is answered")
    check(post(gateway, JOB, lea, notice("please-flood")).brief() == (413, "TOO_LARGE") and
          post(gateway, JOB, lea, notice("please-crash")).status == 500 and not left_behind(),
          "a job that says too much, or dies")


def uploads(town: Town, gateway: Gateway) -> None:
    def order(size: int) -> Any:
        content = base64.b64encode(bytes(size)).decode()
        return {"options": {"contract": "a"},
                "files": [{"name": "été 1.csv", "role": "meter", "content": content}]}

    def announced(headers: Headers, size: int) -> tuple[int, str | None]:
        return post(gateway, job, {**headers, "content-length": str(size)}, b"").brief()
    job, staff = "import-readings", gateway.bearer("staff")
    lea, pmo = (Caller(town, gateway).open(party).headers() for party in ("lea", "pmo.roquefort"))
    check(post(gateway, job, lea, order(1)).brief() == announced(lea, 5 << 20) ==
          post(gateway, job, {**staff, **lea}, order(1)).brief() == (403, "DENIED") and
          announced({}, 5 << 20) == (401, "DENIED") and
          announced(pmo, (64 << 20) + 1) == (413, "TOO_LARGE") and
          f"{job} starts" not in gateway.log(),
          "files are for managers and tokens, up to the limit")
    month = 170 * 31 * 96 * 95
    seen = json.loads(post(gateway, job, pmo, order(month)).json()["output"])
    check(seen["files"] == {"été 1.csv": month} and seen["argv"][-2:] == ["a", "été 1.csv"],
          "a month of 170 members fits")
    check(set(seen["profile"]) == {"origin", "ledger_id", "nodes", "ca", "person", "session"} and
          [n["name"] for n in seen["profile"]["nodes"]] == ["ville"] and
          pmo["concordat-session"] not in json.dumps(seen), "with her session and nothing else")
    seen = json.loads(subprocess.check_output([
        "curl", "-sS", "--noproxy", "*", "--http2-prior-knowledge", "--oauth2-bearer",
        gateway.tokens["staff"], "--json", "@-", f"{gateway.url}/desk/{job}"
    ], input=json.dumps(order(5 << 20)).encode()))
    profile = json.loads(seen["output"])["profile"]
    check(set(profile) == {"origin", "ledger_id", "nodes", "ca", "cert", "key"} and
          profile["cert"] == town.bench.lab.path(TOKENS["staff"] + ".crt") and not left_behind(),
          "by HTTP/2 too, with the token's certificate and nothing else")


def crowd(town: Town, gateway: Gateway, stand_in: StandIn) -> None:
    lea, tom, eva = (Caller(town, gateway).open(p).headers() for p in ("lea", "tom", "eva"))
    wait = notice("please-wait")
    late = post(gateway, JOB, {**eva, "connect-timeout-ms": "500"}, wait)
    wait_for(lambda: not stand_in.runs() and not left_behind(), "a late job is ended")
    connection = gateway.connect()
    connection.request("POST", "/desk/" + JOB, json.dumps(wait), {**JSON, **eva})
    wait_for(stand_in.runs, "it runs")
    connection.close()
    wait_for(lambda: not stand_in.runs() and not left_behind(), "a job without caller is ended")
    check(late.status == 504, "a job ends with its time, and with its caller")
    with ThreadPoolExecutor(8) as threads:
        calls = [threads.submit(post, gateway, JOB, who, wait) for who in [lea, tom] * 4]
        wait_for(lambda: sum(c.done() for c in calls) == 2 and len(stand_in.runs()) >= 4, "four")
        check(gateway.ask("GET", "/health").status == 200 and len(stand_in.runs()) <= 4,
              "four jobs run at once, and other calls go on")
        go = write(os.path.join(stand_in.folder, "go"), "")
        equal(sorted(c.result().status for c in calls), [200] * 6 + [429] * 2,
              "others wait, three of a party")
    os.remove(go)
    hours = {"options": {"contract": "care", "reason": "please-wait"},
             "files": [{"name": "hours.csv", "role": "list", "content": ""}]}
    with ThreadPoolExecutor(9) as threads:
        calls = [threads.submit(post, gateway, "import-hours", who, hours)
                 for who in [lea, tom, eva] * 3]
        wait_for(lambda: any(c.done() for c in calls) and len(left_behind()) >= 2, "two uploads")
        check(post(gateway, "party-export", gateway.bearer("staff"), {}).status == 200,
              "uploads of people who are no managers keep no other job waiting")
        check(len(left_behind()) == 2, "two of them run at once")
        write(go, "")
        equal(sorted(c.result().status for c in calls), [200] * 8 + [429], "and eight are taken")
    os.remove(go)


def endings(town: Town, stand_in: StandIn) -> None:
    gateway = with_desk(town, desk=stand_in.path).__enter__()
    try:
        connection = gateway.connect()
        connection.request("POST", "/desk/" + JOB, json.dumps(notice("please-wait")),
                           {**JSON, **Caller(town, gateway).open("lea").headers()})
        wait_for(stand_in.runs, "it runs")
    finally:
        gateway.process.kill()
        gateway.process.wait()
    connection.close()
    wait_for(lambda: not stand_in.runs(), "a job dies with its gateway")
    assert left_behind()
    with Gateway(town.bench, profile=town.bench.lab.profile, desk=stand_in.path):
        check(not left_behind(), "the next start removes what a killed gateway has left")


def signers(town: Town, stand_in: StandIn) -> None:
    order = {"options": {"contract": PAY},
             "files": [{"name": "a.csv", "role": "meter", "content": "AAAA" * (2 << 20)}]}
    for node, party, expected in (("ville", "pmo.roquefort", True), ("ville", "lea", False),
                                  ("energie", "pmo.roquefort", False)):
        with Gateway(town.bench, node, profile=town.bench.lab.profile, desk=stand_in.path,
                     pages="none") as gateway:
            session = Caller(town, gateway).open(party).headers()
            assert gateway.ask("GET", f"/manager/{PAY}").status == 401
            assert gateway.ask("GET", "/manager/unknown", session).status == 404
            answer = gateway.ask("GET", f"/manager/{PAY}", session).json()
            status = post(gateway, "import-readings", session, order if expected else {}).status
            check((answer, status) == ({"manager": expected}, 200 if expected else 403),
                  f"without `managers`, {party} uploads at {node}: {expected}")


def list_rights(town: Town, stand_in: StandIn) -> None:
    """The stand-in could not answer a question about rights, so the gateway must decide them."""
    lab, directory = town.bench.lab, os.path.join(town.bench.folder, "directory")
    for contract in PAY, "unknown":
        os.makedirs(os.path.join(directory, contract))
    for ending in ".crt", ".key":
        shutil.copy(lab.path(TOKENS["staff"] + ending), lab.path("ville/client/copy" + ending))
    with Gateway(town.bench, profile=lab.profile, desk=stand_in.path, pages="none",
                 tokens={"staff": "ville/client/copy"}, directory=directory,
                 managers=["pmo.roquefort", "lea"]) as gateway:
        def answer(headers: Headers, contract: str = PAY) -> Any:
            order = {"options": {"contract": contract}}
            return post(gateway, "bank-waiting", headers, order).json()

        def gets_folder(headers: Headers, contract: str = PAY) -> bool:
            seen = json.loads(answer(headers, contract)["output"])
            assert seen["argv"][:2] == ["bank", "list-waiting"], seen["argv"]
            return ".lists" in seen["files"]

        pmo, lea = (Caller(town, gateway).open(p).headers() for p in ("pmo.roquefort", "lea"))
        staff = gateway.bearer("staff")
        check(gets_folder(pmo) and gets_folder(staff), "a party of the header gets the folder")
        check(not gets_folder(lea) and not gets_folder(pmo, "unknown"),
              "another manager does not, and nobody gets that of a missing contract")
        os.remove(lab.path("ville/client/copy.key"))
        failed = answer(staff)
        check((failed["exit"], failed["output"]) == (2, "") and "copy.key" in failed["messages"],
              "if the rights cannot be read, the job does not start")


def documented(gateway: Gateway) -> None:
    with open(os.path.join(harness.ROOT, "docs", "reference", "job-api.md"), encoding="utf-8") as f:
        named = set(re.findall(r"`([a-z-]+)`", f.read().partition("## Jobs")[2]))
    missing = set(gateway.ask("GET", "/profile.json").json()["desk"]) - named
    check(not missing, f"docs/reference/job-api.md names each job {missing or ''}")


def main(bench: Any, _: Any) -> None:
    """The pages and the desk of concordat-gateway."""
    bench.up(3, options=["--gateways", "--no-pages"])
    town = Town(bench)
    town.enter("pmo.roquefort", PAY, "pay", {"debtor": "tom", "creditor": "lea", "amount": 5})
    town.grant("court", PAY, "*")
    os.environ.update(TMPDIR=os.path.join(bench.folder, "tmp"), OF_THE_GATEWAY="1")
    os.mkdir(os.environ["TMPDIR"])
    pages(town)
    shared_site(town)
    settings(town)
    sessions(town)
    stand_in = StandIn(town)
    with with_desk(town, desk=stand_in.path) as gateway:
        refusals(town, gateway)
        answers(town, gateway)
        uploads(town, gateway)
        crowd(town, gateway, stand_in)
        documented(gateway)
    signers(town, stand_in)
    list_rights(town, stand_in)
    endings(town, stand_in)


if __name__ == "__main__":
    harness.main(main)
