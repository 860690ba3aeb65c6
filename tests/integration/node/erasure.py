"""Care claims are erased by a vote. What only the request said is looked for before, where it must
be found, and afterwards: in raw files, in every value of every table, replaced ones too, and in
what is compressed in those. One node is down meanwhile; then more claims go while a load runs and
nodes are killed at random (--rounds, --seed)."""
import json
import os
import random
import re
import shutil
import string
import time

import backups
import care_setup
import epochs
import harness
import snapshot_load
from file_search import holders
from harness import check, equal


class Case:
    """A lab with care budgets, and claims whose words stand nowhere else."""

    def __init__(self, bench, seed):
        self.bench, self.random, self.care = bench, random.Random(seed), care_setup.Care(bench)
        self.claims, self.height = 0, 0
        self.backups, self.key, self.proof = map(self.path, ("backups", "backup.key", "proof"))
        with open(self.key, "w", encoding="utf-8") as f:
            f.write(self.random.randbytes(32).hex() + "\r\n")
        os.chmod(self.key, 0o600)

    def path(self, name):
        return os.path.join(self.bench.folder, name)

    def claim(self, agreement=None):
        """Its position and its word: the care of a line that is cut, or a wrong agreement, which
        then stands in the trace of the refusal, too."""
        word = "".join(self.random.choices(string.ascii_letters, k=24))
        self.claims += 1
        lines = [{"day": care_setup.day(back), "minutes": 60, "rate": "22.50 EUR/h", "care": what}
                 for back, what in ((9, "personal_care"), (8, word))]
        done = self.care.submit(care_setup.CARE, "submit", "holder.a", code=0 if agreement else 1,
                                agreement_id=agreement or word, budget_id="A", no=self.claims,
                                attempt=1, since=care_setup.day(40), before=care_setup.day(0),
                                handed_over=care_setup.day(0), lines=lines)
        self.height = done["height"]
        return str(done["outcomes"][0]["position"]), word

    def governor(self, name):
        return "--key", f"{name}={self.bench.lab.path(name, 'keys', 'governance.key')}"

    def back_up(self):
        made = backups.take(self.bench, "ville", self.backups, "--key", self.key)["backup"]
        backups.verify(self.bench, made, "--key", self.key, "--from", self.proof)
        plain = self.path("plain-" + os.path.basename(made))
        self.bench.run("backup", "decrypt", made, plain, "--key", self.key)
        return made, plain

    def stopped(self, name, *words):
        """What a node's folder holds, with its own log of messages."""
        self.bench.kill(name)
        found = holders(self.bench.lab.path(name), *words)
        self.bench.start(name)
        return found


def has_checkpoint(log, height):
    """An agreed one, at that height or later. Large contracts cause one before the claims."""
    heights = re.findall(r"(?s)checkpoint at height (\d+):(?=.*is agreed upon)", log)
    return any(int(found) >= height for found in heights)


def before(case, words):
    bench = case.bench
    for number in range(60):
        if all(has_checkpoint(bench.log(name), case.height) for name in bench.nodes):
            break
        snapshot_load.end_load(snapshot_load.start_load(bench, bench.nodes, 1, f"before{number}"))
    found = case.stopped("energie", *words)
    places = {path.split("/")[1] for path in found}
    check(places >= {"log", "state", "checkpoints"}, f"before, the search finds it in {places}")
    made, plain = case.back_up()
    check(holders(plain, *words) and holders(case.proof, *words),
          "and in a backup, once decrypted, and in the work of its proof")
    shutil.copytree(os.path.join(plain, "state"), bench.lab.path("ville", "data", "state.damaged"))
    bench.wait_well()
    return made


def decide(case, paid, refused):
    bench = case.bench
    bench.kill("social")
    bench.leader()
    bench.run("erasure", "new", "request", paid, *case.governor("ville"), "--note", "File 118")
    check("no erasure of record" in bench.run("erasure", "status", paid, code=1).stderr,
          "one institution alone has only proposed it")
    check("erased for good" in bench.run("proposal", "show", "1").stdout, "who votes is told")
    bench.run("proposal", "vote", "1", "yes", *case.governor("energie"))
    bench.run("erasure", "new", "request", refused)
    for name in ("ville", "energie"):
        bench.wait_log(name, "nothing that was erased", 120)
    told = bench.json("erasure", "status", paid, code=1)
    equal([n["node"].split("/")[-2] for n in told["nodes"] if not n["confirmed"]], ["social"],
          "the node that is down has not confirmed")
    bench.start("social")


