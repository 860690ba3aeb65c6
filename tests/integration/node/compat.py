"""What released builds have written opens, is audited from genesis, says the same, and goes on.

Each tests/compat/COMMIT.tar.xz is such a ledger, made by that build alone (tests/compat/make).
"""
import glob
import os
import shutil
import subprocess
import time

import fixture_upgrade
import harness
import stored_files
from fixtures import alone, crc32c, read, unpack
from harness import check, equal, note

HOUR = 3600
LATEST_RELEASE = "3bda9511"
OLDER_LAYOUTS = {"b4dabbf.tar.xz"}  # than their level allows
# No release wrote these. Each has a test of its own, in the full tier.
BETWEEN_RELEASES = {"718e1cc4.tar.xz", "4f9e0c1b.tar.xz", "07ce8761.tar.xz", "5a054fb2.tar.xz"}
# Their templates changed before the release. The command has only those of releases, and so can
# neither verify the provenance of such a contract nor upgrade it.
UNRELEASED_TEMPLATES = {"5a054fb2.tar.xz"}
# What a question says of the moment at which it is asked, and texts that may be worded better.
MOMENT = {"leader_id", "node_states", "words"}


# ---- without any node ----

def audits(bench, said):
    """All is computed again: signatures, contracts, refusals word for word, digests, roots."""
    policy = bench.lab.path("proofs", "policy")
    sources = {"the export": bench.lab.path("export"),
               **{name + "'s data": bench.lab.path(name, "data") for name in bench.nodes}}
    for what, source in sources.items():
        told = bench.json("ledger", "audit", source, "--policy", policy)
        check(told["ok"] and told["heads"] > 0, f"{what}: {told['records']} records are right")
        if what in ("the export", bench.nodes[0] + "'s data"):
            check(told["size"] == said["head"]["size"], "up to the recorded head")


def proofs(bench):
    """concordat-verify judges what members were given then."""
    folder = bench.lab.path("proofs")

    def verify(what, name, *options):
        program = os.path.join(bench.build, "verify", "concordat-verify")
        done = subprocess.run([program, what, name, "--policy", "policy", *options], cwd=folder,
                              capture_output=True, text=True)
        return done.returncode, (done.stdout + done.stderr).splitlines()[0]
    for what, name, *options in (
            ("receipt", "pay.receipt", "--request", "pay.request", "--outcome", "pay.outcome",
             "--effects", "pay.effects"),
            ("receipt", "first.receipt"), ("receipt", "back.receipt"),
            ("statement", "lea.statement"),
            ("consistency", "grown", "--old", "pay.receipt")):
        code, said = verify(what, name, *options)
        check(code == 0, f"{name}: {said}")
    for what, name in (("receipt", "pay.receipt"), ("statement", "lea.statement")):
        with open(os.path.join(folder, "later"), "w", encoding="utf-8") as f:
            f.write(read(os.path.join(folder, name)).replace("v1\n", "v9\n", 1))
        code, said = verify(what, "later")
        check(code != 0 and "by a newer release" in said, f"{name} of a later kind: {said}")


def later_files(bench):
    """What people store, as a later release may write it: nobody calls it damaged or wrong."""
    exported, profile = bench.lab.path("export"), bench.lab.path("profile.json")
    backup = os.path.join(bench.folder, "backup")
    os.makedirs(backup, exist_ok=True)
    block = sorted(os.listdir(os.path.join(exported, "blocks")))[0]
    raised = (lambda content, at: content[:at] + b"\x09" + content[at + 1:])
    for path, change, command in (
            (os.path.join(exported, "genesis"), lambda c: raised(c, 1),
             ("ledger", "audit", exported)),
            (os.path.join(exported, "genesis.sig"), lambda c: raised(c, 1),
             ("ledger", "audit", exported)),
            (os.path.join(exported, "blocks", block), lambda c: raised(c, 5),
             ("ledger", "audit", exported)),
            (os.path.join(backup, "backup.json"), lambda c: b'{"concordat_backup": 9}',
             ("backup", "verify", backup)),
            (profile, lambda c: c.replace(b"{", b'{"later": 1,', 1), ("status",))):
        was = b""
        if os.path.exists(path):
            with open(path, "rb") as f:
                was = f.read()
        with open(path, "wb") as f:
            f.write(change(was))
        done = subprocess.run([bench.cli, *command, "--profile", profile], capture_output=True,
                              text=True, timeout=60)
        said = (done.stdout + done.stderr).strip()
        with open(path, "wb") as f:
            f.write(was)
        check(done.returncode != 0 and "by a newer release" in said and "damaged" not in said and
              "WRONG" not in said, f"{os.path.basename(path)} of a later kind: {said}")


