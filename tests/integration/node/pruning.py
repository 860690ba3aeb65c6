"""The first year of a ledger is pruned while one node is away and another is killed. A closed party
is then in no file, nothing pays twice, and readers, backups, joining and recovery still work."""
import contextlib
import json
import os
import pathlib
import re
import shutil
import signal
import sqlite3
import subprocess
import sys
import time

import audit_page
import backups
import epochs
import file_search
import harness
import membership
import python_package
import wall_clock
from harness import check, equal, wait_for
from snapshot_signers import rotate_head_key, signers, stop

MIRROR = """import sys, concordat.mirror
concordat.mirror.Mirror(concordat.Ledger(sys.argv[1]), sys.argv[2], sys.argv[3],
                        partial=sys.argv[4] == "partial_").run(rebuild=sys.argv[5] == "True")"""
WEBHOOK = """import sys, concordat.bridge_webhook
from types import SimpleNamespace as Part
sender = concordat.bridge_webhook.Sender(
    concordat.Ledger(sys.argv[1]), Part(state=sys.argv[2], contract=sys.argv[3]),
    Part(name="hook", events=[], replays=True))
print(next(sender.open()).position)"""
OFFICE, CLUB, MARKED = "pmo.roquefort", "club.town", "zqmarkedperson"
CONTRACT = f"""rules 1
contract {CLUB} version 1 effective 2020-01-01
measure EUR to 0.01
party office = "{OFFICE}"
table member [who: party] {{ note: string(40) }}
table office_only {{ n: int }}
account dues [who: party, year: int]: EUR overdraft 1000.00 EUR
on pay(debtor: party, creditor: party, amount: EUR) signed by office dated day(now, "UTC") {{
  transfer amount from dues[debtor, 1] to dues[creditor, 1]
}}
on admit(who: party, note: string(40)) signed by office dated day(now, "UTC") {{
  set member[who] = {{ note: note }}
}}
on forget(who: party) signed by office dated day(now, "UTC") {{ remove member[who] }}
"""


def holders(folder):
    """Unlike the search after an erasure, this one also decodes keys."""
    found = file_search.holders(folder, MARKED)
    for path in backups.files_of(folder):
        if path.endswith(".sst") and MARKED.encode().hex().upper() in subprocess.run(
                ["sst_dump", f"--file={path}", "--command=scan", "--output_hex"],
                capture_output=True, text=True, check=True).stdout:
            found.append(path)
    return found


class Town:
    def __init__(self, bench):
        self.bench, self.folder = bench, pathlib.Path(bench.folder)
        self.clock = wall_clock.Clock(bench.build, bench.folder)
        self.day, self.library = 0, python_package.installed(bench.build)

    def wait_days(self, days):
        self.day += days
        self.clock.go(self.day)
        self.bench.wait_for_clocks()

    def date(self, day):
        return time.strftime("%F", time.gmtime(time.time() + day * 86400))

    def submit(self, event, *options, code=0, **args):
        return self.bench.run("submit", CLUB, event, "--as", OFFICE, *options,
                              *(f"--arg={name}={value}" for name, value in args.items()), code=code)

    def pay(self, debtor, creditor, euros, *options):
        return self.submit("pay", *options, debtor=debtor, creditor=creditor, amount=f"{euros} EUR")

    def import_dues(self):
        return self.bench.run("request", "import", CLUB, str(self.folder / "dues.csv"),
                              "--event=pay", "--as", OFFICE).stdout

    def key(self, name):
        return f"--key={name}={self.bench.lab.path(name, 'keys', 'governance.key')}"

    def propose(self, *words):
        return str(self.bench.lines(*words, self.key("ville"))[-1]["proposal"]["number"])

    def agree(self, number):
        self.bench.run("proposal", "vote", number, "yes", self.key("energie"))
        self.wait_days(15)
        wait_for(lambda: self.state(number) == "executed", f"proposal {number} takes effect")

    def state(self, number):
        return next(p["state"] for p in self.bench.lines("proposal", "list", "--all")
                    if str(p["number"]) == number)

    def history(self, *options):
        return self.bench.json("history", "show", *options)

    def balances(self):
        return [(a["account"], a["amount"]) for a in self.bench.lines("account", "list",
                                                                      f"{CLUB}/dues")]

    def mirror(self, name, person=None, rebuild=False):
        """Its balances and rows. A person's mirror is partial."""
        profile = self.folder / person / "profile.json" if person else self.bench.lab.profile
        prefix = "partial_" if person else ""
        subprocess.run([sys.executable, "-B", "-c", MIRROR, profile, self.folder / name, CLUB,
                        prefix, str(rebuild)], check=True,
                       env={**os.environ, "PYTHONPATH": self.library})
        with contextlib.closing(sqlite3.connect(self.folder / name)) as db:
            return [db.execute(query).fetchall() for query in (
                f"select keys, sum(quanta) from {prefix}concordat_postings group by 1 "
                "having sum(quanta)",
                f"select who, note from {prefix}club_town_member order by 1",
                f"select min(position), count(*) from {prefix}concordat_records")]


