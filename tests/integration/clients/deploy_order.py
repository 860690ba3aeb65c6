"""The current contracts and templates serve a ledger that has those of any earlier release.

Where the newest version does not fit, the commands take the newest released one that does. The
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
from template_files import CONTRACTS, key, new, write

RELEASES = sorted((path for path in (CONTRACTS / "released").iterdir() if path.is_dir()),
                  key=lambda path: [int(part) for part in path.name.split(".")])
OFFICE, RECOVERY, MANDATES = (f"{CONTRACTS}/{name}.rules"
                              for name in ("care-office", "care-recovery", "mandates"))
NOTICE = "; using version"
FUTURE = "2090-01-01"


def text(path):
    return Path(path).read_text(encoding="utf-8")


def name_of(path):
    return re.search(r"(?m)^contract (\S+)", text(path))[1]


def imports(path):
    return set(re.findall(r"(?m)^uses [^}]*\}\s+from (\S+)", text(path)))


def in_order(folder):
    """The contracts of a folder, each after those that it reads. The register of holds needs a
    higher level than this lab's."""
    paths = {name_of(path): path for path in sorted(folder.glob("*.rules")) if path.stem != "holds"}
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

    def found(contracts, *options, code=0):
        path = Path(bench.lab.path("other.json"))
        path.write_text(json.dumps({**spec, "level": 3, "contracts": contracts}), encoding="utf-8")
        out.unlink(missing_ok=True)
        return bench.run("genesis", "new", "--from", str(path), "--out", str(out), *options,
                         code=code).stderr

    def has(path):
        return Path(path).read_bytes() in out.read_bytes()

    check(NOTICE in found([MANDATES, OFFICE, RECOVERY], "--level", "2"),
          "a genesis of level 2, which deploys texts in byte order, warns of an earlier version")
    check(has(CONTRACTS / "released/0.4/care-recovery.rules"), "and has one that follows mandates")
    found([OFFICE, RECOVERY])
    check(has(CONTRACTS / "released/0.2/care-recovery.rules"),
          "a genesis without mandates has the one that does not read them")
    care = [f"{CONTRACTS}/care.rules", f"{CONTRACTS}/documents.rules", OFFICE]
    check("'registry.mandates' is not on the ledger" in found(care, code=2),
          "a genesis is refused if no version fits")
    found([RECOVERY, *care, MANDATES], "--level", str(harness.lab_module.default_level(bench.cli)))
    check(all(map(has, [RECOVERY, *care])), "a complete one has the newest versions, in any order")


def edited_files(bench):
    """Without mandates, only the first versions of care-recovery fit."""
    bench.run("contract", "deploy", str(RELEASES[0] / "care-office.rules"))
    policy = text(CONTRACTS / "care-recovery.access")
    copy = write(bench, "care-recovery.rules", text(RECOVERY))
    beside = write(bench, "care-recovery.access", policy)
    said = bench.run("contract", "deploy", copy, "--dry-run").stderr
    check(NOTICE in said, "an unedited copy is replaced, with no released file beside it")
    check(re.search(r"concordat contract deploy \S+/mandates.rules", said), "the way on is named")

    def is_kept(*options):
        done = bench.run("contract", "deploy", copy, "--dry-run", *options, code=1)
        return NOTICE not in done.stderr

    check(is_kept("--policy", beside), "a contract with a named policy is not replaced")
    write(bench, "care-recovery.access", policy + "// ours\n")
    check(is_kept(), "nor one with an edited policy")
    write(bench, "care-recovery.access", policy)
    write(bench, "care-recovery.rules", text(RECOVERY) + "// ours\n")
    check(is_kept(), "nor an edited contract")


