"""Unsettled days, price files and the keys for the grid operator, through the commands."""
import datetime
import json
from decimal import Decimal
from pathlib import Path
from zoneinfo import ZoneInfo

import harness
from harness import check, equal
from seller_community import Seller

PARIS = ZoneInfo("Europe/Paris")
CALENDAR = """Schedule;Band;Price (EUR/kWh);From;To;Months
night;off-peak;0,09;11:00;14:00;Apr-Oct
night;peak;0,15;;;
"""
AUTUMN = "--from=2022-10", "--through=2022-12"


def midnight(day):
    return int(datetime.datetime.fromisoformat(day).replace(tzinfo=PARIS).timestamp())


def slots_in(day):
    following = datetime.date.fromisoformat(day) + datetime.timedelta(1)
    return (midnight(following.isoformat()) - midnight(day)) // 900


def slot(clock):
    return int(clock[:2]) * 4 + int(clock[3:]) // 15


class Operation(Seller):
    """Members 1 to 3 consume, and 8 and 9 produce. A meter has its member's number."""

    def __init__(self, bench, name, *options, since=""):
        super().__init__(bench, name, {})
        bench.run("party", "write-profile", self.manager, "--dir", str(self.home))
        (self.home / f"{name}.yaml").write_text(
            f"name: {self.contract}\nterms: {{window_months: 120, keep_readings_years: 10}}\n")
        self.run("community", "new", name, "--dir", self.home, "--country=FR", "--price=0.14",
                 "--fee=0", "--effective=2022-10-01", "--shares=ledger", *options)
        self.approve("ville")
        self.list.write_text("Member number;Meter;Price;Since\n" + "".join(
            f"{n};{self.number(n)};{'0.10' * (n > 7)};{since}\n"
            for n in (1, 2, 3, 8, 9)))
        admitted = self.lines("community", "import", "members", self.contract, self.list)[0]
        self.meters = {int(m["meter"][-1]): m["party"] for m in admitted["meters"]}
        self.events = {}

    @staticmethod
    def number(member):
        return f"0990000000000{member}"

    def submit(self, *events):
        path = self.home / "events.jsonl"
        path.write_text("".join(json.dumps({"contract": self.contract, "action": action,
                                            "args": args}) + "\n" for action, args in events))
        self.run("submit", "--events", path, "--as", self.manager)

    def day(self, day, kwh):
        """The event of a day; kwh is {member: {quarter-hour: kWh}}, and 0 elsewhere."""
        def curves(members):
            return [{"meter": self.meters[n], "energy": [round(kwh[n].get(s, 0) * 10**6)
                                                         for s in range(slots_in(day))]}
                    for n in sorted(members, key=self.meters.get)]
        self.events[day] = self.events.get(day, 0) + 1
        return "metering_day", {"day": day, "no": self.events[day],
                                "made": curves(n for n in kwh if n > 7),
                                "used": curves(n for n in kwh if n < 7)}

    def sign(self, path):
        """Submits a file of unsigned requests, as a browser does."""
        for request in map(json.loads, path.read_text().splitlines()):
            equal(request["as"], self.manager, "the organiser signs")
            self.submit(*((event["action"], event["args"]) for event in request["events"]))

    def settle(self, *options, code=0):
        return self.run("community", "settle", self.contract, *options, code=code)

    def prices(self, text, *options, code=0):
        path = self.home / "prices.csv"
        path.write_text(text, "utf-8")
        return self.run("community", "import", "prices", self.contract, path, *options, code=code)

    def keys(self, month, *options, code=0):
        """The lines of each file by its name, or the error."""
        done = self.run("community", "write-keys", self.contract, month, "--points", self.list,
                        "--out", self.home / "keys", "--json", *options, code=code)
        if code:
            return done.stderr
        paths = [Path(file["path"]) for file in json.loads(done.stdout)["files"]]
        return {path.name: path.read_bytes().decode().split("\r\n") for path in paths}

    def billed(self, month, member):
        """Closes her month, and returns the band and net amount of each line of shared energy."""
        self.submit(("close_part", {"period": f"{month}-01", "months": 1,
                                    "who": self.party(member)}))
        return sorted((line["row"].get("text"), line["row"]["net"])
                      for line in self.lines("row", "list", self.contract, "line")
                      if line["key"][:3] == [f"{month}-01", self.party(member), "used"]
                      and line["row"]["kind"] == "local")

    def unsettled(self):
        listed = json.loads(self.settle("--dry-run", "--json").stdout)["unsettled"]
        return [d["day"] for d in listed]


