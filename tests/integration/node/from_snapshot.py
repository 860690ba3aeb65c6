"""Joining, audit, backup verification, export and recovery start from a signed snapshot."""
import hashlib
import json
import pathlib
import re
import shutil
import signal
import subprocess
import time

import epochs
import harness
import membership
import wall_clock
from harness import check, equal, wait_for
from snapshot_signers import COMPACTED, INSTALLED, pay, rotate_head_key, signers, stop

DAY = 86400


def snapshots(bench, name):
    return [int(height) for height in re.findall(r"checkpoint at height (\d+): \d+ files",
                                                 bench.log(name))]


def height(bench):
    return bench.wait_level()[0]


def backup(bench, name):
    folder, node = pathlib.Path(bench.folder, name), bench.nodes[0]
    pay(bench, "--node", node, "--receipt", f"{folder}.receipt")
    bench.run("backup", "new", str(folder), "--config", bench.lab.path(node, "node.yaml"))
    return next(folder.glob("*/backup.json")).parent


def verify(bench, source, *options, code=0):
    return bench.json("backup", "verify", str(source), "--from-snapshot", *options, code=code)


def daily(bench, go_to_day):
    """The thresholds near here are 25 and 28 records."""
    for _ in range(25 - bench.status(bench.leader())[1]["size"]):
        pay(bench)
    first = height(bench) + 1
    for day in (1, 2):
        go_to_day(day)
        pay(bench)
    for name in bench.nodes:
        bench.wait_log(name, COMPACTED)
    return first


def join(bench):
    founders = bench.nodes
    machine = membership.Machine(bench, founders[0], "second")
    bench.run("node", "add", machine.name, "--institution", founders[0], *machine.said())
    machine.start()
    added = height(bench)
    check(f"{INSTALLED} {added} " in bench.log(machine.name),
          "a new node installs the snapshot of its own addition, although the log fits the tail")
    wait_for(lambda: len(signers(bench, founders[0])) == 3, "all institutions sign")
    membership.remove(bench, machine.name)
    return added


def forge(source, name, change):
    """A changed copy of a backup whose manifest matches its files."""
    copy = shutil.copytree(source, source.parent.with_name(name) / source.name)
    change(copy)
    manifest = json.loads((copy / "backup.json").read_text())
    manifest["files"] = [
        {"name": str(path.relative_to(copy)), "size": path.stat().st_size,
         "sha256": hashlib.sha256(path.read_bytes()).hexdigest()}
        for path in copy.rglob("*") if path.is_file() and path.name != "backup.json"]
    (copy / "backup.json").write_text(json.dumps(manifest))
    return copy


def forgeries(bench, source, policy):
    def edit_note(copy, pattern, replacement):
        note = copy / "signatures"
        note.write_text(re.sub(pattern, replacement, note.read_text()))

    def balance(copy):
        return subprocess.check_output(
            [f"{bench.build}/tests/faulty/forge_balance", copy / "state"], text=True)

    def balance_and_digest(copy):
        edit_note(copy, r"state \w+\n", f"state {balance(copy)}")

    def one_institution(copy):
        edit_note(copy, rf"— \S+/({bench.nodes[1]}|{bench.nodes[2]})/.*\n", "")

    def no_links(copy):
        (copy / "attestations").unlink()

    work = pathlib.Path(bench.folder, "refused")
    for change, kind in ((balance, "state"), (balance_and_digest, "cosignature"),
                         (one_institution, "cosignature")):
        copy = forge(source, change.__name__, change)
        found = [verify(bench, copy, "--from", str(work), *trust, code=1)["kind"]
                 for trust in ([], ["--policy", policy])]
        equal(found, [kind, kind], f"{change.__name__} fails by the chain of trust and by policy")
    equal(list(work.iterdir()), [], "a refused snapshot leaves nothing to resume from")
    equal(verify(bench, forge(source, "no_links", no_links), code=1)["kind"], "cosignature",
          "rotated keys are not trusted merely because the snapshot lists them")
    return copy


