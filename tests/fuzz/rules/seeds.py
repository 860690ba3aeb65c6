#!/usr/bin/env python3
"""Where the fuzz targets of the language begin: seeds.py TARGET FOLDER.

TARGET is text, lines, args, pair, policy or expand. From nothing a fuzzer needs days to write a
contract that compiles; so FOLDER is given the contracts and examples of the project, with their events
where the target takes them, and FOLDER.dict the words of the language (for -dict=).
"""
import glob
import json
import os
import re
import sys

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "vectors"))
from language_pages import language_pages  # noqa: E402

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__)))))
MARK = "  …\n"
DECLARATIONS = {"measure", "party", "term", "record", "table", "uses", "account", "on", "test"}
EVENTS_OF_PAIR = 12  # a pair is run whole each time: few events, many tries
SIZE_MAX = {"text": 8192, "lines": 4096, "args": 4096, "pair": 4096, "policy": 16384,
            "expand": 4096}

# Arguments for the event `go` of law.h, one or more of every type: kind and value as Args has them.
ARGUMENTS = [
    {"b": ("bool", True), "i": ("int", -7), "s": ("text", "abc"), "y": ("octets", b"\x01\x02")},
    {"d": ("date", 20649), "m": ("time", (1782901290, 5)), "u": ("duration", 900 * 10**9)},
    {"p": ("text", "boss"), "a": ("amount", (1250, 2, "EUR")), "h": ("amount", (75, 2, "h"))},
    {"price": ("amount", (13, 2, "EUR/kWh")), "w_": ("text", "yy")},
    {"l": ("list", [("int", 1), ("int", 2), ("int", 3)]),
     "r": ("record", {"k": ("text", "a"), "e": ("amount", (402, 1, "kWh")), "o": ("int", 1)})},
    {"a": ("amount", (101, 2, "EUR")), "by_k": ("list", [
        ("record", {"k": ("text", k), "e": ("amount", (n, 0, "Wh"))})
        for n, k in enumerate("abc", 1)])},
    {"s": ("text", "a"), "i": ("int", 2), "a": ("amount", (1, 9, "EUR")), "nobody": ("int", 0)},
]
LINES = [
    '{"event":"go","by":["boss"],"now":"2026-07-01T10:20:30Z","args":{%s}}' % args for args in (
        "", '"b":true,"i":-7,"s":"abc","y":"0102"', '"d":"2026-07-15","u":"900s"',
        '"m":"2026-07-01T10:21:30.000000005Z"', '"p":"boss","a":"12.50 EUR"',
        '"price":"0.13 EUR/kWh","w_":"yy"', '"l":[1,2,3],"r":{"k":"a","e":"40.2 kWh","o":1}',
        '"a":"1.01 EUR","by_k":[{"k":"a","e":"1 Wh"},{"k":"b","e":"2 Wh"}]', '"s":"a","i":2')
] + ['{"tick":"2026-07-02T00:00:00Z"}',
     '{"given":"t","key":["abc",1],"row":{"v":"1 Wh","o":2}}',
     '{"given":"w","key":["boss"],"amount":"5.00 EUR"}']


def varint(n):
    out = bytearray()
    while n > 127:
        out.append(n & 127 | 128)
        n >>= 7
    return bytes(out) + bytes([n])


def zigzag(n):
    return varint(n * 2 if n >= 0 else -n * 2 - 1)


def part(number, data):
    return varint(number << 3 | 2) + varint(len(data)) + data


def fields(values):
    return b"".join(part(1, part(1, name.encode()) + part(2, value(*v)))
                    for name, v in values.items())


