"""Runs deploy/demo, which bills last month's readings, and then `deploy/demo city`."""
import json
import re
import shutil
import subprocess
import sys
from datetime import date, timedelta
from pathlib import Path

import harness
from harness import check, equal


def check_results(bench, lab, done):
    month = re.search(r"slots of 34 points, (\d{4}-\d\d)-01 00:00", done.stdout)[1]
    check(f"The bill of household c01 for {month}" in done.stdout, f"it closes and bills {month}")
    gateways = [node["gateway"] for node in json.loads((lab / "profile.json").read_text())["nodes"]]
    check(all("//localhost:" in url for url in gateways), "its addresses allow passkeys")
    people = f"--people={lab}/ville/gateway/directory/solar.roquefort/pmo.roquefort.csv"
    profile = f"{lab}/profile.json"
    bench.run("invoice", "write", "solar.roquefort", month, people, "--strict", profile=profile)
    export = bench.json("bank", "export", "solar.roquefort", people, "--dry-run", "--only=collect",
                        f"--due={date.today() + timedelta(30)}", profile=profile)
    equal(len(export["batches"][0]["orders"]), 29,
          "the stored list suffices for compliant bills, and to debit households and supplier")


def check_city(bench):
    done = subprocess.run([sys.executable, f"{harness.ROOT}/deploy/stories/city.py", "--no-build",
                           "--build", bench.build, "--json", "--dir", bench.lab.folder,
                           "--lab-option=--no-pages"], stdout=subprocess.PIPE, text=True)
    check(done.returncode == 0, f"the city demo exits with {done.returncode}")
    story = json.loads(done.stdout)
    equal([role for role, entry in story["roles"].items() if entry["hint"]],
          ["resident", "caregiver", "care officer", "second officer", "payer", "tax office",
           "controller", "treasurer", "shop", "board"],
          "each role has a hint")
    resident, contracts = story["resident"], story["contracts"]

    def read(*arguments):
        """The one result that the resident's own key can read."""
        return bench.json(*arguments, profile=f"{story['dir']}/as-{resident['party']}/profile.json")

    bill = read("bill", contracts["energy"], story["invoice"]["month"][:7],
                "--member", resident["party"])
    equal(f"{bill['owed_cents'] / 100:.2f} EUR", story["invoice"]["amount"], "she owes her invoice")
    sheet = read("rows", contracts["care"], "timesheet")["row"]
    equal((sum(line["minutes"] for line in sheet["lines"]), sheet.get("claim")),
          (60 * story["timesheet"]["hours"], None), "her child's hours are not claimed yet")
    tax = read("rows", contracts["tax"], "bill")["row"]
    equal((tax["amount"], tax["status"]), (story["tax"]["amount"], "due"), "her tax is due")
    wallet = read("balance", f"{contracts['currency']}/wallet[{resident['party']}]")
    equal(wallet["amount"], story["wallet"]["amount"], "her wallet is funded")
    deployed = Path(story["dir"], "care.rules").read_text(encoding="utf-8")
    check(f"contract {contracts['care']} " in deployed, "the demo leaves care's source to change")
    for service in ("energy", "care", "tax", "currency"):
        [people] = Path(story["dir"], "directory", contracts[service]).glob("*.csv")
        text = people.read_text(encoding="utf-8")
        check(resident["name"] in text and resident["email"] in text, f"{service} lists her")


def main(bench, _args):
    done = subprocess.run([sys.executable, f"{harness.ROOT}/deploy/demo.py", "--no-build",
                           "--build", bench.build, "--keep"], stdout=subprocess.PIPE, text=True)
    print(done.stdout)
    check(done.returncode == 0, f"the demo exits with {done.returncode}")
    lab = Path(re.search(r"lab down --dir (\S+) &&", done.stdout)[1])
    try:
        check_results(bench, lab, done)
    finally:
        subprocess.run([f"{harness.ROOT}/deploy/lab", "down", "--dir", lab], check=True)
        shutil.rmtree(lab.parent)
    check_city(bench)


if __name__ == "__main__":
    harness.main(main)
