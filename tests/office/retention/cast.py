"""The contracts, institutions and people of the retention tests."""
from dataclasses import dataclass

FIRST_YEAR = 2027
YEARS_KEPT = 2

MANDATES, DOCUMENTS, REGISTERS = "town.mandates", "town.documents", "town.registers"
CARE, RECOVERY, TAX, ENERGY = "town.care", "town.recovery", "town.tax", "solar.town"
HOLDS, DIRECTORY = "registry.holds", "registry.directory"
OFFICE, CITY, COURT, AUDITOR, PAYER = "care.office", "city", "court", "auditor", "payer"
MANAGER, GRID, TREASURY = "town.office", "town.grid", "treasury"
VILLAGE = "village"  # a funder that joins later, and works alone
REVIEWER, SECOND_REVIEWER = "reviewer.1", "reviewer.2"

# The parties of the institutions that run a node. Each of the others is one party.
MEMBERS = {"ville": [CITY, TREASURY], "social": [OFFICE], "energie": [MANAGER]}
INSTITUTIONS = [*MEMBERS, PAYER, COURT, AUDITOR]
REGISTRAR = "ville"  # of all other parties
CUSTODIANS = [CITY, OFFICE, MANAGER, COURT, AUDITOR]
ALL_FUNDERS = [OFFICE, CITY, VILLAGE]
LIST_OWNERS = {ENERGY: MANAGER, CARE: PAYER, TAX: TREASURY}

USES = {"registry.mandates": MANDATES, "care.office": REGISTERS}
FUNDERS = {"office": OFFICE, "city": CITY}
# Each template, its settings without `care apply`, and who decides on its floor.
# The community has its own command.
CONTRACTS = {
    MANDATES: ("mandates", {"parties": {"council": CITY, "court": COURT},
                            "terms": {"longest_years": 2}}, [CITY, COURT]),
    DOCUMENTS: ("documents", {"parties": {"council": CITY, "court": COURT, "office": OFFICE},
                              "uses": {"registry.mandates": MANDATES}}, [CITY, COURT]),
    REGISTERS: ("care-office", {"parties": FUNDERS | {"auditor": AUDITOR},
                                "uses": {"registry.mandates": MANDATES}}, [OFFICE, CITY]),
    CARE: ("care", {"parties": FUNDERS | {"payer": PAYER},
                    "uses": USES | {"documents.care": DOCUMENTS}}, [OFFICE, CITY]),
    RECOVERY: ("care-recovery", {"parties": FUNDERS | {"payer": PAYER},
                                 "uses": USES | {"care.pgb": CARE}}, [OFFICE, CITY]),
    TAX: ("tax", {"parties": {"office": TREASURY, "council": CITY, "collector": PAYER,
                              "controller": AUDITOR, "bank": PAYER}}, [TREASURY, AUDITOR]),
}


@dataclass(frozen=True)
class Person:
    """She has cases in one year. Each of their ids contains her name, and no other name does."""

    name: str
    year: int
    kinds: tuple[str, ...]  # client, caregiver, member, taxpayer
    caregiver: str | None = None
    funder: str | None = None  # whose caseload has her
    dies: bool = False

    @property
    def is_in_care(self):
        return "client" in self.kinds or "caregiver" in self.kinds

    def __repr__(self):
        return self.name


RESIDENT = "client", "member", "taxpayer"
MARKED = [Person("zqmarkedperson", FIRST_YEAR, RESIDENT, "zqmarkedcarer"),
          Person("zqmarkedcarer", FIRST_YEAR, ("caregiver",))]


def newcomers(year):
    """Those who may be held. Two clients share a caregiver, and so a payout and its advice."""
    carer = f"zq{year}carer"
    return [Person(f"zq{year}resident", year, RESIDENT, carer),
            Person(f"zq{year}client", year, ("client",), carer),
            Person(carer, year, ("caregiver",)),
            Person(f"zq{year}member", year, ("member",)),
            Person(f"zq{year}owner", year, ("taxpayer",))]


def caseload_of(year):
    """Their agreements have no last day. One dies, and the other's budget is not renewed."""
    aide, funder = f"zq{year}aide", OFFICE if year < FIRST_YEAR else VILLAGE
    return [Person(f"zq{year}dead", year, ("client",), aide, funder, dies=True),
            Person(f"zq{year}leaver", year, ("client",), aide, funder),
            Person(aide, year, ("caregiver",), funder=funder)]


def people_of(year):
    return newcomers(year) + MARKED * (year == FIRST_YEAR)


def names(people, kind):
    return [person.name for person in people if kind in person.kinds]
