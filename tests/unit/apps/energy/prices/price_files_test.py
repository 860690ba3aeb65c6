#!/usr/bin/env python3
"""price_files_test.py CONCORDAT: price files as `community import prices --print` reads them."""
import datetime
import io
import json
import subprocess
import sys
import tempfile
import unittest
import zipfile
from pathlib import Path
from zoneinfo import ZoneInfo

PARIS = ZoneInfo("Europe/Paris")
SPRING, PLAIN, AUTUMN = "2027-03-28", "2027-06-15", "2027-10-31"
HEADER = "schedule;band;price (EUR/kWh);from;to;weekdays;months;dates;valid from;valid until\n"


def run(texts, *options):
    with tempfile.TemporaryDirectory() as folder:
        paths = [Path(folder, f"{n}.csv") for n in range(len(texts))]
        for path, text in zip(paths, texts):
            path.write_bytes(text.encode() if isinstance(text, str) else text)
        return subprocess.run([CONCORDAT, "community", "import", "prices", *paths, "--print",
                               "--json", *options], capture_output=True, text=True, check=False)


class Time(float):
    pass


def workbook(rows):
    def cell(value):
        if isinstance(value, str):
            return f'<c t="inlineStr"><is><t>{value}</t></is></c>'
        return f'<c s="{int(isinstance(value, Time))}"><v>{float(value):.17g}</v></c>'
    parts = {
        "workbook.xml": '<workbook><sheets><sheet name="a" r:id="r1"/></sheets></workbook>',
        "_rels/workbook.xml.rels":
            '<Relationships><Relationship Id="r1" Type="/worksheet" Target="sheet1.xml"/>'
            '<Relationship Id="r2" Type="/styles" Target="styles.xml"/></Relationships>',
        "styles.xml": '<styleSheet><cellXfs><xf numFmtId="0"/><xf numFmtId="22"/></cellXfs>'
                      '</styleSheet>',
        "sheet1.xml": "<worksheet><sheetData>" + "".join(
            f"<row>{''.join(map(cell, row))}</row>" for row in rows) + "</sheetData></worksheet>"}
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as book:
        for name, text in parts.items():
            book.writestr(f"xl/{name}", text)
    return content.getvalue()


class Files(unittest.TestCase):
    def read(self, text, *options):
        done = run([text] if isinstance(text, str) else text, *options)
        self.assertEqual(done.returncode, 0, done.stderr)
        return [json.loads(line) for line in done.stdout.splitlines()]

    def error(self, text, *options):
        done = run([text], *options)
        self.assertEqual(done.returncode, 2, done.stdout)
        return done.stderr


