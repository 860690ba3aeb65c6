"""Stories: what really happened, and how an office came to hear of it.

An application supplies `invent(draw, args)`, which returns a Story, and `play(story, args)`, which
tells it to the product and raises Failure if an amount is wrong. Otherwise it returns a summary and
how often each kind of event occurred. Any subset of a story's episodes must be a story too: that is
how a failing one is shortened.
"""
import argparse
import collections
import dataclasses
import datetime
import functools
import random
import sys
import time
from concurrent.futures import ProcessPoolExecutor
from typing import Any


@dataclasses.dataclass(frozen=True)
class Episode:
    """One fact. Without `corrected`, the office knows it from the day `heard`. Otherwise it
    believes `mistake` from then until that day. Either of the two facts can be None."""

    fact: Any
    heard: datetime.date
    mistake: Any = None
    corrected: datetime.date | None = None

    def belief(self, day):
        if day < self.heard:
            return None
        return self.mistake if self.corrected and day < self.corrected else self.fact

    def __str__(self):
        if not self.corrected:
            return f"{self.heard}  {describe(self.fact)}"
        return (f"{self.heard}  wrongly {describe(self.mistake)}; "
                f"from {self.corrected}: {describe(self.fact)}")


@dataclasses.dataclass(frozen=True)
class Story:
    setting: Any  # what holds throughout
    episodes: tuple[Episode, ...]

    def facts(self):
        return [episode.fact for episode in self.episodes if episode.fact is not None]

    def beliefs(self, day):
        believed = (episode.belief(day) for episode in self.episodes)
        return [fact for fact in believed if fact is not None]

    def __str__(self):
        episodes = sorted(self.episodes, key=lambda episode: episode.heard)
        return "\n".join([describe(self.setting), *map(str, episodes)])


class Failure(Exception):
    """A check does not hold. Failures with the same `check` count as the same fault."""

    def __init__(self, check, details, day=None):
        super().__init__(check, details, day)
        self.check, self.details, self.day = check, details, day

    def __str__(self):
        return f"{self.day or 'at the end'}: {self.check}\n{self.details}"


def describe(fact):
    if not dataclasses.is_dataclass(fact):
        return "nothing" if fact is None else str(fact)
    fields = ", ".join(f"{f.name}={getattr(fact, f.name)}" for f in dataclasses.fields(fact))
    return f"{type(fact).__name__}({fields})"


def outcome(play, story, args):
    """What play() returns, and None; or None and its Failure."""
    try:
        return play(story, args), None
    except Failure as failure:
        return None, failure


def shorten(play, story, failure, args):
    """Removes ever smaller runs of episodes while the same check fails (delta debugging)."""
    deadline = time.monotonic() + args.shorten

    def attempt(episodes):
        nonlocal story, failure
        if time.monotonic() >= deadline or len(episodes) == len(story.episodes):
            return False
        shorter = Story(story.setting, tuple(episodes))
        _, found = outcome(play, shorter, args)
        if found is None or found.check != failure.check:
            return False
        story, failure = shorter, found
        return True

    if failure.day:
        attempt([episode for episode in story.episodes if episode.heard <= failure.day])
    size = len(story.episodes)
    while size > 1:
        size, start = (size + 1) // 2, 0
        while start < len(story.episodes):
            if not attempt(story.episodes[:start] + story.episodes[start + size:]):
                start += size
    return story, failure


def run_seed(invent, play, seed, args):
    """The seed's report, and its counts if it passes."""
    story = invent(random.Random(seed), args)
    if args.show:
        return f"seed {seed}: {story}", {}
    result, failure = outcome(play, story, args)
    if failure is None:
        summary, counts = result
        return f"seed {seed}: ok, {len(story.episodes)} episodes, {summary}", counts
    print(f"seed {seed} fails ({failure.check}); shortening its story", flush=True)
    short, failure = shorten(play, story, failure, args)
    return (f"FAILED seed {seed}, {failure}\n"
            f"with {len(short.episodes)} of {len(story.episodes)} episodes: {short}"), None


def find_bug(invent, play, args, checks):
    """Whether one of these checks is the first to fail, with the bug that `play` plants."""
    for n in range(args.count):
        _, failure = outcome(play, invent(random.Random(args.seed + n), args), args)
        if failure:
            print(f"{args.bug}: seed {args.seed + n} (number {n + 1}) fails {failure}")
            return failure.check in checks
    print(f"{args.bug}: not found in {args.count} seeds")
    return False


def parser(description, bugs):
    """The common options; an application adds its own."""
    options = argparse.ArgumentParser(description=description)
    options.add_argument("--seed", type=int, default=1, help="the first seed")
    options.add_argument("--count", type=int, default=1, help="how many seeds")
    options.add_argument("--jobs", type=int, default=1, help="seeds at a time")
    options.add_argument("--shorten", type=int, default=300, metavar="SECONDS",
                         help="time for shortening a failing story")
    options.add_argument("--show", action="store_true", help="print the stories and play none")
    options.add_argument("--verbose", action="store_true", help="print each command")
    options.add_argument("--level", type=int, help="the feature level of real nodes")
    options.add_argument("--prune", action="store_true",
                         help="on real nodes, keep only the last 400 to 600 days of history")
    options.add_argument("--keep", action="store_true", help="leave the ledger and the files")
    options.add_argument("--bug", choices=bugs,
                         help="plant this bug, and succeed only if a seed finds it")
    return options


def main(invent, play, args, bugs, summarize=lambda totals: ()):
    """`bugs` has the checks that may find each planted bug. `summarize` may take counts out of the
    totals, and returns lines in their place."""
    if args.bug:
        sys.exit(0 if find_bug(invent, play, args, bugs[args.bug]) else 1)
    seeds = range(args.seed, args.seed + args.count)
    passed, totals = 0, collections.Counter()
    run = functools.partial(run_seed, invent, play, args=args)
    with ProcessPoolExecutor(args.jobs) as pool:
        for report, counts in pool.map(run, seeds) if args.jobs > 1 else map(run, seeds):
            passed += counts is not None
            totals.update(counts)
            print(report, flush=True)
    if not args.show:
        summary = list(summarize(totals))
        for kind, count in totals.items():
            print(f"{count or 'never':>7}  {kind}")
        print(*summary, f"{passed} of {args.count} seeds pass", sep="\n")
    sys.exit(0 if passed == args.count else 1)
