"""Part of compat.py: brings a released ledger up to date, by the steps of the upgrade guide and
the changelog. An office's command is refused before, and works afterwards."""
import contextlib
import json
import re
from pathlib import Path

import harness
from harness import check, equal, wait_for
from stored_files import MANAGER

SINCE_THE_START = ("--repair", "--effective=2000-01-01")


def level_of(bench):
    return bench.json("status", code=(0, 1))["level"]


def raise_to_newest(bench):
    first = level_of(bench)
    newest = min(node["level_known"] for node in bench.json("status", code=(0, 1))["nodes"])
    for _ in range(first, newest):
        bench.raise_level()
    if first == 1:
        for name in bench.nodes:
            bench.wait_log(name, "the state has its new layout", 120)
    bench.wait_level()
    equal(level_of(bench), newest, f"the level is raised from {first}")


def carry(bench, *proposal):
    """The profile has the keys of all institutions. Returns what the command has printed."""
    lines = bench.lines("proposal", "new", *map(str, proposal))
    for open_one in bench.lines("proposal", "list"):
        bench.run("proposal", "vote", str(open_one["number"]), "yes", code=(0, 1))
    wait_for(lambda: not bench.lines("proposal", "list"), "the proposals are decided")
    return lines


def deploy_registers(bench):
    for template, role in ("holds", "custodian_1"), ("directory", "trustee"):
        name = f"registry.{template}"
        if name in {line["name"] for line in bench.lines("contract", "list")}:
            continue
        settings, source = (Path(bench.folder, f"{template}.{end}") for end in ("yaml", "rules"))
        settings.write_text(json.dumps({"name": name, "parties": {role: MANAGER}}))
        bench.run("contract", "new", template, "--settings", settings, "--out", source, "--force")
        carry(bench, "contract", source)


def upgrade_delivered_file(bench, name):
    """By the commands that the refusal prints: a vote on the file of each release."""
    source = Path(harness.ROOT, "contracts", f"{name}.rules")
    contract, newest = re.search(r"(?m)^contract (\S+) version (\d+)", source.read_text()).groups()

    def version():
        return max(one["version"] for one in bench.lines("contract", "list")
                   if one["name"] == contract)

    if version() < int(newest) - 1:
        refusal = bench.run("proposal", "new", "contract", source, code=1).stderr
        for path in re.findall(r"concordat proposal new contract (\S+)", refusal)[:-1]:
            carry(bench, "contract", path)
    if version() < int(newest):
        carry(bench, "contract", source)
    equal(version(), int(newest), f"{contract} is the delivered file's version")
    return contract


def import_statement(bench, said):
    """With the mapping that the release has saved."""
    with contextlib.chdir(bench.lab.path("stored")):
        bench.run("directory", "store", "own.community", f"directory/solar.roquefort/{MANAGER}.csv",
                  "--encoding=windows-1252", f"--owner={MANAGER}")
        report = bench.json("bank", "import", "own.community", "statement.csv", "--dry-run",
                            "--mapping=bank.yaml", code=(0, 1))
    print(report)
    [was] = said["stored"]["bank mapping"]
    equal([(entry["day"], entry["amount"]) for entry in report["unmatched"]],
          [(was["day"], was["amount"])], "the bank mapping reads the same entry")


def bring_up_to_date(bench, said):
    balances = bench.trial_balance()["lines"]
    raise_to_newest(bench)
    deploy_registers(bench)
    tax = upgrade_delivered_file(bench, "tax")
    print(bench.run("bank", "list-due", tax, code=(0, 1)))
    if "stored" in said:
        for template in "community", "tax":
            carry(bench, "upgrades", template, "--uses=registry.holds", *SINCE_THE_START)
        import_statement(bench, said)
    now = bench.trial_balance()["lines"]
    equal([line for line in balances if line not in now], [], "no balance has changed")
    check(bench.json("ledger", "audit", bench.nodes[0])["ok"], "and the audit finds nothing wrong")