def rendered_files(bench):
    """What is rendered offline meets the ledger only when it is proposed."""
    old = CONTRACTS / "released/0.2"
    bench.run("contract", "deploy", new(bench, str(old / "care-office.rules"), "solo.office"))
    settings = write(bench, "solo.yaml", "name: solo.recovery\nuses: {care.office: solo.office}\n")
    path = f"{bench.folder}/solo.rules"
    bench.run("contract", "new", "care-recovery", "--settings", settings, "--out", path,
              "--offline")
    rendered = text(path)
    check(is_from(rendered, Path(RECOVERY)), "offline, a template's name means its newest version")
    write(bench, "solo.rules", rendered + "// ours\n")
    check(NOTICE not in bench.run("contract", "deploy", path, "--dry-run", code=1).stderr,
          "a rendered file is not replaced after an edit")
    write(bench, "solo.rules", rendered)
    proposed = bench.json("proposal", "new", "contract", path, *key(bench, "ville"))
    number = proposed["proposal"]["number"]
    origin = bench.json("proposal", "show", str(number))["difference"]["provenance"]
    equal((origin["status"], origin["template_version"]), ("verified", 2),
          "unedited, it is rendered again from the version that fits, which voters verify")
    bench.run("proposal", "withdraw", str(number), *key(bench, "ville"))


def proposed_files(bench):
    """care-recovery is proposed as an earlier release had it, since mandates is missing."""
    command = "proposal", "new", "contract", RECOVERY, *key(bench, "ville")
    first = str(bench.json(*command)["proposal"]["number"])
    check("verified: the delivered contract care-recovery of release 0.2"
          in bench.run("proposal", "show", first).stdout, "a voter sees which file was taken")
    again = bench.run(*command, "--json")
    check(f"proposal {first} is still open" in again.stderr, "a repeat before the vote is noticed")
    for number in first, str(json.loads(again.stdout)["proposal"]["number"]):
        bench.run("proposal", "withdraw", number, *key(bench, "ville"))


def walk_files(bench):
    """Over each release's contract, the current file deploys the next release's."""
    for folder in [*RELEASES, CONTRACTS]:
        for path in in_order(folder):
            name, current = name_of(path), CONTRACTS / path.name
            before = deployed(bench, name)
            version = int(re.search(r"(?m)^contract \S+ version (\d+)", text(path))[1])
            if before is None:
                bench.run("contract", "deploy", str(path))
            elif before["version"] < version:
                said = bench.run("contract", "deploy", str(current)).stderr
                after, label = deployed(bench, name), f"{path.stem} of {folder.name}"
                replaced = rules(path) != rules(current)
                check(after["text"] == text(path if replaced else current),
                      f"the current file deploys {label}")
                equal(NOTICE in said, replaced, f"{label}: a notice if replaced")
                shipped = [other / f"{path.stem}.access" for other in [*RELEASES, CONTRACTS]
                           if (other / path.name).exists()
                           and rules(other / path.name) == rules(path)]
                check(after.get("policy") == (text(shipped[-1]) if shipped[-1].exists() else None),
                      f"{label} has its own read policy")
    check(NOTICE not in bench.run("contract", "deploy", RECOVERY, code=1).stderr,
          "the newest version is deployed only once")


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
    """On a release's templates: make a second scheme, change a term, reach the newest."""
    prefix, paths = "r" + release.name.replace(".", "_"), in_order(release)

    def uses(path):
        names = {name: f"{prefix}.{name}" for name in imports(path)}
        return {"uses": names} if names else {}

    for path in paths:
        bench.run("contract", "deploy",
                  new(bench, str(path), f"{prefix}.{name_of(path)}", **uses(path)))
    behind = {}
    for path in reversed(paths):  # so that each still reads the contracts of that release
        name, label = f"{prefix}.{name_of(path)}", f"{path.stem} of {release.name}"
        if release != RELEASES[0]:  # which had no settings files
            equal(defaults(bench, path).keys() - defaults(bench, path.stem).keys(), set(),
                  f"{label}: the newest template has all its settings")
        second = new(bench, path.stem, f"second.{name}", **uses(path))
        check(bench.run("contract", "deploy", second, "--dry-run", code=(0, 1)).returncode == 0,
              f"{label}: the ledger takes a second scheme")
        change, value = a_change(bench, path)
        command = ("proposal", "new", "upgrades", path.stem, "--effective", FUTURE, "--settings",
                   write(bench, "change.yaml", json.dumps({"name": name, **change})))
        said = bench.run(*command).stderr
        check(value in deployed(bench, name)["text"], f"{label}: version 2 has the new value")
        if NOTICE in said:
            behind[path] = re.findall(r"(?m)^  concordat (.*)", said)
    named = [command for path in paths for command in behind.get(path, [])]
    for command in sorted(set(named), key=named.index):  # several may need the same contract
        uninstalled = re.sub(r"\S*/share/concordat/contracts", str(CONTRACTS), command)
        bench.run(*shlex.split(uninstalled.replace("DATE", FUTURE)))
    for path in paths:
        check(is_from(deployed(bench, f"{prefix}.{name_of(path)}")["text"], CONTRACTS / path.name),
              f"{path.stem} of {release.name}: the named commands lead to the newest template")


