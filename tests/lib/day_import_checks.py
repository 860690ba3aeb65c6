"""What `community import readings` must do with a community that records days as curves."""
import datetime
import time

from day_community import (CONSUMERS, ORGANISER, PRODUCERS, YEAR, DayCommunity, generated,
                           last_sunday, starts)
from harness import check, equal

SHORT, LONG = last_sunday(3), last_sunday(10)
JUNE = [datetime.date(YEAR, 6, day) for day in range(10, 16)]
BY_QUARTER_HOUR = ["--event=metering"]
HALVES = [{"meter": "flat", "share": "50 pct"}, {"meter": "school", "share": "50 pct"}]


def only(readings, keep):
    return {(start, meter): mwh for (start, meter), mwh in readings.items() if keep(start, meter)}


def steady(day, wh):
    """The same Wh in each of a day's 96 quarter-hours."""
    return {(start, meter): 1000 * wh[meter] for start in starts(day) for meter in wh}


def actions(requests):
    return {action for events in requests for action, _ in events}


class Twins:
    """The same files go into a community by day and into one by the quarter-hour."""

    def __init__(self, bench):
        self.days = DayCommunity(bench, "test.days")
        self.slots = DayCommunity(bench, "test.slots", options=BY_QUARTER_HOUR)

    def load(self, what, readings, *options, **how):
        reports = [c.load(readings, *options, **how) for c in (self.days, self.slots)]
        by_day, by_slot = ({key: value for key, value in report.items() if key not in
                            ("seconds", "requests", "sent_again", "settlement", "said")}
                           for report in reports)
        check(by_day == by_slot, f"{what}: both ways report the same")
        check(self.days.sums() == self.slots.sums(), f"{what}: and give the same sums")
        return reports[0]


def both_ways_agree(bench):
    twins = Twins(bench)
    days = twins.days
    slots = starts(SHORT - datetime.timedelta(1)) + starts(SHORT) + starts(LONG)
    truth = generated(slots)
    first = only(truth, lambda start, meter: slots[48] <= start < slots[-50] and meter != "shop"
                 and (start, meter) != (slots[140], "flat"))
    equal(twins.load("a dry run", first, "--without=shop", "--dry-run")["requests"], 3,
          "each day is a request")
    report = twins.load("noon to noon", first, "--without=shop", marked={(slots[60], "school")})
    equal(report["accepted"], 48 + 92 + 50, "the report counts quarter-hours")
    equal([len(row["energy"]) for key, row in days.rows("day_curve").items() if key[2] == "flat"],
          [96, 92, 100], "a curve is as long as its day")
    equal(twins.slots.rows("recorded"), {}, "unless --event asks for quarter-hours")
    report = twins.load("the rest, and final values", truth, "--rate=100000")
    equal((report["accepted"], report["corrected"]), (288, 190), "a late meter is a correction")
    equal(twins.load("the same again", truth)["requests"], 0, "nothing is sent twice")

    changed = only(truth, lambda start, meter: start in slots[100:104])
    changed[slots[100], "school"] += 5000
    del changed[slots[101], "flat"]
    (_, args), = days.unsigned(changed)[0]
    equal([curve["meter"] for curve in args["made"] + args["used"]], ["school"],
          "a correction has only the changed meter")
    equal(twins.load("a correction with a blank", changed)["differ"], 1, "a blank removes nothing")
    said = days.load(truth, "--dry-run", reader=ORGANISER)["said"]
    check("sees only some rows of 'day_curve'" in said, "hidden curves are reported")
    check("metering_day" not in actions(days.unsigned(truth, reader=ORGANISER)),
          "and are not overwritten")

    for c in days, twins.slots:
        c.tell("leave", who="shop.owner", last_day=SHORT)
    twins.load("a departure that is entered late", truth)
    equal(days.rows("monthly")[f"{YEAR}-10-01", "shop"]["energy"], "0.000 Wh",
          "her later readings are taken back")
    last_over = int(time.time() - 60) // 900 * 900 - 900
    for end in last_over - 1800, last_over:
        twins.load("the day so far", generated([end - 900, end]))
    equal(days.rows("unshared"), twins.slots.rows("unshared"), "both ways leave the same surplus")


def hours_of(day):
    return only(steady(day, dict.fromkeys(CONSUMERS + PRODUCERS, 400)),
                lambda start, _: start % 3600 == 0)


