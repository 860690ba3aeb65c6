"""The suites: each yields figures, and raises Trouble when the ledger does not hold what it must."""
import argparse
import glob
import json
import os
import socket
import statistics
import subprocess
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import harness
from facts import ROOT, Trouble
from measure import CONTRACT, Cost, Load, check_accounts, check_state, cost_figures, disk_bytes
from measure import level

TIMES = ("p50", "p90", "p99", "p999", "max", "mean")
FILLED = "filled"  # prefix of the accounts that a ledger is filled with
CONNECTIONS_MAX = 64  # that a node takes with one certificate: more clients share them
RESIDENT = "resident"  # prefix of the accounts that sign their own payments
PAYMENTS, PAYMENTS_SOURCE = "payments.bench", os.path.join(ROOT, "bench", "payments.rules")
LISTED = "listed"  # prefix of the accounts of the lists of transfers
LISTS = "transfer.lists"
LISTS_SOURCE = os.path.join(ROOT, "docs", "examples", "transfer-lists.rules")
LIST_TRANSFERS = 1000  # in one event, as in one statement of bench/peers/pg
CHECKED = "counts, balances, equal digests, trial balance zero"


def deploy_once(bench: harness.Bench, name: str, source: str) -> None:
    if name not in [c["name"] for c in bench.lines("contract", "list")]:
        bench.run("contract", "deploy", source)


def deploy_transfers(bench):
    deploy_once(bench, CONTRACT, os.path.join(ROOT, "contracts", "transfer.rules"))


# ---- transfers ----

class Transfers:
    """Runs loads of transfers and checks each. With a prefix, a load goes on with the accounts of
    the last one that had it."""

    cents = {}  # what accounts must hold, by prefix: of all suites, which share a lab
    opened: dict[str, int] = {}  # how many accounts exist, by prefix

    def __init__(self, bench, args):
        self.bench, self.args, self.runs = bench, args, 0
        deploy_transfers(bench)
        self.load = Load(bench, args)

    def prefix(self):
        self.runs += 1
        return f"r{self.runs}.{int(time.time()) % 100000}"

    def held(self, prefix, cents):
        """What accounts must hold after a load that says what it did to them."""
        known = self.cents.setdefault(prefix, {})
        for account, change in cents.items():
            known[account] = known.get(account, 0) + change
        return known

    def run(self, name, during=None, everywhere=False, prefix=None, **options):
        """One figure."""
        prefix = prefix or self.prefix()
        options = {"clients": 1, "accounts": self.args.accounts, **options}
        size_before = check_state(self.bench)
        command = self.load.command(prefix, everywhere=everywhere, **options)
        result, before, after = self.load.run(command, during)
        size_after = check_state(self.bench)
        if None not in (size_before, size_after) and \
                size_after - size_before != result["all_events"]:
            raise Trouble(f"{size_after - size_before} records instead of {result['all_events']}")
        cents = self.held(prefix, result["cents"])
        check_accounts(self.bench, cents, {RESIDENT: PAYMENTS, LISTED: LISTS}.get(prefix, CONTRACT))
        transfers = result["events"] * options.get("list", 1)
        figure = {"figure": name, "clients": options["clients"],
                  "in_flight": options.get("in_flight", 1),
                  "events_a_request": result["events_a_request"],
                  "accounts": options["accounts"], "keys": options.get("keys", 1),
                  "records_before": size_before, "filled": getattr(self.bench, "filled", 0),
                  "rate_per_s": round(transfers / (result["measured_ns"] / 1e9), 1)}
        if "list" in options:  # then all figures "per record" are per transfer
            figure.update(unit="transfers/s", what=f"{options['list']} an event")
        for key in TIMES:
            figure[key + "_ms"] = round(result[key + "_ns"] / 1e6, 3)
        if before is not None and after is not None:
            figure.update(cost_figures(before, after, transfers))
        figure.update(records=result["events"], resent=result["resent"],
                      gap_ms=round(result["gap_ns"] / 1e6, 1),
                      client_make_us=round(result["make_ns"] / 1e3, 1),
                      client_cpu_s_per_1000_records=round(
                          result["client_cpu_ns"] / 1e6 / max(1, transfers), 5),
                      checked=CHECKED)
        figure["prefix"], figure["cents"] = prefix, cents
        return figure

    def open(self, **ledger: object) -> dict:
        """Opens the accounts of these options, unless --fresh, and returns the options."""
        prefix, accounts = str(ledger["prefix"]), int(str(ledger["accounts"]))
        if not self.args.fresh and self.opened.get(prefix, 0) < accounts:
            events = 1 if "list" in ledger else 1000
            self.run("opening", open=True, events=events, in_flight=4, warmup=0, seconds=3600,
                     **ledger)
            self.opened[prefix] = accounts
        return ledger

    def residents(self, accounts: int) -> dict:
        """The options for transfers that their debtors sign, or the office if --keys is 1."""
        keys = self.args.keys
        if keys == 1:
            return {"prefix": FILLED, "accounts": accounts}
        options = {"prefix": RESIDENT, "keys": keys, "contract": PAYMENTS_SOURCE,
                   "accounts": max(keys, accounts)}
        if RESIDENT not in self.cents:
            self.register(self.load.command(list_keys=True, **options))
            self.cents[RESIDENT] = {}
        return options

    def singles(self, name: str, **options: object) -> dict:
        """A figure of one transfer a request."""
        return self.run(name, **self.open(**self.residents(self.args.accounts)), **options)

    def register(self, list_keys: list[str]) -> None:
        bench = self.bench
        self.args.progress(f"registering {self.args.keys} keys")
        bench.run("contract", "deploy", PAYMENTS_SOURCE)

        def add(line: str) -> None:
            party, key = line.split()
            bench.run("party", "add", party, "--key", key, "--as", f"{bench.nodes[0]}.officer")

        with ThreadPoolExecutor(8) as pool:
            list(pool.map(add, subprocess.check_output(list_keys, text=True).splitlines()))

    def is_filled(self) -> bool:
        if self.args.fill is not None:
            return check_state(self.bench) >= self.args.fill
        return all(glob.glob(self.bench.lab.path(name, "data", "checkpoints", "0*", "manifest"))
                   for name in self.bench.nodes)

    def past_first_snapshot(self) -> "Transfers":
        """A new ledger is faster than one in use: it has taken no snapshot and merged no tables.
        Many parties sign, so that every table of the request index covers every party's ids."""
        while not self.args.fresh and not self.is_filled():
            figure = self.run("filling", events=100, in_flight=32, warmup=0,
                              seconds=2 if self.args.fill else 10,
                              **self.residents(self.args.batch_accounts))
            self.bench.filled = check_state(self.bench)
            self.args.progress(f"{self.bench.filled} records, {figure['rate_per_s']:.0f}/s")
        return self


