"""Part of compat.py: brings a released ledger up to date, by the steps of the upgrade guide and
the changelog. An office's command is refused before, and works afterwards."""
import contextlib
import datetime
import json
import re
from pathlib import Path

import harness
import play_bank
from harness import check, equal, wait_for
from stored_files import MANAGER

TAX = "city.tax"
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


def carry(bench, *proposal, code=0):
    """The profile has the keys of all institutions. Returns what the command has printed."""
    lines = bench.lines("proposal", "new", *map(str, proposal), code=code)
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


def export_orders(bench, said, code):
    """As the tax office does, whose contract every fixture has."""
    folder = Path(bench.folder, "lists")
    # Copied into place, because storing needs the owner's key, which no fixture has.
    people = folder / TAX / "tax.collector.csv"
    for made in folder, people.parent:
        made.mkdir(0o700, exist_ok=True)
    people.touch(0o600)
    people.write_text(f"party;name;iban\ntax.collector;Tax office;{play_bank.iban('FR', 1)}\n")
    due = datetime.date.fromtimestamp(said["made"]) + datetime.timedelta(14)
    return bench.run("bank", "export", TAX, "--directory", folder, f"--due={due}", "--dry-run",
                     code=code)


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


def import_statement(bench, said):
    """With the mapping that the release has saved."""
    with contextlib.chdir(bench.lab.path("stored")):
        bench.run("directory", "store", "own.community", f"directory/solar.roquefort/{MANAGER}.csv",
                  "--encoding=windows-1252", f"--owner={MANAGER}")
        report = bench.json("bank", "import", "own.community", "statement.csv", "--dry-run",
                            "--mapping=bank.yaml")
    now, then = ([[one[key] for key in ("day", "amount", "who", "what")] for one in booked]
                 for booked in (report["booked"], said["stored"]["bank mapping"]))
    equal(now, then, "the bank mapping books the same entry")


def bring_up_to_date(bench, said):
    balances = bench.trial_balance()["lines"]
    is_old = level_of(bench) == 1
    if is_old:
        export_orders(bench, said, 2)
    raise_to_newest(bench)
    deploy_registers(bench)
    upgrade_delivered_file(bench, "tax")
    equal(export_orders(bench, said, 0).stdout, "nothing to order\n", "the tax office can work")
    if "stored" in said:
        for template in "community", "tax":
            # It exits with 1 where the fixture also has the delivered file, without settings.
            carry(bench, "upgrades", template, *SINCE_THE_START, code=(0, 1))
        import_statement(bench, said)
    now = bench.trial_balance()["lines"]
    equal([line for line in balances if line not in now], [], "no balance has changed")
    check(bench.json("ledger", "audit", bench.nodes[0])["ok"], "and the audit finds nothing wrong")
    if is_old:
        for name in "closed_books", "strict_reads":
            carry(bench, "action", "setting_change", f"--arg=name={name}", "--arg=value=true")
        refusal = bench.run("account", "show", "transfer.roquefort/wallet[lea]", code=1).stderr
        check("OTHERS_DATA" in refusal, "after the votes, a certificate reads only as its parties")
