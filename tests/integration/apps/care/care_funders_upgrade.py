"""A scheme with the contracts of release 0.4, and with open and paid claims, is upgraded. It
gains a third funder, and recalculates its old claims without undoing the officers' decisions."""
import json
import secrets
from datetime import timedelta
from pathlib import Path

import harness
from care_scheme import contract_settings
from harness import check, equal

from apps.care.demo import caseload
from apps.care.story import (CARE, CITY, CITY_OFFICER, COURT, DAAN, DOCUMENTS, OFFICE, OFFICER,
                             PAYER, REGISTERS, YEAR, month)
from apps.common.demo import Story

AUDITOR = "rijnstad.rekenkamer"
VILLAGE, VILLAGE_OFFICERS = "dorp.gemeente", ("dorp.m1", "dorp.m2")
# Each claim has two days of ten hours, and its own agreement at 20 EUR an hour.
OLD_CLAIMS = ("paid", "refused", "excepted", "held", "objected")


def rows(story, party, table, contract=CARE):
    lines = story.run("row", "list", contract, table, "--json", party=party).splitlines()
    return {row["key"][0]: row["row"] for row in map(json.loads, lines)}


def days(story, second_rate=20):
    return [{"day": month(story, -2) + timedelta(day), "minutes": 600, "rate": f"{rate} EUR/h",
             "care": "care"} for day, rate in ((4, 20), (19, second_rate))]


def set_up_office(story):
    story.register(OFFICE, CITY, COURT, PAYER, AUDITOR, OFFICER, CITY_OFFICER, DAAN)
    for template in "mandates", "documents", "care-office", "care", "care-recovery":
        story.deploy(f"released/0.4/{template}", contract_settings(template))
    since = month(story, -2)
    for kind in "formal", "informal":
        story.submit([OFFICE, CITY], REGISTERS, "set_cap", law="Wlz", kind=kind, rate="24 EUR/h",
                     since=since)
    for funder, officer, review in (OFFICE, OFFICER, {}), (CITY, CITY_OFFICER,
                                                           {"review_above": "100 EUR"}):
        story.submit(funder, REGISTERS, "appoint", who=officer, until=story.today() + YEAR)
        story.submit(funder, CARE, "grant", id=funder, holder=DAAN, law="Wlz", since=since,
                     before=since + YEAR, amount=f"{4000 + len(review)} EUR", any_period=False,
                     short="partial", late="hold", hours="hold", **review)
    story.submit(CITY, CARE, "grant", id="eva", holder="eva", law="Wmo", since=since,
                 before=since + YEAR, amount="100 EUR", any_period=False, short="partial",
                 late="hold", hours="hold")


def file_claims(story):
    since = month(story, -2)
    for name in OLD_CLAIMS:
        story.submit(DAAN, DOCUMENTS, "register", id=name, no=1, type="agreement", since=since,
                     seal=secrets.token_hex(32))
        story.submit(OFFICE, DOCUMENTS, "agree", id=name, no=1, holder=DAAN, caregiver=f"z.{name}",
                     kind="formal", rate="20 EUR/h", functions=["care"], top_up=False, since=since,
                     minutes=600 if name == "refused" else 1200)
        story.submit(DAAN, CARE, "submit", agreement_id=name, no=1, attempt=1, since=since,
                     budget_id=CITY if name == "held" else OFFICE, before=month(story, -1),
                     handed_over=story.today(),
                     lines=days(story, 25 if name in ("excepted", "objected") else 20))
    story.submit(OFFICER, CARE, "propose", id="refused/1/1", allow=[], grounds="Not agreed")
    story.submit(CITY_OFFICER, CARE, "confirm", id="refused/1/1", pay="0 EUR")
    story.submit(OFFICER, CARE, "correct_claim", id="excepted/1/1", no=1, lines=days(story, 25),
                 allow=[{"day": days(story)[1]["day"], "minutes": 600}], grounds="An emergency")
    story.submit(CITY_OFFICER, CARE, "confirm_correction", id="excepted/1/1", no=1, after="400 EUR")
    story.submit(DAAN, CARE, "object", id="objected/1/1")
    story.submit(PAYER, CARE, "paid_out", ref="1", caregiver="z.paid", amount="400 EUR")
    equal([(row["status"], row["paid"]) for row in map(rows(story, OFFICER, "claim").get,
                                                       (f"{name}/1/1" for name in OLD_CLAIMS))],
          [("approved", "400.00 EUR"), ("approved_cut", "200.00 EUR"),
           ("approved_cut", "400.00 EUR"), ("held", "0.00 EUR"), ("objected", "200.00 EUR")],
          "the release has paid, reviewed, corrected and open claims")


