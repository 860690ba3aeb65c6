"""Moves the wall clock of single processes."""
import os


class Clock:
    """A wall clock for single processes (tests/faulty/clock.c)."""

    def __init__(self, bench, seconds):
        self.path = os.path.join(bench.folder, f"clock{seconds}")
        self.program = os.path.join(bench.build, "tests", "faulty", "wrong_clock.so")
        self.set(seconds)

    def set(self, seconds):
        with open(self.path, "r+b" if os.path.exists(self.path) else "wb") as f:
            f.write(f"{seconds:<20}".encode())  # in place: it is mapped

    @property
    def within(self):
        return ["env", f"CLOCK={self.path}", f"LD_PRELOAD={self.program}"]