def rotate_governance_key(town, name):
    bench, new = town.bench, str(town.folder / "governance.key")
    key, old = bench.lab.path(name, "keys", "governance.key"), str(town.folder / "retired.pub")
    bench.run("key", "new", "governance", "--out", new)
    bench.run("key", "add", f"ledger.{name}", "--key", new + ".pub", "--as", name)
    shutil.move(key + ".pub", old)
    for suffix in "", ".pub":
        shutil.move(new + suffix, key + suffix)
    bench.run("key", "revoke", f"ledger.{name}", "--key", old, "--as", name)


def first_year(town):
    bench, folder = town.bench, town.folder
    (folder / "club.rules").write_text(CONTRACT)
    bench.run("contract", "deploy", str(folder / "club.rules"))
    bench.run("key", "new", MARKED, "--out", str(folder / "her.key"))
    bench.run("party", "add", MARKED, "--key", str(folder / "her.key.pub"), "--as", "ville.officer")
    for who in MARKED, "ann", "dormant":
        town.submit("admit", who=who, note="admitted")
    town.pay(MARKED, "ann", 5)
    town.pay("ann", MARKED, 5)
    town.pay("settled", "ann", 4)
    town.pay("ann", "settled", 4)
    town.pay("ann", "dormant", 30, "--receipt", str(folder / "first.receipt"))
    town.pay("ann", "bob", 7, "--out", str(folder / "old.request"))
    bench.run("submit", str(folder / "old.request"))
    bench.run("ledger", "get-policy", "--out", str(folder / "first.policy"))
    shutil.copy(bench.lab.profile, bench.lab.path("first-year.json"))
    (folder / "dues.csv").write_text("debtor;creditor;amount\nann;bob;3 EUR\nbob;ann;3 EUR\n")
    town.import_dues()
    bench.run("key", "new", "dormant", "--out", str(folder / "dormant.key"))
    bench.run("party", "add", "dormant", "--key", str(folder / "dormant.key.pub"), "--as",
              "ville.officer")
    bench.run("party", "write-profile", "dormant", "--dir", str(folder / "dormant"))
    shutil.copy(folder / "dormant.key", folder / "dormant")
    town.submit("forget", who=MARKED)
    bench.run("party", "close", MARKED, "--as", "ville.officer")
    bench.run("contract", "deploy", f"{harness.ROOT}/contracts/transfer.rules")
    for name in bench.nodes[1:]:
        rotate_head_key(bench, name)
    rotate_governance_key(town, "energie")
    bench.wait_well()
    town.mirror("running.db")
    check("keeps all history" in bench.run("history", "prune", "--before", town.date(1),
                                           code=1).stderr, "pruning is off by default")
    town.agree(town.propose("proposal", "new", "action", "setting_change",
                            "--arg=name=history_days", "--arg=value=400"))


def guards(town):
    bench = town.bench
    town.wait_days(390)
    town.pay("bob", "ann", 2)
    check("kept for 400 days" in bench.run("history", "prune", "--before", town.date(20),
                                           code=1).stderr, "a cut that is too young is refused")
    town.wait_days(20)
    number = town.propose("history", "prune", "--before", town.date(20))
    town.clock.go(100)
    check("by this machine's clock" in bench.run("proposal", "vote", number, "yes",
                                                 town.key("energie"), code=1).stderr,
          "a voter whose own clock says so does not agree")
    town.wait_days(0)
    bench.run("proposal", "vote", number, "yes", town.key("energie"))
    bench.run("proposal", "vote", number, "no", town.key("social"))
    town.wait_days(15)
    equal((town.state(number), town.history()["oldest_position"]), ("refused", 0),
          "one institution's no ends it")


