"""The SQL mirror, run by a plain client, ends equal to the ledger in SQLite and in PostgreSQL while
it and the nodes are killed at random; and across an upgrade, an erasure and a recovery. A partial
mirror also follows deletions that are hidden from it."""
import contextlib
import glob
import json
import os
import random
import sqlite3
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import date, timedelta
from decimal import Decimal
from pathlib import Path
from unittest import mock

import psycopg

import epochs
import harness
import python_package
from harness import check, equal, wait_for
from postgres_server import postgresql

HERE = os.path.dirname(os.path.abspath(__file__))
CONTRACT, DESK, MEMBER = "tool.library", "pmo.roquefort", "supplier.surplus"
PEOPLE = ["ada", "bo", MEMBER]
TOOLS = ["saw", "Saw", "007", "", "'); drop table concordat_records; --", '%s ? "é" \\', "a\0",
         "a\uffff0"]
DAYS = ["2021-01-01", "2024-01-01"]  # of versions 1 and 2
SECRET = "crutches after surgery"


class Copy:
    """One database, and the command that fills it."""

    def __init__(self, target, profile):
        self.target, self.process = target, None
        self.server = "://" in target and psycopg.connect(target, autocommit=True,
                                                          prepare_threshold=None)
        self.name = "PostgreSQL" if self.server else "SQLite"
        self.command = [sys.executable, "-m", "concordat", "mirror", target, "--profile", profile,
                        "--contract", CONTRACT, "--deadline", "120"]

    def run(self, *options, code=0):
        done = subprocess.run([*self.command, *options], capture_output=True, text=True)
        assert done.returncode == code, done
        return done.stdout + done.stderr

    def follow(self):
        self.process = subprocess.Popen([*self.command, "--follow"])

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def reach(self, position):
        def reached():
            assert self.process.poll() is None, f"{self.name}: the mirror has ended"
            return self.select("next_position from concordat_mirror")[0][0] > position
        wait_for(reached, f"{self.name} at {position}", seconds=180)

    def execute(self, statement):
        with (contextlib.nullcontext(self.server) if self.server
              else contextlib.closing(sqlite3.connect(self.target, isolation_level=None))) as db:
            db.execute(statement)

    def select(self, query):
        def plain(value):
            if isinstance(value, str) and self.server:
                return value.replace("\uffff0", "\0").replace("\uffff1", "\uffff")
            return value if value is None or isinstance(value, (int, bytes)) else str(value)
        with (contextlib.nullcontext(self.server) if self.server
              else contextlib.closing(sqlite3.connect(self.target, timeout=120))) as db:
            return [tuple(map(plain, row)) for row in db.execute(f"select {query}")]


def send(ledger, events):
    from concordat import Event, Rejected
    try:
        return ledger.prepare_many([Event(CONTRACT, *event) for event in events]).send().outcomes
    except Rejected as error:
        return error.done.outcomes


def lend(who="ada", tool="saw", fee="1 EUR", n=1, due=DAYS[0], **more):
    return "lend", {"who": who, "tool": tool, "fee": fee, "n": n, "due": due, **more}


def random_event(draw):
    key = {"who": draw.choice(PEOPLE), "tool": draw.choice(TOOLS), "due": draw.choice(DAYS)}
    n = draw.choice((0, *draw.sample(range(2**63 - 1), 5)))
    loan = lend(**key, fee=f"{Decimal(draw.randrange(10**5)) / 100} EUR", n=n,
                note=draw.choice((None, *TOOLS)))
    return draw.choice((loan, loan, loan, ("renew", {**key, "n": n}), ("back", key)))