def certificate(case, position):
    bench, path, policy = case.bench, case.path("erased.txt"), case.path("policy.txt")
    told = bench.json("erasure", "status", position, "--wait", "110", "--out", path)
    bench.run("ledger", "get-policy", "--out", policy)
    check(bench.json("erasure", "verify", path, "--policy", policy) == told and
          [n["confirmed"] >= told["decided_at"] for n in told["nodes"]] == [True] * 3,
          "the certificate names who confirmed when")
    print(bench.run("erasure", "verify", path, "--policy", policy).stdout, end="")
    with open(path, encoding="utf-8") as f:
        text = f.read()
    for changed, words in ((text.replace(f"records {position}", "records 0"), "not one of this"),
                           ("".join(text.splitlines(True)[:-1]),
                            "2 of 3 nodes have confirmed; the file has no signature"),
                           (re.sub("ledger .{8}", "ledger 00000000", text), "another ledger")):
        with open(path, "w", encoding="utf-8") as f:
            f.write(changed)
        done = bench.run("erasure", "verify", path, "--policy", policy, code=1)
        check(words in done.stdout + done.stderr, f"changed, it fails: {words}")
    return told


def under_fire(case, number):
    bench = case.bench
    bench.wait_well()
    position, word = case.claim()
    load = snapshot_load.start_load(bench, bench.nodes, 3, f"fire{number}", clients=1, events=1)
    bench.run("erasure", "new", "request", position)
    time.sleep(case.random.uniform(0, 3))
    victims = case.random.sample(bench.nodes, case.random.choice((1, 1, 3)))
    for step in (bench.kill, bench.start):
        for name in victims:
            step(name)
    snapshot_load.end_load(load)
    bench.run("erasure", "status", position, "--wait", "110")
    return word


def copies(case, words, kept, old):
    bench, export = case.bench, case.path("export")
    bench.wait_well()
    made, plain = case.back_up()
    bench.run("ledger", "export", export, plain)
    for name, folder in (("a later backup", plain), ("its proof", case.proof), ("export", export)):
        check(not holders(folder, *words) and holders(folder, kept),
              f"{name} has nothing of them, and the claim that was not erased")
    backups.take(bench, "ville", case.backups, "--key", case.key)
    check(os.path.exists(made) and not os.path.exists(old), "the backup from before is removed")
    for source in (export, plain):
        told = bench.run("ledger", "audit", source).stdout
        check("erased, hash proved" in told and "nothing is wrong" in told,
              f"the audit says 'erased, hash proved', {told.splitlines()[0]}")
    bench.run("recovery", "plan", export, plain)
    told = bench.json("ledger", "audit", "ville", profile=bench.officer())
    check(told["ok"] and len(told["erased"]) == len(words), "the audit of a node passes")
    return export


def recovered(case, words, export):
    """All machines are lost, and the export is what is left."""
    bench = case.bench
    for name in bench.nodes:
        bench.kill(name)
    epoch = epochs.Epoch(bench, 2, export)
    epoch.propose()
    epoch.run()
    position, word = case.claim()
    bench.run("erasure", "new", "request", position)
    bench.run("erasure", "status", position, "--wait", "110")
    told = bench.json("ledger", "audit", "ville", profile=bench.officer())
    check(told["ok"] and len(told["erased"]) == len(words) + 1 and
          not case.stopped("ville", word, *words), "a recovered ledger has none, and erases more")


def main(bench, args):
    """Erases claims on three nodes, and looks for them everywhere."""
    if not shutil.which("sst_dump"):
        raise harness.Skip("sst_dump is not installed (rocksdb-tools); deploy/setup installs it")
    bench.up(3, 500, checkpoint_bytes=snapshot_load.CHECKPOINT, log_segment_bytes=1 << 20)
    case = Case(bench, args.seed)
    care_setup.register_parties(bench)
    care_setup.deploy(case.care)
    care_setup.prepare(case.care)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    (paid, one), (refused, other), (_, kept) = case.claim("AG-a"), case.claim(), case.claim()
    books = json.dumps(bench.lines("row", "list", care_setup.CARE,
                                   "claim")), case.care.balance("avail[A]")
    old = before(case, (one, other))
    decide(case, paid, refused)
    told = certificate(case, refused)
    words = [one, other] + [under_fire(case, number) for number in range(args.rounds)]
    for name in bench.nodes:
        found = case.stopped(name, *words)
        check(not found, f"{name} has nothing of {len(words)} claims {found}")
    check(bench.wait_level() and bench.json("erasure", "status", refused) == told,
          "all digests agree, and each node says what it said")
    check(books == (json.dumps(bench.lines("row", "list", care_setup.CARE, "claim")),
                    "29977.50 EUR") and
          case.care.balance("avail[A]") == books[1], "rows and balances are as they were")
    check("was erased" in bench.run("request", "explain", paid, code=1).stderr,
          "explain says that it is gone")
    recovered(case, words, copies(case, words, kept, old))


if __name__ == "__main__":
    harness.main(main, strict_reads=False, rounds=1, seed=1)