# ---- with nodes ----

def lacks(was, now, place=""):
    """The first thing that is not said any more, or otherwise."""
    if was is None and isinstance(now, dict) and "\0" in now.get("why", ""):
        return None  # release 0.2 printed null for an outcome that contains U+0000
    if isinstance(was, dict) and isinstance(now, dict):
        pairs = [(k, v, now.get(k)) for k, v in was.items() if k not in MOMENT]
    elif isinstance(was, list) and isinstance(now, list) and len(was) == len(now):
        pairs = zip(range(len(was)), was, now)
    else:
        return None if was == now else f"{place}: {was} became {now}"
    found = (lacks(v, new, f"{place}.{k}") for k, v, new in pairs)
    return next((text for text in found if text), None)


def same_answers(bench, said):
    """Heads, balances, rows, records, and each decision evaluated again."""
    for asked in said["asked"]:
        wrong = lacks(asked["lines"], bench.lines(*asked["command"]))
        if wrong:
            raise AssertionError(f"{' '.join(asked['command'])}: {wrong}")
    check(len(said["asked"]) > 20, f"{len(said['asked'])} questions have the answers of that build")


def same_files(bench, said):
    for what, now in stored_files.read(bench).items():
        wrong = lacks(said["stored"][what], now)
        check(now and not wrong, f"{what}: {wrong or 'read as by that build'}")


def same_commands(bench, said):
    """The changelog names each command and option of the latest release that has gone."""
    changes = read(os.path.join(harness.ROOT, "CHANGELOG.md")).split("\n## ")[1]
    gone = []
    for name, options in said["options"].items():
        done = subprocess.run([bench.cli, *name.split(), "--help"], capture_output=True, text=True)
        gone += [name] if done.returncode != 0 else [
            option for option in options if f"  {option} " not in done.stdout]
    check(len(said["options"]) > 40, f"{len(said['options'])} commands are compared")
    equal([name for name in gone if name not in changes], [], "nobody is stranded")


def goes_on(bench, clock, said):
    """A request signed in part by the old build, a timer that it set, a new request."""
    request = bench.lab.path("proofs", "deploy.request")
    bench.run("request", "sign", request, "--key",
              bench.lab.path("energie", "keys", "governance.key"))
    bench.run("submit", request)
    clock.set(clock.ahead + 2 * HOUR)
    paid = bench.json("submit", "transfer.roquefort", "pay", "--as", "pmo.roquefort", "--arg",
                      "debtor=lea", "--arg", "creditor=mill", "--arg", "amount=1.00 EUR",
                      "--receipt", os.path.join(bench.folder, "new.receipt"))
    check(paid["outcomes"][0]["end"] == "accepted", "the ledger goes on")
    check(not bench.lines("row", "list", "forms.example", "member[eve]"),
          "a timer that waited has fired")
    height, _ = bench.wait_level()
    check(height > said["head"]["height"], f"all nodes have the same digest at height {height}")
    told = bench.json("ledger", "audit", bench.nodes[0])
    check(told["ok"], f"and the audit of all {told['records']} records finds nothing wrong")


def new_layout(bench, said):
    """Each node makes its state again by itself, and says the same."""
    for name in bench.nodes:
        bench.wait_log(name, "the state has its new layout", 120)
    bench.wait_level()
    same_answers(bench, said)


# ---- files of a release that is yet to come ----

def newer(content, version_at, end=None):
    """The same with a higher version, and sound."""
    block = bytearray(content[:end])
    block[version_at] += 1
    block[-4:] = crc32c(block[:-4])
    return bytes(block) + (content[end:] if end else b"")


