"""A remittance advice is issued once, and outlives its transfer. The export sets the credit off
against recoveries, and the advices show that."""
import json
import subprocess
import tempfile
from datetime import timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any

import harness
from harness import check, equal

from apps.care.story import CARE, ELS, LINDE, MOTHER, NOOR, PAYER, RECOVERY, set_up
from apps.common.demo import Failure, Story


def balance(story: Story, account: str) -> Decimal:
    return Decimal(story.query("account", "show", account, party=PAYER)["amount"].split()[0])


def owe(story: Story, who: str, amount: str) -> None:
    """A debt that is final at once: a payment is refunded, and then taken back by the bank."""
    entry = {"who": who, "amount": amount, "booked": story.today()}
    story.submit(PAYER, RECOVERY, "bank_received", ref=f"{who}-in", **entry)
    story.submit(PAYER, RECOVERY, "bank_paid", ref=f"{who}-out", **entry)
    story.submit(PAYER, RECOVERY, "bank_returned", ref=f"{who}-back", of=f"{who}-in",
                 booked=story.today())


def export(story: Story, contract: str, *options: str | Path) -> Any:
    return story.query("bank", "export", contract, "--out", story.folder / "bank", "--due",
                       str(story.today() + timedelta(days=7)), *options, party=PAYER)


def amounts(report: Any) -> tuple[dict[str, str], dict[str, str]]:
    """What is set off, and what is newly ordered."""
    orders = [order for batch in report["batches"] if batch["new"] for order in batch["orders"]]
    return ({one["who"]: one["amount"] for one in report["set_off"]},
            {one["who"]: one["amount"] for one in orders})


def set_off(story: Story) -> None:
    credit = {who: balance(story, f"{CARE}/payable[{who}]") for who in (ELS, LINDE)}
    owe(story, ELS, "300 EUR")
    owe(story, LINDE, "9000 EUR")
    story.submit(PAYER, RECOVERY, "bank_order", batch="D", way="collect", due=story.today(),
                 whom=[ELS])
    equal(amounts(export(story, CARE, "--dry-run", "--except", LINDE)),
          ({}, {ELS: f"{credit[ELS]} EUR"}),
          "neither a debt under a direct debit is set off, nor that of an excepted party")
    story.submit(PAYER, RECOVERY, "bank_withdraw", batch="D", who=ELS)

    right = ({ELS: "300.00 EUR", LINDE: f"{credit[LINDE]} EUR"}, {ELS: f"{credit[ELS] - 300} EUR"})
    equal(amounts(export(story, CARE, "--dry-run")), right, "a dry run sets the debts off")
    unsigned = story.folder / "unsigned.jsonl"
    equal(amounts(export(story, CARE, "--unsigned", unsigned)), right, "so does --unsigned")
    requests = [json.loads(line) for line in unsigned.read_text(encoding="utf-8").splitlines()]
    equal([(request["atomic"], [event["action"] for event in request["events"]])
           for request in requests[:3]],
          2 * [(True, ["send_set_off", "take_set_off"])] + [(False, ["bank_order"])],
          "each set-off is one atomic request before the orders")
    story.submit(PAYER, CARE, "send_set_off", **requests[0]["events"][0]["args"])
    for contract in CARE, RECOVERY:
        equal([one["cause"] for one in export(story, contract, "--dry-run")["left"]
               if one["who"] == ELS], ["set_off"], f"half a set-off stops her order in {contract}")
    story.submit(PAYER, RECOVERY, "take_set_off", no=1)
    equal(amounts(export(story, CARE)), ({LINDE: right[0][LINDE]}, right[1]),
          "an interrupted export is completed, and counts each set-off once")
    equal(amounts(export(story, CARE)), ({}, {}), "a repeated one finds nothing")
    equal([balance(story, f"{RECOVERY}/receivable[{who}]") for who in (ELS, LINDE)],
          [0, credit[LINDE] - 9000], "the debts are repaid as far as the credit reaches")
    equal(balance(story, f"{CARE}/to_recovery"), -balance(story, f"{RECOVERY}/from_care"),
          "both contracts have booked the same")