def compare(ledger, copies, size, when):
    """With the ledger's rows and statements, which do not come from a watch."""
    orders = {(r["who"], r["select"], str(r["fee"].value), r["fee"].count, r["xmin"], r.get("note"),
               r.get("shelf")) for r in ledger.rows(CONTRACT, "order")}
    accounts = [("till", {}), ("credit", {"who": "ada", "year": 2026}),
                *(("deposit", {"who": who}) for who in PEOPLE)]
    postings = sorted((p.position, family, json.dumps(keys, separators=(",", ":")),
                       str(p.amount.value)) for family, keys in accounts
                      for p in ledger.statement(CONTRACT, family, *keys.values()))
    [total] = ledger.rows(CONTRACT, "total")
    for copy in copies:
        rows = copy.select('who, "select", fee, fee_quanta, xmin_2, note, shelf '
                           "from tool_library_order")
        assert set(rows) == orders and len(rows) == len(orders), set(rows) ^ orders
        assert copy.select("loans from tool_library_total") == [(total["loans"],)]
        [(till,)] = copy.select("sum(quanta) from concordat_postings where family = 'till'")
        assert int(till) == ledger.balance(CONTRACT, "till").count
        assert copy.select("count(*) from concordat_records") == [(size,)]
        equal(sorted(copy.select("position, family, keys, amount from concordat_postings")),
              postings, f"{copy.name} {when}: {len(rows)} rows and {len(postings)} postings")


def types(ledger, copies, draw):
    title, parts = draw.randbytes(2000).hex(), [{"no": 2**63 - 1, "label": "é\0"}]
    stamps = [f"2026-07-01T10:00:00.00000000{n}Z" for n in range(2)]
    sent = send(ledger, [lend(tool="crane", fee="90071992547409.93 EUR"), *(
        ("repair", {"who": "ada", "stamp": stamp, "tag": b"\0\xff", "span": "-1ns", "parts": parts,
                    "title": title}) for stamp in stamps)])
    for copy in copies:
        assert json.loads(copy.run("--json"))["next_position"] == sent[-1].position + 1
        rows = copy.select("* from tool_library_order_2 order by stamp")
        assert [row[:-1] for row in rows] == [
            (stamp, "2026-07-01", b"\0\xff", True, -1, '[{"no":9223372036854775807,'
             '"label":"é\\u0000"}]', "1.25", 5, 7) for stamp in stamps], rows
        assert copy.select("title from tool_library_manual") == [(title,)]
        equal(copy.select("name, fields from concordat_emits"),
              [("repaired", '{"who":"ada"}')] * 2, f"{copy.name}: every type arrives exactly")
    equal(os.stat(copies[0].target).st_mode & 0o077, 0, "the SQLite file is private")
    return len(sent)


def whole_requests(ledger, copies):
    """The database refuses the last record of a request that spans several replies."""
    sent = send(ledger, [lend()] * 300)
    for copy in copies:
        copy.execute("alter table concordat_mirror drop column last_contact")  # as in release 0.3
        copy.execute(f"insert into concordat_records (position) values ({sent[-1].position})")
        copy.run(code=1)
        copy.execute(f"delete from concordat_records where position = {sent[-1].position}")
        query = f"count(*) from concordat_records where position >= {sent[0].position}"
        check(copy.select(query) == [(0,)], f"{copy.name} holds no part of a request")
        copy.run()
        check(copy.select(query) == [(len(sent),)], "and then all of it")
    return len(sent)


def idle_contact(copies):
    query = "last_contact, next_position from concordat_mirror"
    for copy, [before] in [(copy, copy.select(query)) for copy in copies]:
        wait_for(lambda: copy.select(query)[0][0] > before[0], "a later contact", seconds=180)
        check(copy.select(query)[0][1] == before[1], f"{copy.name} records contact while idle")


def undeclared_event(bench):
    """Another party's request for an event that does not exist must not stop a complete mirror."""
    from concordat import KeyFile, Ledger, request, wire
    with Ledger(bench.role(MEMBER), timeout=120) as ledger:
        body = wire.Body(ledger_id=ledger.status().ledger_id, on_behalf=MEMBER,
                         events=[{"contract": CONTRACT, "action": "lned"}])
        envelope = request.seal(body, [KeyFile(MEMBER, f"parties/{MEMBER}.key")])
        assert ledger.call("Ledger/Submit", {"envelope": envelope}).outcomes[0].clause == "0.1"


def upgrade(bench):
    text = Path(HERE, "mirror.rules").read_text("utf-8")
    for old, new in (("1 effective 2020-01-01", "2 effective 2023-01-01 replaces 1"),
                     ("string(60) }", "string(60), shelf?: int }\ntable unused { n: int }"),
                     ("xmin: n }", "xmin: n, shelf: n }")):
        text = text.replace(old, new)
    Path("second.rules").write_text(text, "utf-8")
    bench.run("contract", "deploy", "second.rules")