def undivided_hours(bench):
    """With --step=15, each hour lies whole in its first quarter-hour, as release 0.5 left it."""
    old = datetime.date(YEAR - 3, 6, 10)
    for way, options in ("day", []), ("quarter_hour", BY_QUARTER_HOUR):
        c = DayCommunity(bench, f"test.hours_by_{way}", old.replace(month=1, day=1),
                         window_months=30, options=options)
        for day in old, JUNE[0]:
            c.load(hours_of(day))
        c.load(hours_of(JUNE[0]), step=60)
        quarters = steady(old, dict.fromkeys(CONSUMERS + PRODUCERS, 100))
        for readings, step in (hours_of(old), 60), (quarters, 15):
            report = c.load(readings, step=step, code=1)
            equal([one["count"] for one in report["not_sent"]], [24, 72],
                  "the rest of an hour is not added to a reading that cannot be corrected")
        equal({(key[3], row["energy"], row["slots"]) for key, row in c.rows("daily").items()},
              {(str(old), "9600.000 Wh", 24), (str(JUNE[0]), "9600.000 Wh", 96)},
              f"by {way}, hours are repaired within the window, and no energy counts twice")


def single_meter(bench):
    c = DayCommunity(bench, "test.single")
    slots = starts(JUNE[0])
    truth = generated(slots)
    c.load(only(truth, lambda start, meter: start < slots[48] and meter != "shop"),
           "--without=shop")
    whole_day = only(truth, lambda _, meter: meter == "flat")
    morning = {key: mwh + 1 for key, mwh in whole_day.items() if key[0] < slots[48]}
    equal(c.load(morning, code=2)["missing"], ["shop"],
          "a member is missing only if the ledger lacks her too")
    equal(c.load(morning, "--without=shop")["corrected"], 48, "one meter is corrected alone")
    equal(len(c.load(whole_day, "--without=shop", code=2)["missing"]), 3,
          "new quarter-hours still need all members")


def late_days(bench):
    day = datetime.date(YEAR - 3, 6, 10)
    c = DayCommunity(bench, "test.late", day.replace(month=1, day=1), window_months=14)
    truth, noon = generated(starts(day)), starts(day)[48]
    c.load(only(truth, lambda start, _: start < noon))
    report = c.load(truth | {(noon - 900, "flat"): 1}, code=1)
    equal([(one["why"], one["count"]) for one in report["not_sent"]],
          [("too late for a correction", 1)], "a correction after the window is not sent")
    equal({row["slots"] for row in c.rows("daily").values()}, {96},
          "the rest of that day is still recorded")
    c.tell("raise_floor", kind="readings", before=day.replace(day=1))
    before = generated(starts(day.replace(month=5)))
    equal(c.load(before, code=1)["rejected"], 96, "a day before the floor is rejected")
    again = c.load(before, code=1)
    equal([(one["why"], one["count"]) for one in again["reasons"]],
          [("this lies before the retention floor", 96)], "a second run gives the reason again")


def large_day(bench):
    c = DayCommunity(bench, "test.large")
    more = [f"roof.{n:03}" for n in range(98)] + [f"home.{n:03}" for n in range(297)]
    c.admit(more)
    wh = {meter: 3000 if meter.startswith("roof") else 2000
          for meter in CONSUMERS + PRODUCERS + more}
    c.load(steady(JUNE[0], wh))
    equal(list(c.rows("recorded").values()), [{"events": 2, "made": 100, "used": 300}],
          "400 meters are sent in two parts")
    equal(set(c.local_wh(JUNE[0]).values()), {96 * 3000, 96 * 1000}, "which are shared together")


def late_move_by_quarter_hour(bench):
    c = DayCommunity(bench, "test.full", options=BY_QUARTER_HOUR)
    homes = [f"home.{n:03}" for n in range(297)]
    c.admit(homes)
    noon = starts(JUNE[0])[48]
    readings = {(noon, meter): 1000_000 for meter in CONSUMERS + PRODUCERS + homes}
    c.load(readings)
    c.tell("leave", who="flat.owner", last_day=JUNE[0] - datetime.timedelta(1))
    c.admit(["flat.next"])
    readings[noon, "flat.next"] = readings.pop((noon, "flat"))
    c.load(readings)
    local = c.local_wh(JUNE[0])
    check(local["flat"] == 0 and local["flat.next"] > 6, "a full community corrects a late move")


def begun_by_quarter_hour(bench):
    c = DayCommunity(bench, "test.begun")
    truth = generated(starts(JUNE[0]) + starts(JUNE[1]) + starts(JUNE[2]))
    c.load(only(truth, lambda start, _: start < starts(JUNE[1])[48]), *BY_QUARTER_HOUR)
    truth[starts(JUNE[0])[40], "flat"] += 1000
    report = c.load(truth)
    equal((report["accepted"], report["corrected"]), (1 + 48 + 96, 1), "one import takes both ways")
    equal(list(c.rows("recorded")), [(str(JUNE[2]),)], "a begun day goes on by the quarter-hour")

    c.tell("set_key", since=JUNE[1], parts=HALVES, reason="agreed")
    c.settle()
    equal(c.load(truth, "--event=metering")["skipped"], 288,
          "readings that have become curves are recognised")
    truth[starts(JUNE[1])[40], "flat"] += 1000
    requests = c.unsigned(truth, "--event=metering")
    equal(actions(requests), {"correct", "settle_day"}, "--event corrects them by the quarter-hour")
    c.sign(requests[:1])
    report = c.load(truth)
    equal(report["skipped"], 288, "a reading that waits for its curve counts as recorded")
    equal(report["settlement"], {"settled": 1, "left": 0}, "and its day is settled")
    truth[starts(JUNE[2])[40], "flat"] += 1000
    [kept] = c.load(truth, "--event=metering", code=1)["not_sent"]
    check("recorded as curves" in kept["why"], "--event cannot correct a day that came as curves")
    noon = starts(JUNE[1])[48]
    c.load({(noon, meter): truth[noon, meter] + 1000 for meter in CONSUMERS + PRODUCERS})
    equal({row["slots"] for row in c.rows("daily").values()}, {96},
          "correcting a part of a day that has become curves keeps the rest")


