"""The same reads by every library, as a plain client: Python, C, and TypeScript by gRPC and through
the gateway. `--older BUILD` runs what applies against the nodes and gateways of release 0.2.0."""
import json
import os
import shutil
import subprocess
import sys
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import epochs
import harness
import python_package
import typescript_package
from harness import check, equal

HERE = os.path.dirname(os.path.abspath(__file__))
CONTRACT, CLERK, PILOT, SKIPPER = "harbour.dues", "pmo.roquefort", "enedis", "supplier.surplus"
NOT_C = ("python", "node", "gateway")  # C has these calls only through concordat_call


def output(*command):
    done = subprocess.run(command, capture_output=True, text=True, timeout=900)
    assert done.returncode == 0, f"{command[:3]}: {done.stdout[-2000:]}{done.stderr[-20000:]}"
    return json.loads(done.stdout)


class Clients:
    def __init__(self, bench, build):
        self.bench, self.profile = bench, bench.role(CLERK)
        self.commands = {"python": [sys.executable, "reader.py"],
                         "node": ["node", "reader.mjs", "node"],
                         "gateway": ["node", "reader.mjs", "gateway"],
                         "c": [os.path.join(build, "tests", "clients", "reader")]}

    def submit(self, event, party=CLERK, **args):
        from concordat import Ledger
        with Ledger(self.bench.role(party), as_=party, timeout=120) as ledger:
            return ledger.submit(CONTRACT, event, **args).position

    def expect(self, text, holds, read="watch", among=(*NOT_C, "c"), cursor=None, profile=None,
               **job):
        """Each library has its own cursor file, CURSOR.LIBRARY."""
        def run(name):
            own = {"checkpoint": f"{cursor}.{name}"} if cursor else {}
            return output(*self.commands[name], profile or self.profile,
                          json.dumps({"read": read, "contract": CONTRACT, **own, **job}))
        with ThreadPoolExecutor() as pool:
            results = dict(zip(among, pool.map(run, among)))
        wrong = {name: str(result)[:400] for name, result in results.items() if not holds(result)}
        check(not wrong, f"{text} {wrong or ''}")
        return results[among[0]]

    def saved(self, cursor):
        first, *others = [json.loads(Path(f"{cursor}.{n}").read_text()) for n in self.commands]
        check(all(other == first for other in others), "all libraries write the same cursor file")
        return first

    def save(self, cursor, content):
        for name in self.commands:
            Path(f"{cursor}.{name}").write_text(json.dumps(content))


def gives(*positions):
    return lambda r: ("error" not in r and [e["position"] for e in r["entries"]] == list(positions)
                      and not r.get("warning"))


def fails(reason):
    return lambda r: r.get("error") == reason


def cursors(clients):
    paid, rung = clients.submit("pay", who="ada", amount="2 EUR"), clients.submit("ring")
    clients.expect("a filtered watch", gives(paid), actions=["post", "pay"], cursor="a")
    saved = clients.saved("a")
    clients.expect("order and repetition do not make another filter", gives(),
                   actions=["pay", "post", "pay"], cursor="a")
    last = clients.submit("ring")
    clients.expect("another filter is refused", lambda r: "another filter" in r.get("text", ""),
                   cursor="a")
    assert clients.saved("a") == saved, "and leaves the file as it was"
    clients.save("a", {"ledger_id": saved["ledger_id"], "next_position": rung, "digest": ""})
    clients.expect("a file of 0.2.0 resumes with any", gives(rung, last), cursor="a")
    clients.expect("the end is a valid position", gives(), position=last + 1)
    clients.expect("beyond it is not", fails("BAD_REQUEST"), position=last + 2)
    clients.expect("a misspelt contract", fails("UnknownContract"), contract="harbour.deus")
    clients.expect("an explanation", lambda r: r.get("effects") and not r["sifted"], "explain",
                   NOT_C, position=paid)


def accounts(clients):
    clients.submit("pay", who="bo", amount="1 EUR")
    ada, bo = [{"who": "ada"}, "2.00 EUR"], [{"who": "bo"}, "1.00 EUR"]
    for family, keys, wanted in (("purse", [], [ada, bo]), ("purse", ["bo"], [bo]),
                                 ("port", [], [[{}, "-3.00 EUR"]])):
        clients.expect(f"the accounts of {family}{keys}", wanted.__eq__, "accounts", NOT_C,
                       family=family, keys=keys)