def advise_set_off(story: Story) -> None:
    def texts() -> dict[str, str]:
        out = Path(tempfile.mkdtemp(dir=story.folder))
        story.run("letter", "write", "remittance", CARE, "--out", out, party=PAYER)
        return {path.stem[-len(ELS):]: " ".join(subprocess.check_output(
            ["pdftotext", "-layout", path, "-"], text=True).split()) for path in out.iterdir()}

    first = texts()
    check("Verrekend met uw schuld" in first[ELS] and "300,00" in first[ELS],
          "the advice shows the amount that was set off")
    check("niets overgemaakt" in first[LINDE] and "Zaterdagen" in first[LINDE],
          "a payout that was wholly set off has an advice with its claims")
    check("Overige" not in first[ELS] + first[LINDE], "claims less set-off give each total")
    equal(list(texts()), [ELS], "it is not listed again among the open transfers")


def undo_set_off(story: Story) -> None:
    story.submit(PAYER, CARE, "undo_set_off", no=1, grounds="Below the protected income")
    story.submit(PAYER, RECOVERY, "take_set_off", no=1)
    equal(amounts(export(story, CARE)), ({}, {ELS: "300.00 EUR"}),
          "a set-off that is undone is paid, and not set off again")
    equal(balance(story, f"{RECOVERY}/receivable[{ELS}]"), -300, "the debt is owed again")


def forbid_set_off(story: Story) -> None:
    story.submit(PAYER, CARE, "pay_in", ref="own", holder=LINDE, amount="20 EUR")
    story.submit(PAYER, CARE, "refund", holder=LINDE, keep="0 EUR")
    equal(amounts(export(story, CARE, "--dry-run"))[0], {LINDE: "20.00 EUR"},
          "new credit is set off")
    settings = story.write("forbidden.yaml", "terms: {sets_off: false}\n")
    upgrade = ("proposal", "new", "upgrades", f"--effective={story.today()}",
               f"--settings={settings}")
    story.run(*upgrade, "care-recovery")
    equal(amounts(export(story, CARE, "--dry-run")), ({}, {LINDE: "20.00 EUR"}),
          "unless the recovery contract forbids it")
    story.run(*upgrade, "care")
    try:
        story.submit(PAYER, CARE, "send_set_off", no=9, who=LINDE, at_most="20 EUR")
        said = "accepted"
    except Failure as failure:
        said = str(failure)
    check("nothing to set off" in said, "the care contract can forbid it too")


def main(bench: Any, _args: Any) -> None:
    story = Story(Path(harness.ROOT, "apps/care/demo"), Path(bench.lab.folder),
                  Path(bench.build).resolve(), ["--no-pages"])
    set_up(story)
    equal(story.query("directory", "dispute", CARE, NOOR, party=MOTHER)["state"], "disputed",
          "on the demo's lab, a parent answers for her child's account")

    def advices(*options: str) -> dict[str, bytes]:
        out = Path(tempfile.mkdtemp(dir=bench.folder))
        story.run("letter", "write", "remittance", CARE, "A", "--out", out, *options, party=PAYER)
        return {path.name: path.read_bytes() for path in out.iterdir()}

    story.submit(PAYER, CARE, "bank_order", batch="A", way="pay", due=story.today(),
                 whom=[ELS, LINDE])
    sent = advices("--to", ELS)
    equal(list(sent), [f"A-{ELS}.pdf"], "one of two advices is issued")
    renamed = Path(bench.folder, "renamed.csv")
    renamed.write_bytes((story.files / "people.csv").read_bytes().replace(b"Noor", b"Nora"))
    story.store_list(CARE, PAYER, renamed)
    check(advices("--to", ELS) == sent, "it keeps the client's name")
    for caregiver in ELS, LINDE:
        story.submit(PAYER, CARE, "bank_withdraw", batch="A", who=caregiver)
    check(advices() == advices("--original") == sent,
          "after both transfers have failed, it is reprinted, and the other is not issued")
    set_off(story)
    advise_set_off(story)
    undo_set_off(story)
    forbid_set_off(story)


if __name__ == "__main__":
    harness.main(main)
