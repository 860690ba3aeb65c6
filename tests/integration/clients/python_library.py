"""The whole Python library, from its wheel, against three nodes that are killed and paused."""
import contextlib
import dataclasses
import datetime
import importlib
import io
import json
import os
import pathlib
import signal
import subprocess
import sys
import threading
import time
import types
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import harness
import python_package
from harness import check, equal, note

HERE = os.path.dirname(os.path.abspath(__file__))
SHOP, OFFICE, GRID = "shop.test", "pmo.roquefort", "enedis"
ODD = 'a "b", c]\\\0é'
PATIENCE_S = 120
c = None  # the package, once its wheel is built


@contextlib.contextmanager
def raises(kind, words=""):
    try:
        yield
    except c.ConcordatError as error:
        check(type(error) is kind and words in str(error) and error.remedy in str(error),
              f"{type(error).__name__}: {error}")
    else:
        raise AssertionError(f"no {kind.__name__}")


def opened(bench, as_=OFFICE, **changes):
    """By a profile of its own beside the lab's, so that it has learned nothing yet."""
    profile = {**json.loads(pathlib.Path(bench.lab.profile).read_text()), **changes}
    path = pathlib.Path(bench.lab.path(f"profile-{time.monotonic_ns()}.json"))
    path.write_text(json.dumps({k: v for k, v in profile.items() if v is not None}))
    return c.Ledger(path, as_=as_, timeout=PATIENCE_S)


def pay(ledger, creditor, amount="1 EUR", **options):
    return ledger.prepare(SHOP, "pay", c.Options(**options), debtor="lea", creditor=creditor,
                          amount=amount)


class Device:
    """A signer that shows nothing but the three members."""

    def __init__(self, bench, party, key_of=None):
        key = c.KeyFile(party, bench.lab.path("parties", f"{key_of or party}.key"))
        self.party, self.public_key, self.sign = party, key.public_key, key.sign


def requests(bench, ledger):
    request = pay(ledger, "mill", "12.50 EUR", id="invoice 1")
    check(ledger.outcome("invoice 1") is None, "what was not sent has no outcome")
    tried = request.simulate()
    check(tried.accepted and tried.events[0].effects[0][-1] == "12.50 EUR", "a dry run")
    done = request.send(receipt=True)
    again = ledger.restore(request.bytes).send()
    check(again.duplicate and again.outcomes == done.outcomes
          and ledger.outcome(request.id).position == done.position, "one answer, however often")
    saved = pathlib.Path(bench.folder, "request")
    bench.run("submit", SHOP, "pay", "--as", OFFICE, "--arg", "debtor=lea",
              "--arg", "creditor=mill", "--arg", "amount=12.5 EUR",
              "--request-id", request.id.hex(), "--out", str(saved))
    equal(saved.read_bytes(), request.bytes, "the command makes the same bytes")
    policy = ledger.policy()
    record = c.verify_receipt(done.receipt, policy)
    check((record.position, record.request_hash, record.time.ns)
          == (done.position, request.hash, done.time.ns), "its receipt is proved")
    equal(c.verify_receipt(ledger.receipt(0), policy).kind, "governance", "and that of another")
    check("An amount moves" in ledger.explain(done.position).words, "it is explained")
    with raises(c.ReusedId, "another id"):
        pay(ledger, "mill", "12.51 EUR", id="invoice 1").send()
    for past in ("2020-01-01T00:00:00Z", "1970-01-01T00:00:00Z"):
        with raises(c.Expired):
            pay(ledger, "mill", not_after=past).send()
    both = [c.Event(SHOP, "pay", {"debtor": "lea", "creditor": "mill", "amount": amount})
            for amount in ("1 EUR", "0 EUR", 1.5)]
    with raises(c.Rejected, "clause 1: an amount above zero"):
        ledger.prepare_many(both[:2], c.Options(atomic=True, id="both")).send()
    equal([o.clause for o in ledger.outcome("both").outcomes], ["0.7", "1"], "that is recorded")
    with raises(c.BadArgument, "events[2].args.amount: EUR expected"):
        ledger.prepare_many(both)
    with raises(c.BadArgument, "did you mean 'creditor'"):
        ledger.submit(SHOP, "pay", debtor="lea", creditr="mill", amount="1 EUR")
    with raises(c.BadArgument, "atomic: bool expected"):
        pay(ledger, "mill", atomic="false")
    with raises(c.UnknownContract):
        ledger.submit("shop.tests", "pay")
    with raises(c.BadArgument, "no request"):
        ledger.restore(request.bytes[:40])
    check(ledger.call("Contracts/Get", {"name": SHOP}).contract.version == 1
          and ledger.schema(SHOP).events[0].name == "pay", "any call, and the schema")