def crashes(bench, ledger, copies, draw, rounds):
    def crash(copy, position, delay):
        copy.reach(position)
        time.sleep(delay)
        copy.kill()
        copy.follow()
    size = 0
    for copy in copies:
        copy.follow()
    for round_ in range(rounds):
        if round_ == rounds // 2:
            upgrade(bench)
        # The first node is the one that a new mirror reads from.
        victim = draw.choice(bench.nodes) if round_ % 2 else bench.nodes[0]
        sent = [outcome for _ in range(4)
                for outcome in send(ledger, [random_event(draw) for _ in range(100)])]
        size += len(sent)
        with ThreadPoolExecutor() as pool:
            crashed = [pool.submit(crash, copy, draw.choice(sent).position, draw.random() / 50)
                       for copy in copies]
            bench.kill(victim)
            for future in crashed:
                future.result()
        bench.start(victim)
    sent = send(ledger, [lend(tool="kept", due=DAYS[1]), lend(tool="kept", n=2),
                         lend(tool="lost", due=DAYS[1]),
                         ("renew", {"who": "ada", "tool": "lost", "n": 2, "due": DAYS[0]})])
    for copy in copies:
        copy.reach(sent[-1].position)
        assert copy.select("* from tool_library_unused") == []
    return size + len(sent)


def erasure(bench, ledger, copies):
    def stored():
        return any(SECRET.encode() in Path(name).read_bytes() for name in glob.glob("ledger.db*"))
    first, last = (one.position for one in send(ledger, [lend(due=DAYS[1], memo=SECRET)] * 2))
    query = f"party, args, erased from concordat_records where position >= {first}"
    for copy in copies:
        copy.reach(last)
        assert [(party, json.loads(args)["memo"]) for party, args, _ in copy.select(query)] \
            == [(DESK, SECRET)] * 2
    assert stored()
    bench.run("erasure", "new", "request", str(last))
    for copy in copies:
        copy.reach(last + 1)
        equal(copy.select(query), [(None, None, True)] * 2, f"{copy.name} follows an erasure")
    wait_for(stored, "the erased text leaves the SQLite files", lambda found: not found, 180)
    entry = next(ledger.watch(from_position=first))
    check(entry.erased and entry.effects and not (entry.party or entry.request_id or entry.args),
          "and a watch no longer has the request")
    return 2


def takeover(ledger, copies):
    from concordat.mirror import Mirror
    for copy in copies:
        Mirror(ledger, copy.target, CONTRACT).run()
    send(ledger, [lend()])
    equal([copy.process.wait(180) for copy in copies], [1, 1], "a second mirror ends the first")
    return 1


def partial_view(bench, complete):
    intruder, own = (Copy(target, bench.role(MEMBER)) for target in (complete.target, "own.db"))
    check("--partial" in own.run(code=1), "a profile that reads only a part is refused")
    check("--partial" in intruder.run("--rebuild", code=1) and "--partial" in intruder.run(code=1)
          and complete.select("state from concordat_mirror") == [("denied",)]
          and "partial = False" in intruder.run("--partial", code=1),
          "and cannot continue or replace a complete mirror")
    check("partial view" in own.run("--partial")
          and own.select("distinct who from partial_tool_library_order") == [(MEMBER,)]
          and own.select("action from partial_concordat_records where party is not null or "
                         "args is not null") == [("lned",)]
          and not own.select("name from sqlite_master where name like 'tool%'"),
          "with --partial it gets its own rows, under other table names")


class Cases:
    """A contract of mirror_cases.rules, and the member's partial mirror of it."""

    def __init__(self, desk, member, copy, contract):
        self.desk, self.member, self.copy, self.contract = desk, member, copy, contract
        self.table = f"partial_{contract.replace('.', '_')}_dossier"

    def send(self, event, *ids, **args):
        from concordat import Event
        events = [Event(self.contract, event, {"id": id_, "due": DAYS[0], **args}) for id_ in ids]
        return self.desk.prepare_many(events).send().outcomes[-1].position

    def mirror(self):
        from concordat.mirror import Mirror
        return Mirror(self.member, self.copy.target, self.contract, partial=True)

    def ids(self):
        return sorted(id_ for id_, in self.copy.select(f"id from {self.table}"))