def balances(story):
    families = (OFFICER, "avail"), (OFFICER, "held"), (OFFICER, "spent"), (PAYER, "payable")
    lines = "".join(story.run("account", "list", f"{CARE}/{family}", "--json", party=reader)
                    for reader, family in families).splitlines()
    return {one["account"]: one["amount"] for one in map(json.loads, lines)}


def check_refused(bench, story):
    history, table = story.query("history", "show"), story.write("any.csv", "Client;Date;Hours\n")
    for party, *words in ((OFFICER, "recalculate", CARE, "--reason=Any"),
                          (CITY_OFFICER, "confirm", CARE, "--total=0 EUR"),
                          (OFFICER, "import", "hours", CARE, table),
                          (OFFICE, "import", "caseload", CARE, table), (OFFICE, "report", CARE)):
        refused = bench.run("care", *map(str, words), code=1,
                            profile=story.folder / f"as-{party}/profile.json")
        check("care apply" in refused.stderr, f"before the upgrade, `care {words[0]}` names it")
    equal(story.query("history", "show")["records"], history["records"], "and nothing is recorded")


def upgrade(bench, story):
    """By the steps of the changelog. Returns the settings file."""
    check_refused(bench, story)
    before, amounts = rows(story, OFFICER, "claim"), balances(story)
    settings = story.folder / "scheme.yaml"
    story.run("care", "new", "rijnstad", "--from", CARE, "--out", settings, party=OFFICE)
    story.run("care", "apply", settings)
    equal(rows(story, OFFICER, "claim"), before, "the upgrade changes no claim")
    for funder, cost in (OFFICE, "1200.00 EUR"), (CITY, "0.00 EUR"):
        [own] = story.query("care", "report", CARE, party=funder)["funders"]
        equal(own["totals"]["cost"], cost, f"{funder} is charged what its old claims have paid")
    check(story.query("care", "report", CARE, party=PAYER)["bank"]["reconciles"],
          "which agrees with the payer's books")
    equal(balances(story), amounts, "no balance has changed")
    equal(story.query("retention", "hold", DAAN, party=OFFICE)["unprotected"], [],
          "all contracts read the register of holds, which the upgrade has deployed")
    listed = story.query("care", "recalculate", CARE, party=OFFICER)
    equal((listed["judged"], listed["changes"], listed["more_minutes"]), (3, [], []),
          "an unchanged scheme lists nothing")
    equal({one["id"]: one["obstacle"] for one in listed["not_judged"]},
          {"held/1/1": "in_review", "objected/1/1": "in_review"}, "but for its open claims")
    return settings


def decide_open_claims(story):
    allow = [{"day": line["day"], "minutes": 600} for line in days(story)]
    story.submit(OFFICER, CARE, "propose", id="held/1/1", allow=allow)
    story.submit(OFFICER, CARE, "propose", id="objected/1/1", allow=allow[1:])
    booked = story.query("care", "confirm", CARE, "--total=600 EUR", party=CITY_OFFICER)
    equal({one["id"]: one["after"] for one in booked["entries"]},
          {"held/1/1": "400.00 EUR", "objected/1/1": "400.00 EUR"}, "the open claims are decided")


def add_funder(story, settings):
    story.register(VILLAGE, *VILLAGE_OFFICERS)
    officers = ", ".join(f"{officer}: {story.today() + YEAR}" for officer in VILLAGE_OFFICERS)
    settings.write_text(settings.read_text(encoding="utf-8").replace(
        "\nfunders:\n", f"\nfunders:\n  {VILLAGE}:\n    officers: {{{officers}}}\n"),
        encoding="utf-8")
    request = story.folder / "funder.request"
    story.run("care", "apply", settings, "--out", request, party=CITY)
    signed = sorted(story.folder.glob("funder.request*"))
    for path, cosigner in zip(signed, (OFFICE, COURT), strict=True):
        story.run("request", "sign", path, "--as", cosigner, party=cosigner)
        story.run("submit", path, party=cosigner)
    story.run("care", "apply", settings, party=VILLAGE)
    path = story.folder / "caseload.csv"
    caseload.write(path, caseload.caseload(story.today(), clients=2))
    story.run("care", "import", "caseload", CARE, path, party=VILLAGE)


