"""A contract of the community template whose organiser and grid operator have separate profiles."""
import datetime
import json
import random
from pathlib import Path

from meter_files import ZONE
from sample_settings import with_samples

ORGANISER, GRID = "pmo.roquefort", "enedis"
CONSUMERS, PRODUCERS = ["flat", "school", "shop"], ["roof.a", "roof.b"]
COLUMNS = [f"--column={name}={name}"
           for name in ("time", "meter", "consumption", "production", "allocation")]
YEAR = datetime.date.today().year - 1


def last_sunday(month):
    end = datetime.date(YEAR, month, 31)
    return end - datetime.timedelta((end.weekday() + 1) % 7)


def starts(day):
    begin, end = (int(datetime.datetime.combine(d, datetime.time(), ZONE).timestamp())
                  for d in (day, day + datetime.timedelta(1)))
    return list(range(begin, end, 900))


def generated(slots):
    """mWh by start and meter."""
    draw = random.Random(slots[0])
    return {(start, meter): draw.randrange(1000, 900_000)
            for start in slots for meter in CONSUMERS + PRODUCERS}


class DayCommunity:
    def __init__(self, bench, name, effective=f"{YEAR}-01-01", template="community", options=(),
                 **terms):
        """`options` are given to each import."""
        self.bench, self.name, self.options = bench, name, options
        self.terms = {"window_months": 36} | terms
        self.profiles = {party: bench.role(party) for party in (ORGANISER, GRID)}
        path = f"{bench.folder}/{name}.rules"
        first = with_samples(template, {"effective": str(effective), "terms": self.terms})
        bench.run("contract", "new", template, "--out", path, "--settings", self.settings(**first))
        bench.run("contract", "deploy", path)
        self.admit(CONSUMERS + PRODUCERS)

    def write(self, suffix, text):
        path = Path(self.bench.folder, self.name + suffix)
        path.write_text(text, "utf-8")
        return str(path)

    def settings(self, **more):
        return self.write(".yaml", json.dumps({"name": self.name, "terms": self.terms, **more}))

    def send(self, party, events):
        path = self.write(".events", "".join(
            json.dumps({"action": action, "args": args}, default=str) + "\n"
            for action, args in events))
        self.bench.run("submit", self.name, "--events", path, "--as", party,
                       profile=self.profiles[party])

    def tell(self, action, **args):
        self.send(ORGANISER, [(action, args)])

    def admit(self, meters):
        self.send(ORGANISER, [("admit", {"owner": f"{meter}.owner", "meter": meter}
                               | ({"price": "0.10 EUR/kWh"} if meter.startswith("roof") else {}))
                              for meter in meters])

    def settle(self):
        self.bench.run("community", "settle", self.name, profile=self.profiles[ORGANISER])

    def rows(self, place):
        return {tuple(line["key"]): line["row"] for line in self.bench.lines(
            "row", "list", self.name, place, profile=self.profiles[GRID])}

    def sums(self):
        """A count of 0 substitutes is the same as none."""
        return {table: {key: {field: value for field, value in row.items() if value}
                        for key, row in self.rows(table).items()}
                for table in ("daily", "monthly")}

    def local_wh(self, day):
        return {meter: float(row["local"].split()[0])
                for (_, meter, _, d), row in self.rows("daily").items() if d == str(day)}

    def load(self, readings, *options, shares=None, marked=(), code=0, reader=GRID, step=15):
        """Returns the report, with standard error as `said`."""
        def wh(mwh):
            return "" if mwh is None else f"{mwh // 1000}.{mwh % 1000:03}"

        path = self.write(".csv", "time,meter,consumption,production,allocation,status\n" + "".join(
            f"{datetime.datetime.fromtimestamp(start, ZONE).isoformat()},{meter},"
            + (f",{wh(mwh)}," if meter.startswith("roof") else f"{wh(mwh)},,")
            + f"{wh((shares or {}).get((start, meter)))},{'L3' * ((start, meter) in marked)}\n"
            for (start, meter), mwh in sorted(readings.items())))
        done = self.bench.run("community", "import", "readings", self.name, path, *COLUMNS,
                              "--unit=Wh", "--stamped=start", f"--step={step}", "--plausible",
                              "--json", "--as", GRID, *self.options, *options, code=code,
                              profile=self.profiles[reader])
        return json.loads(done.stdout or "{}") | {"said": done.stderr}

    def unsigned(self, readings, *options, **how):
        """The requests of --out, each as a list of actions with their arguments."""
        path = Path(self.bench.folder, self.name + ".unsigned")
        self.load(readings, "--out", str(path), *options, **how)
        return [[(event["action"], event["args"]) for event in json.loads(line)["events"]]
                for line in path.read_text("utf-8").splitlines()]

    def sign(self, requests):
        for events in requests:
            self.send(GRID, events)
