"""A local currency: a shop's till, a customer, the board and the report for the city."""
import csv
from collections.abc import Collection

from apps.common.demo import Story, main

CONTRACT, BOARD, AUDITOR = "monnaie.galet", "galet.bureau", "galet.controle"
INVITATIONS = f"{CONTRACT}=galet."


def add_measure(story: Story, line: str) -> None:
    ville, energie = (f"--key={name}={story.folder / name}/keys/governance.key"
                      for name in ("ville", "energie"))
    story.run("proposal", "new", "action", "measure_add", "--arg", f"line={line}", ville)
    story.run("proposal", "vote", "1", "yes", energie)


def trade(story: Story, residents: list[str], shops: list[str]) -> None:
    story.step("Residents change euros and spend them, and shops pay each other")
    for resident in residents:
        story.submit(BOARD, CONTRACT, "buy", ref=resident, who=resident, paid="200 EUR")
    for number, shop in enumerate(shops):
        story.submit(residents[number % len(residents)], CONTRACT, "pay",
                     to_who=shop, coins=f"{60 - 4 * number} GAL", memo="")
    for shop, supplier in zip(shops, shops[1:]):
        story.submit(shop, CONTRACT, "pay", to_who=supplier, coins="20 GAL", memo="")
    story.submit(shops[1], CONTRACT, "redeem", coins="25 GAL")


def admit_members(story: Story, registered: Collection[str] = ()) -> tuple[list[str], list[str]]:
    """Deploys the contract, and returns the residents and the shops of the member list."""
    people = story.files / "members.csv"
    rows = list(csv.DictReader(people.read_text(encoding="utf-8").splitlines(), delimiter=";"))
    residents, shops = ([row["party"] for row in rows if row["kind"] == kind]
                        for kind in ("private", "business"))
    add_measure(story, "measure GAL to 0.01")
    story.register(BOARD, AUDITOR, *(who for who in residents + shops if who not in registered))
    story.deploy("local")
    story.store_list(CONTRACT, BOARD, people)
    for row in rows:
        if row["kind"]:
            details = {key: row[key] for key in ("kind", "category") if row[key]}
            story.submit(BOARD, CONTRACT, "admit", who=row["party"], **details)
    return residents, shops


def set_up(story: Story) -> None:
    story.found("Europe/Paris", invitations=[INVITATIONS])
    residents, shops = admit_members(story)
    story.configure_gateway(institution_name="Ville de Saint-Aubin")
    trade(story, residents, shops)
    story.invite("shop", shops[0], hint="enters an amount at the till and shows its QR code")
    story.invite("customer", residents[0], hint="scans a till's code, or chooses a shop, and pays")
    story.invite("board", BOARD, hint="admits members, and pays out what a shop has redeemed")
    story.invite("auditor", AUDITOR, hint="prints the circulation report for the city")


if __name__ == "__main__":
    main(set_up, __doc__)