def signers(bench, ledger):
    request = ledger.prepare(SHOP, "agree", no=1)
    with raises(c.Refused, "NOT_A_SIGNER"):
        request.send()
    check(ledger.restore(request.bytes).sign(Device(bench, GRID)).send().accepted
          and ledger.submit(SHOP, "agree", c.Options(signers=[GRID]), no=2).accepted,
          "two sign, one after the other or at once")
    content = json.loads(pathlib.Path(bench.lab.profile).read_text())
    with contextlib.chdir(bench.lab.folder):
        keyless = c.Ledger({**content, "parties": {}}, signer=Device(bench, OFFICE))
    with keyless:
        equal(pay(keyless, "x", id="x").bytes, pay(ledger, "x", id="x").bytes,
              "an external signer makes what the key file makes")
        with raises(c.UnknownParty):
            pay(keyless, "x", as_=GRID)
    broken = Device(bench, GRID)
    broken.public_key = Device(bench, OFFICE).public_key
    with raises(c.BadArgument, "does not verify"):
        request.sign(broken)


def dates_and_rows(ledger):
    today = c.values.day_of(ledger.schema(SHOP).today)
    full = {"moment": c.Time.from_ns(1782900000_000000001), "span": c.Duration.from_ns(-1500000001),
            "raw": b"\0\xff", "parts": [{"work": c.Amount("7.25 h")}]}
    keys = [(ODD, 1), ("a", -1), ("a", 2), ("a", 3), ("b", 1)]
    ledger.prepare_many([c.Event(SHOP, "book", {"label": label, "no": no, "due": "2024-02-29"})
                         for label, no in keys]).send()
    done = ledger.prepare_many([
        c.Event(SHOP, "fill", {"label": ODD, "no": 1, **full, "parts": [{"work": "435 min"}]}),
        c.Event(SHOP, "meter", {"start": "2025-06-30T22:00:00Z"}),
        c.Event(SHOP, "eve", {"due": datetime.date(2025, 1, 1)}),
        c.Event(SHOP, "eve", {"due": today + datetime.timedelta(1)})]).send()
    days = [e.outcome["legal"] for e in ledger.watch(from_position=done.position, follow=False)]
    equal(days, ["2024-02-29", "2025-07-01", "2024-12-31", str(today)], "legal dates are found")
    check(ledger.submit(SHOP, "east").accepted and ledger.submit(SHOP, "west").accepted,
          "also today's, in other zones than the ledger's")
    with raises(c.BadArgument, "no version"):
        ledger.submit(SHOP, "book", label="a", no=9, due="2019-12-31")
    [row] = ledger.rows(SHOP, "job", ODD)
    due = datetime.date(2024, 2, 29)
    check(row == {"label": ODD, "no": 1, "due": due, **full}
          and [row[k].ns for k in ("moment", "span")] == [full[k].ns for k in ("moment", "span")],
          "a row comes back as it went, to the nanosecond")
    odd = (True, full["moment"], full["span"], full["raw"], due)
    equal([tuple(r.values()) for r in ledger.rows(SHOP, "odd", *odd)], [(*odd, 1)],
          "keys of every type name it")

    def listed(*prefix, **options):
        return [(r["label"], r["no"])
                for r in ledger.rows(SHOP, "job", *prefix, page_size=2, **options)]
    check(listed() == sorted(keys) and listed(descending=True) == sorted(keys)[::-1]
          and listed("a", from_=2) == keys[2:4] and listed(through=("a", 2)) == keys[1:3]
          and listed(from_=ODD, before="b") == keys[:1], "rows by pages, orders and ranges")
    filters = ({"no": [1, 3], "raw": None}, {"label": "a", "no": {"<": 3}},
               {"moment": {"present": True}, "due": due})
    equal([listed(where=where) for where in filters],
          [keys[3:], keys[1:3], keys[:1]], "rows by conditions")
    with raises(c.BadArgument, "where.number"):
        listed(where={"number": 1})
    equal(ledger.balances([(SHOP, "jar", ODD, 1), (SHOP, "wallet", "mill"),
                           (SHOP, "wallet", "no")]),
          [ledger.balance(SHOP, "jar", ODD, 1), c.Amount("12.5 EUR"), c.Amount("0 EUR")],
          "balances")
    equal(ledger.balances([(SHOP, "jar", "x" * 40, 10**18)] * 256), [c.Amount("0 EUR")] * 256,
          "256 accounts with long keys")
    with raises(c.BadArgument, "has the keys [label, no]"):
        ledger.balance(SHOP, "jar", "a")


