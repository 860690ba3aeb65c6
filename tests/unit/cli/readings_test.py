#!/usr/bin/env python3
"""readings_test.py CONCORDAT: `community import readings --print` of Concordat's own form,
which needs no ledger: what it prints, what it refuses, where the fault is, and the options."""
import subprocess
import sys

# Text, options, the lines behind the heading.
GOOD = [
    ("\ufeffts,p02,c10,c02_own,c02,p01\r\n1664835300,1,2,9,3,4\r\n\r\n"
     "1664834400,0.5,,x,\"12.25\", 7.125 \r\n1664836200,,,0.1,,", [],
     ["2022-10-03T22:00:00Z,c02,12.250", "2022-10-03T22:00:00Z,p01,7.125",
      "2022-10-03T22:00:00Z,p02,0.500", "2022-10-03T22:15:00Z,c02,3.000",
      "2022-10-03T22:15:00Z,c10,2.000", "2022-10-03T22:15:00Z,p01,4.000",
      "2022-10-03T22:15:00Z,p02,1.000"]),
    ("ts,point,wh\n2022-10-03T22:15:00Z,p01,1.5\n2022-10-04T00:00+02:00,c02,2\n"
     "1664834400,c01,0.001\n", ["--plausible"],
     ["2022-10-03T22:00:00Z,c01,0.001", "2022-10-03T22:00:00Z,c02,2.000",
      "2022-10-03T22:15:00Z,p01,1.500"]),
]
# Text, what standard error says among others.
BAD = [
    ("ts,c01,c01\n1664834400,20,30\n", "c01 has two"),
    ("", ""), ("\n\n", ""), ("ts\n1664834400\n", ""), ("ts,a,b\n1664834400,2,3\n", ""),
    ("ts,c01\n1664834400\n", "input:2"),
    ("ts,c01\n1664834400,20\n1664834400,30\n", "c01 has two"), ("ts,c01\nmonday,20\n", "input:2"),
    ("ts,c01\n2022-13-01T00:00:00Z,20\n", "input:2"), ("ts,c01\n1664834400,x\n", "input:2"),
    ("ts,c01\n1664834400,-1\n", "input:2"), ("ts,c01\n1664834400,1.2345\n", "input:2"),
    ("ts,c01\n1664834400,\"2\n", "input:2"), ("ts,point,wh\n1664834400,c01\n", "input:2"),
    ("ts,point,wh\n1664834400,c01,20\n1664835300,c01,20\n1664834400,c01,20\n", "c01 has two"),
    ("ts,c01\n1664834400,20\n1664834460,20\n", "input:3"),
]
# Options that are wrong by themselves.
WRONG = [["--stamped", "middle"], ["--dates", "ymd"], ["--decimal", "dot"], ["--steps", "sum"],
         ["--unit", "joule"], ["--zone", "Mars/Olympus"]]


def show(text, *options):
    done = subprocess.run([CONCORDAT, "community", "import", "readings", "-", "--print", *options],
                          input=text.encode(), capture_output=True, timeout=60)
    return done.returncode, done.stdout.decode(), done.stderr.decode()


def main():
    for text, options, want in GOOD:
        code, out, errors = show(text, *options)
        assert code == 0, (text, code, errors)
        assert out.splitlines() == ["ts_utc,point,wh", *want], (text, out)
    for text, place in BAD:
        code, out, errors = show(text)
        assert code == 2 and out == "", (text, code, out)
        assert errors.startswith("concordat: ") and place in errors, (text, place, errors)
    for options in WRONG:
        code, out, errors = show("ts,c01\n1664834400,20\n", *options)
        assert code == 2 and out == "" and options[1] in errors, (options, code, errors)
    print(f"{len(GOOD)} read, {len(BAD) + len(WRONG)} refused")


CONCORDAT = sys.argv[1]
main()
