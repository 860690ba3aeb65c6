"""The grid operator's shares are billed from any layout, and a meter is the same meter however a
spreadsheet writes its number."""
import datetime
import hashlib
import json
import re
from zoneinfo import ZoneInfo

import harness
from harness import check, equal
from managed_community import Community

PARIS = ZoneInfo("Europe/Paris")
SCHOOL, FLAT, BARN, ROOF = (f"0990000000000{n}" for n in range(1, 5))
MEMBERS = {SCHOOL: 1, FLAT: 2, BARN: 3, ROOF: 4}
PRODUCERS = BARN, ROOF
# Metered and shared kWh in each of 64 quarter-hours. The key is static, half for each consumer, so
# the school gets 16 of the 32 kWh; by consumption it would get 23.1. The roofs do not supply in
# proportion to their production either.
KWH = {SCHOOL: (26, 16), FLAT: (10, 10), BARN: (24, 21), ROOF: (8, 5)}
SHARED = {number: 64 * shared for number, (_, shared) in KWH.items()}


def quarters(month):
    """The start of each quarter-hour of two days, and whether it has any energy."""
    first = datetime.datetime(2022, month, 3, tzinfo=PARIS)
    starts = (first + datetime.timedelta(minutes=15 * i) for i in range(2 * 96))
    return [(start, 9 <= start.hour < 17) for start in starts]


def enedis_curve(number, amount, kwh, month, step=15):
    rows = (f"{(start + datetime.timedelta(minutes=end)).isoformat()};{4000 * kwh * sunny}\n"
            for start, sunny in quarters(month) for end in range(step, 16, step))
    return ("Identifiant PRM;Type de donnees;Grandeur metier;Unite;Pas en minutes\n"
            f"{number};Courbe de charge;{amount};W;{step}\nHorodate;Valeur\n" + "".join(rows))


class Operation(Community):
    def write(self, name, text):
        (self.home / name).write_text(text, "utf-8")
        return self.home / name

    def write_list(self, spell):
        self.write("members.csv", "Member number;PRM;Price;Since\n" + "".join(
            f"{member};{spell(number)};{'0.10' * (number in PRODUCERS)};2022-09-01\n"
            for number, member in MEMBERS.items()))

    def admit(self):
        done = self.run("community", "import", "members", self.contract, self.list, "--json")
        return json.loads(done.stdout)

    def load(self, *words, code=0):
        return self.run("community", "import", "readings", self.contract, *words, "--points",
                        self.list, "--as", self.manager, code=code)

    def drafted(self, month):
        """The line of shared energy for each meter."""
        done = self.run("invoice", "write", self.contract, f"2022-{month:02}", "--draft", "--json")
        bills = {bill["party"]: bill for bill in map(json.loads, done.stdout.splitlines())}
        return {number: line for number, member in MEMBERS.items()
                for document in bills[f"{self.contract}.m{member}"][
                    "sold" if number in PRODUCERS else "bought"]
                for line in document["lines"] if line["kind"] == "local"}

    def shared_kwh(self, month):
        return {number: line["mwh"] / 10**6 for number, line in self.drafted(month).items()}


def set_up(bench):
    c = Operation(bench, "lyon", None)
    bench.run("party", "write-profile", c.manager, "--dir", str(c.home))
    c.write("lyon.yaml",
            f"name: {c.contract}\nterms: {{window_months: 120, keep_readings_years: 10}}\n")
    c.run("community", "new", c.name, "--dir", c.home, "--country=FR", "--fee=0",
          "--effective=2022-09-01", "--price=0.14", "--surplus-price=0")
    c.approve("ville")
    return c


def meter_numbers(c):
    # The name that release 0.4 gave the school's meter when its list had "...001.0".
    owner = f"{c.contract}.m1"
    digest = hashlib.sha256(f"{owner}<{SCHOOL.lstrip('0')}0".encode()).hexdigest()
    c.run("submit", c.contract, "admit", "--as", c.manager, f"--arg=owner={owner}",
          f"--arg=meter={owner}.{digest[:6]}", "--arg=since=2022-09-01")
    c.write_list(lambda number: number + ".0")
    report = c.admit()
    equal(report["admitted"], 3, "a meter that was admitted with '.0' is not admitted again")
    equal(report["meters"][0], {"party": f"{owner}.{digest[:6]}", "meter": SCHOOL},
          "it keeps its name")
    c.write_list(lambda number: number)
    equal(c.admit()["admitted"], 0, "the list without decimals has the same meters")
    c.write_list(lambda number: number[1:] + ",00")
    equal(c.admit()["admitted"], 0, "so has the list with other decimals and no leading zeros")
    done = c.run("request", "import", c.contract, c.list, "--event=admit", "--json",
                 "--as", c.manager, code=1)
    equal(json.loads(done.stdout)["accepted"], 0, "`request import` admits none of them again")