class Calendar(Files):
    def bands(self, text, day):
        return " ".join(f"{run['from']} {run['band']}"
                        for run in self.read(text, "--from", day, "--through", day))

    def test_hours_cross_midnight_and_a_clock_change(self):
        night = HEADER + "a;night;0.1;22:00;02:30\na;day;0.2\n"
        self.assertEqual(self.bands(night, PLAIN), "00:00 night 02:30 day 22:00 night")
        self.assertEqual(self.bands(night, SPRING), "00:00 night 03:00 day 22:00 night")
        self.assertEqual(self.bands(night, AUTUMN),
                         "00:00 night 02:30 day 02:00 night 02:30 day 22:00 night")

    def test_weekdays_in_four_languages(self):
        for header, days in (("schedule;band;price ct/kWh;from;to;weekdays", "Sun-Tue"),
                             ("Grille;Plage;Prix (ct/kWh);De;À;Jours", "di à ma"),
                             ("Tarief;Tijdvak;Prijs (ct/kWh);Van;Tot;Dagen", "zo t/m di"),
                             ("Tarif;Tarifzeit;Preis in ct/kWh;Von;Bis;Wochentage", "So, Mo, Di")):
            with self.subTest(days):
                runs = self.read(f"{header}\na;x;9;8h;20:00;{days}\na;y;15\n",
                                 "--from=2027-06-14", "--through=2027-06-20")
                self.assertEqual([(r["day"][-2:], r["price"]) for r in runs if r["band"] == "x"],
                                 [(day, "0.09000 EUR/kWh") for day in ("14", "15", "20")])

    def test_months_cross_new_year(self):
        winter = HEADER + "a;winter;0.2;;;;nov-mars\na;summer;0.1\n"
        self.assertEqual(self.bands(winter, SPRING), "00:00 winter")
        self.assertEqual(self.bands(winter, AUTUMN), "00:00 summer")

    def test_a_date_lasts_into_the_next_morning(self):
        files = [HEADER + "a;blue;0.1\n", HEADER + "a;red;0.7;06:00;06:00;;;14.06.2027\n"]
        self.assertEqual(self.bands(files, "2027-06-14"), "00:00 blue 06:00 red")
        self.assertEqual(self.bands(files, "2027-06-15"), "00:00 red 06:00 blue")

    def test_holidays_replace_hours(self):
        text = HEADER + ("a;peak;0.2;07:00;22:00\na;low;0.1\n"
                         "a;low;0.1;;;;;2027-01-01, 2027-06-14..2027-06-16\n")
        self.assertEqual(self.bands(text, PLAIN), "00:00 low")

    def test_validity(self):
        text = HEADER + "a;old;0.1;;;;;;;2027-06-14\na;new;0.2;;;;;;2027-06-15;2027-06-15\n"
        self.assertEqual([run["band"] for run in self.read(text, "--from=2027-06-14")],
                         ["old", "new"])

    def test_errors(self):
        for rows, words in (
                ("a;x;0.1;06:00;22:00\na;y;0.2;21:00;06:00\n",
                 "0.csv:3: 'Tue 2027-06-15 21:00': this row and line 2 of"),
                ("a;x;0.1;06:00;22:00\na;y;0.2;22:15;06:00\n",
                 "0.csv:2: 'Tue 2027-06-15 22:00': no row"),
                ("a;x;0.1;07:00;22:00\na;y;0.2;;;Sat-Sun\na;z;0.3\n", "'Sat 2027-06-19 07:00'"),
                ("a;x;0.1\na;y;0.2\n", "both apply"),
                ("a;x;0.1;06:00;21:59\n", "full quarter-hours"),
                ("a;x;0.1;06:00\n", "both times"),
                ("a;x;0.1;;;workdays\n", "expected weekdays"),
                ("a;x;0.1;;;;;03/04/2027\n", "--dates"),
                ("a;x;;06:00;07:00\n", "no price")):
            with self.subTest(rows):
                self.assertIn(words, self.error(HEADER + rows, "--from", PLAIN))

    def test_an_unknown_column_may_restrict_a_row(self):
        self.assertIn("'season'", self.error("schedule;band;price ct/kWh;season\na;x;9;winter\n"))

    def test_no_unit_is_assumed(self):
        self.assertIn("--unit", self.error("schedule;band;price\na;x;9\n"))


def intervals(day, minutes=60):
    """The start, end and number of each interval of a day in Paris."""
    first = datetime.datetime.fromisoformat(day).replace(tzinfo=PARIS)
    times = range(int(first.timestamp()), int((first + datetime.timedelta(1)).timestamp()),
                  60 * minutes)
    return [(datetime.datetime.fromtimestamp(t, PARIS),
             datetime.datetime.fromtimestamp(t + 60 * minutes, PARIS), n)
            for n, t in enumerate(times, 1)]


def utc(time):
    return time.astimezone(datetime.timezone.utc)


