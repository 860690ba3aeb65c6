"""Whatever was imported before, the recorded energy follows the last member list."""
import collections
import datetime
import json
import random
import re
import shlex
from pathlib import Path
from typing import Any

import guide
import harness
from harness import check, equal
from invoice_office import text_of
from seller_community import COLUMNS, Seller

DAYS = range(11, 19)
WH = {1: 1000, 2: 2000, 3: 400, 9: 9000}
PRODUCER = 9
Row = tuple[int, int, int, int]  # member, meter, first and last day of January; 0 is blank
PLAIN: list[Row] = [(1, 1, 0, 0), (2, 2, 0, 0), (9, 9, 0, 0)]


def date(day: int) -> str:
    return f"2023-01-{day}" if day else ""


class Office(Seller):
    def __init__(self, bench: Any, name: str, *options: str, deploy: bool = True) -> None:
        super().__init__(bench, name, {})
        bench.run("party", "write-profile", self.manager, "--dir", str(self.home))
        (self.home / f"{name}.yaml").write_text(
            f"name: {self.contract}\nterms: {{window_months: 1200}}\n")
        self.run("community", "new", name, "--dir", self.home, "--country=AT",
                 "--effective=2023-01-01", *options)
        if deploy:
            self.approve("ville")

    def send(self, text: str, *more: str, code: int = 0) -> Any:
        self.list.write_text(text, "utf-8")
        done = self.run("community", "import", "members", self.list, "--contract", self.contract,
                        "--json", *more, code=code)
        return done.stderr if code else json.loads(done.stdout)["changes"]

    def state(self, rows: list[Row], *more: str, code: int = 0) -> Any:
        return self.send("Member number;Meter;Price;Since;Last day\n" + "".join(
            f"{who};AT000{meter};{'0.10' * (meter == PRODUCER)};{date(first)};{date(last)}\n"
            for who, meter, first, last in rows), *more, code=code)

    def read(self, rows: list[Row], provisional: int = 0, more_wh: int = 0) -> Any:
        """The meter `provisional` has the quality L3 on the 12th, and more energy if asked."""
        def line(day: int, minute: int, meter: int) -> str:
            marked = (meter, day) == (provisional, 12)
            wh = WH[meter] + more_wh * marked
            return (f"{date(day)}T12:{minute}:00+01:00,AT000{meter},"
                    + (f",{wh}," if meter == PRODUCER else f"{wh},,{wh}") + ",L3" * marked + "\n")

        path = self.home / "readings.csv"
        path.write_text("time,meter,consumption,production,allocation\n" + "".join(
            line(day, minute, meter)
            for day in DAYS for minute in (15, 30) for meter in {row[1] for row in rows}))
        return self.run("community", "import", "readings", path, "--contract", self.contract,
                        *COLUMNS, "--unit=Wh", "--points", self.list, "--as", self.manager,
                        "--stamped=start", "--plausible")

    def follows(self, rows: list[Row], what: str) -> None:
        self.read(rows)
        found: collections.Counter[tuple[str, str]] = collections.Counter()
        for line in self.lines("row", "list", self.contract, "daily"):
            _, meter, _, day = line["key"]
            found[meter.split(".")[2], day] += int(line["row"]["energy"].split(".")[0])
        wanted = {(f"m{who}", date(day)): 2 * WH[meter] for who, meter, first, last in rows
                  for day in DAYS if first <= day <= (last or 31)}
        check(+found == wanted, f"{self.name}: {what}")


def random_lists(c: Office) -> None:
    draw = random.Random(c.name)
    for _ in range(8):
        a, b, d, e = sorted(draw.sample(DAYS, 4))
        tenants = draw.sample([2, 3, draw.choice([2, 3])], 3)
        spans = (draw.choice([0, a]), a), (b, d), (e, draw.choice([0, e]))
        rows = [PLAIN[0], (9, 9, draw.choice([0, a]), draw.choice([0, e])),
                *((who, 2, first, last) for who, (first, last) in zip(tenants, spans))]
        draw.shuffle(rows)
        c.state(rows, "--remove-missing")
        equal(c.state(rows), [], "a repeated list changes nothing")
        c.follows(rows, str(rows))
    c.state([*PLAIN, (3, 2, 15, 14)], "--remove-missing")
    c.state(PLAIN)
    c.follows(PLAIN, "the first list counts again")