def starts_not(bench, name, path):
    """Why the node does not start."""
    done = subprocess.run([bench.lab.facts["concordatd"], "--config", bench.lab.path(
        name, "node.yaml")], capture_output=True, text=True, timeout=30)
    said = done.stderr.strip().splitlines()[-1]
    check(done.returncode != 0 and "written by a newer release" in said and "damaged" not in
          done.stderr, f"{path} of a later version: {said}")


def later_versions(bench, name):
    """Sound files of a higher version are refused by name; nobody is told to replace the node."""
    data = bench.lab.path(name, "data")
    shutil.copy(bench.lab.path("proofs", "evidence"), data)
    bench.start(name)
    bench.wait_log(name, f"alarm: node {bench.nodes[-1]} of ")
    bench.kill(name)
    note("the evidence of a lie is told again")
    segment = sorted(os.listdir(os.path.join(data, "log")))[-3]
    for path, version_at, end in (
            ("identity", 0, None), ("starts", 0, None), ("signed", 0, None),
            ("log/term", 11, 64), ("log/snapshot", 11, None), ("log/snapshot", 48, None),
            ("log/" + segment, 11, 64), ("evidence", 0, None)):
        place = os.path.join(data, path)
        with open(place, "rb") as f:
            was = f.read()
        with open(place, "wb") as f:
            f.write(newer(was, version_at, end))
        starts_not(bench, name, path)
        with open(place, "wb") as f:
            f.write(was)


def main(bench, args):
    """Opens the fixture that --fixture names, or with --earlier those of all other releases."""
    folder = os.path.join(harness.ROOT, "tests", "compat")
    fixtures = glob.glob(os.path.join(folder, args.fixture + ".tar.xz"))
    if args.earlier:
        fixtures = [path for path in sorted(glob.glob(os.path.join(folder, "*.tar.xz")))
                    if path not in fixtures and os.path.basename(path) not in BETWEEN_RELEASES]
    check(fixtures, "there are fixtures")
    if harness.sanitized(bench.build):
        raise harness.Skip("a sanitizer and a clock both want to be loaded first")
    place = alone()
    for path in fixtures:
        print(f"--- {os.path.basename(path)}", flush=True)
        said, clock = unpack(bench, path)
        if os.path.basename(path).startswith(LATEST_RELEASE):
            same_commands(bench, said)
        audits(bench, said)
        proofs(bench)
        later_files(bench)
        for name in bench.nodes:
            bench.start(name)
        height, digest = bench.wait_level()
        check({"height": height, "digest": digest} == {k: said["head"][k] for k in (
            "height", "digest")}, f"three nodes start at the recorded head, height {height}")
        deadline = time.time() + 60  # they follow the head, and are applied only after an election
        waiting = list(bench.nodes)
        while waiting and time.time() < deadline:
            time.sleep(0.1)
            waiting = [name for name in waiting
                       if (bench.status(name)[1] or {}).get("void_blocks") != said["void_blocks"]]
        check(not waiting, "what is no block in their logs is void again")
        same_answers(bench, said)
        if os.path.basename(path) in OLDER_LAYOUTS:
            new_layout(bench, said)
        has_released_templates = os.path.basename(path) not in UNRELEASED_TEMPLATES
        if not has_released_templates:
            del said["stored"]["exported proposal"]["provenance"]
            said["stored"]["template of a proposal"] = {"status": "unknown"}
        if "stored" in said:
            same_files(bench, said)
        goes_on(bench, clock, said)
        if "stored" in said:
            stored_files.verify(bench, said)
            fixture_upgrade.raise_to_newest(bench)
            stored_files.work_on(bench, said, has_released_templates)
        if os.path.basename(path) not in BETWEEN_RELEASES | OLDER_LAYOUTS:
            fixture_upgrade.bring_up_to_date(bench, said)
        bench.down()
        later_versions(bench, bench.nodes[0])
        check(not bench.findings(), "no log tells of an internal error")
        if path != fixtures[-1]:
            shutil.rmtree(bench.lab.folder)
    place.close()


if __name__ == "__main__":
    harness.main(main, fixture=LATEST_RELEASE, earlier=False)
