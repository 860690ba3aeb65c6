"""The contracts of any earlier release lead to the current ones.

A version that does not fit is refused, with the commands that make it fit. The
releases and templates are read from contracts/, so a new one is tested without a change here.
"""
import functools
import graphlib
import hashlib
import json
import re
import shlex
from pathlib import Path

import harness
from harness import check, equal
from template_files import CONTRACTS, new, write

RELEASES = sorted((path for path in (CONTRACTS / "released").iterdir() if path.is_dir()),
                  key=lambda path: [int(part) for part in path.name.split(".")])
OFFICE, RECOVERY, MANDATES = (f"{CONTRACTS}/{name}.rules"
                              for name in ("care-office", "care-recovery", "mandates"))
REFUSAL = "does not fit the ledger"
FUTURE = "2090-01-01"


def text(path):
    return Path(path).read_text(encoding="utf-8")


def name_of(path):
    return re.search(r"(?m)^contract (\S+)", text(path))[1]


def version_of(path):
    return int(re.search(r"(?m)^contract \S+ version (\d+)", text(path))[1])


def imports(path):
    return set(re.findall(r"(?m)^uses [^}]*\}\s+from (\S+)", text(path)))


def in_order(folder):
    """The contracts of a folder, each after those that it reads."""
    paths = {name_of(path): path for path in sorted(folder.glob("*.rules"))}
    reads = {name: sorted(imports(path)) for name, path in paths.items()}
    return [paths[name] for name in graphlib.TopologicalSorter(reads).static_order()]


def deployed(bench, name):
    done = bench.run("contract", "get", name, "--json", code=(0, 1))
    return json.loads(done.stdout) if done.returncode == 0 else None


def rules(path):
    """Without the tests, which releases up to 0.4 have at the end."""
    return text(path).partition('\ntest "')[0]


def is_from(text_of_contract, template):
    """A template that has only lost its tests keeps the hash of its last release."""
    same = [path for path in (folder / template.name for folder in [*RELEASES, CONTRACTS])
            if path.exists() and rules(path) == rules(template)]
    return any(hashlib.sha256(path.read_bytes()).hexdigest() in text_of_contract for path in same)


def founding(bench):
    spec = json.loads(text(bench.lab.path("genesis.json")))
    out = Path(bench.folder, "other.genesis")

    def found(contracts, code=0):
        path = Path(bench.lab.path("other.json"))
        path.write_text(json.dumps({**spec, "contracts": contracts}), encoding="utf-8")
        out.unlink(missing_ok=True)
        return bench.run("genesis", "new", "--from", str(path), "--out", str(out), code=code).stderr

    def has(path):
        return Path(path).read_bytes() in out.read_bytes()

    care = [f"{CONTRACTS}/care.rules", f"{CONTRACTS}/documents.rules", OFFICE]
    check("'registry.mandates' is not on the ledger" in found(care, code=2),
          "a genesis is refused if a contract does not fit")
    found([RECOVERY, *care, MANDATES])
    check(all(map(has, [RECOVERY, *care])), "a complete one has the newest versions, in any order")


def refusals(bench):
    """care-recovery reads mandates, which this ledger lacks."""
    bench.run("contract", "deploy", OFFICE, "--dry-run")
    size = bench.size()
    for command in ("contract", "deploy"), ("proposal", "new", "contract"):
        said = bench.run(*command, RECOVERY, code=1).stderr
        check(REFUSAL in said and re.search(r"\n  concordat [a-z ]+ \S+/mandates.rules", said),
              f"{' '.join(command)} refuses it, and names the way on")
    equal(bench.size(), size, "nothing is recorded, and no earlier version is taken")


def walk_files(bench):
    """Each release's file follows the one before. The current file does not skip a version."""
    for folder in [*RELEASES, CONTRACTS]:
        for path in in_order(folder):
            before, current = deployed(bench, name_of(path)), CONTRACTS / path.name
            if before and before["version"] >= version_of(path):
                continue
            if before and current.exists() and version_of(current) > version_of(path):
                said = bench.run("contract", "deploy", str(current), code=1).stderr
                check(REFUSAL in said and f"/{path.name}" in said,
                      f"{path.stem} of {folder.name} cannot be skipped")
            bench.run("contract", "deploy", str(path))
            equal(deployed(bench, name_of(path))["text"], text(path), f"{folder.name}/{path.name}")
    bench.run("contract", "deploy", RECOVERY, code=1)


@functools.cache
def defaults(bench, template):
    printed = bench.json("contract", "new", str(template), "--print-settings")
    return {setting["key"]: setting["value"] for setting in printed["settings"]}