@contextlib.contextmanager
def listings(then=lambda: None):
    """Counts them, and calls `then` after each, inside its transaction."""
    from concordat.mirror_writer import Writer
    relist = Writer.relist
    with mock.patch.object(Writer, "relist", autospec=True,
                           side_effect=lambda *args: (relist(*args), then())) as spy:
        yield spy


def hidden_deletions(cases):
    copy, query = cases.copy, f"id, _position from {cases.table} where id <> 'forgotten-case'"
    cases.send("file", *TOOLS, "forgotten-case", who=MEMBER)
    cases.mirror().run()
    kept = set(copy.select(query))
    copy.execute("drop table concordat_listings")  # as in release 0.4
    copy.execute("alter table concordat_mirror drop column purge_due")
    cases.send("forget_dossier", "forgotten-case")
    with listings(sys.exit), contextlib.suppress(SystemExit):  # nothing cleans up
        cases.mirror().run()
    check("forgotten-case" in cases.ids(), f"{copy.name}: an interrupted listing changes nothing")
    cases.mirror().run()
    equal(cases.ids(), sorted(TOOLS), "the next run drops the row whose deletion was hidden")
    equal(set(copy.select(query)), kept, "and touches no other, whatever its key")

    cases.send("forget_dossier", "saw")
    with listings(lambda: cases.send("file", "saw", "late", who=MEMBER)):
        position = cases.mirror().run()
    equal(cases.ids(), sorted([*TOOLS, "late"]), "rows that are written during a listing stay")
    equal(copy.select("max(position) + 1 from partial_concordat_records"), [(position,)],
          "and their records commit with it")
    cases.send("file", "another's", who="ada")
    with listings() as spy:
        cases.mirror().run()
    equal(spy.call_count, 0, "without a deletion, nothing is listed")
    cases.send("forget_dossier", "late", "another's")


def long_sweep(cases):
    from concordat import mirror_listings
    debounce, due = mirror_listings.Debounce(), mirror_listings.Due
    equal([second for second in range(0, 3601, 20)
           if debounce.is_over({"contract": due(second, False)}, second)], [3600],
          "a sweep that never pauses causes one listing an hour")
    mirror = cases.mirror()
    with (listings() as spy, mock.patch("concordat.mirror.HEARTBEAT_S", 0.02),
          mock.patch.object(mirror_listings, "QUIET_S", 600), ThreadPoolExecutor() as pool):
        following = pool.submit(mirror.run, follow=True)
        try:
            for id_ in TOOLS[1:]:
                last = cases.send("forget_dossier", id_)
                wait_for(lambda: cases.copy.select("next_position from concordat_mirror"),
                         "the mirror follows the sweep", lambda rows: rows[0][0] > last)
            mirror_listings.QUIET_S = 0.1
            wait_for(cases.ids, "the swept rows leave an idle mirror", lambda ids: ids == TOOLS[:1])
            cases.send("file", "after the sweep", who=MEMBER)
            wait_for(cases.ids, "which follows on", lambda ids: len(ids) == 2)
        finally:
            mirror.stop()
        following.result()
    equal(spy.call_count, 1, "the whole sweep causes one listing")


def renewed_grant(bench, cases):
    def grant(days):
        bench.run("proposal", "new", "action", "sight_grant", f"--arg=party={MEMBER}",
                  f"--arg=contract={cases.contract}", "--arg=place=dossier",
                  f"--arg=until={date.today() + timedelta(days)}")
        cases.mirror().run()
        return "ada's" in cases.ids()
    cases.send("file", "ada's", who="ada")
    equal([grant(9), grant(-9), grant(9)], [True, False, True],
          "a row that was dropped while a grant had lapsed comes back with it")


