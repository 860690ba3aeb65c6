#!/usr/bin/env python3
"""Upgrades contracts of release 0.4 whose floors have passed people with a hold in only one
contract. No yearly run may then delete anything of theirs, in any contract."""
import random
from datetime import date

import releases
import town
from retention import evidence, yearly_run
from retention.cases import Office
from retention.cast import (AUDITOR, CARE, CONTRACTS, COURT, DOCUMENTS, ENERGY, FIRST_YEAR,
                            INSTITUTIONS, MANAGER, MANDATES, MARKED, OFFICE, TAX,
                            newcomers, people_of)
from retention.institutions import FIRST_DAY, TEMPLATES

harness = town.harness
check, equal = harness.check, harness.equal

RELEASE_0_6 = "3bda9511"  # the last programs that work with those contracts
RESIDENT, _, _, MEMBER, OWNER = newcomers(FIRST_YEAR)
_, LATER_CLIENT, LATER_CAREGIVER, _, _ = newcomers(FIRST_YEAR + 1)
# The court places the only hold on a resident whom every contract names, and runs last.
HOLDS = [(COURT, MANDATES, RESIDENT), (MANAGER, ENERGY, MEMBER), (AUDITOR, TAX, OWNER),
         (OFFICE, CARE, LATER_CLIENT), (OFFICE, DOCUMENTS, LATER_CAREGIVER)]
PEOPLE = people_of(FIRST_YEAR) + people_of(FIRST_YEAR + 1)


def live_with_release(office):
    """The floors rise, but nobody forgets: that release would delete a held person's other rows."""
    for year in FIRST_YEAR, FIRST_YEAR + 1:
        office.go(date(year, 1, 5))
        office.begin_cases()
        office.settle_cases(quarter_hours=2)
    for custodian, contract, person in HOLDS:
        office.tell(custodian, contract, "place_hold", who=person.name)
    office.empty_lists()
    for year in range(FIRST_YEAR + 2, FIRST_YEAR + 4):
        office.go(date(year, 1, 5))
    office.raise_floors(date(FIRST_YEAR + 1, 1, 1))
    office.go(date(FIRST_YEAR + 4, 1, 5))


def upgrade(office):
    """Programs, register, and then each contract from its first day."""
    place = office.town
    place.install(town.BUILD)
    office.templates = TEMPLATES
    office.open_register()
    templates = {name: template for name, (template, _, _) in CONTRACTS.items()}
    for contract, template in (templates | {ENERGY: "community"}).items():
        place.council.run("proposal", "new", "upgrades", template, "--repair",
                          f"--effective={FIRST_DAY}",
                          *(f"--uses={used}={name}"
                            for used, name in office.optional_uses(contract).items()))


def check_held(before, after, when):
    equal({person: lost for _, _, person in HOLDS
           if (lost := evidence.losses(person.name, before, after))}, {},
          f"{when}, no held person has lost anything")


def main():
    options = town.option_parser(__doc__, level=None)
    options.add_argument("--seed", type=int, default=1, help="of the order of runs")
    args = options.parse_args()
    build = releases.released(RELEASE_0_6)
    with town.founded(date(FIRST_YEAR, 1, 4), args, build) as place:
        office = Office(place, TEMPLATES / "released/0.4")
        office.deploy_without_scheme_file()
        live_with_release(office)
        upgrade(office)
        reader = evidence.Reader(office)
        before = reader.inventory(PEOPLE)
        order = [name for name in INSTITUTIONS if name != COURT]
        random.Random(args.seed).shuffle(order)
        yearly_run.run(office, [*order, COURT])
        after = reader.inventory(PEOPLE)
        check_held(before, after, "after the first yearly run")
        for person in MARKED:
            check(evidence.mentioning(person.name, before), f"{person} was on record")
            equal(evidence.tables(evidence.mentioning(person.name, after)), [], "and is gone")
        office.reopen_claim(LATER_CLIENT)
        print("ok: a hold of the release keeps a claim correctable below the next floor")

        for custodian, _, person in HOLDS[:3]:
            office.role(custodian).run("retention", "lift", person.name)
        yearly_run.run(office, [*order, COURT])
        after = reader.inventory(PEOPLE)
        for _, _, person in HOLDS[:3]:
            equal(evidence.tables(evidence.mentioning(person.name, after)), [],
                  f"{person} goes when her hold is lifted")
        print(place.cost())


if __name__ == "__main__":
    town.run_or_skip(main)
