#!/usr/bin/env python3
"""Optional lines: each label is rendered, upgraded, checked, tested and mutated on its own.

usage: contracts_optional.py CONCORDAT"""
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

CLI = Path(sys.argv[1]).resolve()
CLUB = """rules 1
contract club version 1 effective 2026-01-01
party desk = "desk"
table member [who: party] { age: int }
procedure admit(who, age) {
  set member[who] = { age: age }
}
//+ uses card [who: party] { no: int } from city.cards
//+bans uses ban [who: party] { days: int } from city.bans
on join(who: party, age: int) signed by desk dated day(now, "UTC") { clause 1 "Title"
  //+ require who in card else "no card"
  //+bans require !(who in ban) || ban[who].days < 1 else "banned"
  do admit(who, age)
}
//+bans on purge(who: party) signed by desk dated day(now, "UTC") { clause 2 "Title"
//+bans   remove member[who]
//+bans }
"""
TESTS = """test "plain" {
  when join(who: "ann", age: 1) by "desk"
}
//+ test "card" {
//+   when join(who: "ann", age: 1) by "desk" rejected by clause 1
//+ }
//+bans test "ban" {
//+bans   given ban["ann"] = { days: 9 }
//+bans   when join(who: "ann", age: 1) by "desk" rejected by clause 1
//+bans }
"""
POLICY = """access 1 for version 1
//+bans allow "Everybody reads the members" on table member to everybody
"""
POLICY_WITH_STAFF = """access 1 for version 1
//+staff uses clerk [who: party] { no: int } from city.staff
//+staff allow "Clerks read the members" on table member to anyone as who if who in clerk
//+staff test "staff" {
//+staff   given member["ann"] = { age: 1 }
//+staff   given clerk["bob"] = { no: 1 }
//+staff   then "bob" reads member["ann"]
//+staff }
"""


def run(*arguments, code=0):
    done = subprocess.run([CLI, *arguments], capture_output=True, encoding="utf-8", check=False)
    assert done.returncode == code, (arguments, done.returncode, done.stderr)
    return done


def lines(*arguments):
    return [json.loads(line) for line in run(*arguments).stdout.splitlines()]


def write(club=CLUB, tests=TESTS, policy=POLICY):
    Path("club.tests").mkdir(exist_ok=True)
    for name, text in ("club.rules", club), ("club.tests/a.test", tests), ("club.access", policy):
        Path(name).write_text(text, "utf-8")


def render(settings, *more, code=0):
    Path("s.yaml").write_text(json.dumps(settings), "utf-8")
    done = run("contract", "new", "club.rules", "--settings", "s.yaml", "--out", "out.rules",
               "--offline", "--force", *more, code=code)
    return done.stderr if code else Path("out.rules").read_text("utf-8")


def rendering():
    for uses in {}, {"city.cards": "c"}, {"city.bans": "b"}, {"city.cards": "c", "city.bans": "b"}:
        text = render({"name": "a", "uses": uses})
        assert "//+" not in text, text
        assert ("} from c\n" in text) == ("no card" in text) == ("city.cards" in uses), text
        assert ("} from b\n" in text) == ("on purge" in text) == ("city.bans" in uses), text
        assert ("Everybody" in Path("out.access").read_text("utf-8")) == ("city.bans" in uses)
    assert "} from b\n" in render({"name": "a"}, "--uses", "city.bans=b")
    assert "uses.bans: unknown" in render({"name": "a"}, "--uses", "bans", code=2)
    printed = run("contract", "new", "club.rules", "--print-settings", "--offline").stdout
    assert "\n  city.cards: city.cards\n" in printed, printed
    assert "\n  # city.bans: city.bans\n" in printed, printed


def upgrades():
    replaces = "--replaces", "out.rules"
    render({"name": "a"})
    assert "on purge" not in render({"effective": "2026-02-01"}, *replaces)
    assert "on purge" in render({"effective": "2026-03-01"}, *replaces, "--uses", "city.bans")
    assert "on purge" in render({"effective": "2026-04-01", "title": "x"}, *replaces)
    # The contract's own name is the setting's default, and still a change.
    render({"name": "a", "effective": "2999-01-01"})
    assert "on purge" in render({"effective": "2999-01-01"}, *replaces, "--uses", "city.bans")


def testing():
    found = [(line["test"], line.get("with")) for line in lines("contract", "test", "club.rules")]
    assert found == [("plain", None), ("card", "city.cards"), ("plain", "city.bans"),
                     ("ban", "city.bans"), ("card", "city.cards, city.bans")], found
    plain = lines("contract", "check", "club.rules", "--level", "1")
    assert [line["event"] for line in plain[1:]] == ["join"], plain
    checked = lines("contract", "check", "club.rules", "--level", "1", "--optional")
    assert [(line["event"], line.get("with")) for line in checked[1:]] == [
        ("join", None), ("purge", "city.bans")], checked
    mutants = lines("contract", "mutate", "--json", "club.rules")
    fates = {(m["line"], m["was"]): m["fate"] for m in mutants[:-1]}
    assert fates[11, "who in card"] == "killed", fates
    assert fates[12, "<"] == "survived", fates
    assert len(fates) == len(mutants) - 1, "each place is changed once"


def policy_only():
    write(policy=POLICY_WITH_STAFF)
    tested = [(t["test"], t.get("with")) for t in lines("contract", "test", "club.access")]
    assert ("staff", "city.staff") in tested, tested
    assert run("contract", "test", "club.rules").stderr.count("warning") == 0
    printed = run("contract", "new", "club.rules", "--print-settings", "--offline").stdout
    assert "\n  # city.staff: city.staff\n" in printed, printed
    render({"name": "a"})
    assert "staff" not in Path("out.access").read_text("utf-8")
    text = render({"name": "a"}, "--uses", "city.staff=s")
    assert "from s\n" not in text, text
    assert "} from s\n" in Path("out.access").read_text("utf-8")
    render({"effective": "2026-04-01", "title": "x"}, "--replaces", "out.rules")
    assert "} from s\n" in Path("out.access").read_text("utf-8")


def mistakes():
    write(club=CLUB.replace("ban[who].days", "ban[who].dys"))
    for command in "check", "test":
        said = run("contract", command, "club.rules", code=1).stderr
        assert "club.rules:12:" in said, said
        assert "optional lines that read city.bans" in said, said
    write(tests=TESTS.replace("days: 9", "days: 0"))
    assert "a.test:9: " in run("contract", "test", "club.rules", code=1).stderr
    write(tests=TESTS.replace("//+bans", "//+ban"))
    assert "warning: club.tests/a.test:7:" in run("contract", "test", "club.rules").stderr
    write(policy=POLICY.replace("table member", "table members"))
    assert "club.access:2:" in run("contract", "check", "club.access", code=1).stderr
    write(club=CLUB.replace("//+bans require", "//+ban require"))
    assert "warning: club.rules:12:" in run("contract", "check", "club.rules").stderr
    write(club=CLUB.replace("//+bans uses", "//+ uses"))
    assert "only one new contract" in render({"name": "a"}, code=2)
    write(club=CLUB.replace("city.bans", "city.cards"))
    assert "both read city.cards" in run("contract", "check", "club.rules", code=1).stderr


def main():
    write()
    rendering()
    upgrades()
    testing()
    policy_only()
    write()
    mistakes()
    print("contracts_optional: passed")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        main()
