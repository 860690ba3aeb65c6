"""A city collects its property tax: rate, roll, notices, instalments and an objection."""
from apps.common.demo import Story, main

CONTRACT = "taxes.annecy"
OFFICE, COUNCIL, CONTROLLER = "annecy.fisc", "annecy.conseil", "annecy.controle"
TAXPAYER, IBAN = "annecy.c1001", "FR4900000000000000000000001"
INVITATIONS = f"{CONTRACT}=annecy."


def assess(story: Story, *import_options: str) -> None:
    """Deploys the contract, sets the rate, imports the roll and prints the notices."""
    people = story.files / "people.csv"
    story.register(OFFICE, COUNCIL, CONTROLLER)
    story.deploy("tax")
    story.store_list(CONTRACT, OFFICE, people, "--checker", CONTROLLER)

    story.step("The council sets the rate for the whole year")
    story.facts["new_year"] = new_year = story.today().replace(month=1, day=1)
    story.submit([COUNCIL, OFFICE], CONTRACT, "set_rate", kind="land", since=new_year,
                 part="31 pct", free="200 EUR")

    story.step(f"The office imports {story.files / 'roll.csv'}")
    story.run("request", "import", CONTRACT, story.files / "roll.csv",
              "--event=assess",
              "--arg=kind=land", f"--arg=base_day={new_year}", *import_options, party=OFFICE)

    story.facts["notices"] = notices = story.folder / "notices.pdf"
    story.step(f"It prints the notices to {notices}")
    story.run("letter", "write", "tax-notice", CONTRACT, "--lang=fr", "--pdf", notices,
              party=OFFICE)


def set_up(story: Story) -> None:
    story.found("Europe/Paris", invitations=[INVITATIONS])
    story.brand("tax", "Régie des impôts d’Annecy", "#9b1c31", "1 place de l’Exemple, 74000 Annecy",
                institution_iban=IBAN)
    assess(story)
    story.step("It enters an objection that came by letter")
    story.submit(OFFICE, CONTRACT, "object", id="TF-1004", grounds="J’ai vendu ce garage en mars.")
    story.invite("taxpayer", TAXPAYER,
                 hint="Léa Martin sees how to pay her tax, chooses instalments or objects")
    story.invite("office", OFFICE, hint="answers the objection to TF-1004, or grants relief")
    story.invite("controller", CONTROLLER, hint="co-signs relief that the office grants")
    story.invite("council", COUNCIL, hint="sets next year's rate, which the office co-signs")


if __name__ == "__main__":
    main(set_up, __doc__)
