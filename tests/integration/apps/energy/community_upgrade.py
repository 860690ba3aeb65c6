"""Communities from the templates of releases 0.4 and 0.6, which the command of 0.6 has run, are
upgraded in mid-month. Until then today's command records nothing in them, and afterwards the month
must come out as in a twin that 0.6 billed alone."""
import datetime
from pathlib import Path

import harness
import play_bank
import releases
from day_community import CONSUMERS, ORGANISER, PRODUCERS, YEAR, DayCommunity, generated, starts
from day_import_checks import HALVES, only, steady
from harness import check, equal
from reading_gaps import excuse_all

RELEASE_0_6 = "3bda9511"
RELEASED = f"{harness.ROOT}/contracts/released/{{}}/community.rules"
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
    """Release 0.6 has no excuses, and needs none."""
    has_excuses = "--excuse" in c.bench.run("community", "close", "--help").stdout
    excuses = excuse_all(c.bench.run, c.name) if has_excuses else []
    return c.bench.json("community", "close", c.name, f"{day:%Y-%m}",
                        *excuses, profile=c.profiles[ORGANISER])


def finish_june(c):
    """Its last day has the grid operator's shares."""
    c.load(AFTER)
    equal(c.load(CORRECTION)["corrected"], 1, f"{c.name} corrects a day of the first half")
    shares = steady(OPERATORS_DAY, {meter: BY_KEY[meter] for meter in CONSUMERS})
    c.load(steady(OPERATORS_DAY, WH), "--shares=operator", shares=shares)
    close(c, JUNE[0])


def upgrade(c):
    c.bench.run("proposal", "new", "upgrades", "community", "--contract", c.name, "--repair",
                f"--effective={YEAR}-01-01")


def check_same_month(c, twin):
    check(c.sums() == twin.sums(), f"{c.name} has the twin's daily and monthly sums")
    equal(issued(c, "line"), issued(twin, "line"), "and its lines")
    equal(*({key: (row["number"], row["gross"]) for key, row in issued(one, "document").items()}
            for one in (c, twin)), "and its documents")


def store_list(c):
    members = [f"{meter}.owner" for meter in CONSUMERS + PRODUCERS]
    path = c.write(".people.csv", "party;name;address;country;vat;note;iban\n" + "".join(
        f"{party};Name {n};Weg 1, 4020 Linz;AT;ATU12345675;Exempt;{play_bank.iban('FR', n)}\n"
        for n, party in enumerate([ORGANISER, *members])))
    c.bench.run("directory", "store", c.name, path, "--owner", ORGANISER,
                profile=c.profiles[ORGANISER])


def invoices(c, folder):
    out = Path(c.bench.folder, folder)
    c.bench.run("invoice", "write", c.name, f"{YEAR}-06", "--out", str(out),
                profile=c.profiles[ORGANISER])
    return {path.name: path.read_bytes() for path in out.glob("*.pdf")}


def is_refused(c):
    height = c.bench.facts()["height"]
    members = c.write(".members.csv", "owner,meter\nnew.owner,new\n")
    prices = c.write(".prices.csv", f"start,price (EUR/kWh)\n{JULY}T00:00:00Z,0.1\n")
    said = [c.load(AFTER, code=1)["said"]] + [
        c.bench.run("community", *words, code=1, profile=c.profiles[ORGANISER]).stderr
        for words in (["close", c.name, f"{YEAR}-06"], ["settle", c.name],
                      ["import", "members", c.name, members],
                      ["import", "prices", c.name, prices, "--schedule=spot"])]
    command = f"upgrades community --contract {c.name} --repair --effective {YEAR}-01-01"
    check(all(command in text for text in said), f"each command names the upgrade of {c.name}")
    equal(c.bench.facts()["height"], height, "and records nothing")


def goes_on_by_day(c, twin):
    is_refused(c)
    before = c.rows("reading")
    upgrade(c)
    check(c.rows("reading") == before != {}, "the recorded quarter-hours stay")
    finish_june(c)
    equal(days_in(c, "day_curve"), [str(day) for day in JUNE[15:-1]],
          "the rest of the month is recorded by day")
    check_same_month(c, twin)


def reprints(twin, sent):
    check(invoices(twin, "before") == sent, "issued invoices are reprinted before the upgrade")
    upgrade(twin)
    check(invoices(twin, "after") == sent, "and after it")
    equal(close(twin, JUNE[0])["documents"], 0, "closing again changes no amount")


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

    before = c.sums()["daily"]
    set_key(STEADY_DAY + datetime.timedelta(1), [])
    set_key(STEADY_DAY, HALVES)
    c.settle()
    equal(c.local_wh(STEADY_DAY), {meter: 96 * wh for meter, wh in BY_KEY.items()},
          "a key shares a day that 0.4 recorded by the quarter-hour")
    equal({key[-1] for key, row in c.sums()["daily"].items() if row != before[key]},
          {str(STEADY_DAY)}, "and changes no other day")
    equal(close(c, JUNE[0])["documents"], 5, "closing again gives each member a note")


def main(bench, _args):
    bench.up(3, election_ms=3000)
    current = bench.cli
    bench.cli = harness.lab_module.binary(releases.released(RELEASE_0_6), "concordat")
    twin, old = (DayCommunity(bench, f"test.{name}", template=RELEASED.format("0.4"))
                 for name in ("twin", "old"))
    slots = DayCommunity(bench, "test.slots", template=RELEASED.format("0.6"),
                         readings_by="quarter_hour")
    for c in twin, old, slots:
        c.load(BEFORE)
    finish_june(twin)
    store_list(twin)
    sent = invoices(twin, "sent")
    equal(len(sent), 5, "the release bills the twin's five members")
    bench.cli = current
    goes_on_by_day(old, twin)
    goes_on_by_day(slots, twin)
    reprints(twin, sent)
    sells_from_july(old)
    corrects_key_backwards(old)
    bench.wait_level()


if __name__ == "__main__":
    harness.main(main)