def prune(town):
    bench = town.bench
    town.mirror("running.db")
    check(len(town.mirror("partial.db", "dormant")[0]) == 2, "her mirror has a payment's two sides")
    backups.verify(bench, backups.take(bench, "ville", str(town.folder / "backups"))["backup"])
    bench.kill("social")
    check(holders(bench.lab.path("social", "data")), "before, the search finds her")
    town.agree(town.propose("history", "prune", "--before", town.date(20)))
    bench.kill("energie")
    bench.start("energie")
    wait_for(lambda: town.history("--node", "ville")["purged"], "two nodes complete it")
    bench.start("social")
    bench.wait_level()
    for name in bench.nodes:
        wait_for(lambda: town.history("--node", name)["purged"], f"{name} has rewritten its files")
    return town.history()["oldest_position"]


def check_opening(bench, folder, who, quanta, forgery):
    """With the product's verifier, and with the one written from the format's description."""
    proof, forged = folder / f"{who}.statement", folder / "forged.statement"
    bench.run("statement", "show", f"{CLUB}/dues[{who}, 1]", "--prove", str(proof))
    forged.write_text(proof.read_text().replace(*forgery))
    ours = [bench.cli, "statement", "verify", "--json"]
    other = [sys.executable, "-B", f"{harness.ROOT}/tests/clients/verify.py", "statement"]
    for verifier, member in (ours, "opening_quanta"), (other, "opening"):
        valid, invalid = (subprocess.run([*verifier, path, "--policy", folder / "policy"],
                                         capture_output=True, check=False)
                          for path in (proof, forged))
        equal((valid.returncode, json.loads(valid.stdout)[member], invalid.returncode),
              (0, quanta, 1), f"{who}'s opening balance is proved, and a changed one is not")


def watch_in_c(bench, **options):
    reader = os.path.join(bench.build, "tests", "clients", "reader")
    job = json.dumps({"contract": CLUB, **options})
    return json.loads(subprocess.check_output([reader, bench.lab.profile, job]))


def reads(town, oldest):
    bench, folder = town.bench, town.folder
    equal(watch_in_c(bench).get("error"), "PRUNED", "the C library is refused pruned records")
    skipping = watch_in_c(bench, skip_pruned=True)
    check(skipping["entries"][0]["position"] >= oldest and f" {oldest} " in skipping["warning"],
          "with skip_pruned it begins at the oldest record, and says so")
    for command in (("ledger", "watch", "--from", "0"), ("request", "explain", str(oldest - 9)),
                    ("statement", "show", f"{CLUB}/dues[ann, 1]", "--from", "1"),
                    ("receipt", "get", "--position", "3", "--out", str(folder / "none")),
                    ("proposal", "show", "1")):
        refused = bench.run(*command, "--json", code=1).stderr.splitlines()[-1]
        check("was pruned" in json.loads(refused)["error"]["message"], f"{command[0]}: {refused}")
    watched = bench.run("ledger", "watch", "--contract", CLUB)
    check("were pruned" in watched.stderr and watched.stdout.count(".pay") == 1,
          "without a position, a watch begins at the oldest record and says so")
    first = subprocess.check_output(
        [sys.executable, "-B", "-c", WEBHOOK, bench.lab.profile, folder, CLUB],
        env={**os.environ, "PYTHONPATH": town.library})
    check(int(first) >= oldest, "so does a new webhook that starts at the beginning")
    equal([(p["number"], p["balance"]) for p in bench.lines("statement", "show",
                                                            f"{CLUB}/dues[ann, 1]")],
          [(9, "-35.00 EUR")], "a statement goes on from its opening balance")
    bench.run("ledger", "get-policy", "--out", str(folder / "policy"))
    check_opening(bench, folder, "ann", -3700, (" 200 -3500 ", " 100 -3500 "))
    check_opening(bench, folder, "dormant", 3000, ("balance 3000", "balance 3100"))
    subprocess.run([bench.cli, "receipt", "verify", folder / "first.receipt", "--policy",
                    folder / "first.policy"], check=True)
    check("recorded before" in bench.run("submit", str(folder / "old.request"), code=1).stderr,
          "an old request is refused")
    town.pay("bob", "ann", 1, "--receipt", str(folder / "late.receipt"))
    bench.run("receipt", "get", f"--position={oldest}", "--out", str(folder / "oldest.receipt"),
              profile=bench.lab.path("first-year.json"))
    equal(town.balances(), [(f"dues[{who}, 1]", f"{euros}.00 EUR")
                            for who, euros in (("ann", -34), ("bob", 4), ("dormant", 30))],
          "balances stay, and her empty account is gone")
    equal(len(bench.lines("row", "list", f"{CLUB}/member", "--where", "who=dormant")), 1,
          "a row of the first year is found")
    running = town.mirror("running.db")
    equal(town.mirror("new.db"), running, "a new mirror agrees with a running one")
    check(len(running[0]) == 3 and MARKED.encode() not in (folder / "running.db").read_bytes(),
          "which has dropped its own history")
    partial = town.mirror("partial.db", "dormant")
    equal(partial[:2], [[('{"who":"dormant","year":1}', 3000)], [("dormant", "admitted")]],
          "a partial mirror keeps her row and balance, and nothing of the other side")
    equal(town.mirror("partial.db", "dormant", rebuild=True), partial,
          "it can be rebuilt, although she may not read one table")