def value(kind, v):
    """A Value of design section 11.1, as one of its kinds."""
    if kind == "bool":
        return b"\x08" + varint(int(v))
    if kind == "int":
        return b"\x10" + zigzag(v)
    if kind == "text":
        return part(3, v.encode())
    if kind == "octets":
        return part(4, v)
    if kind == "date":
        return b"\x28" + zigzag(v)
    if kind == "time":
        return part(6, b"\x08" + zigzag(v[0]) + b"\x10" + varint(v[1]))
    if kind == "duration":
        return b"\x38" + zigzag(v)
    if kind == "amount":
        return part(8, b"\x08" + zigzag(v[0]) + b"\x10" + varint(v[1]) + part(3, v[2].encode()))
    if kind == "list":
        return part(9, b"".join(part(1, value(*item)) for item in v))
    return part(10, fields(v))


def read(path):
    with open(path, encoding="utf-8") as f:
        return f.read()


def without_tests(text):
    """A contract without its examples, its comments and its layout: short, so tried often."""
    text = re.sub(r"\ntest \".*", "\n", text, flags=re.S)
    text = re.sub(r"//[^\n]*", "", text)
    return re.sub(r"\n\s*", "\n", text)


def examples():
    """The examples of the manual, each as a whole text (docs_examples.py says how they join)."""
    frame = ""
    pages = "".join(read(page) for page in language_pages())
    for words, block in re.findall(r"^```rules([^\n]*)\n(.*?)^```", pages, re.S | re.M):
        if "frame=" in words:
            frame = block
        if block.startswith("rules 1") or frame == "":
            yield without_tests(block.replace(MARK, ""))
        elif block.split(None, 1)[0] in DECLARATIONS:
            yield without_tests(frame.replace(MARK, "") + block)
        else:
            yield without_tests(frame.replace(MARK, block))


def texts():
    for path in sorted(glob.glob(ROOT + "/contracts/*.rules")
                       + glob.glob(ROOT + "/tests/vectors/rules/*.rules")):
        yield without_tests(read(path))
    yield from examples()
    transfer = read(ROOT + "/contracts/transfer.rules")
    for test in glob.glob(ROOT + "/contracts/transfer.tests/*.test"):
        yield transfer + read(test)
        yield transfer + "\0define one(): int = 1\n" + read(test)


def everything():
    """The contract of law.h."""
    source = re.search(r"law_everything\[\] =(.*?);\n", read(ROOT + "/tests/fuzz/rules/law.h"), re.S)
    return "".join(json.loads(s) for s in re.findall(r'"(?:[^"\\]|\\.)*"', source.group(1)))


def pairs():
    yield everything(), LINES
    for text in examples():
        if text.startswith("rules 1"):
            yield text, LINES
    for folder, beside in (("contracts_events", "/contracts"), ("rules", "/tests/vectors/rules")):
        for path in sorted(glob.glob(f"{ROOT}/tests/vectors/{folder}/*.events.jsonl")):
            name = os.path.basename(path).split(".")[0]
            yield (without_tests(read(f"{ROOT}{beside}/{name}.rules")),
                   read(path).split("\n")[:EVENTS_OF_PAIR])


def policies():
    for path in sorted(glob.glob(ROOT + "/contracts/*.access")):
        yield read(path) + "\0" + without_tests(read(path.removesuffix("access") + "rules"))
    yield ('access 2 for version 1 only "o" on table a, account b allow "a" on table a to p\n'
           'test "t" { then p does not read b }\0rules 1 contract t.t version 1 effective '
           '2026-01-01 measure EUR to 0.01 party p = "p" table a [id: int] {} account b: EUR\n'
           'on e() signed by p dated day(now, "UTC") { set a[1] = {} issue 1 EUR into b }')


