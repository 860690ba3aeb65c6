"""An organiser with a people list and three members who owe or are owed for July. The roof
sells to the others, so they may know her name."""
import json
import shutil
from pathlib import Path
from typing import Any

import play_bank
from bank_desk import OWN, SOLAR, Desk, bill_july, deploy_community

MEMBERS = ["bakery", "home", "roof"]


class Office:
    def __init__(self, bench: Any) -> None:
        deploy_community(bench, seller="producers", producer_vat="20 pct")
        self.bench, self.owner = bench, OWN
        self.desk = Desk(bench, SOLAR, OWN, MEMBERS)
        self.file = Path(self.desk.people)
        self.directory = Path(bench.lab.path("directory"))
        self.stored = self.directory / SOLAR / f"{OWN}.csv"
        self.profiles = {OWN: bench.role(OWN)}
        bill_july(self.desk)

    def enrol(self, *parties: str) -> None:
        """Each gets a person's profile."""
        for party in parties:
            key, folder = self.bench.lab.path(f"{party}.key"), self.bench.lab.path(party)
            self.bench.run("key", "new", party, "--out", key)
            self.bench.run("party", "add", party, "--key", key + ".pub", "--as", "ville.officer")
            shutil.copy(key, self.bench.json("party", "write-profile", party,
                                             "--dir", folder)["key"])
            self.profiles[party] = f"{folder}/profile.json"

    def run(self, *words: object, by: str = "", code: int = 0) -> Any:
        return self.bench.run(*map(str, words), "--directory", str(self.directory), code=code,
                              profile=self.profiles[by or self.owner], timeout=900)

    def json(self, *words: object, by: str = "", code: int = 0) -> Any:
        return json.loads(self.run(*words, "--json", by=by, code=code).stdout)

    def store(self, *options: object, file: Path | None = None) -> Any:
        return self.json("directory", "store", SOLAR, file or self.file, *options)

    def refusal(self, file: Path, *options: object, code: int) -> str:
        """Why a file is not stored."""
        before = self.files()
        done = self.run("directory", "store", SOLAR, file, *options, code=code)
        assert self.files() == before, "a refused list changed the folder"
        return str(done.stderr)

    def names(self, reader: str) -> Any:
        return self.json("directory", "list-names", SOLAR, by=reader)

    def verify(self, code: int = 0) -> Any:
        return self.json("directory", "verify", SOLAR, "--owner", self.owner, code=code)["lists"][0]

    def export(self, *options: object, code: int = 0) -> Any:
        return self.run("bank", "export", SOLAR, "--due", self.desk.day, "--json",
                        "--out", self.desk.path("out"), *options, code=code)

    def paid(self, *options: object) -> dict[str, str]:
        """The account of each party that the next bank files would have."""
        preview = json.loads(self.export("--dry-run", *options).stdout)
        return {o["who"]: o["iban"] for batch in preview["batches"] for o in batch["orders"]}

    def edit(self, old: str, new: str) -> None:
        assert old.encode() in self.file.read_bytes()
        self.file.write_bytes(self.file.read_bytes().replace(old.encode(), new.encode()))

    def move_account(self, party: str, number: int) -> tuple[str, str]:
        """Changes her IBAN in the organiser's file; returns the old and the new one."""
        old, new = self.desk.ibans[party], play_bank.iban("DE", number)
        self.edit(old, new)
        self.desk.ibans[party] = new
        return old, new

    def variant(self, content: bytes) -> Path:
        path = Path(self.desk.path("variant.csv"))
        path.write_bytes(content)
        return path

    def without(self, party: str) -> bytes:
        lines = self.file.read_bytes().splitlines(keepends=True)
        return b"".join(line for line in lines if not line.startswith(f"{party},".encode()))

    def with_addresses(self) -> Path:
        heading, *rows = self.file.read_text("utf-8").splitlines()
        rows.append("supplier.surplus,Supplier" + "," * (heading.count(",") - 1))
        lines = [heading + ",street,postcode,city,country,vat,register",
                 *(row + ",1 rue Haute,12250,Roquefort,FR,FR40303265045,303265045" for row in rows)]
        return self.variant("\n".join(lines).encode())

    def with_residents(self, count: int) -> Path:
        rows = "".join(f"r{n:07},Resident {n},{play_bank.iban('AT', n)},R-{n},2020-01-15,\r\n"
                       for n in range(count))
        return self.variant(self.file.read_bytes() + rows.encode())

    def files(self) -> dict[Path, bytes]:
        return {path: path.read_bytes() for path in self.directory.rglob("*") if path.is_file()}

    def restore(self, files: dict[Path, bytes]) -> None:
        shutil.rmtree(self.directory)
        self.stored.parent.mkdir(parents=True)
        for path, content in files.items():
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(content)

    def holds(self, *texts: bytes) -> bool:
        return any(text in content for text in texts for content in self.files().values())


def sign(office: Office, lines: list[bytes], code: int = 0) -> None:
    for request in map(json.loads, lines):
        events = Path(office.desk.path("events"))
        events.write_text("".join(json.dumps(e) + "\n" for e in request["events"]), "utf-8")
        office.bench.run("submit", "--events", str(events), "--as", request["as"],
                         code=code, profile=office.profiles[office.owner])
