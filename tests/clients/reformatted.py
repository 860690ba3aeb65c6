"""Line breaks, indentation and misleading comments in a contract change neither its bank files nor
its roles or webhook events."""
import datetime
import json
import re
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import harness
import python_package
import typescript_package
from bank_desk import OWN, SOLAR, SUPPLIER, Desk
from harness import equal

PLAIN, REFORMATTED = "solar.plain", "solar.other"
ROLES = {"organiser": OWN, "grid": "enedis", "supplier": SUPPLIER, "tax_office": "tax.office"}
EMITTED = ["read_after_leaving", "reminded", "order_waits", "reminder_withdrawn"]
COMMENT = """ // it's "party ghost = "ghost" emit ghost { due: date, max 1\n   """
PRINT_ROLES = """
import { Ledger } from "concordat";
const ledger = await Ledger.open(process.argv[1]);
const schema = await ledger.schema(process.argv[2]);
console.log(JSON.stringify(await ledger.roles(schema)));
ledger.close();
"""


def reformat(source):
    for pattern, replacement in (
            (r"\b(payer|due|whom|way): (?=party|date|list|\")", r"\1 :\n  "),
            (r'^party (\w+) *= "(.*?)"', rf"  party{COMMENT}\1{COMMENT}={COMMENT}'\2'"),
            (r"^( +)emit ", rf"\1emit{COMMENT}"),
            (r'^(  clause 1 ")', r"\1emit ghost { party ghost = 'ghost' // ")):
        source, count = re.subn(pattern, replacement, source, flags=re.MULTILINE)
        assert count > 0, pattern
    return source


def bank_export(bench, contract):
    """The files without their names and creation time, who is left out, and the warnings."""
    desk = Desk(bench, contract, OWN, ["bakery", "roof"])
    month = (datetime.date.today() - datetime.timedelta(70)).replace(day=1)
    desk.submit(OWN, ("admit", {"meter": "roof", "price": "0.13 EUR/kWh"}),
                ("admit", {"meter": "bakery"}))
    desk.submit("enedis", ("metering", {
        "start": f"{month}T10:00:00Z", "made": [{"meter": "roof", "energy": "4000 kWh"}],
        "used": [{"meter": "bakery", "energy": "3100 kWh"}]}))
    desk.submit(OWN, ("close", {"period": str(month)}))
    due = json.loads(desk.run("list-due", "--json").stdout)["collect"]["due"]
    # Only its role makes the tax office known.
    done = desk.run("export", "--due", due, "--out", desk.path("out"), "--json",
                    "--except", "tax.office")
    exported = json.loads(done.stdout)
    files = []
    for batch in exported["batches"]:
        text = Path(batch["file"]).read_text().replace(batch["batch"], "").replace(contract, "")
        files.append(re.sub("<CreDtTm>.*?</CreDtTm>", "", text))
    equal(len(files), 2, f"{contract}: a debit file and a transfer file")
    # The second contract finds that the first has used the mandate.
    warnings = [line for line in done.stderr.splitlines()
                if line.startswith("concordat:") and "36 months" not in line]
    return files, exported["left"], warnings


def roles(bench, contract):
    printed = subprocess.check_output(
        ["node", "--input-type=module", "-e", PRINT_ROLES, bench.lab.profile, contract],
        cwd=typescript_package.installed(bench.build), timeout=180)
    equal(json.loads(printed), ROLES, f"{contract}: roles")


def webhook_events(bench, contract):
    from concordat import BadArgument, Ledger
    from concordat.bridge_webhook import Sender

    def accepts(event):
        config = SimpleNamespace(contract=contract, state=bench.folder)
        try:
            Sender(ledger, config, SimpleNamespace(name="hook", events=[event])).check()
        except BadArgument:
            return False
        return True

    with Ledger(bench.lab.profile) as ledger:
        equal(list(filter(accepts, [*EMITTED, "ghost"])), EMITTED, f"{contract}: webhook events")


def main(bench, _args):
    sys.path.insert(0, python_package.installed(bench.build))
    bench.up(3)
    source = Path(harness.ROOT, "contracts/released/0.6/solar.rules").read_text()
    for contract, text in (PLAIN, source), (REFORMATTED, reformat(source)):
        path = Path(bench.folder, f"{contract}.rules")
        path.write_text(text.replace(SOLAR, contract))
        bench.run("contract", "deploy", str(path))
    equal(bank_export(bench, PLAIN), bank_export(bench, REFORMATTED), "the same bank files")
    for contract in PLAIN, REFORMATTED:
        roles(bench, contract)
        webhook_events(bench, contract)


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
