"""Generated meter files, and contracts that take them."""
import datetime
import os
import random
import re
import zoneinfo

import harness

ZONE = zoneinfo.ZoneInfo("Europe/Paris")


class Files:
    """Generated readings of the last whole month's first days, and variations of them."""

    def __init__(self, folder):
        self.folder = folder
        self.month = (datetime.datetime.now(ZONE).date().replace(day=1) -
                      datetime.timedelta(days=1)).replace(day=1)

    def slots(self, day, count=96):
        begin = datetime.datetime.combine(self.month + datetime.timedelta(days=day),
                                          datetime.time(), ZONE)
        return [int(begin.timestamp()) + 900 * i for i in range(count)]

    def readings(self, days, names, seed=1):
        rng = random.Random(seed)
        return {(ts, name): rng.randrange(20_000, 900_000)
                for day in days for ts in self.slots(day) for name in names}

    def write(self, name, readings):
        path = os.path.join(self.folder, name)
        columns = sorted({point for _, point in readings})
        with open(path, "w", encoding="utf-8") as f:
            f.write("ts," + ",".join(columns) + "\n")
            for ts in sorted({ts for ts, _ in readings}):
                cells = [readings.get((ts, c)) for c in columns]
                f.write(f"{ts}," + ",".join("" if v is None else f"{v // 1000}.{v % 1000:03d}"
                                            for v in cells) + "\n")
        return path


def deploy(bench, shipped, name, month, **words):
    """A shipped contract under another name, in force since the month, with the lab's parties."""
    with open(os.path.join(harness.ROOT, "contracts", shipped + ".rules"), encoding="utf-8") as f:
        text = f.read().partition("\ntest \"")[0]
    text = re.sub(r"contract (\S+) version .*", f"contract {name} version 1 effective {month}",
                  text, count=1)
    text = text.replace("from 2026-07-01", f"from {month}")
    text = text.replace(", 0.05500 EUR/kWh from 2027-01-01", "")
    for old, new in {"grid.operator": "enedis", "pmo.bourg": "pmo.roquefort", **words}.items():
        text = text.replace(old, new)
    path = os.path.join(bench.folder, name + ".rules")
    with open(path, "w", encoding="utf-8") as f:
        f.write(text)
    bench.run("contract", "deploy", path)