# The header and a row. Interval n costs n - 3 EUR/MWh.
LAYOUTS = {
    "ENTSO-E": ("MTU (CET/CEST),Area,Sequence,Day-ahead Price (EUR/MWh),Intraday Period (CET/CEST),"
                "Intraday Price (EUR/MWh)",
                lambda a, b, n: f"{a:%d/%m/%Y %H:%M:%S (%Z)} - {b:%d/%m/%Y %H:%M:%S (%Z)},"
                                f"BZN|FR,Without Sequence,{n - 3}.00,,"),
    "ENTSO-E, earlier": ('"MTU (CET/CEST)","Day-ahead Price [EUR/MWh]","Currency","BZN|FR"',
                         lambda a, b, n: f'"{a:%d.%m.%Y %R} - {b:%d.%m.%Y %R}","{n - 3}","EUR"'),
    "ENTSO-E in UTC": ("MTU (UTC),Day-ahead Price (EUR/MWh)",
                       lambda a, b, n: f"{utc(a):%d/%m/%Y %R} - {utc(b):%d/%m/%Y %R},{n - 3}"),
    "RTE": ("start_date;end_date;value;price (€/MWh)",
            lambda a, b, n: f"{a.isoformat()};{b.isoformat()};9000;{n - 3}"),
    "OMIE": ("MARGINALPDBC;", lambda a, b, n: f"{a:%Y;%m;%d};{n};99;{n - 3};"),
    "numbered": ("Date;Heure;Prix (€/MWh)", lambda a, b, n: f"{a:%d/%m/%Y};{n};{n - 3},00"),
    "from and to": ("Datum;von;bis;Preis (ct/kWh)",
                    lambda a, b, n: f"{a:%d.%m.%Y;%H:%M};{b:%H:%M};{(n - 3) / 10}"),
    "starts": ("timestamp;price EUR/kWh", lambda a, b, n: f"{a:%F %R};{(n - 3) / 1000}"),
    "ends": ("tijdstip;prijs EUR/MWh", lambda a, b, n: f"{b:%F %R};{n - 3}"),
}


def series(layout, day, minutes=60, without=()):
    header, row = LAYOUTS[layout]
    return header + "\n" + "".join(row(*i) + "\n" for i in intervals(day, minutes)
                                   if i[2] not in without)


class Series(Files):
    def prices(self, text, *options):
        return [(run["day"], run["from"], run["price"])
                for run in self.read(text, "--schedule=spot", *options)]

    def expected(self, day, minutes=60):
        return [(day, f"{start:%R}", f"{(n - 3) / 1000:.5f} EUR/kWh")
                for start, _, n in intervals(day, minutes)]

    def test_unused_numbers_are_named(self):
        rows = "".join(f"{PLAIN} {hour:02}:00;50;20;FR\n" for hour in range(24))
        text = "start;price (EUR/MWh);VAT;Area\n" + rows
        done = run([text], "--schedule=spot")
        self.assertEqual((done.returncode, "'VAT'" in done.stderr, "Area" in done.stderr),
                         (0, True, False))
        self.assertIn("date", self.error(text.replace("2027", "0027"), "--schedule=spot"))

    def test_layouts_and_clock_changes(self):
        for layout in LAYOUTS:
            for day, minutes in (SPRING, 60), (SPRING, 15), (PLAIN, 30), (AUTUMN, 60), (AUTUMN, 15):
                with self.subTest(layout=layout, day=day, minutes=minutes):
                    self.assertEqual(self.prices(series(layout, day, minutes),
                                                 *["--column=ES"] * (layout == "OMIE")),
                                     self.expected(day, minutes))

    def test_a_row_for_each_day(self):
        hours = ["1", "2", "3A", "3B", *map(str, range(4, 25))]
        rows = [("28/03/2027", [-2, -1, "", "", *range(21)]), ("31/10/2027", range(-2, 23))]
        text = "Delivery day," + "".join(f"Hour {h}," for h in hours) + "Baseload\n" + "".join(
            f"{day},{','.join(map(str, prices))},50\n" for day, prices in rows)
        self.assertEqual(self.prices(text, "--unit=EUR/MWh"),
                         self.expected(SPRING) + self.expected(AUTUMN))

    def test_the_step_may_change_between_days(self):
        text = series("starts", PLAIN) + series("starts", "2027-06-16", 15).partition("\n")[2]
        self.assertEqual(self.prices(text, "--stamped=start"),
                         self.expected(PLAIN) + self.expected("2027-06-16", 15))

    def test_a_missing_row_is_not_filled_in(self):
        self.assertIn((PLAIN, "00:15", None),
                      self.prices(series("starts", PLAIN, 15, without=[2]), "--stamped=start"))

    def test_errors(self):
        for text, words in (
                (series("OMIE", PLAIN), "--column"),
                (series("numbered", PLAIN, without=[7]), "has 23 prices"),
                (series("starts", PLAIN, without=[7]), "--stamped"),
                (series("from and to", AUTUMN, without=[3]), "the clock went back"),
                (series("RTE", PLAIN).replace(" (€/MWh)", ""), "--unit"),
                (series("RTE", PLAIN).replace("€", "CHF"), "not convertible"),
                (series("RTE", PLAIN) + "2027-06-15T03:00+02:00;;;7\n", "a different price"),
                ("start,price EUR/MWh\n2027-06-15 00:00,85,40\n", "more cells"),
                ("start;price EUR/MWh\n2027-06-15;1\n2027-06-16;2\n", "minutes apart"),
                ("start;price EUR/MWh\n2027-03-28 01:00;1\n2027-03-28 02:00;2\n", "skipped"),
                ("time (UTC);price EUR/MWh\n"
                 + "".join(f"2027-01-15 {h}:00;1\n" for h in range(24)), "--stamped")):
            with self.subTest(words):
                self.assertIn(words, self.error(text, "--schedule=spot"))

    def test_a_schedule_is_needed(self):
        self.assertIn("--schedule", self.error(series("RTE", PLAIN)))


