"""Creates a care scheme on a lab with `concordat care apply`, each role with its own profile.

    scheme = care_scheme.create(bench, funders=("north", "south"), effective="2026-01-01")
    bench.run("row", "list", scheme.care, "budget", profile=scheme.profile(scheme.funders[0]))

The parties are NAME.FUNDER, NAME.FUNDER.o1 to o4, NAME.payer and, with several funders,
NAME.board. Change `scheme.settings`, a dictionary like the file, and call `settle()` again.
"""
import json
import os
from pathlib import Path
from typing import Any, Iterable

OFFICERS_UNTIL = "2099-12-31"
DIFFERENCES = ("planned", "done", "proposed", "written", "waiting", "failed")


def contract_settings(template: str) -> Path:
    """The settings of one contract, to deploy the demo's scheme without `care apply`."""
    return Path(__file__).parents[1] / "integration/apps/care/settings" / f"{template}.yaml"


class Scheme:
    """A settings file in a folder of its own, and the keys that `care apply` writes beside it."""

    def __init__(self, bench: Any, name: str = "town", funders: Iterable[str] = ("office",),
                 effective: str = "2024-01-01", **settings: Any) -> None:
        self.bench, self.name = bench, name
        self.folder = os.path.join(bench.folder, name)
        self.file = os.path.join(self.folder, name + ".yaml")
        self.care, self.registers, self.agreements, self.mandates, self.recoveries = (
            f"{name}.{part}"
            for part in ("care", "registers", "agreements", "mandates", "recoveries"))
        self.payer = f"{name}.payer"
        rates = {"informal": [f"24 EUR/h from {effective}"],
                 "formal": [f"60 EUR/h from {effective}"]}
        self.settings: dict[str, Any] = {
            "name": name, "zone": "Europe/Amsterdam", "effective": effective,
            "laws": ["Wlz", "Wmo", "Jw", "Zvw"], "payer": self.payer, "funders": {},
            "rates": {law: {kind: list(each) for kind, each in rates.items()}
                      for law in ("Wlz", "Wmo")}}
        for funder in funders:
            self.add_funder(funder)
        if len(self.funders) > 1:
            self.settings["board"] = f"{name}.board"
        self.settings.update(settings)
        self.settings.setdefault("terms", {}).setdefault("care-recovery", {"free_part": "1.5 pct"})
        os.makedirs(self.folder, exist_ok=True)

    @property
    def funders(self) -> list[str]:
        return list(self.settings["funders"])

    def officers(self, funder: str) -> list[str]:
        return list(self.settings["funders"][funder]["officers"])

    def add_funder(self, short_name: str, officers: int = 4) -> str:
        party = f"{self.name}.{short_name}"
        self.settings["funders"][party] = {
            "officers": {f"{party}.o{i + 1}": OFFICERS_UNTIL for i in range(officers)}}
        return party

    def profile(self, party: str) -> str:
        return os.path.join(self.folder, "keys", party, "profile.json")

    def write(self) -> None:
        with open(self.file, "w", encoding="utf-8") as f:
            json.dump(self.settings, f, indent=1, ensure_ascii=False)  # JSON is YAML

    def apply(self, *options: str, party: str | None = None, profile: str | None = None,
              code: int = 0) -> dict[str, Any]:
        """One run, by default with the lab's profile, which has all institutions' keys."""
        self.write()
        return self.bench.json("care", "apply", self.file, *options, code=code,
                               profile=self.profile(party) if party else profile)

    def settle(self, *options: str) -> None:
        """The runs of the institutions, the board, each funder and the payer. It does not suit
        roles that need two signatures."""
        board = [self.settings["board"]] if "board" in self.settings else []
        payer = [self.payer] if self.settings.get("people") else []
        self.apply(*options)
        for party in [*board, *self.funders, *payer]:
            self.apply(*options, party=party)


def steps(result: dict[str, Any], *states: str) -> list[str]:
    """What a run has reported in these states; by default, all differences."""
    return [step["what"] for step in result["steps"] if step["state"] in (states or DIFFERENCES)]


def create(bench: Any, **options: Any) -> Scheme:
    """Takes the arguments of Scheme. Further ones are keys of the settings file."""
    scheme = Scheme(bench, **options)
    scheme.settle()
    return scheme