def operator_after_key(bench):
    c = DayCommunity(bench, "test.lyon")
    wh = {"flat": 100, "school": 900, "shop": 400, "roof.a": 600, "roof.b": 400}
    by_key = {"flat": 100, "school": 500, "shop": 0, "roof.a": 360, "roof.b": 240}
    theirs = {"flat": 100, "school": 600, "shop": 50, "roof.a": 550, "roof.b": 200}
    day = JUNE[0]
    readings = steady(day, wh)

    def is_billed(shares, on=day):
        return c.local_wh(on) == {meter: 96 * share for meter, share in shares.items()}

    c.tell("set_key", since=day, parts=HALVES, reason="agreed")
    check(c.load(readings, "--dry-run", shares=steady(day, by_key))["allocation"]["agrees"],
          "the operator's shares are compared with the day's key")
    report = c.load(readings, "--dry-run", shares=steady(day, theirs), code=2)
    equal([one["member"] for one in report["allocation"]["members"]],
          ["roof.a", "roof.b", "school", "shop"], "differences are reported in both directions")
    c.sign(c.unsigned(readings))
    check(is_billed(by_key), "unsigned requests share a day by its key")
    c.load(readings, "--shares=operator", shares=steady(day, theirs))
    check(is_billed(theirs), "the operator's shares replace them, also the producers' own")
    around = steady(day - datetime.timedelta(1), wh) | steady(day + datetime.timedelta(1), wh)
    equal(c.load(around, "--dry-run")["readings"], 2 * 96 * len(wh),
          "files of the days before and after are taken without them")

    other = JUNE[1]
    c.sign(c.unsigned(steady(other, wh))[:1])
    consumers = only(steady(other, wh), lambda _, meter: meter in CONSUMERS)
    equal(c.load(consumers, "--shares=operator", "--dry-run", shares=steady(other, theirs),
                 code=1)["missing"], PRODUCERS, "the ledger's own shares make up for nobody's")
    options = "--shares=operator", "--without=roof.a", "--without=roof.b"
    check("community settle" in c.load(consumers, *options, "--dry-run",
                                       shares=steady(other, theirs), code=1)["said"],
          "a dry run names a day that is half shared")
    c.load(consumers, *options, shares=steady(other, theirs))
    check(is_billed(theirs | {"roof.a": 450, "roof.b": 300}, other),
          "producers that the files lack supply by their recorded production")

    c.tell("set_seller", since=day.replace(day=1), who_sells="producers", reason="agreed")
    school = only(readings, lambda _, meter: meter == "school")
    c.sign(c.unsigned(school, shares=steady(day, theirs)))
    equal({key[2] for key in c.rows(f"day_curve[{day}]")}, set(wh),
          "once the producers sell, all meters of a day are sent as curves")
    equal(c.rows("monthly")[str(day.replace(day=1)), "school"]["priced"], "57600.000 Wh",
          "and priced")
    theirs |= {"school": 500, "roof.a": 450}
    report = c.load(readings, shares=steady(day, theirs), marked={(starts(day)[0], "school")})
    equal((report["shares"], report["corrected"]), ("operator", 2), "they are corrected")
    check(is_billed(theirs), "with the new shares")
    equal(c.rows(f"day_curve[{day}]")[str(day), "used", "school"]["substitutes"],
          [True] + [False] * 95, "and their marks")
    equal(c.load(readings, shares=steady(day, theirs),
                 marked={(starts(day)[0], "school")})["requests"], 0, "only once")

    july = datetime.date(YEAR, 7, 1)
    c.tell("set_time_price", meter="roof.a", since=july, prices="spot", reason="agreed")
    report = c.load(steady(july, wh), code=1)
    equal(report["accepted"], 96, "a day that its schedule lacks is recorded")
    check("community import prices" in report["said"], "and the import names what is missing")


def check_usual_days(bench):
    both_ways_agree(bench)
    single_meter(bench)
    operator_after_key(bench)


def check_rare_days(bench):
    undivided_hours(bench)
    late_days(bench)
    large_day(bench)
    late_move_by_quarter_hour(bench)
    begun_by_quarter_hour(bench)
