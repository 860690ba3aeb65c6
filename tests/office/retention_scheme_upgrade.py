#!/usr/bin/env python3
"""Upgrades a care scheme of release 0.6.0 that has holds in the register and in its contracts, also
of a later funder. No hold may be lost."""
from datetime import date
from pathlib import Path

import releases
import town
from retention import evidence, yearly_run
from retention.cases import Office
from retention.cast import (ALL_FUNDERS, AUDITOR, CARE, CITY, COURT, DOCUMENTS,
                            FIRST_YEAR, HOLDS, INSTITUTIONS, MANAGER, OFFICE, TREASURY, VILLAGE,
                            Person, caseload_of, newcomers)

harness = town.harness
check, equal = harness.check, harness.equal

RELEASE_0_6 = "3bda9511"
FIRST_CASELOAD = caseload_of(FIRST_YEAR - 1)
RESIDENT, CLIENT, *_ = newcomers(FIRST_YEAR)
DEAD, LEAVER, _ = caseload_of(FIRST_YEAR)
HELD = [(CITY, HOLDS, RESIDENT), (OFFICE, CARE, CLIENT), (VILLAGE, CARE, DEAD),
        (VILLAGE, DOCUMENTS, LEAVER)]
PEOPLE = FIRST_CASELOAD + newcomers(FIRST_YEAR) + caseload_of(FIRST_YEAR)
UPGRADE_YEAR = FIRST_YEAR + 3  # its floor passes the first caseload, and no later claim


def live_with_release(office: Office) -> None:
    office.begin_scheme()
    office.go(date(FIRST_YEAR, 1, 4))
    office.apply_scheme(ALL_FUNDERS)
    office.give_roles(custodian_4=MANAGER, custodian_5=COURT, custodian_6=AUDITOR,
                      archivist_2=MANAGER, archivist_3=TREASURY)
    office.add_tax()
    office.found_community()
    office.begin_cases()
    office.settle_cases(quarter_hours=2)
    office.empty_lists()
    office.role(CITY).run("retention", "hold", RESIDENT.name)
    for year in range(FIRST_YEAR + 1, UPGRADE_YEAR + 1):
        office.go(date(year, 1, 5))
    for name in INSTITUTIONS * 2:
        office.role(name).run("retention", "run", "--yes")
    for custodian, contract, person in HELD[1:]:
        office.tell(custodian, contract, "place_hold", who=person.name)


def check_listed(office: Office, when: str) -> None:
    for funder in ALL_FUNDERS:
        [listed] = office.role(funder).lines("retention", "holds")
        found = {(hold["contract"], hold["who"]) for hold in listed["holds"]}
        own = {(contract, person.name) for by, contract, person in HELD if by == funder}
        check(own <= found, f"{when}, {funder} lists its holds: {found}")
        equal({who for _, who in found}, {who for _, who in own}, "and no other funder's")


def tables_of(people: list[Person], inventory: dict) -> list[str]:
    return evidence.tables({item for person in people
                            for item in evidence.mentioning(person.name, inventory)})


def main() -> None:
    args = town.option_parser(__doc__, level=None).parse_args()
    build = releases.released(RELEASE_0_6)
    order = [VILLAGE, *INSTITUTIONS]
    with town.founded(date(FIRST_YEAR - 1, 2, 1), args, build) as place:
        office = Office(place, Path(build).parent / "source" / "contracts")
        live_with_release(office)
        place.install(town.BUILD)
        reader = evidence.Reader(office)
        before = reader.inventory(PEOPLE)
        check_listed(office, "on the released contracts")

        office.apply_scheme(ALL_FUNDERS)
        yearly_run.run(office, order)
        equal(tables_of(FIRST_CASELOAD, reader.inventory(PEOPLE)), [],
              "those who died or left under the release are gone")
        office.go(date(UPGRADE_YEAR + 1, 1, 5))
        yearly_run.run(office, order)
        after = reader.inventory(PEOPLE)
        for custodian, contract, person in HELD:
            equal(evidence.losses(person.name, before, after), {},
                  f"the hold of {custodian} in {contract} has kept everything")
        check_listed(office, "after the upgrade")

        for custodian, _, person in HELD:
            office.role(custodian).run("retention", "lift", person.name)
        yearly_run.run(office, order)
        equal(tables_of(PEOPLE, reader.inventory(PEOPLE)), [], "once they are lifted, all go")
        print(place.cost())


if __name__ == "__main__":
    town.run_or_skip(main)