# Every section of `keep`, and the least module for which it yields both of its events.
KEEP_MODULE = """module m()
//+holds uses on_hold [who: party] { since: timestamp } from registry.holds
define floor_of(kind: "a" | "b"): date = date("2000-01-01")
//+holds procedure begin_sweep(name, signer, kind, before, deletes, governed_from, restart) { }
"""
KEEPS = """table t [k: int, n: int] { day: date, who?: party }
table u [k: int, n: int] { who: party }
table v [k: int, n: int] {}
table w [k: int] {}
table x { n: int }
keep t[k, 1] {
  clause 5.1 "c"
  under "b"
  dated this.day
  since this.day, add_days(this.day, 1) if has(this.who)
  of this.who if has(this.who), each u[k].map(r, r.who)
  prepare { tally left: int }
  while k > 0 else "open"
  after has(w[k])
  gradually { remove w[k + 1] } until !has(w[k + 1])
  with u[k], v[k, <= 9] if k > 1
  then { add 1 to x.n }
  page 20
  batch 2
}
keep x forever "sums"
keep w until "its case goes"
//+other uses y [k: int] {} from z
"""


def expansions():
    """The sources and modules of the expander's unit test, and the small delivered modules."""
    literals = r'(?:"(?:[^"\\]|\\.)*"\s*)+'
    table = re.sub(r"/\*.*?\*/", "", read(ROOT + "/tests/unit/rules/modules/expand_test.c"))
    for example in re.findall(rf"\{{\s*({literals}),\s*({literals}|NULL),", table):
        yield "\0".join("".join(map(json.loads, re.findall(r'"(?:[^"\\]|\\.)*"', part)))
                        for part in example)
    for path in sorted(glob.glob(ROOT + "/contracts/modules/*.rules")):
        yield f"include {os.path.basename(path).removesuffix('.rules')}()\n\0{read(path)}"
    for include in "include m()\n", "include m() from clause 50 with holds\n":
        yield f"{include}{KEEPS}\0{KEEP_MODULE}"


def seeds(target):
    if target == "expand":
        return [t.encode() for t in expansions()]
    if target == "policy":
        return [t.encode() for t in policies()]
    if target == "text":
        return [t.encode() for t in texts()]
    if target == "lines":
        return [line.encode() for line in LINES] + ["\n".join(LINES).encode()]
    if target == "args":
        return [fields(a) for a in ARGUMENTS] + [b"".join(fields(a) for a in ARGUMENTS[:4])]
    return [text.encode() + b"\0" + "\n".join(lines).encode() + b"\0" + fields(ARGUMENTS[i % 7])
            for i, (text, lines) in enumerate(pairs())]


def words():
    table = re.search(r"reserved\[\] = \{(.*?)\};", read(ROOT + "/rules/syntax/lex.c"), re.S).group(1)
    functions = re.findall(r'^    \{"(\w+)", (?:true|false), "', read(ROOT + "/rules/eval/eval_call.c"),
                           re.M)
    members = ["\\\"event\\\":", "\\\"by\\\":", "\\\"now\\\":", "\\\"args\\\":", "\\\"given\\\":",
               "\\\"tick\\\":", "\\\"legal\\\":"]
    units = [" EUR", " kWh", " Wh", " EUR/kWh", " h", " pct", "list<", ", max ", " <= ", "?: "]
    modules = ["module m(", "include m(", "needs ", "procedure p(", "do p(", " from clause 7", "//+ ",
               "//+holds ", " with holds", "keep t[k] {", " forever ", " until ", "this.", " each ",
               *(f" {word} " for word in "under since of prepare after gradually with page".split())]
    pages = ["first(", ", after: "]
    return (sorted(set(re.findall(r'"(\w+)"', table) + functions)) + members + units + modules
            + pages)


def main():
    if len(sys.argv) != 3 or sys.argv[1] not in SIZE_MAX:
        raise SystemExit(__doc__)
    target, folder = sys.argv[1:]
    os.makedirs(folder, exist_ok=True)
    count = 0
    for data in seeds(target):
        if len(data) <= SIZE_MAX[target]:
            with open(os.path.join(folder, f"seed{count:03}"), "wb") as f:
                f.write(data)
            count += 1
    if count < 8:
        raise SystemExit(f"seeds.py: {count} seeds for {target}: the sources have moved")
    with open(folder + ".dict", "w", encoding="utf-8") as f:
        f.writelines(f'"{word}"\n' for word in words())


if __name__ == "__main__":
    main()
