"""Parents get their child's care paid from a personal budget.

The invented town of Rijnstad has its own care scheme. Samira and Jeroen act for their child Noor.
A care organisation's hours await their approval, the caregiver Els has yet to send last month's,
and another holder's claim awaits two officers. A receptionist can check Jeroen's mandate card.
"""
import base64
import hashlib
import json
import secrets
import shutil
from datetime import date, timedelta
from typing import Any

from apps.common.demo import Failure, Story, main, short_path
from apps.common.public_checks import enable_checks

CARE, MANDATES, RECOVERY = "rijnstad.pgb", "rijnstad.machtigingen", "rijnstad.terugvordering"
DOCUMENTS, REGISTERS = "rijnstad.overeenkomsten", "rijnstad.registers"
OFFICE, CITY = "rijnstad.zorgkantoor", "rijnstad.gemeente"
COURT, PAYER = "rijnstad.rechtbank", "rijnstad.betaalkantoor"
OFFICER, CITY_OFFICER = "rijnstad.m14", "rijnstad.m27"
# The ledger holds pseudonyms; demo/people.csv has the names.
NOOR, MOTHER, FATHER, DAAN = "p-7c41e9", "p-19af03", "p-e6527b", "p-b20d58"
ELS, LINDE = "z-5d90a1", "z-82be14"
TERMS = {ELS: ("informal", "22.50 EUR/h", "guidance"), LINDE: ("formal", "48.00 EUR/h", "day_care")}
YEAR = timedelta(days=365)
ROLES = (("parent", MOTHER, "Samira approves last month's hours of Noor's day care"),
         ("second parent", FATHER, "Jeroen can approve the same hours, and has a mandate card"),
         ("caregiver", ELS, "Els sends last month's hours to the parents"),
         ("officer", OFFICER, "proposes a decision on Daan's held claim"),
         ("second officer", CITY_OFFICER, "confirms the decision that the officer has proposed"),
         ("office", OFFICE, "grants budgets, and enters the terms of new agreements"),
         ("payer", PAYER, "creates the bank file that pays the approved claims"))


def month(story: Story, offset: int) -> date:
    today = story.today()
    year, index = divmod(12 * today.year + today.month - 1 + offset, 12)
    return date(year, index + 1, 1)


def set_up_office(story: Story) -> None:
    """The commands write beside their files, so they get copies."""
    story.step(f"Create the scheme of {short_path(story.files / 'scheme.yaml')}")
    settings = story.copy_settings("scheme.yaml")
    shutil.copy(story.files / "people.csv", story.folder)
    try:
        story.run("care", "apply", settings)
    except Failure:
        story.run("care", "apply", settings)  # entitlements begin today; midnight may have passed
    for template, name in (("mandates", MANDATES), ("documents", DOCUMENTS), ("care", CARE),
                           ("care-office", REGISTERS), ("care-recovery", RECOVERY)):
        story.save_contract(name, template)
    # The lab's directory is older than the scheme, and so does not know its guardians yet.
    story.run("proposal", "new", "upgrades", "directory", f"--uses=registry.mandates={MANDATES}",
              "--effective=2024-01-01", "--repair")
    story.step("Import the budgets")
    story.run("care", "import", "caseload", CARE,
              shutil.copy(story.files / "budgets.csv", story.folder),
              f"--arg=budget_first_day={month(story, -2)}",
              f"--arg=budget_last_day={month(story, 10) - timedelta(days=1)}", party=OFFICE)


def attest_parents(story: Story, mother: str = MOTHER) -> dict[str, str]:
    """Returns the ID of each parent's mandate."""
    story.step("Record, once, who Noor's parents are")
    mandates = {parent: secrets.token_hex(8) for parent in (mother, FATHER)}
    for parent, mandate in mandates.items():
        story.submit(CITY, MANDATES, "attest", id=mandate, type="parent", holder=NOOR,
                     agent=parent, scope="approve", since=month(story, -12), until=month(story, 60),
                     may_pass_on=True, evidence=secrets.token_hex(32))
    return mandates