class Pairs(Files):
    def test_rows(self):
        rows = self.read("Erzeuger;Käufer;Preis (ct/kWh);Tarif;Aufschlag (EUR/MWh);Ab\n"
                         "AT001;017;13,5;;;01.04.2027\n8;2;;spot;-5;\n8;3;;;;2027-05\n")
        self.assertEqual([tuple(row.values()) for row in rows], [
            ("AT001", "community.m17", "2027-04-01", "0.13500 EUR/kWh"),
            ("8", "community.m2", None, "schedule spot, markup -0.00500 EUR/kWh"),
            ("8", "community.m3", "2027-05-01", "the meter's price")])

    def test_tiny_price(self):
        for row, tiny in ("0,12;;", True), ("12;;", False), ("0;;", False), (";spot;0,12", False):
            done = run([f"Erzeuger;Käufer;Preis (ct/kWh);Tarif;Aufschlag (ct/kWh)\n8;2;{row}\n"])
            self.assertEqual((done.returncode != 0, "less than a cent" in done.stderr),
                             (tiny, tiny), row)

    def test_errors(self):
        for row, words in (("8;1;0.1;spot", "both a price and a schedule"),
                           ("8;1;0.1;;0.01", "only to a schedule"),
                           ("8;1;0.1;;;2027-04-15", "first of a month"),
                           ("9.9E+12;1;0.1", "a spreadsheet has rounded"),
                           ("8;Martin;0.1", "expected a member number"),
                           ("8;1;free", "expected a price")):
            with self.subTest(row):
                self.assertIn(words,
                              self.error(f"producer;buyer;price;schedule;markup;since\n{row}\n"))

    def test_days_are_not_overlooked(self):
        for heading, words in ("Valid until", "no last day"), ("Start date", "name it 'since'"):
            self.assertIn(words,
                          self.error(f"producer;buyer;price;{heading}\n8;1;0.1;2027-04-01\n"))

    def test_an_unknown_heading_ends_no_price(self):
        self.assertIn("'rate'", self.error("producer;buyer;rate;schedule\n8;1;0.1;\n"))


class Workbooks(Files):
    """Dates and times are numbers with a format there."""

    def test_calendar(self):
        book = workbook([["schedule", "band", "price (ct/kWh)", "from", "to", "dates"],
                         ["a", "late", 9.1, Time(22 / 24), Time(1), Time(46553)],
                         ["a", "early", 9.2, Time(0), Time(0.25)], ["a", "day", 15]])
        self.assertEqual([(run["from"], run["price"][:7])
                          for run in self.read([book], "--from", PLAIN, "--through", PLAIN)],
                         [("00:00", "0.09200"), ("06:00", "0.15000"), ("22:00", "0.09100")])

    def test_series(self):
        expected = self.read(series("starts", PLAIN), "--schedule=spot")
        for rows in ([["start", "EUR/MWh"], *([Time(46553 + h / 24), h - 2] for h in range(24))],
                     [["date", "time", "EUR/MWh"],
                      *([Time(46553), Time(h / 24), h - 2] for h in range(24))]):
            with self.subTest(rows[0]):
                self.assertEqual(self.read([workbook(rows)], "--schedule=spot"), expected)


if __name__ == "__main__":
    CONCORDAT = sys.argv.pop(1)
    unittest.main()