def audit_and_export(bench, source, base):
    work, export = f"{bench.folder}/audit", f"{bench.folder}/export"
    full = bench.json("ledger", "audit", str(source))
    short = bench.json("ledger", "audit", str(source), "--from-snapshot", "--from", work)
    equal((full["snapshot_height"], full["blocks"]), (0, full["height"]), "the default replays all")
    equal((short["digest"], short["blocks"]), (full["digest"], full["height"] - base),
          "an audit from the snapshot replays only the later blocks")
    check(f"snapshot at height {base}" in bench.run("ledger", "audit", str(source),
                                                    "--from", work).stdout,
          "a resumed audit still says where it started")
    equal(bench.json("ledger", "export", export, str(source), "--from-snapshot")["snapshot_height"],
          base, "an export starts there too")
    equal(bench.json("ledger", "audit", export)["digest"], full["digest"],
          "and passes a full audit")
    equal(bench.json("ledger", "audit", str(source), "--from-snapshot", "--ledger-id", "0" * 64,
                     code=1)["kind"], "genesis", "another ledger's snapshot is refused")


def recovery(bench, source, minority, base):
    a, b, c = bench.nodes
    stop(bench, a, b, c, how=signal.SIGTERM)
    data = bench.lab.path(a, "data")
    equal(bench.json("ledger", "audit", data, "--from-snapshot")["snapshot_height"], base,
          "a stopped node's data directory serves as a source")
    epoch = epochs.Epoch(bench, 2, str(source))
    epoch.propose()
    epoch.sign(b)
    refused = epoch.begin(a, "--from-snapshot", source=str(minority), code=(1, 2, 3))
    check("too few" in refused.stdout + refused.stderr, "recovery refuses a minority's snapshot")
    begun = [json.loads(done.stdout) for done in (
        epoch.begin(a), epoch.begin(b, "--from-snapshot"),
        epoch.begin(c, "--from-snapshot", source=data))]
    equal([one["snapshot_height"] for one in begun], [0, base, base], "two start from the snapshot")
    equal(len({one["state_digest"] for one in begun}), 1, "with the same state as by replay")
    epoch.start()
    pay(bench)
    bench.wait_level()


def main(bench, args):
    """Default snapshot settings. The clock starts at noon UTC, so that only the test ends a day."""
    noon = (0.5 - time.time() / DAY) % 1
    clock = wall_clock.Clock(args.build, bench.folder)

    def go_to_day(day):
        clock.go(noon + day)
        bench.wait_for_clocks()

    clock.go(noon)
    bench.up(3)
    bench.run("contract", "deploy", f"{harness.ROOT}/contracts/transfer.rules")
    done = bench.run("backup", "verify", str(backup(bench, "early")), "--from-snapshot")
    check("replaying from genesis" in done.stderr, "a backup without a snapshot is replayed")
    first = daily(bench, go_to_day)
    old_policy, policy = f"{bench.folder}/old.policy", f"{bench.folder}/new.policy"
    bench.run("ledger", "get-policy", "--out", old_policy)
    for name in bench.nodes[1:]:
        rotate_head_key(bench, name)
    bench.wait_well()
    base = join(bench)
    equal([snapshots(bench, name) for name in bench.nodes], [[first, base]] * 3,
          "a day's first block takes a snapshot only after growth by a tenth")
    source = backup(bench, "backups")
    bench.run("ledger", "get-policy", "--out", policy)
    equal(verify(bench, source)["snapshot_height"], base, "verified through two key rotations")
    equal(verify(bench, source, "--policy", policy)["snapshot_height"], base, "and by a policy")
    check("the snapshot at" in verify(bench, source, "--policy", old_policy, code=1)["text"],
          "but not by a policy that lacks the signers' keys")
    minority = forgeries(bench, source, policy)
    audit_and_export(bench, source, base)
    recovery(bench, source, minority, base)


if __name__ == "__main__":
    harness.main(main)
