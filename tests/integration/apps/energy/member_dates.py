"""Whatever was imported before, the recorded energy follows the last member list."""
import collections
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
        self.by_operator = "--shares=operator" in options
        bench.run("party", "write-profile", self.manager, "--dir", str(self.home))
        (self.home / f"{name}.yaml").write_text(
            f"name: {self.contract}\nterms: {{window_months: 120, keep_readings_years: 10}}\n")
        self.run("community", "new", name, "--dir", self.home, "--country=AT",
                 "--effective=2023-01-01", *options)
        if deploy:
            self.approve("ville")

    def send(self, text: str, *more: str, code: int = 0) -> Any:
        self.list.write_text(text, "utf-8")
        done = self.run("community", "import", "members", self.contract, self.list,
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
        return self.run("community", "import", "readings", self.contract, path,
                        *COLUMNS, "--unit=Wh", "--points", self.list, "--as", self.manager,
                        "--stamped=start", "--plausible", "--ignore-allocation")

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
        [change] = c.send(f"Member number;Meter;{heading}\n2;AT0002;14.01.2023\n", "--dry-run")
        equal((change["old"], change["new"], change["since"]),
              ([{}], [{"last": date(14)}], date(15)), heading)
    check("soon" in c.send("Member number;Meter;Last day\n2;AT0002;soon\n", code=2), "no date")
    check("before the first" in c.state([(2, 2, 17, 12)], code=2), "reversed days")
    check("same days" in c.state([(2, 2, 0, 14), (3, 2, 14, 0)], code=2), "two tenants on a day")
    check("same days" in c.send("Member number;Meter\n4;at 0002\n", code=2),
          "also if the list lacks the other one")
    equal(c.state([(4, 4, 20, 0)], "--remove-missing", "--dry-run"), [],
          "a newcomer removes nobody")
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
        [change] = c.send(f"Member number;Meter;{heading}\n1;AT0001;0,07\n", "--dry-run")
        check(change["new"] == own and change["since"] > "2024", f"{heading}: the coming month")
    equal(send("1;AT0001;7;2020-01-01\n"), [(None, own, "2023-01-01")], "a dated price")
    equal(usual - invoiced(), 16 * 5 * 120 // 100, "is billed, with VAT")
    c.list.write_text("Member number;Meter;Last day\n1;AT0007;\n")
    check(f"would be lost: 2023-01-01: {own}" in c.run(
        "community", "import", "members", c.contract, c.list, "--dry-run",
        "--remove-missing", code=2).stderr, "a corrected meter number does not lose it")
    restated = c.send("Member number;Meter;Last day;Consumer price (ct/kWh);Price since\n"
                      "1;AT0007;;7;2023-01-01\n", "--dry-run", "--remove-missing")
    check(own in [change["new"] for change in restated], "its row states the price again")
    equal(send("1;AT0001;7,0;2023-01-01\n") + send("1;AT0001;7;\n") + c.state(PLAIN[:2]), [],
          "once, and a list without the column keeps it")
    check(send("1;AT0001;;\n")[0][:2] == (own, None) and invoiced() < usual, "it ends next month")
    equal(send("1;AT0001;;2023-01-01\n"), [(own, None, "2023-01-01")], "or from the past")
    equal(invoiced(), usual, "the community's price is back")
    equal([len(send("1;AT0001;9;\n")) for _ in range(2)], [1, 0], "next month's price stays")
    send("1;AT0001;;\n")
    check("statutes" in send("5;AT0005;700;\n", code=2), "a newcomer's price is checked first")
    check("first of a month" in send("1;AT0001;7;2023-01-14\n", code=2), "and so is the day")
    equal(send("5;AT0005;7;\n", "--dry-run"), [(None, own, "2023-01-01")], "hers applies at once")
    c.list.write_text("Member number;Meter;Price\n1;AT0001;0.07\n")
    check("'Consumer price'" in c.run("community", "import", "members", c.contract, c.list,
                                      "--dry-run").stderr,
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
    words = "community", "import", "members", c.contract, c.list
    check("sign is unclear" in c.run(*words).stderr and not recorded(), "Saldo is not guessed")
    equal(c.send(c.list.read_text(), "--column=opening_balance=Saldo", "--dry-run",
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
    said = c.run("community", "close", c.contract, "2023-01", code=1).stderr
    check(re.search(rf"{c.party(2)},.*provisional readings on 1 day, {date(12)}", said)
          and not c.lines("row", "list", c.contract, "document"), "nothing is issued")
    [bill] = c.lines("invoice", "write", c.contract, "2023-01", "--draft", "--member", c.party(2))
    check("substitutes" in [notice["code"] for notice in bill["notices"]], "so does a draft")
    c.read(PLAIN, provisional=2)
    equal(len(found()), 1, "a new provisional value stays marked")
    c.read(PLAIN)
    equal(found(), [], "an equal final value clears the mark")


def uncertain_amounts(c: Office) -> None:
    """Member 2 lacks readings, and the meters of the others are excused."""
    c.state(PLAIN, "--remove-missing")
    c.read(PLAIN)
    first, second, producer = (c.party(row[0]) for row in PLAIN)
    for only in (), ("--member", first):
        [report] = c.lines("community", "close", c.contract, "2023-01", "--dry-run", *only,
                           f"--excuse={first}", f"--excuse={producer}",
                           code=0 if only and c.by_operator else 1)
        uncertain = [first] * (not c.by_operator) + [second, producer] * (not only)
        equal((report["left_out"], report["documents"]), (uncertain, int(c.by_operator)),
              f"{c.name}: a missing reading changes a neighbour's share only if the ledger divides")
    check("no such meter" in c.run("community", "close", c.contract, "2023-01", "--excuse=typo",
                                   code=2).stderr, "an excuse names a meter")


def idle_plant(c: Office) -> None:
    path = c.home / "zeros.csv"
    for days, wanted in (13, []), (14, [(c.party(PRODUCER), 14)]):
        path.write_text("time,meter,consumption,production,allocation\n" + "".join(
            f"2023-03-{day:02}T12:{minute}:00+01:00,AT000{meter},"
            + (",0,\n" if meter == PRODUCER else "100,,0\n")
            for day in range(1, days + 1) for minute in (15, 30) for _, meter, _, _ in PLAIN))
        c.run("community", "import", "readings", c.contract, path, *COLUMNS, "--unit=Wh",
              "--points", c.list, "--as", c.manager, "--stamped=start", "--plausible")
        [report] = c.lines("community", "close", c.contract, "2023-03", "--dry-run", code=1)
        equal([(one["party"], one["days"]) for one in report["readings"] if one["issue"] == "idle"],
              wanted, f"a plant that reads zero on {days} days")


def own_days(c: Office) -> None:
    """A new tenant takes over a meter, and another meter is replaced."""
    rows = [(1, 1, 0, 13), (1, 3, 14, 0), (2, 2, 0, 14), (3, 2, 15, 0), PLAIN[2]]
    c.state(rows, "--remove-missing")
    c.read(rows)
    said = c.run("community", "close", c.contract, "2023-01", "--dry-run", code=1).stderr
    gaps = [(one["days"], one["last"]) for one in c.close("2023-01")["readings"]
            if one["party"] == c.party(2)]
    equal(gaps, [(14, date(14))], "gaps end with the membership")
    check(re.search(rf"{c.party(2)},.*on 14 days, 2023-01-01\.\.{date(14)}\n", said),
          "consecutive days are one range")
    equal(c.run("community", "close", c.contract, "2023-01").stderr, "",
          "a period that is billed needs no excuse again")
    people = c.home / "people.csv"
    address = "Feldweg 1;4020;Linz;AT;ATU12345675"
    people.write_text(
        "Member number;Meter;Name;Street;Postcode;City;Country;VAT;Register;IBAN\n"
        f"organiser;;Verein;{address};123;AT611904300234573201\n"
        f"1;AT0001;Anna;{address}\n1;AT0003\n2;;Berta;{address}\n3;AT0002;Carla;{address}\n")
    c.run("directory", "store", c.contract, people)

    def written(member: int) -> dict[str, bytes]:
        out = c.home / f"bill{member}"
        c.run("invoice", "write", c.contract, "2023-01", "--member", c.party(member),
              "--lang=de", "--out", out, "--xml", out)
        return {path.suffix: path.read_bytes() for path in out.glob(f"*{c.party(member)}*")}

    sent = written(2)
    for text in text_of(sent[".pdf"]), sent[".html"].decode():
        check("14.01.2023" in text and "31.01.2023" not in text and "AT0002" in text,
              "her invoice has her days and her meter's number")
    check(b"20230114" in sent[".xml"] and b"20230131" not in sent[".xml"], "also as XML")
    check(re.search("AT0001.*?13.01.2023", written(1)[".html"].decode()), "each meter's days")
    c.state([(2, 2, 0, 13)], "--reason=Typo")
    check(written(2) == sent, "the archived invoice keeps its days")


def billed_month(c: Office) -> None:
    """January is billed, with the rows of own_days. Member 2 has left on the 13th since."""
    days, prices = "Member number;Meter;Since;Last day\n", "Member number;Meter;Price;Price since\n"
    for who, field, text in [
            (2, "days", f"{days}2;AT0002;;{date(14)}\n"),
            (3, "days", f"{days}3;AT0002;2023-02-01;\n"),
            (9, "price", f"{prices}9;AT0009;0.35;2023-01-01\n"),
            (1, "opening_balance", "Member number;Meter;Opening balance;Opening day\n"
                                   "1;AT0003;5;2023-01-01\n")]:
        check(f"'{field}' of {c.party(who)} in 2023-01, which is billed" in c.send(text, code=2),
              f"an old list or a stale date does not change the {field} of a billed month")
        check(c.send(text, "--dry-run", "--reason=Typo"), "but a correction can")
    for text in (f"{days}3;AT0002;{date(15)};2023-01-31\n", f"{prices}9;AT0009;0.35;2023-02-01\n",
                 f"{days}40;AT0040;;2023-03-31\n"):
        check(c.send(text, "--dry-run"), "a departure, a later price and a new row need no reason")


def shown(changes: Any) -> list[tuple[str, Any, Any]]:
    return [(one["field"], one["old"], one["new"]) for one in changes]


def keys(c: Office) -> None:
    """Each of two quarter-hours a day has 9 kWh, and members 1, 2 and 3 use 1, 2 and 0.4."""
    rows = [*PLAIN, (3, 3, 0, 0)]
    header = "Member number;Meter;Share;Rank;Key since\n"

    def got(day: int) -> list[int]:
        return [int(line["row"]["local"].split(".")[0]) // 2
                for line in c.lines("row", "list", c.contract, "daily")
                if line["key"][2:] == ["used", date(day)]]

    def said(text: str, *more: str) -> str:
        c.list.write_text(text, "utf-8")
        return str(c.run("community", "import", "members", c.contract, c.list,
                         *more).stderr)

    c.state(rows)
    c.read(rows)
    check("key_since" in said("Mitgliedsnummer;Zählpunkt;Anteil\n1;AT0001;100 €\n"),
          "shares without a day get a notice")
    equal(c.lines("row", "list", c.contract, "allocation_key"), [], "and are not applied")
    for heading, cell in (("Part", "12,5 %"), ("Aandeel", "12.5"), ("Anteil (%)", "12,500"),
                          ("Share (fraction)", "0,125000")):
        text = f"Member number;Meter;{heading};Clé depuis\n2;AT0002;{cell};01/02/2023\n"
        equal(shown(c.send(text, "--dry-run"))[0], ("share", None, "12.5000 pct"), heading)
    text = "Member number;Meter;Part (%);Clé depuis\n" + "".join(
        f"{n};AT{n:04};0,66;2023-02-01\n" for n in range(100, 250))
    check(("share", None, "0.6600 pct") in shown(c.send(text, "--dry-run")),
          "150 small shares cannot be fractions")
    for text, cause in (("1;AT0001;0,125;;2023-01-12\n", "a fraction or a percentage"),
                        ("1;AT0001;60;;2023-01-12\n2;AT0002;50;;2023-01-12\n", "110.0000 pct"),
                        ("1;AT0001;60;;2023-01-12\n2;AT0002;30;;\n", "has no day"),
                        ("1;AT0001;;first;2023-01-12\n", "whole number")):
        check(cause in c.send(header + text, code=2), f"refused: {cause}")
    first = header + "1;AT0001;10;;2023-01-12\n2;AT0002;12.5;;2023-01-12\n"
    notices = said(first)
    check(re.search(rf"{c.party(3)}\..*NO energy|NO energy.*{c.party(3)}", notices),
          "a member who gets nothing is named")
    check("only 22.5000 pct" in notices, "so is a total below 100 percent")
    equal((got(11), got(12)), ([1000, 2000, 400], [900, 1125, 0]), "the key applies from its day")
    equal(c.send(first), [], "a key is sent once")
    equal(c.send(first.replace("12.5;;2023-01-12", "12.5;;"), "--arg=key_since=2023-01-12"), [],
          "--arg gives the day of a row that has none")
    equal(c.send(first, "--arg=key_since=2023-01-02"), [], "and does not backdate the others")
    c.send(header + "3;AT0003;;1;2023-01-14\n")
    equal(got(14), [900, 1125, 400], "a later key keeps the other meters' parts")
    later = header + "3;AT0003;;1;2023-01-16\n"
    check("--withdraw-key 2023-01-14" in said(later), "a key that began too early is named")
    for count in 2, 0:
        equal(len(c.send(later, "--withdraw-key=2023-01-14")), count, "and withdrawn once")
    equal((got(15)[2], got(16)[2]), (0, 400), "it then begins on the right day")
    c.send(header + "1;AT0001;5;;2023-01-12\n")
    equal(got(17), [450, 1125, 400], "a corrected share also changes later keys")
    c.send("Member number;Meter\n1;AT0001\n", "--arg=key_since=2023-01-17", "--arg=rounds=2")
    equal(got(17)[0], 450 + 7425 * 5 // 100, "a second round offers what is left")
    default = header + "".join(f"{n};AT000{n};;;2023-01-18\n" for n in (1, 2, 3))
    requests = c.home / "requests.jsonl"
    c.send(default, "--out", str(requests))
    check("settle_day" in requests.read_text(), "unsigned requests settle the changed days")
    c.send(default)
    equal(got(18), [1000, 2000, 400], "empty cells return to the default key")


def moves_under_shares(c: Office) -> None:
    """Two tenants have meter 2 in turn. It would use 2 kWh, so each gets her share of 9 kWh."""
    def state(last: int, first_share: int, key_day: int) -> Any:
        return c.send("Member number;Meter;Price;Since;Last day;Share;Key since\n"
                      f"1;AT0001;;;;{first_share};2023-01-01\n"
                      f"2;AT0002;;;{date(last)};20;2023-01-01\n"
                      f"3;AT0002;;{date(last + 1)};;20;2023-01-{key_day:02}\n9;AT0009;0.10\n")

    # With 80 percent the two tenants do not fit into one key, and with 10 they do.
    for first_share in 80, 10:
        for last, key_day in (13, 14), (16, 17), (12, 13), (15, 1), (17, 1), (11, 1), (14, 12):
            what = f"a move after day {last}, a key from day {key_day}, beside {first_share} %"
            state(last, first_share, key_day)
            equal(state(last, first_share, key_day), [], f"{what}: a repetition changes nothing")
            c.read(PLAIN)
            found: collections.Counter[str] = collections.Counter()
            for line in c.lines("row", "list", c.contract, "monthly"):
                found[line["key"][1].split(".")[2]] += int(line["row"]["local"].split(".")[0])
            equal((found["m2"], found["m3"]), (3600 * (last - 10), 3600 * (18 - last)), what)
    c.run("community", "write-keys", c.contract, "2023-01", "--layout=fr-static", "--operation=A",
          "--points", c.list, "--out", c.home / "static")
    [written] = (c.home / "static").iterdir()
    check("AT0002;20,00" in written.read_text(), "a static key has one tenant's share")
    c.list.write_text("Member number;Meter;Since;Last day\n2;AT0002;;2023-01-11\n"
                      "4;AT0002;2023-01-12;2023-01-14\n")
    check("NO energy" in c.run("community", "import", "members", c.contract, c.list).stderr,
          "a past tenant without a share is named")


def refunded_deposit(c: Office) -> None:
    """An import stopped between the departure of her old meter and the admission of her new one."""
    def said(rows: str) -> str:
        c.list.write_text("Member number;Meter;Since;Last day\n" + rows)
        return str(c.run("community", "import", "members", c.contract, c.list).stderr)

    who, old = c.party(50), f"50;AT0050;;{date(13)}\n"
    said("50;AT0050;;\n")
    c.submit("set_deposit", who=who, amount="100 EUR", day=date(11))
    c.submit("set_deposit", who=who, amount="0 EUR", day=date(15))  # as the timer does
    check("deposit" not in said(old), "a member who leaves gets her deposit back")
    both = old + f"50;AT0051;{date(14)};\n"
    check(f"the deposit of {who}, 100.00 EUR, was credited to her on {date(15)}" in said(both),
          "the import that admits her again names the refund")
    check("deposit" not in said(both), "and later ones do not")


def full_community(c: Office) -> None:
    """300 consumers buy from 40 producers. Each uses, or makes, the same in every quarter-hour."""
    consumers, producers = range(1, 301), range(401, 441)

    def state(rows: dict[int, tuple[int, str, str]], code: int = 0) -> Any:
        return c.send("Member number;Meter;Since;Last day;Price;VAT rate;Excise;Rank;Key since\n"
                      + "".join(f"{who};AT{meter:04};{first};{last};"
                                + ("0.10;20;0.01;;\n" if meter > 400 else ";;;1;2023-01-01\n")
                                for who, (meter, first, last) in rows.items()), code=code)

    def read(wh: int) -> None:
        path = c.home / "readings.csv"
        path.write_text(
            "start;" + ";".join(f"AT{n:04} (Wh)" for n in [*consumers, *producers]) + "\n"
            + "".join(f"{date(12)}T12:{minute}:00+01:00" + f";{wh}" * 300 + ";9000" * 40 + "\n"
                      for minute in (15, 30)))
        c.run("community", "import", "readings", c.contract, path, "--points", c.list,
              "--as", c.manager, "--plausible")

    rows = {n: (n, "", "") for n in [*consumers, *producers]}
    check("300 consuming" in state(rows | {301: (301, "", "")}, code=2), "a 301st consumer")
    check("at most 40" in state(rows | {441: (441, "", "")}, code=2), "a 41st seller")
    check(f"{len(consumers)} consuming and {len(producers)} producing meters"
          in Path(harness.ROOT, "docs/how-to/use/france.md").read_text("utf-8"),
          "the French guide states both limits")
    rows = {**rows, 700: (1, "", date(10)), 1: (1, date(11), "")}
    state(rows)
    read(400)
    rows |= {701: (3, "", date(4)), 702: (3, date(5), date(8)), 3: (3, date(9), "")}
    state(rows)
    rows |= {701: (3, "", date(2)), 703: (3, date(3), date(4)),
             704: (439, "", date(8)), 439: (439, date(9), "")}
    state(rows)
    equal(state(rows), [], "a full community inserts past tenants")
    check("300 consuming" in state(rows | {301: (301, "", "")}, code=2), "and is still full")
    for meter in 2, 299, 440:
        rows = {500 + meter: (meter, date(12), ""), **rows, meter: (meter, "", date(11))}
    state(rows)
    equal(state(rows), [], "late moves in a full community are recorded by one import")
    read(800)
    bought: collections.Counter[str] = collections.Counter()
    sold: collections.Counter[str] = collections.Counter()
    for line in c.lines("row", "list", c.contract, "supply"):
        _, who, meter = line["key"]
        mwh = int(line["row"]["energy"].removesuffix(" Wh").replace(".", ""))
        bought[who.split(".")[2]] += mwh
        sold[meter.split(".")[2]] += mwh
    present = [who for who, (_, _, last) in rows.items() if not last]
    check(+bought == {f"m{who}": 1600_000 for who in present if rows[who][0] in consumers},
          "only the new tenants buy")
    check(+sold == {f"m{who}": 12000_000 for who in present if rows[who][0] in producers},
          "only the new owner of a roof sells")


def doubtful_cells(c: Office) -> None:
    """Member 8 is exempt, and sells at 0.1."""
    for cells, code, expected in [
            ("12;0;art. 293 B;;;", 2, ["12.00000 EUR/kWh", "allow 0.50000 EUR/kWh"]),
            ("0.1;10;;;2023-02-15;", 2, ["the next in 'Tax since'"]),
            ("0.2;0;art. 293 B;2023-02-15;;", 2, ["the next in 'Price since'"]),
            ("0.1;0.2;;;;", 2, ["1 to 50 percent"]),
            ("0.1;20;art. 293 B;;;", 2, ["but VAT is charged"]),
            ("0.1;20;;2023-02-01;;", 0,
             ["does not date a tax", "needs a VAT number", "0 would be admitted",
              "1 would change"]),
            ("0.1;0;;;;2,19901E+13", 0, ["must give the reason", "spreadsheet has rounded"])]:
        c.list.write_text("Member number;Name;Meter;Price;VAT rate;VAT exemption;Price since;"
                          f"Tax since;Register\n8;Ida;AT0008;{cells}\n", "utf-8")
        done = c.run("community", "import", "members", c.contract, c.list, "--dry-run", code=code)
        for text in expected:
            check(text in done.stderr + done.stdout, f"{cells} is answered with: {text}")


def taxes(c: Office) -> None:
    header = "Member number;Meter;Price;VAT rate;VAT exemption;Accise (EUR/MWh);Taxes depuis\n"

    def recorded(member: int) -> list[Any]:
        return [(line["key"][1], line["row"])
                for line in c.lines("row", "list", c.contract, "meter_tax")
                if line["key"][0].startswith(c.party(member))]

    first = header + "8;AT0008;0.1;20;;29,98;\n"
    c.send(first)
    equal(recorded(8), [("2023-01-01", {"excise": "0.02998 EUR/kWh"})], "an excise from the start")
    equal(c.send(first), [], "is sent once")
    equal(shown(c.send("Member number;Meter;Price;VAT rate;Tax since\n"
                       "8;AT0008;0.1;5,5;2023-03-01\n")),
          [("vat_rate", "20.0000 pct", "5.5000 pct")], "a dated rate is one change")
    equal(recorded(8)[1:], [("2023-03-01", {"rate": "5.5000 pct", "excise": "0.02998 EUR/kWh"})],
          "that keeps the excise")
    c.send(header + "8;AT0008;0.1;0;art. 293 B;;2023-02-01\n")
    equal([row for _, row in recorded(8)[1:]],
          [{"rate": "0.0000 pct", "exemption": "art. 293 B"}] * 2,
          "a correction replaces later values too")
    doubtful_cells(c)
    c.send("Member number;Meter;Price;VAT rate;Price since\n8;AT0008;0.1;10;2023-02-01\n")
    equal([row["rate"] for _, row in recorded(8)[1:]], ["0.0000 pct"] * 2 + ["10.0000 pct"],
          "the day of a price does not date a rate")
    c.send(header + "7;AT0005;0.1;;;;\n7;AT0006;0.1;13;;;\n")
    equal(([line["row"]["rate"] for line in c.lines("row", "list", c.contract, "taxation")
            if line["key"][0] == c.party(7)], recorded(7)), (["13.0000 pct"], []),
          "an empty rate is that of her other meter")
    two = header + "6;AT0015;0.1;13;;;\n6;AT0016;0.1;0;;;\n"
    check("state this one's too" in c.send(two + "6;AT0017;0.1;;;;\n", code=2),
          "unless they differ")
    c.send(two)
    equal(recorded(6), [("0001-01-01", {"rate": "0.0000 pct"})], "each roof has its rate")
    equal(c.send(two), [], "also after a second import")
    check("import prices" in c.send("Member number;Meter;Consumer price\n1;AT0001;0.07\n", code=2),
          "where the producers sell, a consumer price is refused")
    numbers = "Member number;Meter;Price;Invoice prefix;First number\n8;AT0008;0.1;SUN-;41\n"
    equal([shown(c.send(numbers)) for _ in range(2)],
          [[("invoice_prefix", None, "SUN-"), ("first_number", None, "41")], []],
          "a producer's numbers are set once")

    c.run("submit", c.contract, "set_seller", "--as", c.manager, "--arg=since=2023-03-01",
          "--arg=who_sells=community", "--arg=reason=Agreed")
    earlier = header + "8;AT0008;0.1;0;;10;2023-02-01\n"
    c.send(earlier)
    equal([row.get("excise") for _, row in recorded(8)[1:]], ["0.01000 EUR/kWh", None, None],
          "an excise is corrected before a month in which the community sells")
    equal(c.send(earlier), [], "once")


def schedules(c: Office) -> None:
    header = "Member number;Meter;Price;Schedule;Markup (EUR/MWh);Price since\n"

    def follows(table: str, member: int) -> list[Any]:
        return [line["row"].get("by_time", {}).get("markup")
                for line in c.lines("row", "list", c.contract, table)
                if line["key"][0].startswith(c.party(member))]

    rows = header + "4;AT0004;;spot;-5;\n5;AT0055;0.1;spot;20;\n"
    c.send(rows)
    equal((follows("meter_price", 4), follows("tariff", 5)),
          (["-0.00500 EUR/kWh"], [None, "0.02000 EUR/kWh"]), "new meters follow a schedule")
    equal(c.send(rows), [], "a schedule is sent once")
    equal(c.send("Member number;Meter;Consumer price\n4;AT0004;0.07\n"), [],
          "a list without the column keeps a consumer's schedule")
    c.send("Member number;Meter;Price\n5;AT0055;0.2\n")
    equal(follows("tariff", 5)[1:], ["0.02000 EUR/kWh"] * 2, "and a producer's, at another price")
    c.send(header + "5;AT0055;0.2;spot;30;2023-01-01\n")
    equal(follows("tariff", 5)[1:], ["0.03000 EUR/kWh"] * 2, "a markup is corrected")
    ended = header + "4;AT0004;;;;2023-06-01\n5;AT0055;0.2;;;2023-06-01\n"
    c.send(ended)
    equal((follows("meter_price", 4)[1:], follows("tariff", 5)[2:]), ([None], [None, None]),
          "an empty cell ends a schedule")
    equal(c.send(ended), [], "once")
    check("needs a schedule" in c.send(header + "4;AT0004;;;5;\n", code=2), "a markup alone")


def follow_guide(c: Office) -> None:
    path = c.home / "january.csv"
    path.write_text("start;AT0001 (Wh);AT0002 (Wh);AT0009 (Wh)\n" + "".join(
        f"2023-01-{day:02}T{slot // 4:02}:{slot % 4 * 15:02}:00+01:00;"
        + ("1000;2000;9000" if day in DAYS and slot in (49, 50) else "0;0;0") + "\n"
        for day in range(1, 32) for slot in range(96)))
    c.state(PLAIN, "--remove-missing")
    c.run("community", "import", "readings", c.contract, path, "--points", c.list,
          "--as", c.manager)
    c.close("2023-01")
    guide.run(c.bench, "how-to/use/correct-a-mistake.md",
              setup=f"cd {shlex.quote(str(c.home))}; export CONCORDAT_PROFILE=$PWD/profile.json")


def main(bench: Any, _args: Any) -> None:
    bench.up(3, election_ms=3000)
    hill = Office(bench, "hill", "--price=0.12", "--shares=ledger")
    dale = Office(bench, "dale", "--price=0.12", "--shares=operator")
    moor = Office(bench, "moor", "--seller=producers")
    for c in hill, dale, moor:
        c.state(PLAIN)
        c.follows(PLAIN, "the first import")
        columns(c)
        random_lists(c)
    uncertain_amounts(hill)
    uncertain_amounts(dale)
    idle_plant(moor)
    meters(hill)
    meters(dale)
    provisional_readings(hill)
    provisional_readings(dale)
    prices(dale)
    consumer_prices(dale)
    opening_balances(dale)
    check("a key has at most 300" in dale.send("Member number;Meter;Rank;Key since\n" + "".join(
        f"{n};AT{n:04};1;2023-01-01\n" for n in range(100, 401)), code=2), "a key's limit is named")
    own_days(dale)
    billed_month(dale)
    follow_guide(hill)
    vale = Office(bench, "vale")
    keys(vale)
    schedules(vale)
    refunded_deposit(vale)
    moves_under_shares(Office(bench, "mead"))
    full_community(Office(bench, "town", "--seller=producers"))
    taxes(Office(bench, "lyon", "--seller=producers"))


if __name__ == "__main__":
    harness.main(main)
