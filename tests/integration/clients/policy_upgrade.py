"""A care ledger as release 0.2 had it is raised and gets a read policy. Every role then reads at
least what it read before."""
import json
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import harness
from district import CARE, CITY, OFFICE, District, claim, day
from harness import check, equal
from persons_town import lab_client

RELEASED = f"{harness.ROOT}/contracts/released/0.2"
KID = "kid.visser"
BALANCE = ("account", "show", f"{CARE}/avail[B-{KID}]")
# These describe the moment of the read, say that it was filtered, or sum up the rest.
NOT_DATA = {"at", "height", "digest", "size", "sifted", "recomputed", "words", "totals"}


def profiles(d):
    """By role, as release 0.2 writes them."""
    form, found = lab_client.serialization, {}
    for party in (KID, "mother", "guardian", "agency", OFFICE, CITY, "auditor"):
        folder = Path(d.bench.folder, party)
        d.bench.run("party", "write-profile", party, "--dir", str(folder),
                    *["--auditor"] * (party == "auditor"))
        key = folder / f"{party}.key"
        key.touch(0o600)
        key.write_bytes(d.key(party).private_bytes(form.Encoding.PEM, form.PrivateFormat.PKCS8,
                                                   form.NoEncryption()))
        found[party] = str(folder / "profile.json")
    for node in d.bench.nodes:
        path = Path(d.bench.lab.path(f"client-{node}.json"))
        path.write_text(json.dumps({**d.profile, "cert": f"{node}/client/client.crt",
                                    "key": f"{node}/client/client.key"}), encoding="utf-8")
        found["client of " + node] = str(path)
    return {**found, "officer": d.bench.officer(node="ville")}


def read_all(cli, roles, commands):
    """The JSON lines by role and command; None if it is refused."""
    def read(job):
        done = subprocess.run([cli, *job[1], "--json", "--node", "ville", "--profile",
                               roles[job[0]]], capture_output=True, text=True, timeout=120)
        assert done.returncode in (0, 1), (job, done.stderr)
        return None if done.returncode else [json.loads(line) for line in done.stdout.splitlines()]

    jobs = [(role, command) for role in roles for command in commands]
    with ThreadPoolExecutor(4) as pool:
        return dict(zip(jobs, pool.map(read, jobs)))


def contains(new, old):
    if isinstance(old, dict) and isinstance(new, dict):
        return all(contains(new.get(name), old[name]) for name in old.keys() - NOT_DATA)
    if isinstance(old, list) and isinstance(new, list):
        rest = iter(new)
        return all(any(contains(candidate, item) for candidate in rest) for item in old)
    return old in (new, None, "")


def main(bench, _args):
    """A read policy for a ledger of release 0.2."""
    d = District(bench)
    d.cosigned = False
    d.open_care(RELEASED)
    claimed = d.cases("mother", KID)
    d.cases("guardian", "ward")
    rejected = d.send(d.body("mother", CARE, "submit", claim(KID, 25), legal=day(5)))[0].position
    d.register("energie", "auditor")
    d.grant("auditor", CARE, "claim")
    roles = profiles(d)
    commands = [
        *(("row", "list", CARE, table) for table in ("budget", "awarded", "claim", "filing", "line",
                                                     "week", "monthly")),
        ("row", "list", "documents.care", "agreement"),
        BALANCE, ("statement", "show", f"{CARE}/payable[agency]"), ("account", "check"),
        ("ledger", "watch"),
        *(("request", "explain", str(position)) for position in (claimed, rejected))]
    before = read_all(bench.cli, roles, commands)
    answered = [job for job, lines in before.items() if lines]
    equal(set(sum(answered, ())), {*roles, *commands},
          f"every role and command has data: {len(answered)} of {len(before)} reads")

    bench.raise_level()
    bench.run("contract", "set-policy", CARE, f"{RELEASED}/care.access")
    after = read_all(bench.cli, roles, commands)
    for job, lines in before.items():
        assert contains(after[job], lines), f"{job}:\n{lines}\nhas become\n{after[job]}"
    gained = {role for role in roles if after[role, BALANCE] and not before[role, BALANCE]}
    check({KID, "mother"} <= gained and not any(
        after[role, BALANCE] for role in ("guardian", "agency", "auditor", "client of energie")),
        "no role has lost anything; the child and her mother now read the budget, strangers do not")


if __name__ == "__main__":
    harness.main(main, level=2)