def statements(ledger):
    def listed(**options):
        return list(ledger.statement(SHOP, "wallet", "ann", page_size=2, **options))
    for cents in (1, 2, 3):
        pay(ledger, "ann", c.Amount(cents, 2, "EUR")).send()
    all_ = listed()
    check([(p.amount.count, p.balance.count, p.counter) for p in all_]
          == [(n, total, "wallet[lea]") for n, total in ((1, 1), (2, 3), (3, 6))], "a statement")
    first, last = (c.values.day_of(c.dating.day_in_zone(p.time.ns, 3600, True))
                   for p in (all_[0], all_[2]))
    day = datetime.timedelta(1)
    check(listed(newest_first=True) == all_[::-1] and listed(since=first, until=str(last)) == all_
          and listed(until=first - day) == listed(since=last + day) == listed(to_position=0) == []
          and listed(since=all_[1].time, until=all_[2].time) == all_[1:2]
          and listed(from_position=all_[1].position, to_position=all_[2].position) == all_[1:2],
          "by order, days, times and positions")
    return [p.position for p in all_]


def watches(bench, ledger, positions):
    path = pathlib.Path(bench.folder, "ann.json")

    def ann():
        return ledger.watch(accounts=[(SHOP, "wallet", "ann")], checkpoint=path, follow=False)
    with ann() as watch:
        first, second = next(watch), next(watch)
    kept = json.loads(path.read_text())
    equal((kept["next_position"], kept["digest"]), (second.position, first.digest.hex()),
          "an entry is handled when the next is asked for")
    check([e.position for e in ann()] == positions[1:] and not list(ann()), "it goes on there")
    equal([e.end for e in ledger.watch(SHOP, actions="pay", ends="rejected", follow=False)],
          ["rejected"] * 2, "filters")
    with raises(c.BadArgument, "did you mean 'pay'"):
        ledger.watch(SHOP, actions=["give", "payy"])
    folder = pathlib.Path(bench.folder, "positions")
    folder.mkdir()
    with ledger.watch(accounts=[(SHOP, "wallet", "ann")], checkpoint=folder / "ann",
                      follow=False) as watch:
        next(watch)
        folder.rename(folder.with_name("away"))
        with raises(c.BadArgument, "can be written"):
            next(watch)
        folder.mkdir()
        check([e.position for e in watch] == positions[1:], "it goes on after an exception")
    for changes, kind, words in (({"digest": "00" * 32}, c.Refused, "RECORDS_REPLACED"),
                                 ({"ledger_id": "00" * 32}, c.BadArgument, "another ledger"),
                                 ({"next_position": "7"}, c.BadArgument, "no checkpoint")):
        path.write_text(json.dumps({**kept, **changes}))
        with raises(kind, words):
            list(ann())


def persons(bench, ledger):
    with opened(bench, None, person=GRID, cert=None, key=None) as person:
        person.submit(SHOP, "give", creditor="bob", amount="2 EUR")
        equal(person.balance(SHOP, "wallet", GRID), c.Amount("-2 EUR"), "a person, by her key")
        with raises(c.OthersData):
            person.balance(SHOP, "wallet", "mill")
    with opened(bench, None, auditor=GRID, cert=None, key=None) as auditor:
        with raises(c.Refused, "DENIED"):
            auditor.status()
        until = c.values.day_of(ledger.schema(SHOP).today + 9)
        ledger.submit("ledger", "sight_grant",
                      c.Options(as_="ledger.ville", signers=["ledger.energie", "ledger.social"]),
                      party=GRID, contract=SHOP, place="wallet", until=str(until))
    with opened(bench, None, auditor=GRID, cert=None, key=None) as auditor:
        equal(auditor.balance(SHOP, "wallet", "mill"), c.Amount("12.50 EUR"),
              "an auditor, once the institutions have granted it")
        request = pay(auditor, "mill", as_=OFFICE)
        with raises(c.Refused, "DENIED"):
            request.send()
        with raises(c.OutcomeUnknown, "an earlier attempt"):
            auditor.restore(request.bytes).send()


