"""Communities of release 0.4.0 are upgraded in mid-month, nodes first. The month must come out as
in a twin that the release billed alone."""
import datetime

import harness
import releases
from day_community import CONSUMERS, ORGANISER, YEAR, DayCommunity, generated, starts
from day_import_checks import HALVES, actions, only, steady
from harness import check, equal

RELEASE_0_4 = "a8992262"
JUNE = [datetime.date(YEAR, 6, day) for day in range(1, 31)]
UPGRADE_DAY, JULY = JUNE[15], datetime.date(YEAR, 7, 1)
STEADY_DAY, OPERATORS_DAY = JUNE[9], JUNE[29]
WH = {"flat": 100, "school": 900, "shop": 400, "roof.a": 600, "roof.b": 400}
BY_KEY = {"flat": 100, "school": 500, "shop": 0, "roof.a": 360, "roof.b": 240}

MONTH = (generated([start for day in JUNE[:-1] for start in starts(day)])
         | steady(STEADY_DAY, WH))
BEFORE = only(MONTH, lambda start, _: start < starts(UPGRADE_DAY)[0])
AFTER = only(MONTH, lambda start, _: start >= starts(UPGRADE_DAY)[0])
CORRECTION = (only(MONTH, lambda start, _: start in starts(JUNE[4]))
              | {(starts(JUNE[4])[48], "roof.a"): 5_000_000})


def days_in(c, table):
    return sorted({key[0] for key in c.rows(table)})


def issued(c, table):
    return {tuple(line["key"]): line["row"] for line in c.bench.lines(
        "row", "list", c.name, table, profile=c.profiles[ORGANISER])}


def close(c, day):
    return c.bench.json("community", "close", c.name, f"{day:%Y-%m}",
                        profile=c.profiles[ORGANISER])


def finish_june(c):
    """Its last day has the grid operator's shares."""
    c.load(AFTER)
    equal(c.load(CORRECTION)["corrected"], 1, f"{c.name} corrects a day of the first half")
    shares = steady(OPERATORS_DAY, {meter: BY_KEY[meter] for meter in CONSUMERS})
    c.load(steady(OPERATORS_DAY, WH), "--shares=operator", shares=shares)
    close(c, JUNE[0])


def install(bench, build):
    for node in bench.nodes:
        releases.run_as(bench, node, build)
    bench.cli = harness.lab_module.binary(build, "concordat")


def upgrade(c, day, *options, **terms):
    """Returns standard error."""
    c.terms = terms
    settings = ["--settings", c.settings()] if terms else []
    return c.bench.run("proposal", "new", "upgrades", "community", "--contract", c.name,
                       f"--effective={day}", *settings, *options).stderr


def check_same_month(c, twin):
    check(c.sums() == twin.sums(), f"{c.name} has the twin's daily and monthly sums")
    equal(issued(c, "line"), issued(twin, "line"), "and its lines")
    equal(*({key: (row["number"], row["gross"]) for key, row in issued(one, "document").items()}
            for one in (c, twin)), "and its documents")


def keeps_quarter_hours(c, twin):
    said = upgrade(c, UPGRADE_DAY)
    check("readings_by is quarter_hour" in said, "an upgrade says that it keeps quarter-hours")
    check("terms: {readings_by: day}" in said, "and how to opt in to days")
    finish_june(c)
    check_same_month(c, twin)
    for table in "reading", "interval", "curve":
        check(c.rows(table) == twin.rows(table) != {}, f"its table {table} is filled as in 0.4")
    equal(c.rows("day_curve"), {}, "and it has no day curves")

    switch = JULY + datetime.timedelta(1)
    check("readings_by" not in upgrade(c, JULY, payment_days=30), "a later upgrade has no note")
    upgrade(c, switch, readings_by="day")
    equal([actions(c.unsigned(steady(day, WH))) for day in (JULY, switch)],
          [{"metering"}, {"metering_day"}], "only a vote for days switches, from its date")
    c.load(steady(JULY, WH) | steady(switch, WH))
    equal(days_in(c, "day_curve"), [str(switch)], "and the ledger takes both days")


def opts_in_to_days(c, twin):
    check("readings_by" not in upgrade(c, UPGRADE_DAY, readings_by="day"),
          "settings that choose days get no note")
    finish_june(c)
    equal(days_in(c, "day_curve"), [str(day) for day in JUNE[15:-1]],
          "the rest of the month is recorded by day")
    check_same_month(c, twin)


def sells_from_july(c):
    c.tell("set_key", since=JULY, parts=HALVES, reason="agreed")
    c.tell("set_seller", since=JULY, who_sells="producers", reason="agreed")
    c.tell("set_schedule", name="halves", period=JULY, bands=["early", "late"], reason="agreed",
           days=[{"day": JULY, "prices": ["0.10 EUR/kWh"] * 48 + ["0.20 EUR/kWh"] * 48,
                  "bands": [0] * 48 + [1] * 48}])
    c.tell("set_time_price", meter="roof.a", since=JULY, prices="halves", reason="agreed")
    c.load(steady(JULY, WH))
    close(c, JULY)
    # By its key, the school takes 28.8 kWh from roof.a, half at each price, and 19.2 from roof.b.
    equal({key[2]: row["net"] for key, row in issued(c, "sale_document").items()
           if key[1] == "school.owner"}, {"roof.a.owner": "4.32 EUR", "roof.b.owner": "1.92 EUR"},
          "the next month has a key, sellers and a price by time")
    equal(close(c, JUNE[0])["documents"], 0, "which leave June as it was billed")


def corrects_key_backwards(c):
    def set_key(since, parts):
        c.tell("set_key", since=since, parts=parts, reason="forgotten")

    refused = c.bench.run("submit", c.name, "set_key", f"--arg=since={STEADY_DAY}",
                          "--arg=parts=[]", "--arg=reason=forgotten", "--as", ORGANISER,
                          profile=c.profiles[ORGANISER], code=(1, 2))
    check("has no event 'set_key'" in refused.stderr, "the days before the upgrade take no key")
    before = c.sums()["daily"]
    for _ in "first day", "day of the upgrade":
        upgrade(c, f"{YEAR}-01-01", "--repair")
    set_key(STEADY_DAY + datetime.timedelta(1), [])
    set_key(STEADY_DAY, HALVES)
    c.settle()
    equal(c.local_wh(STEADY_DAY), {meter: 96 * wh for meter, wh in BY_KEY.items()},
          "after a repair, a key shares a day that 0.4 recorded by the quarter-hour")
    equal({key[-1] for key, row in c.sums()["daily"].items() if row != before[key]},
          {str(STEADY_DAY)}, "and changes no other day")
    equal(close(c, JUNE[0])["documents"], 5, "closing again gives each member a note")


def main(bench, _args):
    current, bench.build = bench.build, releases.released(RELEASE_0_4)
    bench.cli = harness.lab_module.binary(bench.build, "concordat")
    bench.level = harness.CURRENT_LEVEL
    bench.up(3, election_ms=3000)
    twin, kept, days = (DayCommunity(bench, f"test.{name}") for name in ("twin", "kept", "days"))
    for c in twin, kept, days:
        c.load(BEFORE)
    finish_june(twin)
    equal(len(issued(twin, "document")), 5, "the release bills the twin's five members")
    install(bench, current)
    keeps_quarter_hours(kept, twin)
    opts_in_to_days(days, twin)
    sells_from_july(days)
    corrects_key_backwards(days)
    bench.wait_level()


if __name__ == "__main__":
    harness.main(main)
