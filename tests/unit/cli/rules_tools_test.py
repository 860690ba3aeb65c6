#!/usr/bin/env python3
"""rules_tools_test.py CONCORDAT: the commands fmt, mutate and explain as their user meets them:
what they print, what they write, and their exit codes."""
import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

HEAD = 'rules 1\ncontract a.b version 1 effective 2026-07-01\n"A till"\nmeasure EUR to 0.01\n'
UGLY = HEAD + '''party p="x"
account w: EUR
on e(x:EUR) signed by p dated day(now, "UTC") {
clause 1 "Only what is worth it"
require x>=1 EUR else "too little" // edge
issue x into w
}
test "pays" { when e(x: 2 EUR) by "x"
then balance(w) == 2 EUR }
'''
NEAT = HEAD + '''party p = "x"
account w: EUR
on e(x: EUR) signed by p dated day(now, "UTC") {
  clause 1 "Only what is worth it"
  require x >= 1 EUR else "too little"  // edge
  issue x into w
}
test "pays" { when e(x: 2 EUR) by "x"
  then balance(w) == 2 EUR }
'''
EVENT = '{"event":"e","by":["x"],"now":"2026-07-02T10:00:00Z","args":{"x":"%s"}}\n'


def run(*args, stdin=""):
    done = subprocess.run([CONCORDAT, "contract", *args], input=stdin, capture_output=True, text=True)
    return done.returncode, done.stdout, done.stderr


def check(what, have, want):
    if have != want:
        sys.exit(f"{what}:\n have {have!r}\n want {want!r}")


def test_fmt(path):
    check("fmt prints", run("fmt", path)[:2], (0, NEAT))
    check("fmt --check of another layout", run("fmt", "--check", path)[0], 1)
    check("fmt --write", run("fmt", "--write", path), (0, "", ""))
    with open(path, encoding="utf-8") as f:
        check("the file", f.read(), NEAT)
    check("fmt --check of the layout", run("fmt", "--check", path), (0, "", ""))
    check("fmt of no file", run("fmt", path + ".absent")[0], 2)
    link = path + ".link"
    os.symlink(path, link)
    for mode, code, text in ((0o640, 0, NEAT), (0o440, 2, UGLY)):
        os.chmod(path, 0o600)
        with open(path, "w", encoding="utf-8") as f:
            f.write(UGLY)
        os.chmod(path, mode)
        check(f"fmt --write behind a link, mode {mode:o}", run("fmt", "--write", link)[0], code)
        with open(path, encoding="utf-8") as f:
            check("the text then", f.read(), text)
        check("mode and link stay", (os.stat(path).st_mode & 0o777, os.path.islink(link)),
              (mode, True))
    os.chmod(path, 0o600)
    os.unlink(link)
    with open(path, "w", encoding="utf-8") as f:
        f.write(NEAT)


def test_output(path):
    """What is lost is an error; a reader that stops reading is none."""
    if os.path.exists("/dev/full"):
        with open("/dev/full", "w", encoding="utf-8") as full:
            done = subprocess.run([CONCORDAT, "contract", "fmt", path], stdout=full, check=False,
                                  stderr=subprocess.PIPE, text=True)
        check("a full disk", (done.returncode, "could be written" in done.stderr), (2, True))
    with subprocess.Popen([CONCORDAT, "contract", "--help"], stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE, text=True) as p:
        p.stdout.close()
        check("nobody reads", (p.wait(), p.stderr.read()), (0, ""))


def test_help():
    code, out, err = run("--help")
    check("help of a group", (code, "contract explain" in out, err), (0, True, ""))
    code, out, err = run("chek", "x")
    check("an unknown second word", (code, out, "'contract chek'" in err, "contract check" in err),
          (2, "", True, True))
    check("-h", run("check", "-h")[1], run("check", "--help")[1])


def test_mutate(path):
    code, out, _ = run("mutate", "--json", path)
    lines = [json.loads(line) for line in out.splitlines()]
    check("mutate", (code, [m.get("fate") for m in lines[:-1]]), (0, ["survived", "survived"]))
    check("totals", lines[-1], {"killed": 0, "survived": 2, "guarded": 0, "percent": 0})
    check("a place", (lines[0]["line"], lines[0]["change"], lines[0]["was"], lines[0]["clause"]),
          (9, "require", "x >= 1 EUR", "1"))
    check("mutate --least", run("mutate", "--least", "1", path)[0], 1)
    check("mutate --least 101", run("mutate", "--least", "101", path)[0], 2)
    with open(path, "a", encoding="utf-8") as f:
        f.write('test "edge" { when e(x: 0.99 EUR) by "x" rejected by clause 1\n'
                '  when e(x: 1 EUR) by "x" }\n')
    code, out, _ = run("mutate", "--least", "100", path)
    check("all are killed", (code, out),
          (0, "2 of 2 changes noticed by the tests: 100 %; 0 more are refused by the compiler\n"))


def test_explain(path):
    events = EVENT % "0.25 EUR" + EVENT % "3.00 EUR"
    code, out, _ = run("explain", path, "-", "1", "--lang", "fr", stdin=events)
    check("explain", code, 0)
    for text in ("Contrat a.b, version 1 : A till", "article 1 « Only what is worth it »",
                 "Motif : too little", "exigé : x >= 1 EUR",
                 "constaté : 0,25 EUR contre 1 EUR; écart 0,75 EUR", "Rien n'a été modifié."):
        check(text, text in out, True)
    code, out, _ = run("explain", path, "-", "2", "--json", stdin=events)
    result = json.loads(out)
    check("explain --json", (code, result["n"], result["outcome"]["end"]), (0, 2, "accepted"))
    check("its text", "3.00 EUR newly issued into w (clause 1)" in result["text"], True)
    for n in ("0", "x", "-1", "3"):
        check(f"result {n}", run("explain", path, "-", n, stdin=events)[0], 2)
    check("--lang eo", run("explain", path, "-", "1", "--lang", "eo", stdin=events)[0], 2)
    check("a bad line", run("explain", path, "-", "1", stdin="{}\n")[0], 2)


