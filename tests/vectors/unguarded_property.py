#!/usr/bin/env python3
"""An event of which `contract check` lists no unguarded row never ends for want of one, and a
timer of which it says nothing is never short of money: random events, played on random states.

usage: unguarded_property.py CONCORDAT [--seed S] [--texts N]
"""
import argparse
import json
import random
import subprocess
import sys
import tempfile

HEAD = """rules 1 contract a.b version 1 effective 2026-01-01 measure EUR to 0.01 party p = "p"
table t [k: int] max 9 { n: int }
table u [k: int, j: int] max 9 { n: int }
account w [k: int]: EUR
define there(k: int): bool = has(t[k])
define of(k: int): int = t[k].n
on reset(ts: list<int, max 3>, us: list<int, max 9>, ws: list<int, max 4>, n: int)
    signed by p dated date("2026-01-01") {
  for k in [0, 1, 2] {
    remove t[k]
    for j in [0, 1, 2] { remove u[k, j] }
    retire balance(w[k]) from w[k]
  }
  for k in ts { set t[k] = { n: (k + n) % 3 } }
  for k in us { set u[k / 3, k % 3] = { n: (k + n) % 3 } }
  for k in ws { issue 1 EUR into w[k] }
}
"""
ARGS = "a: int, b: int, l: list<int, max 3>"
EVENTS, PLAYS = 120, 16


class Maker:
    """Few names and few keys, so that a guard often is one, and often just misses."""

    def __init__(self, rng: random.Random) -> None:
        self.rng, self.count = rng, 0

    def name(self) -> str:
        self.count += 1
        return f"x{self.count}"

    def key(self, keys: list[str]) -> str:
        return self.rng.choice(keys + keys[-1:] * 3)

    def row(self, keys: list[str]) -> str:
        key = self.key(keys)
        return self.rng.choice([f"t[{key}]"] * 6 + [f"t[<= {key}]", f"u[a, {key}]"])

    def items(self, keys: list[str], name: str) -> tuple[str, str]:
        """A list, and the key that its item gives."""
        inner = self.name()
        return self.rng.choice([
            ("l", name), ("l", name), ("t", f"{name}.k"), ("u[a]", f"{name}.j"),
            (f"l.filter({inner}, {self.condition(keys + [inner], 0)})", name),
            (f"t.map({inner}, {inner}.{self.rng.choice('kn')})", name)])

    def condition(self, keys: list[str], depth: int) -> str:
        kind = self.rng.randrange(11 if depth > 0 else 5)
        if kind < 5:
            return [f"has({self.row(keys)})", f"has({self.row(keys)})", f"there({self.key(keys)})",
                    "a < b", f"balance(w[{self.key(keys)}]) >= 1 EUR"][kind]
        left, right = self.condition(keys, depth - 1), self.condition(keys, depth - 1)
        name = self.name()
        items, key = self.items(keys, name)
        return [f"!({left})", f"({left} && {right})", f"({left} || {right})",
                f"(a < b ? {left} : {right})", f"({left} && {self.row(keys)}.n > 0)",
                f"{items}.{self.rng.choice(['all', 'all', 'exists'])}"
                f"({name}, {self.condition(keys + [key], depth - 1)})"][kind - 5]

    def block(self, keys: list[str], depth: int) -> str:
        keys, out = list(keys), []
        for _ in range(self.rng.randint(1, 3)):
            kind = self.rng.randrange(12 if depth > 0 else 8)
            name, key = self.name(), self.key(keys)
            if kind < 8:
                out.append([f"require {self.condition(keys, 2)}",
                            f"require {self.condition(keys, 1)}",
                            f"set t[{key}] = {{ n: b }}", f"remove t[{key}]", f"set t[{key}].n = a",
                            f"retire 1 EUR from w[{key}]", f"let {name} = {self.row(keys)}.n",
                            f"let {name} = of({key})"][kind])
                keys += [name] if kind >= 6 else []
            elif kind < 11:
                other = f" else {{ {self.block(keys, depth - 1)} }}" if kind == 8 else ""
                condition = self.condition(keys, 1)
                out.append(f"if {condition} {{ {self.block(keys, depth - 1)} }}{other}")
            else:
                items, key = self.items(keys, name)
                out.append(f"for {name} in {items} {{ {self.block(keys + [key], depth - 1)} }}")
        return " ".join(out)


def line(name: str, args: dict[str, object]) -> str:
    return json.dumps({"event": name, "by": ["p"], "now": "2026-01-01T12:00:00Z",
                       "args": args}) + "\n"


def one_text(concordat: str, rng: random.Random, counts: dict[str, int]) -> list[str]:
    maker = Maker(rng)
    bodies = [f"require {maker.condition(['b', 'a'], 1)} {maker.block(['b', 'a'], 2)}"
              for _ in range(EVENTS)]
    with tempfile.NamedTemporaryFile("w", suffix=".rules") as f:
        f.write(HEAD + "".join(
            f'on e{i}({ARGS}) signed by p dated date("2026-01-01") {{ clause {i + 1} "" {body} }}\n'
            f'on c{i}({ARGS}) signed by clock {{ clause {i + 1}.1 "" {body} }}\n'
            for i, body in enumerate(bodies)))
        f.flush()
        told = [json.loads(text) for text in subprocess.check_output(
            [concordat, "contract", "check", f.name]).splitlines()[3::2]]
        plays = "".join(
            line("reset", {"ts": rng.sample(range(3), rng.randint(1, 3)), "n": rng.randrange(3),
                           "us": rng.sample(range(9), rng.randint(0, 9)),
                           "ws": rng.choices(range(3), k=rng.randint(0, 4))}) +
            line(f"e{i}", {"a": rng.randrange(3), "b": rng.randrange(3),
                           "l": rng.choices(range(3), k=rng.randint(0, 3))})
            for i in range(EVENTS) for _ in range(PLAYS))
        results = subprocess.check_output([concordat, "contract", "run", f.name, "-"],
                                          input=plays.encode()).splitlines()[1::2]
    wrong = []
    for i, body in enumerate(bodies):
        ends = [json.loads(text)["outcome"] for text in results[i * PLAYS:(i + 1) * PLAYS]]
        for what, happened, listed, could in (
            ("a row", any(end.get("kind") == "row" for end in ends), "unguarded" in told[i],
             "].n" in body or "of(" in body),
            ("money", any(end.get("clause") == "0.4" for end in ends),
             "short" in str(told[i].get("may_fail")), "retire" in body),
        ):
            counts["failed as listed"] += happened and listed
            counts["guarded"] += could and not listed
            if happened and not listed:
                wrong.append(f"{what} was wanting, and that is not listed: {body}")
    return wrong


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("concordat")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--texts", type=int, default=10)
    args = parser.parse_args()
    rng = random.Random(args.seed)
    counts = {"failed as listed": 0, "guarded": 0}
    wrong = [text for _ in range(args.texts) for text in one_text(args.concordat, rng, counts)]
    for text in wrong:
        print(text)
    print(f"unguarded_property: seed {args.seed}, {args.texts * EVENTS} events, {counts}, "
          f"{len(wrong)} wrong")
    return 1 if wrong or min(counts.values()) < args.texts else 0


if __name__ == "__main__":
    sys.exit(main())
