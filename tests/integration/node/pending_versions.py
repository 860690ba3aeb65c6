"""A pending contract version grants nothing, and can be overridden, withdrawn or repaired."""
import datetime
import json
import re
from typing import Any

import harness
from contract_versions import deploy, month, register, upgrade, write
from harness import check, equal

CLUB = """rules 1
contract club version 1 effective 2020-01-01
party desk = "ann"
term fee: int = 1
term days: int = 1
table note [id: int] { fee: int }
table memo [id: int] { fee: int }
on enter(id: int) signed by desk dated day(now, "UTC") { set note[id] = { fee: fee } }
on quote(d: date) signed by desk dated d { emit quoted { fee: fee, days: days } }
"""
FAR = month(600)


class Club:
    def __init__(self, bench: Any, name: str, first: datetime.date = month(-6)) -> None:
        self.bench, self.name = bench, name
        self.template = write(bench, "template.rules", CLUB)
        deploy(bench, self.template, name=name, effective=str(first))

    def change(self, day: datetime.date, *options: str, desk: str = "", code: int = 0,
               **terms: Any) -> Any:
        settings = {"name": self.name, "terms": terms, "parties": {"desk": desk} if desk else {}}
        return upgrade(self.bench, self.template, day, settings, *options, code=code)

    def on(self, day: datetime.date) -> tuple[str, int, int]:
        """Who signs on a legal date, and the terms with which the ledger then decides."""
        schema = self.bench.json("contract", "schema", self.name, f"--legal-date={day}")
        desk = schema["events"][0]["signers"]["parties"][0]
        said = self.bench.run("submit", "--dry-run", self.name, "quote", f"--arg=d={day}", "--as",
                              desk, "--json", profile=self.bench.lab.path(f"{desk}.json")).stdout
        return desk, *self.quoted(said)

    @staticmethod
    def quoted(output: str) -> tuple[int, int]:
        fields = json.loads(output)["events"][0]["effects"][0][-1]
        return int(fields["fee"]), int(fields["days"])

    def unfinished(self) -> list[str]:
        return re.findall(rf"{self.name}: from (\S+),", self.bench.run("contract", "list").stderr)


def override(bench: Any) -> None:
    c = Club(bench, "override")
    c.change(month(6), days=6)
    c.change(month(9), days=9)
    c.change(month(3), fee=3)
    check("current" in c.change(month(3), fee=3).stdout and not c.unfinished(),
          "an earlier day is accepted, and reaches the later periods")
    equal([c.on(month(n))[1:] for n in (0, 3, 6, 9)], [(1, 1), (3, 1), (3, 6), (3, 9)],
          "each period has its own settings and the change")
    equal(bench.json("proposal", "show", "3", "--no-backtest")["difference"]["compared_with"], 1,
          "voters compare with the version that would otherwise apply")

    c.change(month(7), fee=7)
    for _ in range(2):
        c.change(month(12), days=12)
    equal([c.on(month(n))[1:] for n in (7, 9, 12)], [(7, 6), (7, 9), (7, 12)],
          "two changes add up")
    check("terms.days" in c.change(month(11), "--dry-run", days=5).stderr,
          "replacing a voted value is reported")


def withdraw(bench: Any) -> None:
    c = Club(bench, "withdraw")
    c.change(month(3), days=3)
    c.change(FAR, desk="bob")
    c.change(month(6), fee=6)
    check("current" in c.change(month(6), fee=6).stdout and not c.unfinished(),
          "a distant date can wait")
    for _ in range(2):
        c.change(month(6), "--drop-pending")
    check("current" in c.change(month(6), "--drop-pending").stdout, "a withdrawal ends")
    equal([c.on(day) for day in (month(3), month(6), FAR)], [("ann", 1, 3)] * 3,
          "it discards pending settings from its day on, and keeps earlier ones")
    for _ in range(4):
        c.change(month(0), desk="bob")
    equal(c.on(FAR)[0], "bob", "a withdrawn distant version does not bring the old party back")
    c = Club(bench, "mistyped", FAR)
    check(f"from {FAR}" in c.change(month(1), fee=2).stdout, "an upgrade starts no contract early")
    c.change(month(1), "--drop-pending", fee=2)
    equal(c.on(month(1)), ("ann", 2, 1), "unless that is requested")


def repair(bench: Any) -> None:
    c = Club(bench, "repair")
    c.change(month(-3), fee=2)
    check("--repair" in c.change(month(-4), desk="bob", code=1).stdout, "a repair is explicit")
    check("past values" in c.change(month(-4), "--repair", fee=9, code=1).stdout,
          "and cannot change past terms")
    c.change(month(-60), "--repair", desk="bob")
    equal([c.on(month(n)) for n in (-6, 0)], [("bob", 1, 1), ("bob", 2, 1)],
          "the repair reaches every period")