def previews(bench):
    """The newest care-recovery reads a table that care-office of release 0.3 lacks."""
    uses = {"registry.mandates": "early.mandates", "care.office": "early.office"}
    old = CONTRACTS / "released/0.3"
    for template, name, more in (("mandates", "mandates", {}), ("care-office", "office", {}),
                                 ("care-recovery", "recovery", {"uses": uses})):
        bench.run("contract", "deploy",
                  new(bench, f"{old}/{template}.rules", f"early.{name}", **more))

    def upgrade(settings, *options, code=0):
        path = write(bench, "early.yaml", json.dumps({"name": "early.recovery", **settings}))
        return bench.lines("proposal", "new", "upgrades", "care-recovery", "--effective", FUTURE,
                           "--settings", path, *options, code=code)

    nowhere = {"uses": {"registry.mandates": "nowhere"}}
    preview = upgrade(nowhere, "--dry-run", code=1)
    check("nowhere, which is not deployed" in preview[0]["detail"], "a preview checks the uses")
    equal(preview[0].pop("changes"), [], "and lists no changed settings")
    equal(upgrade(nowhere, code=1), preview, "the run agrees, and proposes nothing")
    printed = bench.run("contract", "new", "care-recovery", "--print-settings").stdout
    settings = write(bench, "all.yaml", printed.replace("name: care.recovery", "name: early.second")
                     .replace("care.office: care.office", "care.office: early.office"))
    made = bench.json("contract", "new", "care-recovery", "--settings", settings, "--out",
                      f"{bench.folder}/all.rules")
    check(NOTICE in made["warnings"][0], "printed defaults do not rule out an earlier template")
    made = bench.json("contract", "new", "care-recovery", "--effective", FUTURE, "--replaces",
                      f"{bench.folder}/early.recovery.rules", "--out", f"{bench.folder}/next.rules")
    check(NOTICE in made["warnings"][0], "--replaces follows the same rule")
    preview = upgrade({"title": "Ours"}, "--dry-run")
    equal(preview[0].pop("changes"), [{"key": "title", "before": None, "after": "Ours"}],
          "a preview lists the changed settings")
    equal(upgrade({"title": "Ours"})[:1], preview, "they also agree on the version that is taken")


def reach_default_level(bench):
    while bench.facts()["level"] < harness.lab_module.default_level(bench.cli):
        bench.raise_level()
        bench.wait_level()


def main(bench, args):
    """Versions of delivered contracts. --earlier walks the templates of the releases before the
    last one instead."""
    bench.up()
    if args.earlier:
        reach_default_level(bench)
        for release in RELEASES[:-1]:
            walk_templates(bench, release)
        return
    founding(bench)
    edited_files(bench)
    proposed_files(bench)
    rendered_files(bench)
    reach_default_level(bench)
    walk_files(bench)
    walk_templates(bench, RELEASES[-1])
    previews(bench)


if __name__ == "__main__":
    harness.main(main, level=2, earlier=False)
