"""Checks what plain `deploy/demo` starts, and runs `deploy/demo city`."""
import json
import subprocess
import sys
from pathlib import Path

import harness
from harness import check, equal


def check_default():
    """The help needs no set-up, and shows which program plain `deploy/demo` starts."""
    text = subprocess.run([f"{harness.ROOT}/deploy/demo", "--help"], stdout=subprocess.PIPE,
                          text=True, check=True).stdout
    check(text.startswith("usage: deploy/demo energy"), "the default story is energy")
    for option in "--data FILE [FILE ...]", "--keep", "--build BUILD", "--no-build":
        check(f"[{option}]" in text or f"| {option}]" in text, f"it has the released {option}")
    for story in Path(harness.ROOT, "apps").glob("*/story.py"):
        check(f"\n  {story.parent.name} " in text, f"its help lists {story.parent.name}")


def check_city(bench):
    done = subprocess.run([sys.executable, f"{harness.ROOT}/deploy/run_story.py", "city",
                           "--no-build",
                           "--build", bench.build, "--json", "--dir", bench.lab.folder,
                           "--lab-option=--no-pages"], stdout=subprocess.PIPE, text=True)
    check(done.returncode == 0, f"the city demo exits with {done.returncode}")
    story = json.loads(done.stdout)
    equal([role for role, entry in story["roles"].items() if entry["hint"]],
          ["resident", "caregiver", "care officer", "second officer", "payer", "tax office",
           "controller", "treasurer", "shop", "board"],
          "each role has a hint")
    check(all("//localhost:" in entry["address"] for entry in story["roles"].values()),
          "its addresses allow passkeys")
    resident, contracts = story["resident"], story["contracts"]

    def read(*arguments):
        """The one result that the resident's own key can read."""
        return bench.json(*arguments, profile=f"{story['dir']}/as-{resident['party']}/profile.json")

    bill = read("invoice", "write", contracts["energy"], story["invoice"]["month"][:7],
                "--member", resident["party"])
    equal(f"{bill['owed_cents'] / 100:.2f} EUR", story["invoice"]["amount"], "she owes her invoice")
    sheet = read("row", "list", contracts["care"], "timesheet")["row"]
    equal((sum(line["minutes"] for line in sheet["lines"]), sheet.get("claim")),
          (60 * story["timesheet"]["hours"], None), "her child's hours are not claimed yet")
    tax = read("row", "list", contracts["tax"], "bill")["row"]
    equal((tax["amount"], tax["status"]), (story["tax"]["amount"], "due"), "her tax is due")
    wallet = read("account", "show", f"{contracts['currency']}/wallet[{resident['party']}]")
    equal(wallet["amount"], story["wallet"]["amount"], "her wallet is funded")
    deployed = Path(story["dir"], "care.rules").read_text(encoding="utf-8")
    check(f"contract {contracts['care']} " in deployed, "the demo leaves care's source to change")
    for service in ("energy", "care", "tax", "currency"):
        [people] = Path(story["dir"], "directory", contracts[service]).glob("*.csv")
        text = people.read_text(encoding="utf-8")
        check(resident["name"] in text and resident["email"] in text, f"{service} lists her")


def main(bench, _args):
    check_default()
    check_city(bench)


if __name__ == "__main__":
    harness.main(main)