def meters(c: Office) -> None:
    swapped = [(1, 2, 0, 0), (2, 1, 0, 0), PLAIN[2]]
    check("--remove-missing" in c.state(swapped, code=2), "swapped meters need a decision")
    replaced = [(1, 1, 0, 13), (1, 3, 14, 0), *PLAIN[1:]]
    for rows in swapped, replaced, PLAIN:
        c.state(rows, "--remove-missing")
        check(c.party(1) in c.close("2023-01", "--dry-run")["outside"], "closing names her")
        c.follows(rows, str(rows))
        equal(c.close("2023-01", "--dry-run")["outside"], [], "until the readings are imported")
    equal([line["row"]["taken"] for line in c.lines("row", "list", c.contract, "seats")], [1, 2],
          "corrections keep the count of meters")


def columns(c: Office) -> None:
    for heading in "Last day", "Austritt", "Date de sortie", "Einddatum":
        [change] = c.send(f"Member number;Meter;{heading}\n2;AT0002;14.01.2023\n", "--check")
        equal((change["old"], change["new"], change["since"]),
              ([{}], [{"last": date(14)}], date(15)), heading)
    check("soon" in c.send("Member number;Meter;Last day\n2;AT0002;soon\n", code=2), "no date")
    check("before the first" in c.state([(2, 2, 17, 12)], code=2), "reversed days")
    check("same days" in c.state([(2, 2, 0, 14), (3, 2, 14, 0)], code=2), "two tenants on a day")
    equal(c.state([(4, 4, 20, 0)], "--remove-missing", "--check"), [], "a newcomer removes nobody")
    c.state([(2, 2, 0, 14)])
    equal(c.state(PLAIN), [], "an empty cell does not reverse a departure")
    equal(len(c.state(PLAIN, "--remove-missing")), 1, "unless that is asked for")


def prices(c: Office) -> None:
    text = "Member number;Meter;Price;Price since\n9;AT0009;{};{}\n"
    [change] = c.send(text.format("0.30", ""))
    equal((change["old"], change["new"]), ("0.10000 EUR/kWh", "0.30000 EUR/kWh"), "both prices")
    equal(len(c.send(text.format("0.25", change["since"]))), 1, "a dated change is shown once")
    for since, cents in ("", 480), ("2023-01-01", 960):
        c.send(text.format("0.20", since))
        equal(c.close("2023-01", "--dry-run")["credited_cents"], cents, f"price since '{since}'")
    equal(c.send(text.format("0,2", "2023-01-01")), [], "a corrected price is sent once")
    check("on the 2nd or later" in c.send(text.format("0.40", "2199-01-01"), code=2),
          "a price that would begin too early is rejected with the day from which to enter it")