def new_funder_pays(story):
    """Returns what its claim costs."""
    first, second = VILLAGE_OFFICERS
    name, agreement = min(rows(story, first, "agreement", DOCUMENTS).items())
    budget = next(budget for budget, row in rows(story, first, "budget").items()
                  if row["holder"] == agreement["holder"])
    since, before = month(story, -1), month(story, 0)
    story.submit(first, CARE, "submit", agreement_id=name, budget_id=budget, no=1, attempt=1,
                 since=since, before=before, handed_over=before, received=before,
                 lines=[{"day": since, "minutes": 60, "rate": agreement["rate"],
                         "care": agreement["functions"][0]}])
    cost = agreement["rate"].removesuffix("/h")
    story.run("care", "confirm", CARE, "--total", cost, party=second)
    story.submit(PAYER, CARE, "paid_out", ref="2", caregiver=agreement["caregiver"], amount=cost)
    old = sorted(f"{name}/1/1" for name in OLD_CLAIMS)
    for reader in VILLAGE, first:
        equal(list(rows(story, reader, "claim")), [f"{name}/1/1"], f"{reader} reads only its claim")
    equal(list(rows(story, OFFICER, "claim")), old, "the office's officer reads the old ones only")
    equal(list(rows(story, OFFICE, "budget")), [OFFICE], "and the office only its own budget")
    return cost


def recalculate(story):
    story.submit([OFFICE, CITY, AUDITOR], REGISTERS, "correct_cap", law="Wlz", kind="formal",
                 rate="16 EUR/h", since=month(story, -2))
    listed = story.query("care", "recalculate", CARE, "--reason=Mistyped rate", party=OFFICER)
    equal({one["id"]: one["after"] for one in listed["changes"]},
          {f"{name}/1/1": "160.00 EUR" if name == "refused" else "320.00 EUR"
           for name in OLD_CLAIMS}, "a lower rate keeps the review's refusal, and the exception")
    booked = story.query("care", "confirm", CARE, "--checksum", listed["checksum"],
                         party=CITY_OFFICER)
    equal({one["id"]: one["overpaid"] for one in booked["overpaid"]}, {"paid/1/1": "80.00 EUR"},
          "the claim that the release has paid out is overpaid")
    for officer in OFFICER, VILLAGE_OFFICERS[0]:
        equal(story.query("care", "recalculate", CARE, party=officer)["changes"], [],
              f"nothing is left for {officer}")


def reconcile(story, new_cost):
    for funder, cost in (OFFICE, "1120.00 EUR"), (CITY, "320.00 EUR"), (VILLAGE, new_cost):
        report = story.query("care", "report", CARE, party=funder)
        equal([(one["funder"], one["totals"]["cost"]) for one in report["funders"]],
              [(funder, cost)], f"{funder} is charged what its budgets have paid")
    check(story.query("care", "report", CARE, party=PAYER)["bank"]["reconciles"],
          "the payer's report reconciles with her bank account")


def city_imports_its_case(bench, story):
    path = story.write("city.csv", (
        "Client number;Agreement number;Caregiver number;Formal/informal;Hourly rate;Kinds of care;"
        f"Agreement first day\nid:{DAAN};id:held;id:z.held;formal;20;care;{month(story, -2)}\n"))
    command = "care", "import", "caseload", CARE, path, "--dry-run"
    refused = bench.run(*command, code=2, profile=story.folder / f"as-{CITY}/profile.json")
    advice, lines = refused.stdout.partition("  concordat ")[2].split("\n", 1)
    share = story.write("share.csv", lines)
    story.run(*(share if word == "share.csv" else word for word in advice.split()), party=OFFICE)
    equal(story.query(*command, party=CITY)["new"]["agreements"], 0,
          "once the office has run the printed command, the city imports an old agreement")
    text = Path(path).read_text(encoding="utf-8")
    story.write("city.csv", text.replace(f"id:{DAAN};id:held", "id:eva;7"))
    equal(story.query(*command, party=OFFICE)["new"]["agreements"], 1,
          "the office enters an agreement for the city's client, whose budget it does not read")
    story.write("city.csv", text.replace(f"id:{DAAN};id:held", f"id:{VILLAGE}.c1001;7"))
    refused = bench.run(*command, code=2, profile=story.folder / f"as-{OFFICE}/profile.json")
    check("no budget for this client" in refused.stderr, "but none for the new funder's client")


def main(bench, _args):
    story = Story(Path(harness.ROOT, "apps/care/demo"), Path(bench.lab.folder),
                  Path(bench.build).resolve(), ["--no-pages"])
    story.found("Europe/Amsterdam")
    set_up_office(story)
    file_claims(story)
    settings = upgrade(bench, story)
    decide_open_claims(story)
    add_funder(story, settings)
    new_cost = new_funder_pays(story)
    recalculate(story)
    reconcile(story, new_cost)
    city_imports_its_case(bench, story)


if __name__ == "__main__":
    harness.main(main)
