"""Who answers for a changed account: a guardian, and payees of an owner who returns to office."""
import datetime
import os
import shutil
from pathlib import Path
from typing import Any

import harness
import play_bank
from bank_desk import OWN, SOLAR, hand_over
from directory_office import MEMBERS, Office
from harness import check, equal
from wall_clock import Clock

SUCCESSOR, GUARDIAN, COURT, DAYS_AGO = "next.organiser", "aunt", "enedis", 54
CHECKER, THIRD = "auditor", "third.organiser"


class Terms:
    """Hands the organiser's role over every other day, from DAYS_AGO on."""

    def __init__(self, office: Office, clock: Clock) -> None:
        self.office, self.clock, self.count, self.idle_days = office, clock, 0, 0

    def wait(self, days: int) -> None:
        self.idle_days += days
        self.hand_over(self.office.owner)

    def hand_over(self, party: str) -> None:
        office = self.office
        self.count += 1
        days = 2 * self.count + self.idle_days - DAYS_AGO
        now = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days)
        hand_over(office.desk, party, now.date())
        office.owner = party
        self.clock.go(days)
        office.bench.wait_for_time(f"{now:%Y-%m-%dT%H:%M}", SOLAR, party, office.profiles[party])


def deploy(bench: Any, template: str, settings: str, folder: str = "") -> None:
    path = Path(bench.folder, template)
    path.with_suffix(".yaml").write_text(f"name: registry.{template}\n{settings}\n")
    source = str(Path(harness.ROOT, "contracts", folder, f"{template}.rules"))
    bench.run("contract", "new", source, "--settings", f"{path}.yaml", "--out", f"{path}.rules")
    bench.run("contract", "deploy", f"{path}.rules")


def appoint(office: Office, owner: str, checker: str) -> None:
    office.bench.run("submit", "registry.directory", "appoint", "--as", COURT,
                     f"--arg=owner={owner}", f"--arg=list_of={SOLAR}", f"--arg=checker={checker}")


def unregistered_list(office: Office, terms: Terms) -> None:
    office.store()
    first_term = office.file.read_bytes()
    terms.hand_over(SUCCESSOR)
    _, new = office.move_account("roof", 1)
    leaver = f"leaver,Leaver,{play_bank.iban('FR', 8)},,,\r\n".encode()
    office.store(file=office.variant(office.file.read_bytes() + leaver))
    terms.hand_over(OWN)
    check(f"{SUCCESSOR} has kept" in office.export("--dry-run", code=1).stderr,
          "back in office, she does not pay from the file of her first term")
    office.run("directory", "edit", SOLAR, "home", "--set=city=Millau", code=1)
    check("changed the account of roof" in office.refusal(office.variant(first_term), code=1),
          "nor does storing that file again bring the replaced account back")
    terms.hand_over(THIRD)
    check(f"{SUCCESSOR} has kept" in office.export("--dry-run", code=1).stderr,
          "whoever follows her does not inherit that file")
    check("changed the account of roof" in office.refusal(office.variant(first_term), code=1),
          "and cannot store it")
    terms.hand_over(OWN)

    kept = office.stored.with_name(f"{SUCCESSOR}.csv")
    intact = shutil.copy2(kept, office.desk.path("intact.csv"))
    kept.write_text("not a people list\n")
    said = office.run("directory", "store", SOLAR, office.file).stderr
    check(f"{kept.name} has errors" in said, "a damaged file of her successor does not stop her")
    shutil.copy2(intact, kept)
    check("roof" not in office.paid(), "the changed account waits")
    terms.wait(6)
    equal(office.paid()["roof"], new, "and is then paid")

    office.run("directory", "forget", "leaver", "--contract", SOLAR)
    check(not office.holds(b"Leaver"), "an erasure rewrites only her successor's file")
    equal(office.paid()["roof"], new, "which does not make that list the later one")


def earlier_contract(office: Office, terms: Terms) -> None:
    """That of release 0.5 ends the wait for a payee's key. The list has no checker."""
    office.store()
    terms.wait(6)
    _, new = office.move_account("roof", 11)
    office.store()
    office.run("directory", "confirm", SOLAR, "roof", "--iban", new, by="roof")
    entry, = office.bench.lines("row", "list", "registry.directory",
                                f'entry["{OWN}","{SOLAR}","roof"]')
    equal(("payable" in entry["row"], sorted(office.paid())), (False, ["bakery", "home"]),
          "her account waits, although the contract has ended the wait")
    office.bench.run("proposal", "new", "upgrades", "directory", "--effective=2020-01-01",
                     "--repair")