def officer_of_last(bench):
    """What a profile needs for an officer whose node is not the first that it asks."""
    folder = bench.lab.path("chief")
    bench.run("certificate", "new", "chief", "--officer", "--force", "--dir", folder,
              "--institution-dir", bench.lab.path(bench.nodes[-1], "keys"))
    return {"cert": f"{folder}/officer.crt", "key": f"{folder}/officer.key"}


def officers(bench, ledger):
    """Neither the library nor the command takes a list that another node has shortened."""
    def change(name, value):
        ledger.submit("ledger", "setting_change",
                      c.Options(as_="ledger.ville", signers=["ledger.energie", "ledger.social"]),
                      name=name, value=value)
    chief = officer_of_last(bench)
    with opened(bench, **chief) as officer:
        profile = officer._nodes.profile.name
        right = bench.json("account", "check", "--node", bench.nodes[-1], profile=profile)["lines"]
        whole = bench.lines("ledger", "watch", "--node", bench.nodes[-1], profile=profile)
        check(len(bench.lines("ledger", "watch", "--node", bench.nodes[0],
                              profile=profile)) < len(whole),
              "--node chooses freely")
        equal([e.position for e in officer.watch(follow=False)][:len(whole)],
              [e["position"] for e in whole], "an officer's watch begins at its own node")
    with opened(bench, **chief) as officer:
        check(len(officer.call("Query/TrialBalance").lines) == len(right) > 0 and
              bench.json("account", "check", profile=profile)["lines"] == right, "and its lists")
    change("closed_books", "false")
    first = pay(ledger, "open").send().position
    with opened(bench, **chief) as officer, subprocess.Popen(
            [os.path.join(bench.build, "cli", "concordat"), "ledger", "watch", "--profile", profile,
             "--json", "--follow", "--from", str(first), "--deadline", str(PATIENCE_S)],
            stdout=subprocess.PIPE) as command:
        try:
            watch = officer.watch(from_position=first)
            both = ((e.position, json.loads(line)["position"])
                    for e, line in zip(watch, command.stdout))
            seen = [next(both)]
            change("closed_books", "true")
            pay(ledger, "closed").send()
            change("head_interval_ms", "101")  # every node shows this one
            seen += [next(both), next(both)]
        finally:
            command.kill()
    equal(seen, [(first + i,) * 2 for i in range(3)], f"books close under a watch: {seen}")


def officer_without_its_node(bench):
    with opened(bench, **officer_of_last(bench)) as officer:
        officer.status()
        officer._nodes.timeout = 0.3
        with raises(c.Unavailable):
            officer.call("Query/TrialBalance", {"local": True})
        for seconds in (1, 4, 16, 64):  # until the first node has had the time to answer
            said = bench.run("ledger", "watch", "--deadline", str(seconds), code=3,
                             profile=officer._nodes.profile.name).stderr
            if "only at a node of" in said:
                break
        check(f"only at a node of {bench.nodes[-1]}" in said, said.strip())


def next_version(bench, ledger):
    """The schema that is kept does not know it."""
    ledger.schema(SHOP)
    text = pathlib.Path(HERE, "python_library.rules").read_text()
    path = pathlib.Path(bench.folder, "next.rules")
    path.write_text(text.replace("1 effective 2020-01-01", "2 effective 2099-01-01 replaces 1")
                    .replace("on meter(start: timestamp", "on meter(start: timestamp, no: int")
                    .replace("on west(", "on north("))
    bench.run("contract", "deploy", str(path))
    done = ledger.prepare_many([
        c.Event(SHOP, "meter", {"start": "2098-12-31T22:59:59Z"}),
        c.Event(SHOP, "meter", {"start": "2098-12-31T23:00:00Z", "no": 1})]).send()
    check([o.contract_version for o in done.outcomes] == [1, 2], "each event by its own version")
    # Read rights follow the newest version, in which the office no longer signs `west`.
    with opened(bench, **officer_of_last(bench)) as officer:
        equal([e.action for e in officer.watch(SHOP, actions=["west", "north"], follow=False)],
              ["west"], "a watch may name the events of any version")