def settling(c):
    noon = {1: {48: 5}, 2: {48: 1}, 8: {48: 2}}
    c.submit(c.day("2022-12-01", noon), c.day("2022-12-02", noon),
             ("metering", {"start": "2022-12-03T11:00:00Z",
                           "made": [{"meter": c.meters[8], "energy": "2000 Wh"}],
                           "used": [{"meter": c.meters[1], "energy": "5000 Wh"}]}))
    equal(c.settle().stdout, "no day is unsettled\n", "plain days need no settling")
    c.submit(("set_key", {"since": "2022-12-01", "reason": "test",
                          "parts": [{"meter": c.meters[2], "rank": 1}]}))
    days = ["2022-12-01", "2022-12-02", "2022-12-03"]
    equal(c.unsettled(), days, "a key lists the days with readings")
    equal(c.settle("--through", days[0]).stdout, "1 day settled\n", "--through limits the days")
    c.settle("--from", days[2], "--out", c.home / "settle.jsonl")
    equal(c.unsettled(), days[1:], "unsigned requests settle nothing yet")
    c.sign(c.home / "settle.jsonl")
    equal(c.unsettled(), [days[1]], "once signed, they settle a day of quarter-hours")
    c.submit(("set_time_price", {"meter": c.meters[1], "since": "2022-12-01", "prices": "night",
                                 "reason": "test"}))
    stuck = c.settle(code=1).stderr
    check(all(day in stuck for day in days), "the days that cannot be settled are named")
    check("schedule 'night'" in stuck, "so is the schedule that they lack")
    check(f"community import prices {c.contract}" in stuck, "and the command that brings it")


def calendar(c):
    """Follows settling(), whose days still wait for the schedule."""
    kwh = {slot("10:45"): 4, slot("11:00"): 6, slot("13:45"): 5, slot("14:00"): 3}
    c.submit(("set_time_price", {"meter": c.meters[1], "since": "2022-10-01", "prices": "night",
                                 "reason": "test"}),
             *(c.day(day, {1: kwh, 8: kwh}) for day in ("2022-10-29", "2022-11-02")))
    size = c.bench.size()
    preview = c.prices(CALENDAR, *AUTUMN, "--dry-run").stdout
    check("night 2022-10: 31 days added" in preview, "a dry run shows each month")
    equal(c.bench.size(), size, "and records nothing")
    done = c.prices(CALENDAR, "--from=2022-10", "--through=2022-11", code=1)
    check("2 of 5 days settled" in done.stdout, "the import settles the days that have prices")
    check("2022-10-01..2022-10-28, 2022-10-30..2022-10-31\n" in c.run(
        "community", "close", c.contract, "2022-10", "--dry-run", code=1).stderr,
        "the days without readings are listed as ranges")
    equal(c.billed("2022-10", 1), [("off-peak", "0.99 EUR"), ("peak", "1.05 EUR")],
          "a quarter-hour has the band of its start")
    equal(c.billed("2022-11", 1), [("peak", "2.70 EUR")], "November has no off-peak hours")

    header, *rows = CALENDAR.splitlines()
    until_january = f"{header};Valid until\n" + "".join(f"{row};2023-01\n" for row in rows)
    plan = json.loads(c.prices(until_january, "--json").stdout)
    equal([month["month"] for month in plan["schedules"]], ["2022-12", "2023-01"],
          "importing the calendar again adds only the months that are missing")
    equal(plan["days"], {"settled": 3, "left": 0}, "and settles the days that waited for them")
    size = c.bench.size()
    equal(c.prices(CALENDAR, *AUTUMN).stdout, "no price changes\n", "a repeated import is empty")
    equal(c.bench.size(), size, "and sends nothing")


