"""Finds the funder of a care budget, as `funder_of` in contracts/src/care.rules does."""
from functools import cached_property

from .errors import OthersData
from .ledger import Ledger
from .mail_directory import Contract, Row


class Funders:
    """Reads the public tables of funders once, so it serves one look at the ledger."""

    def __init__(self, ledger: Ledger, contract: Contract) -> None:
        self._ledger, self._contract = ledger, contract

    def _register(self, name: str) -> dict[str, Row]:
        owners = [table.owner for table in self._contract.schema.tables if table.name == name]
        return {row["who"]: row for owner in owners for row in self._ledger.rows(owner, name)}

    @cached_property
    def admitted(self) -> dict[str, Row]:
        """Empty while office and city have all cases, as in contracts before version 5."""
        return self._register("funder")

    @cached_property
    def _seats(self) -> dict[str, Row]:
        return self._register("seat")

    def _successor(self, party: str) -> str:
        roles = self._contract.roles
        holders = roles["office"], roles["city"]
        if party not in holders and party not in self._seats:
            party = self.admitted.get(party, {}).get("followed_by", party)
        if party not in holders and party in self._seats:
            return str(roles[self._seats[party]["role"]])
        return party

    def of_budget(self, budget: str, holder: str | None) -> str | None:
        """None if the profile may not read who granted it."""
        name, roles = self._contract.name, self._contract.roles
        try:
            rows = (self._ledger.rows(name, "awarded", holder, budget) if holder
                    else self._ledger.rows(name, "awarded", where={"id": budget}))
            award = next(rows, None)
        except OthersData:
            return None
        if award is None:  # the first version of the contract recorded no funder
            return None if rows.sifted else roles["office"]
        return roles[award["role"]] if "role" in award else self._successor(award["funder"])