def partial_views(clients, older):
    moored = [clients.submit("moor", PILOT, who=who) for who in (CLERK, SKIPPER)]
    clients.expect("a part of a table is marked", lambda r: r == {"count": 1, "sifted": True},
                   "rows", table="berth")
    clients.expect("a whole table is not", lambda r: r == {"count": 0, "sifted": False},
                   "rows", table="notice")
    if older:
        clients.expect("an older node's watch is not called complete",
                       lambda r: r["entries"] and r.get("sifted") is None, among=NOT_C)
        return
    clients.expect("a partial watch is marked, and so are partial entries", lambda r: r["sifted"]
                   and [e["position"] for e in r["entries"] if e["sifted"]] == moored)
    clients.expect("a complete one is not", lambda r: r.get("sifted") is False, actions=["pay"])
    clients.expect("a partial trial balance is marked", lambda r: r.get("sifted"), "trial", NOT_C)
    own = json.loads(Path(clients.bench.role(SKIPPER)).read_text())
    del own["cert"], own["key"]
    Path("person.json").write_text(json.dumps({**own, "person": SKIPPER}))
    clients.expect("so is a person's explanation", lambda r: r.get("sifted"), "explain",
                   ("python", "node"), profile="person.json",
                   position=clients.submit("tip", SKIPPER))


def entry_has(**wanted):
    return lambda r: [{name: e[name] for name in wanted} for e in r.get("entries", ())] == [wanted]


def requests(clients):
    bench, args = clients.bench, {"memo": 'order "4711" é'}
    for party, id_ in ((SKIPPER, "01" * 16), (CLERK, "02" * 16)):
        bench.run("submit", CONTRACT, "complain", "--as", party, "--arg", f"memo={args['memo']}",
                  "--request-id", id_, profile=bench.role(party), code=1)
    own = entry_has(party=CLERK, request_id="02" * 16, args=args, effects=[], request_sifted=False)
    clients.expect("a client sees its own rejected request, and nobody else's", own,
                   actions=["complain"])
    check(own({"entries": bench.lines("ledger", "watch", "--action", "complain",
                                      profile=clients.profile)}),
          "so does the command")
    equal(http_entries(bench, actions=["complain"]), [], "a call without `requests` is unchanged")
    left = clients.submit("leave", PILOT, who=SKIPPER, **args)
    seen = clients.expect("the reader of some effects does not get the request", entry_has(
        party="", request_id="", args={}, request_sifted=True), position=left)
    [entry] = http_entries(bench, fromPosition=left, namedEffects=True, requests=True)
    check(json.loads(entry["namedEffects"]) == seen["entries"][0]["named_effects"]
          and json.loads(entry["outcomeJson"])["end"] == "accepted" and "args" not in entry,
          "the gateway names the same effects")
    named_effects(clients, left)


def http_entries(bench, **fields):
    url = json.loads(Path(bench.lab.profile).read_text())["nodes"][0]["gateway"]
    request = urllib.request.Request(
        f"{url}/concordat.v1.Ledger/Watch", json.dumps({"untilNow": True, **fields}).encode(),
        {"content-type": "application/json",
         "authorization": f"Bearer {Path('gateway.token').read_text().strip()}"})
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as lines:
        return [entry for line in lines if line.startswith(b"data:")
                for entry in json.loads(line[5:]).get("entries", ())]


def named_effects(clients, position):
    profile = clients.bench.role(PILOT)
    [entry] = clients.bench.lines("ledger", "watch", "--from", str(position), profile=profile)
    _, clause, line, _, _, at, legal = entry["effects"][4]
    who = {"who": SKIPPER}
    purse, pilotage = {"family": "purse", "keys": who}, {"family": "pilotage", "keys": {}}
    named = [{**effect, "clause": clause, "line": line - 4 + i} for i, effect in enumerate((
        {"kind": "issue", "to": purse, "amount": "2.00 EUR"},
        {"kind": "retire", "from": purse, "amount": "1.00 EUR"},
        {"kind": "transfer", "from": purse, "to": pilotage, "amount": "1.00 EUR"},
        {"kind": "emit", "name": "left", "fields": who},
        {"kind": "schedule", "event": "expect", "args": who, "at": at, "legal": legal}))]
    named += [{"kind": "put", "line": line + 2, "table": "berth", "keys": {"who": PILOT},
               "fields": {"metres": 1}},
              {"kind": "del", "line": line + 1, "table": "berth", "keys": who}]
    clients.expect("every kind of effect has named fields", entry_has(named_effects=named),
                   among=("python", "node", "c"), position=position, profile=profile)
    [deployed] = clients.bench.lines("ledger", "watch", "--contract", "ledger", profile=profile)
    clients.expect("a governance effect keeps its values", contract="ledger", holds=entry_has(
        named_effects=[{"kind": "governance", "name": "contract",
                        "values": deployed["effects"][0][1:]}]))


