"""What closed books and their notes cost a local read: instructions of one node, all threads,
counted by callgrind, against the same reads with open books. It takes minutes: full tier only."""
import glob
import json
import os
import re
import shutil
import subprocess
import time

import harness
import lab_client
from harness import check
from persons_town import MEALS, PAY, Town

PERSONS, PAGE, RATIO_MAX, IDLE_S = 1000, 200, 1.1, 10
# Nearly as many as are noted one by one. Beside fewer, what a node does once a second is several
# hundredths of the count, or is not, as the second falls.
DIETS = 4000
# Callgrind counts `rep movsb` and `rep stosb` once per byte, so one moved buffer would add 1 %.
NO_REP = ":".join(f"glibc.cpu.x86_rep_{name}_threshold={1 << 30}" for name in ("movsb", "stosb"))


def pages_of(town):
    """The calls that read the whole table of diets."""
    reader = town.certified("social", "social", "client")
    pages = [{"contract": MEALS, "place": "diet", "page_size": PAGE, "local": True}]
    while token := reader.start("Query/Rows", **pages[-1]).next_page_token:
        pages.append({**pages[0], "page_token": token})
    return pages


def reads(town):
    """Name, institution that asks, call, the fields of each call of a round, rounds."""
    wallets = [{"account": {"contract": PAY, "place": f"wallet[p{i}]"}, "local": True}
               for i in range(PERSONS)]
    own = {"account": {"contract": MEALS, "place": "credit[lea]"}, "local": True}
    pages = pages_of(town)
    watch = {"contract": PAY, "from_position": town.events[0].position, "until_now": True}
    return [("balances, first look", "ville", "Query/Balance", wallets, 1),
            ("balances", "ville", "Query/Balance", wallets, 1),
            ("balances of an own party", "ville", "Query/Balance", [own] * PERSONS, 1),
            ("statements, first look", "ville", "Query/Statement", wallets, 1),
            ("statements", "ville", "Query/Statement", wallets, 1),
            ("pages of rows, first look", "social", "Query/Rows", pages, 1),
            ("pages of rows", "social", "Query/Rows", pages, 5),
            ("records, first look", "ville", "Ledger/Watch", [watch], 1),
            ("records", "ville", "Ledger/Watch", [watch], 3)]


class Counter:
    """A node's instructions, without those of heartbeats and other periodic work. These grow with
    the time that the reads take, so a machine that gets busier would add 3 % to a ratio."""

    def __init__(self, bench, node):
        self.bench, self.node, self.at = bench, node, time.monotonic()
        self.dump()
        time.sleep(IDLE_S)
        count, seconds = self.dump()
        self.idle_rate = count / seconds

    def dump(self):
        subprocess.run(["callgrind_control", "--dump", str(self.bench.lab.pid(self.node))],
                       check=True, capture_output=True)
        last = max(glob.glob(os.path.join(self.bench.folder, "count.*")), key=os.path.getmtime)
        before, self.at = self.at, time.monotonic()
        with open(last, encoding="utf-8") as f:
            return int(re.findall(r"^totals: (\d+)", f.read(), re.M)[0]), self.at - before

    def take(self):
        """Since the last time."""
        count, seconds = self.dump()
        return int(count - self.idle_rate * seconds)


def load(town, node):
    """Many balances in flight: the network's part of a read is least, so that of sight is most."""
    path, profile = town.bench.lab.path, town.profile
    options = {"address": town.addresses[node], "origin": profile["origin"], "in-flight": 32,
               "ledger-id": town.ledger_id, "cert": path(profile["cert"]), "party": "pmo.roquefort",
               "key": path(profile["key"]), "ca": path(node, "keys", "ca.crt"),
               "party-key": path(profile["parties"]["pmo.roquefort"]), "warmup": 0,
               "contract": os.path.join(harness.ROOT, "contracts", "transfer.rules")}
    return [os.path.join(town.bench.build, "bench", "concordat-load"),
            *(word for name, value in options.items() for word in ("--" + name, str(value)))]


def under_load(town, node, counter):
    said = subprocess.check_output([*load(town, node), "--seconds", "4", "--reads", "--local"])
    count = next(fact["events"] for fact in map(json.loads, said.splitlines()) if "events" in fact)
    cost = counter.take() // count
    harness.note(f"{count} balances at {cost} instructions")
    return cost


def measure(town, node, calls):
    time.sleep(3)  # after a vote a node reads its certificates again, and signs a head
    counter = Counter(town.bench, node)
    for name, institution, call, each, rounds in calls:
        reader = town.certified(node, institution, "client")
        reader.start("Contracts/List")
        counter.take()
        for fields in each * rounds:
            assert not isinstance(reader.ask(call, **fields), str)
        yield name, counter.take() // (len(each) * rounds)
    # What a node does once only adds to a count.
    yield "balances, 32 in flight", min(under_load(town, node, counter) for _ in range(3))


def main(bench, _args):
    """Closed books against open ones."""
    if not shutil.which("valgrind"):
        raise harness.Skip("valgrind is not installed")
    # Without the short connect timeout: a TLS handshake under callgrind can take seconds.
    lab_client.CHANNEL[:] = [("grpc.use_local_subchannel_pool", 1)]
    bench.up(3, election_ms=5000)
    town = Town(bench)
    node = "social" if bench.leader() != "social" else "energie"
    subprocess.check_output([*load(town, node), "--seconds", "2", "--rate", "2000"])  # its accounts
    town.enter("pmo.roquefort", PAY, "pay", *(
        {"debtor": f"p{i % PERSONS}", "creditor": "lea", "amount": 1 + i} for i in range(1000)))
    for first in range(0, DIETS, PERSONS):
        town.enter("nurse", MEALS, "put_diet", *(
            {"child": f"p{first + i}", "no": 1, "text": "no nuts"} for i in range(PERSONS)))
    town.enter("lea", MEALS, "give", {"creditor": "tom", "amount": 1})
    bench.kill(node, 15)
    # A TLS handshake costs as much as a thousand reads, and meson's MALLOC_PERTURB_ triples each.
    bench.lab.node(node)["within"] = [
        "env", "-u", "MALLOC_PERTURB_", f"GLIBC_TUNABLES={NO_REP}", "valgrind", "--tool=callgrind",
        "--toggle-collect=SSL_do_handshake", "--collect-atstart=yes",
        f"--callgrind-out-file={bench.folder}/count"]
    bench.start(node)
    bench.wait_well(120)
    town.agree("setting_change", name="closed_books", value="false")
    calls = reads(town)
    dict(measure(town, node, calls))  # fills the caches
    before = dict(measure(town, node, calls))
    town.agree("setting_change", name="closed_books", value="true")
    ratios = {}
    for name, count in measure(town, node, calls):
        ratios[name] = count / before[name]
        print(f"{name:28} open {before[name]:9} closed {count:9} ratio {ratios[name]:.3f}")
    worst = max(ratios.values())
    check(worst <= RATIO_MAX, f"reads cost at most {worst:.3f} times as much")


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
