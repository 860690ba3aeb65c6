"""Unsettled days, price files and the keys for the grid operator, through the commands."""
import datetime
import json
from zoneinfo import ZoneInfo

import harness
from harness import check, equal
from seller_community import Seller

PARIS = ZoneInfo("Europe/Paris")


def midnight(day):
    return int(datetime.datetime.fromisoformat(day).replace(tzinfo=PARIS).timestamp())


def slots_in(day):
    following = datetime.date.fromisoformat(day) + datetime.timedelta(1)
    return (midnight(following.isoformat()) - midnight(day)) // 900


def slot(clock):
    return int(clock[:2]) * 4 + int(clock[3:]) // 15


class Operation(Seller):
    """Members 1 to 3 consume, and 8 and 9 produce. A meter has its member's number."""

    def __init__(self, bench, name, *options, since=None):
        super().__init__(bench, name, {})
        bench.run("party", "write-profile", self.manager, "--dir", str(self.home))
        (self.home / f"{name}.yaml").write_text(
            f"name: {self.contract}\nterms: {{window_months: 1200}}\n")
        self.run("community", "new", name, "--dir", self.home, "--country=FR", "--price=0.14",
                 "--fee=0", "--effective=2022-10-01", "--shares=ledger", *options)
        self.approve("ville")
        self.list.write_text("Member number;Meter;Price;Since\n" + "".join(
            f"{n};{self.number(n)};{'0.10' * (n > 7)};{(since or {}).get(n, '')}\n"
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


def main(bench, _args):
    bench.up(3, election_ms=3000, options=["--strict-reads"])
    settling(Operation(bench, "rhone"))


if __name__ == "__main__":
    harness.main(main)