def backends(clients):
    start, *_ = [clients.submit("ring") for _ in range(5)]
    clients.bench.wait_level()
    clients.expect("a cursor file is saved every second entry", lambda r: [
        e["saved"] - start for e in r["entries"][2:]] == [2, 2, 4], position=start, cursor="b",
        every=2)
    equal(clients.saved("b")["next_position"], start + 5, "and at the end")
    equal(output(sys.executable, "backend.py", clients.profile), 2, "asyncio and fork()")
    equal(output("node", "backend.mjs", clients.profile), 15, "JSON.stringify and signals")


def recovery(bench, clients):
    start = clients.submit("pay", who="kept", amount="1 EUR")
    clients.submit("ring")
    [kept] = clients.expect("before the backup", gives(start), actions=["pay"], position=start,
                            cursor="early")["entries"]
    bench.wait_level()
    bench.run("backup", "new", "backup", "--config", bench.lab.path(bench.nodes[0], "node.yaml"))
    paid = clients.submit("pay", who="lost", amount="1 EUR")
    clients.submit("ring")  # the filter skips it
    [lost] = clients.expect("after it", gives(paid), actions=["pay"], position=paid,
                            cursor="late")["entries"]
    check(clients.saved("late")["digest"], "it has the digest of the record that was skipped")
    epochs.burn(bench, "burnt")
    epoch = epochs.Epoch(bench, 2, os.path.abspath("backup"))
    epoch.propose()
    epoch.run()
    new = [clients.submit("pay", who="new", amount="1 EUR") for _ in range(3)]
    for name, entry, result in (("late", lost, fails("RECORDS_REPLACED")),
                                ("early", kept, gives(*new))):
        clients.expect(f"after a recovery: the {name} file", result, actions=["pay"], cursor=name)
        clients.expect(f"the {name} position and digest", result, actions=["pay"],
                       position=entry["position"] + 1, digest=entry["digest"])


def large(clients):
    keys = [f"vessel:{n:057}" for n in range(256)]
    text = "é\x01\x02\x03" * 800  # JSON writes each control character in six bytes
    posted = clients.submit("post", numbers=list(range(450)), text=text)
    paid = clients.submit("pay", who=keys[-1], amount="3 EUR")

    def whole(entry):
        return [e[-2:] for e in entry.get("effects", ())] == [[[no], {"text": text}]
                                                              for no in range(450)]
    clients.expect("7 MB of effects are one entry", position=posted,
                   holds=lambda r: gives(posted, paid)(r) and whole(r["entries"][0]))
    [entry] = http_entries(clients.bench, actions=["post"], chunks=True, namedEffects=True,
                           requests=True)
    check(json.loads(entry["args"])["text"] == text and "namedEffects" not in entry,
          "which keeps its arguments, and is too large for the node to name")
    clients.expect("and one explanation", whole, "explain", NOT_C, position=posted)
    clients.expect("256 balances with the longest party names",
                   lambda r: r == ["0.00 EUR"] * 255 + ["3.00 EUR"], "balances", NOT_C, keys=keys)


def main(bench, args):
    build = os.path.abspath(bench.build)
    os.environ["PYTHONPATH"] = python_package.installed(build)
    sys.path.insert(0, os.environ["PYTHONPATH"])
    modules = os.path.join(typescript_package.installed(build), "node_modules")
    bench.build = os.path.abspath(args.older or build)
    bench.up(3, options=["--gateways", "--no-pages", "--head-interval-ms", "100"])
    bench.run("contract", "deploy", os.path.join(HERE, "library_reads.rules"))
    os.chdir(bench.lab.folder)
    os.symlink(modules, "node_modules")
    shutil.copytree(os.path.join(HERE, "libraries"), ".", dirs_exist_ok=True)
    clients = Clients(bench, build)
    os.environ["CONCORDAT_PROFILE"] = clients.profile
    cursors(clients)
    accounts(clients)
    partial_views(clients, args.older)
    if not args.older:
        requests(clients)
        backends(clients)
    for command in ([sys.executable, "wrong_types.py"], ["node", "wrong_types.mjs"]):
        calls = output(*command, clients.profile)
        check(calls > 500, f"{command[1]}: none of {calls} calls raises another kind of error")
    if not args.older:
        recovery(bench, clients)
        large(clients)


if __name__ == "__main__":
    harness.main(main, older="")