def letters_by_post():
    from concordat import mail
    items = [types.SimpleNamespace(id="1", queued=0, contract="a", party="b", kind="invoice",
                                   detail={"name": name}, reason="")
             for name in ("=1+1", "'-own", "'t Hart")]
    with contextlib.redirect_stdout(io.StringIO()) as out:
        mail.list_items(items, as_json=False)
    equal([line.split(",")[5] for line in out.getvalue().splitlines()[1:]],
          ["'=1+1", "''-own", "'t Hart"], "no name in the list of letters is a formula")


def as_people_write(ledger):
    check(ledger.outcome("ab" * 16) is None, "a name may look like hexadecimal")
    ledger.submit(SHOP, "east", c.Options(id=b"\xab" * 16))
    with raises(c.BadArgument, "bytes.fromhex"):
        ledger.outcome("ab" * 16)
    equal(f"{c.Amount('1.50 EUR'):>10}", "  1.50 EUR", "an amount in a column")
    with raises(c.BadArgument, ".value"):
        format(c.Amount("125.50 EUR"), ".2")


@contextlib.contextmanager
def without_signed_tree_head(refusals):
    """The node refuses the first proofs of its authorities, as it does just after a change."""
    probe = importlib.import_module("concordat.probe").Probe
    ask, refused = probe.ask, []

    def spoil_first(self, method, request, session=""):
        if method.path.endswith("/Charter") and len(refused) < refusals:
            refused.append(request)
            method = dataclasses.replace(method, path=f"{method.path}Unknown")
        return ask(self, method, request, session)

    with mock.patch.object(probe, "ask", spoil_first):
        yield refused


def trust(bench):
    nodes = json.loads(pathlib.Path(bench.lab.profile).read_text())["nodes"]
    swapped = [{"name": nodes[1]["name"], "address": nodes[0]["address"]}]
    with opened(bench, nodes=swapped) as ledger:
        check(ledger.status(), "a certified node is accepted under another name")
    for changes, kind, words in (({"origin": "other.example"}, c.CertificateError, '"origin"'),
                                 ({"ledger_id": "00" * 32}, c.ProfileError, "another ledger"),
                                 ({"nodes": nodes[:1], "ca": ["social/keys/ca.crt"]},
                                  c.CertificateError, '"ca"'),
                                 ({"nodes": nodes[:1], "ca": ["social/keys/ca.crt"]},
                                  c.CertificateError, "PROFILE.authorities")):
        with raises(kind, words), opened(bench, **changes) as ledger:
            ledger.status()

    made, node = bench.lab.path("social", "next"), bench.lab.path("social", "node")
    bench.run("ca", "keygen", "--institution-dir", bench.lab.path("social", "keys"),
              "--dir", made)
    bench.run("ca", "add", os.path.join(made, "ca.crt"), "--as", "social")
    os.remove(os.path.join(node, "node.crt"))  # the next one names no host, which gRPC would want
    bench.run("node", "keygen", "social", "--institution-dir", made, "--dir", node, "--renew")
    os.kill(bench.lab.pid("social"), signal.SIGHUP)
    bench.wait_log("social", "certificate reloaded", PATIENCE_S)
    deadline = time.monotonic() + PATIENCE_S
    while not (bench.run("node", "list") and os.path.exists(f"{bench.lab.profile}.authorities")):
        assert time.monotonic() < deadline, "the change of authorities is not cosigned"
    told = json.loads(pathlib.Path(f"{bench.lab.profile}.authorities").read_text())
    bench.wait_level(PATIENCE_S)
    bench.run("receipt", "get", "--position", str(bench.facts()["size"] - 1), "--node", "social",
              "--deadline", str(PATIENCE_S), timeout=2 * PATIENCE_S)  # it can prove the change
    for who in ({}, {"person": GRID, "cert": None, "key": None}):
        with opened(bench, nodes=nodes[2:], **who) as ledger:
            ledger.status()
            learned = pathlib.Path(f"{ledger._profile.path}.authorities")
            equal(json.loads(learned.read_text()), told,
                  "a new authority is proved by a node that only it certifies, as to the command")
    with without_signed_tree_head(2) as refused, opened(bench, nodes=nodes[2:]) as ledger:
        ledger.status()
    equal(len(refused), 2, "a node whose proof comes a moment later is trusted")