def repeated_list(bench: Any) -> None:
    def imports(party: str, rows: str) -> list[int]:
        profile = bench.lab.path(f"{party}.json")
        bench.run("request", "import", c.name, write(bench, "list.csv", "id\n" + rows),
                  "--event=enter", "--as", party, profile=profile)
        records = bench.run("ledger", "watch", "--contract", c.name,
                            "--json", profile=profile).stdout
        return [int(json.loads(line)["args"]["id"]) for line in records.splitlines()]

    c = Club(bench, "lists")
    imports("ann", "1\n2\n")
    c.change(month(-1), desk="bob")
    for _ in range(2):
        equal(imports("bob", "1\n2\n3\n"), [1, 2, 3], "a successor records only the new rows")


def files(bench: Any) -> None:
    c = Club(bench, "files")
    c.change(month(6), days=6)
    latest = write(bench, "latest.rules", bench.run("contract", "get", c.name).stdout)
    command = ("contract", "new", c.template, "--replaces", latest, f"--effective={month(3)}",
               "--settings", write(bench, "fee.yaml", "terms: {fee: 3}"),
               "--out", f"{bench.folder}/next.rules")
    check("use a profile" in bench.run(*command, "--offline", code=2).stderr,
          "the pending version alone does not tell the earlier settings")
    made = bench.json(*command)
    bench.run("contract", "deploy", made["file"])
    equal(c.unfinished(), [str(month(6))], "the list warns that the change would end")
    for version in made["later"]:
        bench.run("contract", "deploy", version["file"])
    equal([c.on(month(n))[1:] for n in (3, 6)], [(3, 1), (3, 6)], "contract new writes each period")


def rights(bench: Any) -> None:
    def reads(party: str) -> bool:
        return "fee" in bench.run("row", "list", "club", "note", code=(0, 1),
                                  profile=bench.lab.path(f"{party}.json")).stdout

    def open_notes(version: int) -> Any:
        return bench.run("contract", "set-policy", "club", write(
            bench, "open.access",
            f'access 1 for version {version}\nallow "Open" on table note to everybody\n'))

    ann = bench.lab.path("ann.json")
    pending = (CLUB.replace("1 effective 2020-01-01", f"2 effective {month(3)} replaces 1")
               .replace("table note", "table first [id: int] { n: int }\ntable note")
               .replace("on enter", "on renamed").replace("ann", "bob"))
    for text in CLUB, pending:
        bench.run("contract", "deploy", write(bench, "club.rules", text))
    bench.run("submit", "club", "enter", "--arg=id=1", "--as=ann", profile=ann)
    equal((reads("ann"), reads("bob")), (True, False),
          "the serving party signs and reads, however the pending version is laid out")
    check(f"applies from {month(3)}" in open_notes(2).stderr and not reads("bob"),
          "a pending version's policy adds no reader")
    closed = write(bench, "closed.access", 'access 2 for version 1\nonly "Closed" on table note\n')
    check("would end on" in bench.run("contract", "set-policy", "club", closed, code=1).stderr,
          "a restriction that the pending version would lift is refused")
    check("ends when" in open_notes(1).stderr and reads("bob"), "today's policy can still be set")


def one_round(bench: Any) -> None:
    def key(institution: str) -> str:
        return f"--key={institution}={bench.lab.path(institution, 'keys', 'governance.key')}"

    c = Club(bench, "chained")
    c.change(month(6), days=6)
    c.change(month(9), days=9)
    c.change(month(3), key(bench.nodes[0]), fee=3)
    numbers = [str(proposal["number"]) for proposal in bench.lines("proposal", "list")]
    equal(len(numbers), 3, "one command proposes a version for each period")
    equal(bench.json("proposal", "show", numbers[1])["after"], int(numbers[0]),
          "each follows the one before")
    bench.run("proposal", "vote", *numbers, "yes", key(bench.nodes[1]))
    equal([c.on(month(n))[1:] for n in (3, 6, 9)], [(3, 1), (3, 6), (3, 9)],
          "and one round of votes finishes the upgrade")


def main(bench: Any, _options: Any) -> None:
    bench.up()
    for party in "ann", "bob":
        register(bench, party)
    for part in override, withdraw, repair, repeated_list, files, rights, one_round:
        part(bench)


if __name__ == "__main__":
    harness.main(main)
