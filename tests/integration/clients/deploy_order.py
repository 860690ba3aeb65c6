"""The delivered contracts deploy in every order that release 0.2 allowed, at levels 2 and 3."""
import json
import re
from pathlib import Path

import harness
from harness import check

CONTRACTS = Path(harness.ROOT, "contracts")
RELEASED = CONTRACTS / "released" / "0.2"
OFFICE, RECOVERY, MANDATES = (f"{CONTRACTS}/{name}.rules"
                              for name in ("care-office", "care-recovery", "mandates"))
NOTICE = "its previous version"


def imports(path):
    return set(re.findall(r"(?m)^uses [^}]*\}\s+from (\S+)", path.read_text(encoding="utf-8")))


def founding(bench):
    spec = json.loads(Path(bench.lab.path("genesis.json")).read_text(encoding="utf-8"))
    path, out = Path(bench.lab.path("other.json")), Path(bench.folder, "other.genesis")
    path.write_text(json.dumps({**spec, "contracts": [MANDATES, OFFICE, RECOVERY]}),
                    encoding="utf-8")
    for level in "2", "3":
        done = bench.run("genesis", "new", "--from", str(path), "--out", str(out), "--level",
                         level)
        check(NOTICE in done.stderr, f"a genesis of level {level} can have care-recovery")
        out.unlink()
    care = [f"{CONTRACTS}/care.rules", f"{CONTRACTS}/documents.rules", OFFICE]
    for contracts, code in (care, 2), ([*care, MANDATES], 0):
        path.write_text(json.dumps({**spec, "contracts": contracts, "level": 3}), encoding="utf-8")
        done = bench.run("genesis", "new", "--from", str(path), "--out", str(out), code=code)
        check(("'registry.mandates' is not on the ledger" in done.stderr) == (code != 0),
              "at level 3, a genesis needs the contracts that its contracts use, in any order")


def main(bench, _args):
    """Deployment order."""
    added = {(path.stem, name) for path in RELEASED.glob("*.rules")
             for name in imports(CONTRACTS / path.name) - imports(path)}
    check(added == {("care-recovery", "registry.mandates")}, f"the only new import: {added}")
    bench.up()
    founding(bench)
    bench.run("contract", "deploy", f"{RELEASED}/care-office.rules")
    check(NOTICE in bench.run("contract", "deploy", RECOVERY, "--dry-run").stderr,
          "level 2 accepts care-recovery without mandates")
    edited = Path(bench.folder, "care-recovery.rules")
    edited.write_bytes(Path(RECOVERY).read_bytes().replace(b"Care budgets", b"Our budgets"))
    Path(bench.folder, "released").symlink_to(RELEASED.parent)
    done = bench.run("contract", "deploy", str(edited), code=1)
    check("'registry.mandates' is not on the ledger" in done.stdout + done.stderr,
          "an edited copy is not replaced")

    bench.raise_level()
    for office in RELEASED.parent / "0.3" / "care-office.rules", OFFICE:
        bench.run("contract", "deploy", str(office))
    check(NOTICE in bench.run("contract", "deploy", RECOVERY).stderr
          and bench.run("contract", "get", "care.recovery").stdout
          == (RELEASED / "care-recovery.rules").read_text(encoding="utf-8"),
          "at level 3 too, the script gets what it got from release 0.2")
    check(NOTICE not in bench.run("contract", "deploy", RECOVERY, code=1).stderr, "only once")
    bench.run("contract", "deploy", MANDATES)
    check("cannot skip" in bench.run("contract", "deploy", RECOVERY).stderr,
          "a script for release 0.3 gets that release's version")
    check("representatives" in bench.run("contract", "get", "care.recovery", "--policy").stdout,
          "the steps in the warning upgrade it, with its policy")
    bench.run("contract", "deploy", RECOVERY)
    check(bench.run("contract", "get", "care.recovery").stdout
          == Path(RECOVERY).read_text(encoding="utf-8"), "and then the current one")


if __name__ == "__main__":
    harness.main(main, level=2)