def faults(bench):
    """Threads pay through one Ledger, which was told of one node, while another one watches."""
    nodes = json.loads(pathlib.Path(bench.lab.profile).read_text())["nodes"]
    ledger = opened(bench, nodes=nodes[:1])
    reader = opened(bench, None, person=GRID, cert=None, key=None)
    watch = reader.watch(SHOP, actions="pay", checkpoint=os.path.join(bench.folder, "all.json"))
    paid, seen, stop = [], [], threading.Event()

    def payer():
        while not stop.wait(0.02):
            paid.append(pay(ledger, GRID).send().position)

    def progress(what):
        goal, deadline = len(paid) + 12, time.monotonic() + PATIENCE_S
        while min(len(paid), len(seen)) < goal:
            assert time.monotonic() < deadline and not any(f.done() and f.result() for f in running)
            time.sleep(0.02)
        note(f"payments and watch go on {what}")

    with ledger, reader, ThreadPoolExecutor(5) as pool:
        running = [pool.submit(lambda: [seen.append(e.position) for e in watch]),
                   *(pool.submit(payer) for _ in range(4))]
        try:
            progress("at first")
            bench.kill("ville")
            progress("without the only node of the profile")
            bench.start("ville")
            bench.wait_well(PATIENCE_S)
            paused = bench.lab.pid(reader._nodes.first.name)
            os.kill(paused, signal.SIGSTOP)
            try:
                progress("while the watch's node is paused")
            finally:
                os.kill(paused, signal.SIGCONT)
            stop.set()
            for payer_ in running[1:]:
                payer_.result()
            deadline = time.monotonic() + PATIENCE_S
            while len(seen) < len(paid) and time.monotonic() < deadline:
                time.sleep(0.02)
        finally:
            stop.set()
            watch.close()
        running[0].result()
        check(seen == sorted(paid) and ledger.balance(SHOP, "wallet", GRID).value == len(paid) - 2,
              f"{len(paid)} payments: each is recorded once, and seen once")


def no_quorum(bench):
    with opened(bench) as ledger:
        request = pay(ledger, "last")
        for name in bench.nodes[1:]:
            bench.kill(name)
        with raises(c.NoQuorum, "same request again"):
            request.send(timeout=0.5)
        equal(ledger.balance(SHOP, "wallet", "mill", local=True), c.Amount("12.50 EUR"),
              "local reads need no quorum")
        officer_without_its_node(bench)
        with ledger.watch(from_position=2**40) as watch, ThreadPoolExecutor(1) as pool:
            link = ledger._nodes.link(ledger._nodes.known[0], time.monotonic() + PATIENCE_S)
            waiting, deadline = pool.submit(list, watch), time.monotonic() + PATIENCE_S
            while not link.closed and time.monotonic() < deadline:
                time.sleep(0.02)
            watch.close()
        check(link.closed and waiting.result() == [], f"a watch leaves a node: {link.closed}")
        bench.start(bench.nodes[1])
        request.send()
        equal(ledger.balance(SHOP, "wallet", "last"), c.Amount("1 EUR"), "then it enters, once")
    with raises(c.ConcordatError, "closed"):
        ledger.status()


def paused(bench, ledger):
    recorded = pay(ledger, "early")
    recorded.send()
    equal(ledger.schema(SHOP).contract.paused_since_s, 0, "a contract runs")
    bench.run("contract", "pause", SHOP)
    request = pay(ledger, "patient")
    for attempt in request.simulate, request.send:
        with raises(c.Paused, "is paused"):
            attempt()
    check(recorded.send().duplicate, "a recorded request keeps its answer in a pause")
    check(ledger.schema(SHOP).contract.paused_since_s > 0, "the schema shows the pause at once")
    bench.run("contract", "resume", SHOP, "--grace", "1h")
    check(ledger.schema(SHOP).contract.grace_end_s > 0, "and the grace period")
    check(request.send().accepted, "the same request is accepted after the resume")


def main(bench, _args):
    """The Python library against three nodes."""
    global c
    sys.path.insert(0, python_package.wheel(bench.build))
    import concordat as c
    bench.up(3, options=["--head-interval-ms", "100"])
    bench.run("contract", "deploy", os.path.join(HERE, "python_library.rules"))
    with opened(bench) as ledger:
        requests(bench, ledger)
        signers(bench, ledger)
        dates_and_rows(ledger)
        watches(bench, ledger, statements(ledger))
        persons(bench, ledger)
        as_people_write(ledger)
        letters_by_post()
        officers(bench, ledger)
        next_version(bench, ledger)
        paused(bench, ledger)
    trust(bench)
    c.link.SILENCE_S, c.link.HEALTH_S = 0.5, 1.5  # less waiting; a false alarm is one more attempt
    faults(bench)
    no_quorum(bench)


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