def years_ahead(c):
    for price, doubted in ("120", True), ("0.12", True), ("12", False):
        flat = f"Schedule;Band;Price (ct/kWh);From;To\nflat;all;{price};00:00;24:00\n"
        said = c.prices(flat, "--from=2090-01", "--through=2090-01", "--dry-run",
                        code=2 * doubted).stderr
        equal("check their unit" in said, doubted, f"a refusal of {price} ct/kWh")
    named = CALENDAR.replace("night", '"été ""2"" bis"')
    months = json.loads(c.prices(named, "--from=2090-01", "--json").stdout)["schedules"]
    equal(months[-1]["month"], "2091-12", "a calendar is written through the following year")
    equal(c.prices(named, "--from=2091-12", "--through=2091-12").stdout, "no price changes\n",
          "its last month is recorded, under a name with quotes")


def corrections(c):
    holiday = "Schedule;Band;Price (ct/kWh);From;To;Dates\nnight;free;0;10:00;11:00;2022-10-29\n"
    check("--reason" in c.prices(holiday, *AUTUMN, code=2).stderr, "a past price needs a reason")
    path = c.home / "prices.jsonl"
    plan = json.loads(c.prices(holiday, *AUTUMN, "--reason=fair", "--json", "--out", path).stdout)
    equal(plan["close_again"], ["2022-10"], "only the billed month that changes is named")
    equal(plan["schedules"][0]["bands"], ["peak", "off-peak", "free"], "bands keep their numbers")
    c.sign(path)
    equal(c.unsettled(), [], "unsigned requests also settle the changed day")
    c.billed("2022-10", 1)
    total, = c.lines("row", "list", c.contract, f'invoiced[2022-10-01, "{c.party(1)}"]')
    equal(total["row"]["net"], "1.44 EUR", "the day's other hours have kept their prices")
    equal(len(c.lines("row", "list", c.contract, 'day_prices["night"]')), 31 + 30 + 31 + 31,
          "so have the month's other days")


def spot(c):
    kwh = {slot("10:00"): 10, slot("11:45"): 20, slot("12:15"): 30}
    c.submit(("set_time_price", {"meter": c.meters[3], "since": "2023-02-01", "prices": "spot",
                                 "markup": "20 EUR/MWh", "lowest": "10 EUR/MWh", "reason": "test"}),
             c.day("2023-02-07", {3: kwh, 8: kwh}))
    rows = [f"2023-02-07 {hour:02}:00;{ {10: '85.40', 11: '-12.00', 12: '40.10'}.get(hour, 50)}\n"
            for hour in range(24)]
    options = "--schedule=spot", "--unit=EUR/MWh"
    check("2023-02-07 05:00-06:00" in c.prices("start;price\n" + "".join(rows[:5] + rows[6:]),
                                               *options, code=2).stderr, "a missing hour is named")
    c.prices("start;price\n" + "".join(rows), *options)
    equal(c.billed("2023-02", 3), [("spot", "3.06 EUR")], "spot prices get the markup and floor")