def settled_account(town):
    """It was deleted, and is used again."""
    bench, policy = town.bench, str(town.folder / "policy")
    account, proof = f"{CLUB}/dues[settled, 1]", str(town.folder / "settled.statement")
    for numbers in [], [3, 4]:
        equal([p["number"] for p in bench.lines("statement", "show", account)], numbers,
              "its postings are numbered on")
        bench.run("statement", "show", account, "--prove", proof)
        bench.run("statement", "verify", proof, "--policy", policy)
        said = bench.run("statement", "verify", proof, "--policy", policy, "--from", town.date(-1),
                         "--to", town.date(9), code=1)
        check("NOT PROVED" in said.stdout + said.stderr, "no statement denies its pruned postings")
        town.pay("settled", "ann", 1)
        town.pay("ann", "settled", 1)


def offices(town):
    bench, folder = town.bench, town.folder
    with open(folder / "dues.csv", "a", encoding="utf-8") as file:
        file.write("ann;bob;6 EUR\nbob;ann;6 EUR\n")
    check("2 accepted, 0 rejected, 2 already recorded" in town.import_dues(),
          "of a list that has grown, only the new rows are recorded")
    bench.run("party", "export", "--no-access-log", "--out", str(folder / "export"),
              profile=str(folder / "dormant/profile.json"))
    lines = [json.loads(line) for line in (folder / "export").read_text().splitlines()]
    equal([(line["key"], line.get("balance")) for line in lines
           if line["type"] in ("row", "account")],
          [(["dormant"], None), (["dormant", "1"], "30.00 EUR")],
          "an export has the row and the account whose records are gone")
    check(any(line.get("what") == "pruned" for line in lines), "and says what it lacks")


def nothing_is_left(town):
    """RocksDB names the first and last key of deleted tables until it is reopened."""
    bench = town.bench
    for name in bench.nodes:
        stop(bench, name, how=signal.SIGTERM)
        bench.start(name)
        bench.wait_well()
    for name in bench.nodes:
        stop(bench, name, how=signal.SIGTERM)
        equal([path for path in holders(bench.lab.path(name, "data"))
               if not re.search(r"checkpoints/.*MANIFEST", path)], [], f"{name} does not name her")
        bench.start(name)
        bench.wait_well()


