"""Moves the wall clock of a whole lab."""
import os

from harness import check

YEARS, DAY = 12, 86400


class Clock:
    """The wall clock of whatever is started after it."""

    def __init__(self, build, folder):
        self.path, self.years = os.path.join(folder, "clock"), 0
        with open(self.path, "w", encoding="utf-8") as f:
            f.write(f"{0:<20}")
        os.environ["CLOCK"] = self.path
        library = os.path.join(build, "tests", "faulty", "wrong_clock.so")
        check(os.path.exists(library), "there is a clock to preload")
        os.environ["LD_PRELOAD"] = library

    def go(self, days):
        """It is so many days ahead."""
        with open(self.path, "r+", encoding="utf-8") as f:
            f.write(f"{int(days * DAY):<20}")

    def advance(self, days):
        with open(self.path, encoding="utf-8") as f:
            self.go(int(f.read()) / DAY + days)

    def next_year(self):
        self.years += 1
        self.go(self.years * 365)