def pairs(c):
    c.submit(("set_seller", {"since": "2023-03-01", "who_sells": "producers", "reason": "test"}),
             c.day("2023-03-07", {1: {48: 10}, 2: {48: 10}, 8: {48: 20}}))
    listed = ("Producteur;Acheteur;Prix;Grille;Majoration;Depuis\n"
              f"{c.number(8)[1:]}.0;1;0,13;;;01/03/2023\n9;02;;night;0,01;01/04/2023\n")
    check("--reason" in c.prices(listed, code=2).stderr, "a pair's past price needs a reason")
    path = c.home / "pairs.jsonl"
    plan = json.loads(c.prices(listed, "--reason=agreed", "--json", "--out", path).stdout)
    equal([(pair["meter"], pair["buyer"]) for pair in plan["pairs"]],
          [(c.meters[8], c.party(1)), (c.meters[9], c.party(2))],
          "a producer is found by her meter number or her member number")
    c.sign(path)
    equal(c.unsettled(), [], "unsigned prices of pairs settle their days")
    equal(c.prices(listed).stdout, "no price changes\n", "recorded pairs are not sent again")
    c.prices("producer;buyer;price;since\n8;1;;2023-05\n", "--reason=ended")
    equal([(row["key"][2], row["row"]) for row in c.lines(
              "row", "list", c.contract, f'pair_price["{c.meters[8]}"]')],
          [("2023-03-01", {"price": "0.13000 EUR/kWh"}), ("2023-05-01", {})],
          "an empty price ends a pair's own")
    check("no producer has this" in c.prices("producer;buyer;price\n3;1;0.1\n", code=2).stderr,
          "a member without a producing meter is no producer")
    size = c.bench.size()
    c.prices("producer;buyer;price\n8;2;0.1\n8;3;0.9\n", code=2)
    equal(c.bench.size(), size, "nothing is sent if the contract would reject one row")


def dynamic_keys(c):
    """Everybody joins on 30 October, which has 100 quarter-hours."""
    kwh = {n: dict.fromkeys(range(100), each) for n, each in {1: 5, 2: 1, 3: 4, 8: 6, 9: 2}.items()}
    c.submit(("set_key", {"since": "2022-10-01", "reason": "test",
                          "parts": [{"meter": c.meters[2], "rank": 1}]}), c.day("2022-10-30", kwh))
    refusal = c.keys("2022-10", code=1)
    check("'2022-10-30': these days are not settled" in refusal, "an unsettled day is named")
    check("'2022-10-31': readings are missing" in refusal, "so is a day without readings")
    c.submit(c.day("2022-10-31", {1: {48: 1, 49: 3}, 2: {}, 8: {48: 4, 49: 2}, 9: {}}))
    c.settle()
    check(f"meter {c.number(3)} are missing" in c.keys("2022-10", code=1), "and a meter's gap")
    files = c.keys("2022-10", "--allow-gaps")
    equal(list(files), [f"{c.number(n)}_15_01102022_31102022.csv" for n in (8, 9)],
          "each producer has a file")
    first, second = files.values()
    equal(first[0], "Horodate;" + ";".join(map(c.number, (1, 2, 3))), "the header has the meters")
    equal(first[1], "01/10/2022 00:00;0,00;0,00;0,00", "nobody gets anything before she joins")
    day = [line for line in first if line.startswith("30/10")]
    equal([line[17:] for line in day], ["48,61;12,50;38,88"] * 100, "shares are rounded down")
    equal([line[11:16] for line in day[11:13]], ["02:45", "02:00"], "the repeated hour comes twice")
    check("31/10/2022 12:00;25,00;0,00;0,00" in first, "a surplus is given to nobody")
    check("31/10/2022 12:00;0,00;0,00;0,00" in second, "an idle producer gives nothing")
    whole = c.keys("2022-10", "--allow-gaps", "--layout=fr-operation", "--operation=ACC01")
    equal(whole, {"ACC01_15_01102022_31102022.txt": first}, "one file can serve all producers")
    hourly, = c.keys("2022-10", "--allow-gaps", "--layout=es-hourly").values()
    check(f"{c.number(1)};7285;0,500000" in hourly, "an hour adds up its four quarter-hours")
    equal(len(hourly), 3 * (31 * 24 + 1), "each meter has a row for each hour")

    def allocation(n, local):
        return {"meter": c.meters[n], "energy": [kwh[n][0] * 10**6] * 100, "local": [local] * 100}
    shares = [int(Decimal(text.replace(",", ".")) * 80000) for text in day[0].split(";")[1:]]
    c.submit(("allocate_day", {"day": "2022-10-30", "side": "used", "meters": [
                 allocation(n, share) for n, share in zip((1, 2, 3), shares)]}),
             c.day("2022-10-31", {1: {}}))
    c.settle()
    equal([c.billed("2022-10", n)[0][1] for n in (1, 2, 3)],
          ["54.44 EUR", "14.00 EUR", "43.55 EUR"], "the operator's shares by these keys are billed")
    check("grid operator's shares" in c.keys("2022-10", code=1), "keys are not made from those")