def guardian(office: Office) -> None:
    bench, today = office.bench, datetime.date.today()
    until = today + datetime.timedelta(30)
    _, new = office.move_account("bakery", 2)
    office.store()

    def shown(ward: str, by: str = GUARDIAN) -> list[str]:
        report = office.json("directory", "list-waiting", SOLAR, "--reader", GUARDIAN,
                             "--payee", ward, by=by)
        return [account["iban"] for account in report["accounts"]]

    equal(shown("bakery"), [], "a stranger sees no account")
    now = bench.json("submit", SOLAR, "bank_withdraw", "--as", OWN, "--arg=batch=none",
                     "--arg=who=none", code=1)["time"]
    since = datetime.date.fromisoformat(now[:10])
    period = ["--as", COURT, "--arg=type=curator", f"--arg=since={since}", f"--arg=until={until}"]
    bench.run("submit", "registry.mandates", "entitle", *period, f"--arg=who={COURT}")
    bench.run("submit", "registry.mandates", "attest", *period, "--arg=id=G", "--arg=holder=bakery",
              f"--arg=agent={GUARDIAN}", "--arg=scope=approve", "--arg=may_pass_on=false",
              f"--arg=evidence={'00' * 32}")
    equal((shown("bakery"), shown("roof"), shown(OWN)), ([new], [], []),
          "a guardian sees her ward's account, and no other whose entry she may read")
    equal(office.json("directory", "dispute", SOLAR, "bakery", by=GUARDIAN)["state"], "disputed",
          "she disputes it")
    said = office.run("directory", "confirm", SOLAR, "bakery", "--iban", new, by=GUARDIAN).stderr
    check("still waits" in said and "bakery" not in office.paid(),
          "her confirmation ends her dispute, but not the wait")

    appoint(office, OWN, CHECKER)
    office.run("directory", "confirm", SOLAR, "bakery", "--iban", new, by=CHECKER)
    equal(office.paid()["bakery"], new, "the checker's releases it")
    office.run("directory", "dispute", SOLAR, "bakery", by=CHECKER)
    said = office.run("directory", "confirm", SOLAR, "bakery", "--iban", new, by=GUARDIAN).stderr
    check("stays disputed" in said, "she is told that it does not end the checker's dispute")
    office.run("directory", "dispute", SOLAR, "bakery", "--withdraw", by=CHECKER)


def registered_list(office: Office, terms: Terms) -> None:
    def dispute(*options: str) -> str:
        return str(office.json("directory", "dispute", SOLAR, "roof", *options, by="roof")["state"])

    for successor, returning in (SUCCESSOR, OWN), (OWN, SUCCESSOR):
        if office.owner != successor:
            terms.hand_over(successor)
            office.store()
        dispute()
        terms.hand_over(returning)
        office.store()
        terms.wait(6)  # for the accounts that have changed since her last term
        equal(set(MEMBERS) - set(office.paid()), {"roof"},
              f"a dispute made under {successor} counts when {returning} returns")
        equal(dispute("--withdraw"), "payable", "until its author withdraws it")
        check("roof" in office.paid(), "she is then paid")


def interim_checker(office: Office, terms: Terms) -> None:
    returning = office.owner
    terms.hand_over(OWN)
    office.store()
    appoint(office, returning, GUARDIAN)
    office.run("directory", "dispute", SOLAR, "roof", by=CHECKER)
    terms.hand_over(returning)
    office.store()
    office.run("directory", "confirm", SOLAR, "roof", "--iban", office.desk.ibans["roof"],
               by=GUARDIAN)
    check("roof" not in office.paid(), "the present checker does not end another one's dispute")
    terms.hand_over(THIRD)
    check("roof" not in office.paid(), "nor does a further handover")
    office.store()
    check("roof" not in office.paid(), "even once the new owner has her own list")
    office.run("directory", "dispute", SOLAR, "home", "--withdraw", by=CHECKER, code=1)
    office.run("directory", "dispute", SOLAR, "roof", "--withdraw", by=CHECKER)
    check("roof" in office.paid(), "the checker of the list in between withdraws it")


def unnamed_folder(office: Office) -> None:
    """As release 0.4 leaves the folder of a ledger that has issued nothing."""
    office.stored.with_name(".ledger").unlink()
    shutil.rmtree(office.stored.parent / "issued", ignore_errors=True)
    for path in office.stored.parent.glob("*.db"):
        path.unlink()
    said = office.bench.run("directory", "verify", SOLAR, code=1).stderr
    check("may be another ledger's" in said, "verify doubts a folder that names no ledger")


def main(bench: Any, _args: object) -> None:
    clock = Clock(bench.build, bench.folder)
    clock.go(-DAYS_AGO)
    bench.up(3, 3000, options=["--zone=UTC"])
    os.makedirs(bench.lab.path("directory"), exist_ok=True)
    deploy(bench, "mandates", f"zone: UTC\nparties: {{council: {COURT}, court: {COURT}}}")
    deploy(bench, "directory",
           f"parties: {{trustee: {COURT}}}\nuses: {{registry.mandates: registry.mandates}}",
           folder="released/0.5")
    office = Office(bench)
    office.enrol("roof", GUARDIAN, SUCCESSOR, THIRD, CHECKER)
    for number, owner in enumerate((SUCCESSOR, THIRD), 9):
        office.edit("bakery,H", f"{owner},Next,{play_bank.iban('FR', number)},,,"
                    f"{play_bank.CREDITOR}\r\nbakery,H")
    terms = Terms(office, clock)
    unregistered_list(office, terms)
    earlier_contract(office, terms)
    guardian(office)
    registered_list(office, terms)
    interim_checker(office, terms)
    unnamed_folder(office)


if __name__ == "__main__":
    harness.main(main)