def without_counter(cases):
    """As the contracts of release 0.4."""
    cases.send("file", "old", "older", "new", who=MEMBER)
    cases.desk.submit(cases.contract, "raise_floor", before=DAYS[1])
    cases.mirror().run()
    cases.send("forget_dossier", "older")
    cases.mirror().run()
    equal(cases.ids(), ["new", "old"], "without a counter, deletions after a new floor are found")
    cases.send("forget_dossier", "old")
    for column, days, ids in ("first_s", 100, ["new", "old"]), ("listed_s", 7, ["new"]):
        cases.copy.execute(f"update concordat_listings set {column} = {column} - {days} * 86400")
        cases.mirror().run()
        equal(cases.ids(), ids, f"later ones once a week: {column} is {days} days ago")


def retention(bench, ledger, server):
    from concordat import Ledger
    for suffix in "rules", "access":
        text = Path(HERE, f"mirror_cases.{suffix}").read_text("utf-8")
        Path(f"uncounted.{suffix}").write_text(
            text.replace("tool.cases", "tool.older").replace("retention_count", "other"), "utf-8")
    for source in os.path.join(HERE, "mirror_cases.rules"), "uncounted.rules":
        bench.run("contract", "deploy", source)
    server.execute("create schema cases")
    profile = bench.role(MEMBER)
    url = server.target + ("&" if "?" in server.target else "?") + "options=-csearch_path%3Dcases"
    with Ledger(profile, timeout=120) as member:
        both = [Cases(ledger, member, Copy(target, profile), "tool.cases")
                for target in (url, "cases.db")]
        for cases in both:
            hidden_deletions(cases)
        check(not any(b"forgotten-case" in Path(name).read_bytes()
                      for name in glob.glob("cases.db*")), "the row has left the SQLite files")
        long_sweep(both[0])
        without_counter(Cases(ledger, member, Copy("older.db", profile), "tool.older"))
        renewed_grant(bench, both[1])


def recovery(bench, ledger, copies):
    bench.wait_level()
    bench.run("backup", "new", "backup", "--config", bench.lab.path(bench.nodes[0], "node.yaml"))
    send(ledger, [lend(tool="lost in the recovery")])
    for copy in copies:
        copy.run()
    epochs.burn(bench, "burnt")
    epoch = epochs.Epoch(bench, 2, os.path.abspath("backup"))
    epoch.propose()
    epoch.run()
    for copy in copies:
        check("--rebuild" in copy.run("--follow", code=1)
              and copy.select("state from concordat_mirror") == [("replaced",)],
              f"{copy.name} notices a recovery")
        copy.run("--rebuild")


def pause(bench, ledger, copies):
    bench.run("contract", "pause", CONTRACT)
    bench.run("timer", "cancel", CONTRACT, "--all")
    bench.run("contract", "resume", CONTRACT, "--grace", "1h")
    sent = send(ledger, [lend(tool="after the pause")])
    for copy in copies:
        copy.run()
    return len(sent)


def main(bench, args):
    bench.build = os.path.abspath(bench.build)
    site = os.environ["PYTHONPATH"] = python_package.installed(bench.build)
    sys.path.insert(0, site)
    from concordat import Ledger
    harness.note(f"--seed {args.seed}")
    draw = random.Random(args.seed)
    bench.up(3)
    bench.run("contract", "deploy", os.path.join(HERE, "mirror.rules"))
    os.chdir(bench.lab.folder)
    profile = bench.role(DESK)
    with contextlib.ExitStack() as stack:
        ledger = stack.enter_context(Ledger(profile, as_=DESK, timeout=120))
        copies = [Copy("ledger.db", profile), Copy(stack.enter_context(postgresql()), profile)]
        for copy in copies:
            stack.callback(copy.kill)
        undeclared_event(bench)
        size = types(ledger, copies, draw) + whole_requests(ledger, copies)
        size += crashes(bench, ledger, copies, draw, args.rounds)
        compare(ledger, copies, size, "after the crashes")
        idle_contact(copies)
        size += erasure(bench, ledger, copies) + takeover(ledger, copies)
        partial_view(bench, copies[0])
        retention(bench, ledger, copies[1])
        recovery(bench, ledger, copies)
        compare(ledger, copies, size, "after a rebuild")
        size += pause(bench, ledger, copies)
        compare(ledger, copies, size, "after a pause")


if __name__ == "__main__":
    harness.main(main, seed=1, rounds=4)