def base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def identify(story: Story, party: str, name: str) -> tuple[str, str]:
    """Returns the disclosure of the name, and its digest (docs/reference/credentials.md)."""
    disclosure = base64url(json.dumps([secrets.token_urlsafe(16), "name", name]).encode())
    digest = base64url(hashlib.sha256(disclosure.encode()).digest())
    story.submit(OFFICER, MANDATES, "identify", person=party, digests=[digest])
    return disclosure, digest


def make_card(story: Story, mandate: str) -> str:
    """Returns the text of the card's QR code."""
    story.step("Identify Noor and Jeroen, and make his mandate card")
    child, child_digest = identify(story, NOOR, "Noor de Vries")
    father, father_digest = identify(story, FATHER, "Jeroen de Vries")
    secret = secrets.token_bytes(16)
    story.submit(FATHER, MANDATES, "make_card", id=mandate, hash=hashlib.sha256(secret).hexdigest(),
                 holder_digest=child_digest, agent_digest=father_digest)
    return f"concordat-card:1:{base64url(secret)}~{child}~{father}~"


def agree(story: Story, signer: str, holder: str, caregiver: str, label: str) -> str:
    kind, rate, care = TERMS[caregiver]
    name, since = f"{secrets.token_hex(6)} {label}", month(story, -2)
    story.submit(signer, DOCUMENTS, "register", id=name, no=1, type="agreement", since=since,
                 seal=secrets.token_hex(32), ward=holder)
    story.submit(OFFICE, DOCUMENTS, "agree", id=name, no=1, holder=holder, caregiver=caregiver,
                 kind=kind, rate=rate, functions=[care], minutes=30 * 60, top_up=False, since=since)
    return name


def hand_over(story: Story, caregiver: str, agreement: str, offset: int,
              weekdays: set[int]) -> dict[str, Any]:
    """Sends three hours for each of these weekdays, and returns the arguments of their claim."""
    _, rate, care = TERMS[caregiver]
    since, before = month(story, offset), month(story, offset + 1)
    days = (since + timedelta(days=n) for n in range((before - since).days))
    lines = [{"day": day, "minutes": 180, "rate": rate, "care": care}
             for day in days if day.isoweekday() in weekdays]
    sheet = {"agreement_id": agreement, "since": since, "lines": lines}
    story.submit(caregiver, CARE, "hand_over", **sheet)
    return {**sheet, "before": before, "handed_over": story.today(), "no": 1, "attempt": 1}


def set_up(story: Story) -> None:
    story.found("Europe/Amsterdam", managers=[OFFICE, CITY, PAYER])
    story.register(OFFICE, CITY, COURT, PAYER, OFFICER, CITY_OFFICER)
    set_up_office(story)
    story.brand("care", "Zorgkantoor Rijnstad", "#5b3a8e", "Voorbeeldstraat 1, 1234 AB Rijnstad",
                institution_phone="000 123 45 67", institution_email="pgb@rijnstad.example")
    story.register(MOTHER, FATHER, DAAN, ELS, LINDE)
    mandates = attest_parents(story)
    enable_checks(story, "check_mandates", MANDATES, [CITY, COURT])
    story.submit([CITY, COURT], MANDATES, "appoint", task="identify", who=OFFICER,
                 until=story.today() + YEAR)
    story.facts["card"] = card = make_card(story, mandates[FATHER])
    story.step("Approve three agreements and claim their first month")
    at_home = agree(story, MOTHER, NOOR, ELS, "Na school")
    day_care = agree(story, MOTHER, NOOR, LINDE, "Zaterdagen")
    other = agree(story, DAAN, DAAN, LINDE, "Vrijdagen")
    for signer, budget, claim in ((MOTHER, "B-1041", hand_over(story, ELS, at_home, -2, {1, 4})),
                                  (FATHER, "B-1041", hand_over(story, LINDE, day_care, -2, {6})),
                                  (DAAN, "B-1042", hand_over(story, LINDE, other, -2, {5}))):
        story.submit(signer, CARE, "submit", budget_id=budget, **claim)
    hand_over(story, LINDE, day_care, -1, {6})
    for role, party, hint in ROLES:
        story.invite(role, party, hint=hint)
    story.link("receptionist", "#/check/card", "social",
               hint=f"pastes this card, as a hand scanner would: {card}")
    story.facts["months"] = [month(story, offset) for offset in (-2, -1, 0)]


if __name__ == "__main__":
    main(set_up, __doc__)