def a_change(bench, path):
    """Settings that raise the first whole-numbered term or change the title, and the value."""
    for setting, default in defaults(bench, path).items():
        number = re.fullmatch(r"(\d+)( \S+)?", default)
        if setting.startswith("terms.") and number and setting in defaults(bench, path.stem):
            value = f"{int(number[1]) + 1}{number[2] or ''}"
            return {"terms": {setting.removeprefix("terms."): value}}, f"{value} from {FUTURE}"
    return {"title": "Changed"}, "Changed"


def walk_templates(bench, release):
    """From a release's templates to the newest ones, with a changed term."""
    prefix = "r" + release.name.replace(".", "_")
    paths = [path for path in in_order(release) if (CONTRACTS / path.name).exists()]

    def uses(path):
        names = {name: f"{prefix}.{name}" for name in imports(path)}
        return {"uses": names} if names else {}

    # Level 6 refuses the frozen reminders of these; only their unedited files are exempt.
    refused = [path for path in paths if path.stem == "tax" and release.name in ("0.2", "0.3")]
    for path in paths:
        source = new(bench, str(path), f"{prefix}.{name_of(path)}", **uses(path))
        bench.run("contract", "deploy", source, code=int(path in refused))
    for path in refused:
        bench.run("contract", "new", "tax", "--effective", FUTURE, "--offline", "--replaces",
                  f"{bench.folder}/{prefix}.{name_of(path)}.rules", "--force",
                  "--out", f"{bench.folder}/next-tax.rules")
    paths = [path for path in paths if path not in refused]
    for path in reversed(paths):  # so that each still reads the contracts of that release
        name, label = f"{prefix}.{name_of(path)}", f"{path.stem} of {release.name}"
        change, value = a_change(bench, path)
        upgrade(bench, "proposal", "new", "upgrades", path.stem, "--effective", FUTURE,
                "--settings", write(bench, "change.yaml", json.dumps({"name": name, **change})))
        latest = deployed(bench, name)["text"]
        check(value in latest, f"{label}: the new value")
        check(is_from(latest, CONTRACTS / path.name), f"{label}: the newest template")


def upgrade(bench, *command):
    """After a refusal, runs the commands that it names, of which the last is this one."""
    done = bench.run(*command, code=(0, 1))
    if done.returncode == 1:
        assert REFUSAL in done.stdout + done.stderr, done
        for named in re.findall(r"(?m)^  concordat (.*)", done.stderr)[:-1]:
            uninstalled = re.sub(r"\S*/share/concordat/contracts", str(CONTRACTS), named)
            upgrade(bench, *shlex.split(uninstalled.replace("DATE", FUTURE)))
        bench.run(*command)


def previews(bench):
    """The newest care-recovery reads a table that care-office of release 0.3 lacks."""
    uses = {"registry.mandates": "early.mandates", "care.office": "early.office"}
    old = CONTRACTS / "released/0.3"
    for template, name, more in (("mandates", "mandates", {}), ("care-office", "office", {}),
                                 ("care-recovery", "recovery", {"uses": uses})):
        bench.run("contract", "deploy",
                  new(bench, f"{old}/{template}.rules", f"early.{name}", **more))

    def propose(settings, *options, code=0):
        path = write(bench, "early.yaml", json.dumps({"name": "early.recovery", **settings}))
        return bench.lines("proposal", "new", "upgrades", "care-recovery", "--effective", FUTURE,
                           "--settings", path, *options, code=code)

    nowhere = {"uses": {"registry.mandates": "nowhere"}}
    preview = propose(nowhere, "--dry-run", code=1)
    check("nowhere, which is not deployed" in preview[0]["detail"], "a preview checks the uses")
    equal(preview[0].pop("changes"), [], "and lists no changed settings")
    equal(propose(nowhere, code=1), preview, "the run agrees, and proposes nothing")
    said = bench.run("contract", "new", "care-recovery", "--effective", FUTURE, "--replaces",
                     f"{bench.folder}/early.recovery.rules", "--out", f"{bench.folder}/next.rules",
                     code=1).stderr
    check("--contract early.office" in said and not Path(bench.folder, "next.rules").exists(),
          "--replaces follows the same rule")
    for template, name in ("mandates", "mandates"), ("care-office", "office"):
        upgrade(bench, "proposal", "new", "upgrades", template, "--contract", f"early.{name}",
                "--effective", FUTURE)
    preview = propose({"title": "Ours"}, "--dry-run")
    check({"key": "title", "before": None, "after": "Ours"} in preview[0].pop("changes"),
          "a preview lists the changed settings")
    equal(propose({"title": "Ours"})[:1], preview, "the run agrees")


def main(bench, args):
    """Versions of delivered contracts. --earlier walks the templates of the releases before the
    last one instead."""
    bench.up()
    if args.earlier:
        for release in RELEASES[:-1]:
            walk_templates(bench, release)
        return
    founding(bench)
    refusals(bench)
    walk_files(bench)
    walk_templates(bench, RELEASES[-1])
    previews(bench)


if __name__ == "__main__":
    harness.main(main, earlier=False)