def consumer_prices(c: Office) -> None:
    """Member 1 has 16 kWh in January, and member 2 has 32; the community's price is 0.12."""
    def send(rows: str, *more: str, code: int = 0) -> Any:
        found = c.send("Member number;Meter;Consumer price (ct/kWh);Price since\n" + rows, *more,
                       code=code)
        return found if code else [(one["old"], one["new"], one["since"]) for one in found]

    def invoiced() -> int:
        return int(c.close("2023-01", "--dry-run", "--member", c.party(1))["invoiced_cents"])

    own, usual = "0.07000 EUR/kWh", invoiced()
    for heading in "Bezugspreis", "Prix consommateur (EUR/kWh)", "Afnameprijs":
        [change] = c.send(f"Member number;Meter;{heading}\n1;AT0001;0,07\n", "--check")
        check(change["new"] == own and change["since"] > "2024", f"{heading}: the coming month")
    equal(send("1;AT0001;7;2020-01-01\n"), [(None, own, "2023-01-01")], "a dated price")
    equal(usual - invoiced(), 16 * 5 * 120 // 100, "is billed, with VAT")
    c.list.write_text("Member number;Meter;Last day\n1;AT0007;\n")
    check(f"had these prices: 2023-01-01: {own}" in c.run(
        "community", "import", "members", c.list, "--contract", c.contract, "--check",
        "--remove-missing").stderr, "a corrected meter number does not lose it silently")
    equal(send("1;AT0001;7,0;2023-01-01\n") + send("1;AT0001;7;\n") + c.state(PLAIN[:2]), [],
          "once, and a list without the column keeps it")
    check(send("1;AT0001;;\n")[0][:2] == (own, None) and invoiced() < usual, "it ends next month")
    equal(send("1;AT0001;;2023-01-01\n"), [(own, None, "2023-01-01")], "or from the past")
    equal(invoiced(), usual, "the community's price is back")
    equal([len(send("1;AT0001;9;\n")) for _ in range(2)], [1, 0], "next month's price stays")
    send("1;AT0001;;\n")
    check("statutes" in send("5;AT0005;700;\n", code=2), "a newcomer's price is checked first")
    check("first of a month" in send("1;AT0001;7;2023-01-14\n", code=2), "and so is the day")
    equal(send("5;AT0005;7;\n", "--check"), [(None, own, "2023-01-01")], "hers applies at once")
    c.list.write_text("Member number;Meter;Price\n1;AT0001;0.07\n")
    check("'Consumer price'" in c.run("community", "import", "members", c.list,
                                      "--contract", c.contract, "--check").stderr,
          "a price in a consumer's row")


def opening_balances(c: Office) -> None:
    def send(first: str, second: str, day: str, *more: str, code: int = 0) -> Any:
        return c.send("Mitgliedsnummer;Zählpunkt;Austritt;Anfangssaldo;Saldo vom\n"
                      f"6;AT0006;30.06.2022;{first};{day}\n6;AT0007;30.06.2022;{second};\n", *more,
                      code=code)

    def recorded() -> Any:
        return [(line["key"][1], line["row"]["owed"])
                for line in c.lines("row", "list", c.contract, "adjustment")]

    check("Opening day" in send("12,50", "", "", code=2), "a balance needs its day")
    check("earlier row" in send("12,50", "3", "31.12.2022", code=2), "one balance for a member")
    check("-12.50 for a credit" in send("(12,50)", "", "31.12.2022", code=2),
          "another notation of credit is refused")
    check("future day" in send("12,50", "", "31.12.2199", code=2), "checked before admissions")
    check("12,50" in c.send("Member number;Meter;Opening balance\n8;;12,50\n", code=2),
          "a debt is not skipped with its row")
    send("12,50", "12,5", "31.12.2022")
    equal(send("12,50", "", "") + send("", "", ""), [], "a repeated or missing balance stays")
    equal(send("12,50", "", "", "--remove-missing"), [], "a repeated one is not missing")
    equal(recorded(), [("2022-12-31", "12.50 EUR")], "a former member's debt counts once")
    [change] = send("-1.200,00", "", "", "--arg=opening_day=2023-01-01")
    equal((change["old"], change["old_since"], change["new"]),
          ("12.50 EUR", "2022-12-31", "-1200.00 EUR"), "both balances are shown")
    equal(recorded(), [("2023-01-01", "-1200.00 EUR")], "a correction replaces amount and day")
    send("0", "", "")
    equal(recorded(), [], "0 cancels it")
    c.list.write_text("Member number;Meter;Saldo\n1;AT0001;5\n")
    words = "community", "import", "members", c.list, "--contract", c.contract
    check("sign is unclear" in c.run(*words).stderr and not recorded(), "Saldo is not guessed")
    equal(c.send(c.list.read_text(), "--column=opening_balance=Saldo", "--check",
                 "--arg=opening_day=2023-01-01")[0]["new"], "5.00 EUR", "but can be chosen")
    check("eegfaktura" in c.send(
        "Zählpunkt;Energierichtung;Name 1;Name 2;MitgliedsNr;Zählpunktstatus\n"
        "AT0009;GENERATION;Eva;Huber;9;ACTIVATED\n", code=2), "another program's workbook")


def provisional_readings(c: Office) -> None:
    def found() -> Any:
        return [(one["party"], one["days"], one["first"])
                for one in c.close("2023-01", "--dry-run")["readings"]
                if one["issue"] == "substitutes"]

    c.state(PLAIN)
    c.read(PLAIN, provisional=2)
    equal(found(), [], f"{c.name}: a mark on a recorded value corrects nothing")
    c.read(PLAIN, provisional=2, more_wh=1)
    equal(found(), [(c.party(2), 1, date(12))], "closing names provisional readings")
    said = c.run("community", "close", c.contract, "2023-01", "--strict", code=1).stderr
    check(re.search(rf"{c.party(2)},.*provisional readings on 1 day, {date(12)}", said)
          and not c.lines("row", "list", c.contract, "document"), "--strict issues nothing")
    [bill] = c.lines("invoice", "write", c.contract, "2023-01", "--draft", "--member", c.party(2))
    check("substitutes" in [notice["code"] for notice in bill["notices"]], "so does a draft")
    c.read(PLAIN, provisional=2)
    equal(len(found()), 1, "a new provisional value stays marked")
    c.read(PLAIN)
    equal(found(), [], "an equal final value clears the mark")


def own_days(c: Office) -> None:
    """A new tenant takes over a meter, and another meter is replaced."""
    rows = [(1, 1, 0, 13), (1, 3, 14, 0), (2, 2, 0, 14), (3, 2, 15, 0), PLAIN[2]]
    c.state(rows, "--remove-missing")
    c.read(rows)
    gaps = [(one["days"], one["last"]) for one in c.close("2023-01")["readings"]
            if one["party"] == c.party(2)]
    equal(gaps, [(14, date(14))], "gaps end with the membership")
    people = c.home / "people.csv"
    address = "Feldweg 1;4020;Linz;AT;ATU12345675"
    people.write_text(
        "Member number;Meter;Name;Street;Postcode;City;Country;VAT;Register;IBAN\n"
        f"organiser;;Verein;{address};123;AT611904300234573201\n"
        f"1;AT0001;Anna;{address}\n1;AT0003\n2;;Berta;{address}\n3;AT0002;Carla;{address}\n")

    def written(member: int) -> dict[str, bytes]:
        out = c.home / f"bill{member}"
        c.run("invoice", "write", c.contract, "2023-01", "--member", c.party(member),
              "--people", people, "--lang=de", "--strict", "--out", out, "--xml", out)
        return {path.suffix: path.read_bytes() for path in out.glob(f"*{c.party(member)}*")}

    sent = written(2)
    for text in text_of(sent[".pdf"]), sent[".html"].decode():
        check("14.01.2023" in text and "31.01.2023" not in text and "AT0002" in text,
              "her invoice has her days and her meter's number")
    check(b"20230114" in sent[".xml"] and b"20230131" not in sent[".xml"], "also as XML")
    check(re.search("AT0001.*?13.01.2023", written(1)[".html"].decode()), "each meter's days")
    c.state([(2, 2, 0, 13)])
    check(written(2) == sent, "the archived invoice keeps its days")


def released_contract(bench: Any) -> None:
    """Version 1 is in force, and version 2 is deployed for later."""
    c = Office(bench, "glen", "--price=0.12", "--shares=ledger", deploy=False)
    path = c.home / "glen.rules"
    newer = path.read_text("utf-8")
    text = Path(harness.ROOT, "contracts/released/0.3/community.rules").read_text("utf-8")
    for old, new in (("solar.community", c.contract), ("2026-07-01", "2023-01-01"),
                     ("pmo.roquefort", c.manager), ("enedis", c.manager),
                     ("Europe/Paris", "Europe/Vienna"), ("int = 14 ", "int = 1200 ")):
        text = text.partition('\ntest "')[0].replace(old, new)
    path.write_text(text, "utf-8")
    (c.home / "glen.access").unlink(missing_ok=True)
    bench.run("party", "add", c.manager, "--as", "ville.officer",
              "--key", f"{c.home}/{c.manager}.key.pub")
    bench.run("contract", "deploy", str(path))
    c.list.write_text("Member number;Meter;Consumer price\n1;AT0001;0.07\n")
    check("version 2" in c.run("community", "import", "members", c.list,
                               "--contract", c.contract).stderr,
          "version 1 admits her, and names the upgrade")
    c.state(PLAIN)
    c.read(PLAIN, provisional=2)
    later = datetime.date.today() + datetime.timedelta(62)
    path.write_text(re.sub(r"version 1 effective \S+", f"version 2 effective {later:%Y-%m}-01 "
                           "replaces 1", newer.partition('\ntest "')[0], count=1), "utf-8")
    bench.run("contract", "deploy", str(path))
    c.read(PLAIN, provisional=2)
    equal({line["row"]["corrections"] for line in c.lines("row", "list", c.contract, "interval")},
          {0}, "after an upgrade, the same file corrects nothing")
    c.read(PLAIN, provisional=2, more_wh=1)
    equal(c.close("2023-01", "--dry-run")["estimated"], [], "version 1 takes no marks")


def follow_guide(c: Office) -> None:
    path = c.home / "january.csv"
    path.write_text("start;AT0001 (Wh);AT0002 (Wh);AT0009 (Wh)\n" + "".join(
        f"{date(day)}T12:{minute}:00+01:00;1000;2000;9000\n"
        for day in DAYS for minute in (15, 30)))
    c.close("2023-01")
    guide.run(c.bench, "how-to/use/correct-a-mistake.md",
              setup=f"cd {shlex.quote(str(c.home))}; export CONCORDAT_PROFILE=$PWD/profile.json")


def main(bench: Any, _args: Any) -> None:
    bench.up(3, election_ms=3000, options=["--strict-reads"])
    hill = Office(bench, "hill", "--price=0.12", "--shares=ledger")
    dale = Office(bench, "dale", "--price=0.12", "--shares=operator")
    for c in hill, dale, Office(bench, "moor", "--seller=producers"):
        c.state(PLAIN)
        c.follows(PLAIN, "the first import")
        columns(c)
        random_lists(c)
    meters(hill)
    meters(dale)
    provisional_readings(hill)
    provisional_readings(dale)
    prices(dale)
    consumer_prices(dale)
    opening_balances(dale)
    own_days(dale)
    follow_guide(hill)
    released_contract(bench)


if __name__ == "__main__":
    harness.main(main)