def separate_files(c):
    files = []
    for number, (metered, shared) in KWH.items():
        curves = ({"Production": metered, "Surplus": metered - shared} if number in PRODUCERS
                  else {"Consommation": metered, "Autoconsommation": shared})
        for amount, kwh in curves.items():
            step = 5 if (number, amount) == (SCHOOL, "Consommation") else 15
            files.append(c.write(f"{number}-{amount}.csv",
                                 enedis_curve(number, amount, kwh, 9, step)))
    wrong = c.write("wrong.csv", enedis_curve(FLAT, "Complément", 3, 9))
    refused = c.load(*files, wrong, "--shares=operator", code=2)
    check("do not fit its readings" in refused.stderr, "shares that disagree are not billed")
    c.load(*files, "--shares=operator")
    equal(c.shared_kwh(9), SHARED, "shares in files of their own are billed")
    equal(c.drafted(9)[SCHOOL]["net_cents"], 14336, "the school pays for its half")


def edc_report(c):
    def cells(number, sunny):
        metered, shared = KWH[number]
        sign = sunny * (1 if number in PRODUCERS else -1)
        return f";{sign * metered},0;{sign * (metered - shared)},0"
    heading = "Datum;Cas od;Cas do" + "".join(
        f";{way}-{number}-{'D' if number in PRODUCERS else 'O'}"
        for number in KWH for way in ("IN", "OUT"))
    report = c.write("edc.csv", heading + "".join(
        f"\n{start:%d.%m.%Y;%H:%M};{start + datetime.timedelta(minutes=15):%H:%M}"
        + "".join(cells(number, sunny) for number in KWH) for start, sunny in quarters(10)))
    check("allocation differs" in c.load(report, code=2).stderr,
          "the default import reports that EDC shares otherwise")
    c.load(report, "--shares=operator")
    equal(c.shared_kwh(10), SHARED, "EDC's IN less OUT is billed")
    unshared = c.write("unshared.csv", re.sub(r";(-\d+,0);-?\d+,0", r";\1;\1", report.read_text()))
    check("The shares of" in c.load(unshared, "--shares=operator", "--dry-run").stdout,
          "other shares of the same readings are not called other readings")


def mapped_rows(c):
    def cells(number, sunny):
        metered, shared = (kwh * sunny for kwh in KWH[number])
        return f";{metered};{shared}" if number in PRODUCERS else f"{metered};;{shared}"
    fields = "time", "meter", "consumption", "production", "allocation"
    table = c.write("table.csv", ";".join(fields) + "".join(
        f"\n{start.isoformat()};{number}.0;{cells(number, sunny)}"
        for start, sunny in quarters(11) for number in KWH))
    c.load(table, *(f"--column={name}={name}" for name in fields), "--unit=kWh", "--plausible",
           "--shares=operator")
    equal(c.shared_kwh(11), SHARED, "each producer is paid for the share in her own rows")


def marked_files(c):
    files = [c.write(f"{name}/{number}.csv", enedis_curve(
        number, "Production" if number in PRODUCERS else "Consommation", kwh[i], 12))
        for i, name in enumerate(("metered", "shared")) for number, kwh in KWH.items()]
    c.load(*files, "--allocation-files=*/shared/*", "--shares=operator")
    equal(c.shared_kwh(12), SHARED, "files that an option marks are billed as shares")


def main(bench, args):
    bench.up(3, election_ms=3000)
    c = set_up(bench)
    for name in "metered", "shared":
        (c.home / name).mkdir()
    meter_numbers(c)
    separate_files(c)
    edc_report(c)
    mapped_rows(c)
    marked_files(c)


if __name__ == "__main__":
    harness.main(main)