def suite_one(bench, args):
    yield Transfers(bench, args).past_first_snapshot().singles("one")


def suite_many(bench, args):
    transfers = Transfers(bench, args).past_first_snapshot()
    for clients in args.client_counts:
        sharing = -(-clients // CONNECTIONS_MAX)
        yield transfers.singles("many", clients=clients // sharing, in_flight=sharing)


def suite_batch(bench, args):
    """Requests of many transfers; then the best shape of them at 70 % of its rate, for the tail."""
    transfers, best = Transfers(bench, args).past_first_snapshot(), None
    ledger = transfers.open(prefix=FILLED, accounts=args.batch_accounts)
    for events in args.event_counts:
        for in_flight in args.in_flights:
            figure = transfers.run("batch", events=events, in_flight=in_flight, **ledger)
            best = figure if best is None or figure["rate_per_s"] > best["rate_per_s"] else best
            yield figure
    yield steady(transfers, args.pace or best, args.seconds, **ledger)


def suite_lists(bench: harness.Bench, args: argparse.Namespace) -> Iterator[dict]:
    """Requests of one event, which has a list of transfers."""
    transfers = Transfers(bench, args).past_first_snapshot()
    deploy_once(bench, LISTS, LISTS_SOURCE)
    ledger = transfers.open(prefix=LISTED, accounts=args.batch_accounts, contract=LISTS_SOURCE,
                            list=LIST_TRANSFERS)
    for in_flight in args.in_flights:
        yield transfers.run("lists", in_flight=in_flight, **ledger)


def steady(transfers, best, seconds, **options):
    """70 % of the rate of another figure, for the slowest answers."""
    events = best["events_a_request"]
    rate = max(1, int(0.7 * best["rate_per_s"] / events))
    figure = transfers.run("batch at 70 %", events=events, in_flight=max(8, best["in_flight"]),
                           rate=rate, seconds=seconds, **options)
    figure["wanted_per_s"] = rate * events
    return figure


def suite_steady(bench, args):
    """Ten minutes at 70 % of what a ledger with many records and accounts takes."""
    transfers = Transfers(bench, args)
    fill(transfers, args.records, args.restart_accounts)
    known = {"prefix": FILLED, "accounts": args.restart_accounts}
    best = transfers.run("batch", events=1000, in_flight=4, **known)
    yield best
    yield steady(transfers, args.pace or best, args.steady_seconds, **known)


# ---- readings, rules ----

def disk_mb_at_rest(bench):
    """Of each node, once all that it had in memory is on its disk: it ends, and starts again."""
    for name in bench.nodes:
        bench.kill(name, 15)
    sizes = [round(size / 1e6, 1) for size in disk_bytes(bench)]
    for name in bench.nodes:
        bench.start(name)
    bench.wait_well(120)
    return sizes


def suite_rules(bench, args):
    del bench
    done = subprocess.run([os.path.join(args.build, "bench", "rules"), "--json", args.texts],
                          capture_output=True, text=True)
    if done.returncode != 0:
        raise Trouble(f"bench/rules: {done.stderr}")
    for line in done.stdout.splitlines():
        yield json.loads(line)


# ---- reads, watch ----

def suite_reads(bench, args):
    """Balances of accounts that hold something, through a quorum and from one node alone."""
    transfers = Transfers(bench, args).past_first_snapshot()
    filled = transfers.run("filling", events=100, in_flight=4, seconds=2, warmup=0,
                           **transfers.open(prefix=FILLED, accounts=args.accounts))
    local = {"local": True}
    for name, clients, in_flight, where in (("reads", 1, 1, {}), ("reads", 64, 1, {}),
                                            ("reads, local", 64, 1, local),
                                            ("reads, local", 8, 32, local)):
        size = check_state(bench)
        command = transfers.load.command(filled["prefix"], clients=clients, in_flight=in_flight,
                                         reads=True, accounts=args.accounts, **where)
        result, before, after = transfers.load.run(command)
        for account, cents in result["cents"].items():
            if cents not in (0, filled["cents"][account]):
                raise Trouble(f"account {account} was told as {cents}")
        if check_state(bench) != size:
            raise Trouble("reading has written records")
        figure = {"figure": name, "clients": clients, "in_flight": in_flight, "unit": "reads/s",
                  "rate_per_s": round(result["events"] / (result["measured_ns"] / 1e9), 1)}
        for key in TIMES:
            figure[key + "_ms"] = round(result[key + "_ns"] / 1e6, 3)
        figure.update(cost_figures(before, after, result["events"]))
        figure["checked"] = "each account with one balance, that of the load"
        yield figure


def suite_watch(bench, args):
    """How fast records are given out that are there, and how far behind a watcher is that waits."""
    transfers = Transfers(bench, args)
    transfers.run("filling", events=1000, in_flight=4, seconds=args.seconds)
    size = check_state(bench)
    for streams in (1, 4):
        command = transfers.load.command("watch", watch=size, clients=streams)
        result, before, after = transfers.load.run(command)
        if result["records"] != size * streams:
            raise Trouble(f"{result['records']} records were watched instead of {size * streams}")
        figure = {"figure": "watch", "clients": streams, "unit": "records/s",
                  "rate_per_s": round(result["records"] / (result["measured_ns"] / 1e9), 1),
                  "bytes_a_record": result["bytes"] // result["records"]}
        figure.update(cost_figures(before, after, result["records"]))
        figure["checked"] = "every position once, in order"
        yield figure
    count = 100 * args.seconds  # of 200 a second that are sent: reached on a slow machine, too
    watcher = subprocess.Popen(transfers.load.command("watch", watch=count, watch_from=size),
                               stdout=subprocess.PIPE, text=True)
    transfers.run("filling", events=1, in_flight=16, rate=200)
    output = watcher.communicate(timeout=120)[0]
    if watcher.returncode != 0:
        raise Trouble("the watcher failed")
    result = json.loads(output.splitlines()[-1])
    yield {"figure": "watch, live", "clients": 1, "unit": "records/s",
           "rate_per_s": round(result["records"] / (result["measured_ns"] / 1e9), 1),
           **{f"{key}_ms": round(result[f"behind_{key}_ns"] / 1e6, 3)
              for key in ("p50", "p99", "max")},
           "checked": "every position once, in order"}


# ---- restart, failover ----

def fill(transfers, records, accounts):
    """Transfers among so many accounts, the same each time, until the ledger has the records."""
    bench, args = transfers.bench, transfers.args
    while check_state(bench) < records:
        left = records - check_state(bench)
        seconds = max(2, min(args.fill_seconds, left // 20000))
        figure = transfers.run("filling", events=4000, in_flight=4, seconds=seconds, warmup=0,
                               accounts=accounts, prefix=FILLED)
        args.progress(f"{check_state(bench)} of {records} records, {figure['rate_per_s']:.0f}/s")
    return check_state(bench)


def wait_listening(bench, name, seconds=120):
    nodes = json.loads(open(bench.lab.profile, encoding="utf-8").read())["nodes"]
    host, _, port = next(n["address"] for n in nodes if n["name"] == name).rpartition(":")
    deadline = time.time() + seconds
    while time.time() < deadline:
        try:
            with socket.create_connection((host, int(port)), timeout=1):
                return
        except OSError:
            time.sleep(0.01)
    raise Trouble(f"{name} does not listen after {seconds} s")


def restarts(bench, name, number):
    """One node ends by a signal and starts again."""
    bench.kill(name, number)
    bench.leader()
    began = time.time()
    bench.start(name)
    wait_listening(bench, name)
    while bench.status(name)[1] is None:
        time.sleep(0.01)
    answers = time.time() - began
    level(bench)
    return {"answers_s": round(answers, 2), "level_s": round(time.time() - began, 2)}


def suite_restart(bench, args):
    transfers = Transfers(bench, args)
    size = fill(transfers, args.records, args.restart_accounts)
    names = bench.nodes
    follower = [n for n in names if n != bench.leader()][0]
    for what, number in (("SIGTERM", 15), ("SIGKILL", 9)):
        size = fill(transfers, size + 1, args.restart_accounts)  # else nothing is to be applied again
        yield {"figure": f"restart, {what}", "records": size, **restarts(bench, follower, number),
               "rss_peak_mb": Cost(bench).peak, "checked": "equal digests afterwards"}
    size = fill(transfers, size + 1, args.restart_accounts)
    for name in names:
        bench.kill(name, 9)
    began = time.time()
    for name in names:
        bench.start(name)
    bench.leader(120)
    bench.run("account", "show", f"{CONTRACT}/wallet[nobody]")
    served = time.time() - began
    check_state(bench)
    yield {"figure": "restart, all, SIGKILL", "records": size, "answers_s": round(served, 2),
           "level_s": round(time.time() - began, 2), "rss_peak_mb": Cost(bench).peak,
           "checked": "a read through a quorum; equal digests, trial balance zero"}


def suite_failover(bench, args):
    """The leader is killed while batches run: the longest time without an answer."""
    transfers, gaps = Transfers(bench, args), []
    for _ in range(args.kills):
        leader = bench.leader()

        def end_leader(name=leader):
            time.sleep(1)
            bench.kill(name, 9)

        prefix = transfers.prefix()
        command = transfers.load.command(prefix, first=leader, everywhere=True, clients=1,
                                         events=100, in_flight=4, seconds=6, warmup=1,
                                         accounts=args.accounts)
        result, _, _ = transfers.load.run(command, end_leader)
        bench.start(leader)
        bench.wait_well(120)
        check_state(bench)
        check_accounts(bench, result["cents"])
        gaps.append(result["gap_ns"] / 1e6)
        args.progress(f"{leader} killed: {gaps[-1]:.0f} ms without an answer")
    yield {"figure": "failover", "kills": len(gaps), "election_timeout_ms": args.election_ms,
           "p50_ms": round(statistics.median(gaps), 1), "max_ms": round(max(gaps), 1),
           "gaps_ms": [round(g, 1) for g in gaps],
           "checked": "nothing acknowledged is lost or doubled: balances, equal digests"}


# ---- growth ----

def suite_growth(bench, args):
    """The same figures at each million of records."""
    transfers = Transfers(bench, args)
    for millions in range(1, args.millions + 1):
        size = fill(transfers, millions * 1000000, args.growth_accounts)
        for name, options in (("one", {}), ("many", {"clients": 64}),
                              ("batch", {"events": 1000, "in_flight": 4})):
            ledger = {"prefix": FILLED, "accounts": args.growth_accounts} if name == "batch" \
                else transfers.residents(args.growth_accounts)
            figure = transfers.run(f"growth, {name}", **ledger, **options)
            figure["size"] = size
            figure["disk_bytes_per_record"] = [d // size for d in disk_bytes(bench)]
            yield figure


SUITES = {"one": suite_one, "many": suite_many, "batch": suite_batch, "lists": suite_lists,
          "rules": suite_rules, "reads": suite_reads, "watch": suite_watch,
          "restart": suite_restart, "steady": suite_steady, "failover": suite_failover,
          "growth": suite_growth}
