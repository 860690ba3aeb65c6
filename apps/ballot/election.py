"""The roles of a secret ballot, each with its own key, as in docs/how-to/use/secret-ballot.md."""
import datetime
import json
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from apps.common.demo import Story, execute

CONTRACT = "votes.lac"
CLERK, REGISTRAR, OBSERVER = "greffe.lac", "registre.lac", "observateur.lac"
INSTITUTIONS = ("ville", "energie", "social")


def found(story: Story, **gateway_settings: object) -> None:
    story.found("Europe/Paris")
    for name, office in zip(INSTITUTIONS, (CLERK, REGISTRAR, OBSERVER)):
        story.register(office, f"{name}.trustee", f"{name}.box", institution=name)
        story.configure_gateway(name, ballots=[CONTRACT], public_party=f"{name}.box",
                                public_party_key=story.folder / f"parties/{name}.box.key",
                                **gateway_settings)
    story.deploy("ballot")


class Election:
    def __init__(self, story: Story, name: str) -> None:
        self.story, self.name = story, name
        self.folder = story.folder / name
        self.folder.mkdir()

    def run(self, verb: str, *arguments: str | Path, party: str = OBSERVER) -> str:
        return self.story.run("ballot", verb, CONTRACT, self.name, *arguments, party=party)

    def status(self) -> Any:
        return json.loads(self.run("status", "--json"))

    def create(self, options: Path, *arguments: str) -> None:
        closes = self.story.today() + datetime.timedelta(days=2)
        roles = [f"--{role}={name}.{role}" for role in ("trustee", "box") for name in INSTITUTIONS]
        self.run("new", options, f"--closes={closes} 20:00", *roles, *arguments, party=CLERK)

    def enrol(self, voters: int, *arguments: str) -> list[str]:
        """Makes up a roll, and returns its voting codes."""
        rows = "".join(f"{n},Camille Martin {n},{n} rue du Port,74000,Saint-Lac\n"
                       for n in range(1, voters + 1))
        roll = self.story.write(f"{self.name}/voters.csv",
                                f"member number,name,street,postcode,city\n{rows}")
        codes = self.folder / "codes.json"
        self.run("fix-roll", roll, "--codes", codes, *arguments, party=REGISTRAR)
        return list(json.loads(codes.read_bytes())["codes"].values())

    def trustee(self, verb: str, institution: str) -> Any:
        return json.loads(self.run(verb, "--secret", self.folder / f"{institution}.key", "--node",
                                   institution, "--json", party=f"{institution}.trustee"))

    def follow(self, step: str) -> Any:
        """Takes the step `keys` or `count` as whichever trustee the status names first."""
        verb = "keygen" if step == "keys" else step
        status = self.status()
        while status["next"][0].get("trustee_step") == step:
            status = self.trustee(verb, status["next"][0]["who"].removesuffix(".trustee"))
        return status

    def encrypt(self, code: str, choices: Sequence[int]) -> str:
        """A ballot from belenios-tool, which a voter can use instead of the booth."""
        archive = self.folder / "tool/open.bel"
        if not archive.exists():
            archive.parent.mkdir()
            self.run("export", archive)
        return execute("belenios-tool", "election", "generate-ballot", "--dir", archive.parent,
                       "--privcred", self.story.write(f"{self.name}/tool/code", code), "--choice",
                       self.story.write(f"{self.name}/tool/choice", json.dumps([choices]))).strip()

    def cast(self, ballots: Sequence[str]) -> None:
        self.run("cast", self.story.write(f"{self.name}/ballots.jsonl", "\n".join(ballots)),
                 party="ville.box")

    def close(self) -> None:
        self.story.submit([CLERK, OBSERVER], CONTRACT, "close_early", id=self.name)