def static_keys(c):
    check("no fixed shares" in c.keys("2022-11", "--layout=fr-static", code=1),
          "ranks make no static key")
    c.submit(("set_key", {"since": "2022-11-01", "reason": "test", "parts": [
        {"meter": c.meters[1], "share": "66.6667 pct"},
        {"meter": c.meters[3], "share": "33.3333 pct"}]}))
    equal(list(c.keys("2022-11", "--layout=fr-static").values()),
          [["PRM;Coefficient", f"{c.number(1)};66,66", f"{c.number(2)};0,00",
            f"{c.number(3)};33,33", ""]], "a static key needs no readings")
    equal(c.keys("2022-11", "--layout=es-fixed", "--operation=CAU"),
          {"CAU_2022.txt": [f"{c.number(1)};0,666667", f"{c.number(2)};0,000000",
                            f"{c.number(3)};0,333333"]}, "Spain's has fractions")
    layout = c.home / "own.yaml"
    layout.write_text('coefficients: key\nunit: percent\ndecimals: 1\ndecimal: point\n'
                      'file: "{YYYY}-{MM}.csv"\nrow: "{DD}"\nrow_each: ",{coefficient}"\n')
    equal(c.keys("2022-11", "--layout", layout), {"2022-11.csv": ["01,66.6,0.0,33.3", ""]},
          "a user's layout is a file")
    layout.write_text(layout.read_text().replace("{DD}", "{hh}"))
    check("`row` cannot have {hh}" in c.keys("2022-11", "--layout", layout, code=2),
          "a wrong field is named")
    command = "community", "write-keys", c.contract, "2022-11", "--out", c.home, "--layout=es-fixed"
    check("--points" in c.run(*command, code=2).stderr, "meter numbers need a list")
    c.list.write_text("Member number;Meter;Price;Since;Name\n" + "".join(
        f"{row};Huber\n" for row in c.list.read_text().splitlines()[1:]))
    c.run("directory", "store", c.contract, c.list, "--owner", c.manager)
    check("3 consuming meters" in c.run(*command).stdout, "the stored list serves as well")
    meters = json.loads(c.run("community", "list-meters", c.contract, "--json").stdout)["meters"]
    equal([one["meter"] for one in meters],
          [row.split(";")[1] for row in c.list.read_text().splitlines()[1:]],
          "the stored list gives each meter its number")
    hers = c.run("community", "list-meters", c.contract, "--member", meters[0]["member"]).stdout
    equal(hers.split(), [meters[0]["party"], meters[0]["meter"]], "--member lists only her meter")


def other_signers(c):
    """The grid operator is another party than the organiser."""
    def as_grid(*words, code=0):
        return c.bench.run(*map(str, words), profile=c.bench.role("enedis"), code=code)
    action, args = c.day("2022-10-03", {1: {48: 5}, 8: {48: 2}})
    path = c.home / "day.json"
    path.write_text(json.dumps({**args, "more": True}))
    as_grid("submit", c.contract, action, "--args", path, "--as=enedis")
    equal(as_grid("community", "settle", c.contract).stdout, "1 day settled\n",
          "the grid operator settles with its own key")
    c.submit(("set_key", {"since": "2022-10-01", "reason": "test", "parts": []}))
    equal(c.settle().stdout, "1 day settled\n", "so does an organiser who reads no curves")
    check("only enedis reads" in c.keys("2022-10", code=1), "she is told who can write the keys")


def main(bench, _args):
    bench.up(3, election_ms=3000)
    rhone = Operation(bench, "rhone")
    for part in settling, calendar, corrections, spot, pairs, years_ahead:
        part(rhone)
    saone = Operation(bench, "saone", since="2022-10-30")
    dynamic_keys(saone)
    static_keys(saone)
    other_signers(Operation(bench, "loire", "--grid=enedis"))


if __name__ == "__main__":
    harness.main(main)