def test_timer_warnings(path):
    table = "table member [who: party] max 9 { n: int }\non charge() signed by clock {\n"
    again = 'schedule charge() at now + duration("24h")'
    for body, warned in ((f"for m in member {{ {again} }}", True),
                         (f"for m in member {{ }} {again}", False)):
        with open(path, "w", encoding="utf-8") as f:
            f.write(f"{HEAD}{table}{body} }}\n")
        code, _, err = run("check", path)
        check(body, (code, ":7: the timer 'charge' schedules itself" in err), (0, warned))
    again = f"transfer fee from owed to income\n{again} }}\n"
    fee = "term fee: EUR = 1 EUR\naccount owed: EUR overdraft unlimited\naccount income: EUR\n"
    for dated, refused in ("", True), ('dated day(now, "UTC")', False):
        with open(path, "w", encoding="utf-8") as f:
            f.write(f"{HEAD}{fee}on charge() signed by clock {dated} {{\n{again}")
        code, _, err = run("check", path)
        check("a recurring fee", (code, ":8:4: this timer recurs without `dated`" in err),
              (int(refused), refused))
    delivered = sorted((Path(__file__).resolve().parents[3] / "contracts").glob("*.rules"))
    check("delivered contracts are found", bool(delivered), True)
    for contract in delivered:
        check(f"warnings about {contract.name}", run("check", str(contract))[2], "")


def test_time_in_tests(path):
    text = (f'{HEAD}party office = "x"\ntable held [n: int] {{ on_hold: bool }}\n'
            'on hold() signed by office dated day(now, "UTC") {\n'
            '  set held[1] = { on_hold: true }\n  schedule lapse() at now + duration("72h")\n}\n'
            'on lapse() signed by clock { remove held[1] }\n'
            'on take() signed by office dated day(now, "UTC") {\n'
            '  clause 1 "In time"\n  require 1 in held else "lapsed"\n}\n'
            'test "t" from 2030-01-01 {\n  when hold() by "x"\n  when take() by "x" at ')
    for time, level, said in (("2030-01-02T00", 6, ""), ("2030-02-01T00", 6, "lapsed"),
                              ("2030-01-01T11", 6, "time cannot go back"),
                              ("2030-02-01T00", 5, ""), ("2030-01-01T11", 5, "")):
        Path(path).write_text(f'{text}timestamp("{time}:00:00Z")\n}}\n', encoding="utf-8")
        code, _, err = run("test", path, f"--level={level}")
        check(f"at {time}, level {level}: {err}", (code, said in err), (int(bool(said)), True))


def test_quotients_are_refused(path):
    header = ("term fee: EUR = 120 EUR\naccount owed: EUR overdraft unlimited\n"
              'account income: EUR\nparty office = "x"\n'
              "define part(n: int): int = n / 12\ndefine times(n: int): EUR = fee * n\n"
              "procedure charge(n) { transfer fee * n from owed to income }\n"
              'on bill(months: int) signed by office dated day(now, "UTC") {\n')
    pay = "transfer {} from owed to income\n".format
    for body, division in (
            ("let q = months / 12\n" + pay("fee * q") + pay("q * fee"), "let q"),
            ("let q = months / 12\nlet r = months > 0 ? q + 1 : 0\n" + pay("fee * r"), "let q"),
            (pay("fee * (months / 12 * 2)"), "transfer fee * (months"),
            (pay("fee * part(months)") + pay("fee * part(1)"), "define part"),
            (pay("fee * min(months / 12, 3)"), "transfer fee * min"),
            (pay("times(months / 12)"), "transfer times"),
            ("do charge(months / 12)\n", "do charge(months"),
            ("let q = months / 12\n" + pay("(q > 0 ? fee : 0 EUR)"), None),
            ("let q = round(months * 100 pct / 12, int, down)\n" + pay("fee * q"), None),
            (pay("round(fee * months / 12, EUR, half_up)"), None)):
        text = f"{HEAD}{header}{body}do charge(1)\n}}\n"
        Path(path).write_text(text, encoding="utf-8")
        code, _, err = run("check", path)
        lines = [n for n, line in enumerate(text.splitlines(), 1)
                 if division and line.startswith(division)]
        found = re.findall(r":(\d+):\d+: this division of whole numbers", err)
        check(body, (code, [int(n) for n in found]), (len(lines), lines))


def main():
    for name in ("fmt", "mutate", "explain"):
        code, out, _ = run(name, "--help")
        check(f"{name} --help", (code, f"concordat contract {name}" in out), (0, True))
    with tempfile.TemporaryDirectory() as folder:
        path = os.path.join(folder, "a.rules")
        with open(path, "w", encoding="utf-8") as f:
            f.write(UGLY)
        test_fmt(path)
        test_output(path)
        test_help()
        test_mutate(path)
        test_explain(path)
        test_timer_warnings(path)
        test_quotients_are_refused(path)
        test_time_in_tests(path)
    print("fmt, mutate, explain, help: as stated")


CONCORDAT = sys.argv[1]
main()