def export(town, source, name):
    bench, folder = town.bench, str(town.folder / name)
    bench.run("ledger", "export", folder, source)
    equal(holders(folder), [], "an export does not name her")
    told, _ = audit_page.audit(bench, folder)
    check(told["ok"] and told["snapshot_height"] > 0, "it is audited from its own signed snapshot")
    account, balance = town.balances()[0][:2]
    seen = audit_page.page(folder, f"#account={CLUB}/dues[ann, 1]&complete")
    check("Not proved" not in seen and "Balance of the pruned postings" in seen
          and f"balance {balance.replace('-', '−')}" in seen and "Complete: every record" in seen,
          f"its page proves the retained postings of {account}, which end at {balance}")
    shard, = (path for path in pathlib.Path(folder, "page/accounts").iterdir()
              if '"dues[ann, 1]"' in path.read_text())
    shard.write_text(shard.read_text().replace(balance, "1.00 EUR"))
    check(not audit_page.audit(bench, folder, code=1)[0]["ok"], "an audit finds a changed balance")


def earlier_heights(town, source, before_pruning):
    """The stopped node has one payment more than its backup."""
    bench, data = town.bench, town.bench.lab.path("ville", "data")
    said = bench.run("recovery", "plan", data, "--height=5", code=2).stderr
    check("Earlier history was pruned" in said, f"a pruned block is refused: {said.strip()}")
    told = bench.json("recovery", "plan", data, before_pruning, "--height=5")
    check("prune" in [undone["action"] for undone in told["annex"]["undone"]],
          "an earlier backup reaches it, and the pruning is named as undone")
    height = json.loads(pathlib.Path(source, "backup.json").read_text())["height"]
    epoch = epochs.Epoch(bench, 9, data)
    epoch.propose(source, f"--height={height}", "--epoch=9")
    epoch.sign("energie")
    begun = json.loads(epoch.begin("ville", source).stdout)
    check(0 < begun["snapshot_height"] <= height == begun["height"] - 1,
          "a retained block is replayed from the signed snapshot")


def recover(bench, number, source):
    epoch = epochs.Epoch(bench, number, source)
    epoch.propose()
    epoch.sign("energie")
    for name in bench.nodes:
        epoch.begin(name)
    epoch.start()


def unchecked_digest(bench, source):
    """The first recovery has kept all pruned records. After a second one, no node can know that."""
    watch = "ledger", "watch", "--from=3", f"--digest={'00' * 32}", "--skip-pruned"
    bench.run(*watch)
    stop(bench, *bench.nodes, how=signal.SIGTERM)
    recover(bench, 3, source)
    check("a recovery may have lost" in bench.run(*watch, code=1).stderr,
          "a watch does not skip a pruned record that a recovery may have replaced")
    bench.run("ledger", "watch", "--from=3", "--skip-pruned")


def operations(town):
    bench, folder = town.bench, town.folder
    machine = membership.Machine(bench, "ville", "second")
    bench.run("node", "add", machine.name, "--institution", "ville", *machine.said())
    machine.start()
    bench.wait_level()
    wait_for(lambda: len(signers(bench, "ville")) == 3, "all institutions sign its snapshot")
    membership.remove(bench, machine.name)
    source = backups.take(bench, "ville", str(folder / "backups"))["backup"]
    check(backups.verify(bench, source)["snapshot_height"] > 0,
          "a backup is verified by signatures")
    equal(len(list(folder.glob("backups/*/backup.json"))), 2, "earlier backups stay")
    export(town, source, "exported")
    town.pay("ann", "bob", 1, "--node=ville")
    stop(bench, *bench.nodes, how=signal.SIGTERM)
    earlier_heights(town, source, str(min(folder.glob("backups/*/backup.json")).parent))
    recover(bench, 2, source)
    # An export ends at the newest cosigned head.
    town.pay("ann", "bob", 1, "--node=ville", f"--receipt={folder / 'last.receipt'}")
    equal(town.balances()[0][1], "-35.00 EUR", "the ledger is recovered from that backup")
    wait_for(lambda: len(signers(bench, "ville")) >= 2, "a majority signs the new epoch's snapshot")
    source = backups.take(bench, "ville", str(folder / "recovered"))["backup"]
    check(backups.verify(bench, source)["snapshot_height"] > 0,
          "the chain of trust leads through a recovery that a rotated key has signed")
    export(town, source, "exported-after-recovery")
    unchecked_digest(bench, source)


def main(bench, _args):
    town = Town(bench)
    bench.up(3)
    first_year(town)
    guards(town)
    reads(town, prune(town))
    settled_account(town)
    offices(town)
    nothing_is_left(town)
    operations(town)


if __name__ == "__main__":
    harness.main(main)
