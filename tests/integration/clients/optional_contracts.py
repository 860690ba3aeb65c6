"""A contract gains the register of holds by an upgrade, and its retention schedule follows."""
import json
from pathlib import Path

import harness
import wall_clock
from harness import check, equal
from template_files import CONTRACTS, MANAGER, key, new, write

SETTING = "\n  registry.holds: registry.holds\n"
CLUB = """rules 1
contract club version 1 effective 2024-01-01 "A club"
party desk = "pmo.roquefort"
term keep_years: int = 5, 6 from 2090-01-01
term keep_visits_years: int = 1
define today(): date = day(now, "UTC")
define may_forget(who: party): bool = who == desk
define retention_years(kind: "cases" | "visits"): int =
    kind == "visits" ? keep_visits_years : keep_years
define retention_least_days(): int = 0
include retention(signers: desk, deciders: [desk], holders: [desk], kinds: "cases" | "visits")
table visit [who: party, day: date] {}
table note  [who: party, day: date] {}
table honour [who: party] {}
// Period starts: visit "on its day"
keep visit[who, day] {
  clause 60 "A visit is forgotten"
  under "visits"
  since day
  of who
  with note[who, day]
}
keep honour forever "the statutes say so"
"""
POLICY = 'access 1 for version 1\nallow "Floors are public" on table retention_floor to everybody\n'


def printed(bench, club, *options):
    return bench.run("contract", "new", club, "--print-settings", *options).stdout


def upgrade(bench, club, effective, *options, code=0):
    done = bench.run("proposal", "new", "upgrades", club, "--effective", effective, "--json",
                     *options, *key(bench, "ville"), code=code)
    for line in map(json.loads, done.stdout.splitlines()):
        if "proposal" in line:
            bench.run("proposal", "vote", str(line["proposal"]["number"]), "yes",
                      *key(bench, "social"))
    return done.stdout + done.stderr


def schedule(bench, *arguments):
    return bench.json("retention", "schedule", *arguments, profile=bench.role("enedis"))


def tables(contract):
    return {table["table"]: table for table in contract["tables"]}


def switching_on(bench, club):
    said = upgrade(bench, club, "2024-02-01", "--uses", "registry.holds", code=1)
    check("concordat upgrade raise" in said, "a low level names its remedy")
    settings = write(bench, "second.yaml", "name: club.second")
    said = bench.run("contract", "new", club, "--settings", settings, "--uses", "registry.holds",
                     "--out", f"{bench.folder}/second.rules", code=1).stderr
    check("concordat upgrade raise" in said, "also for a new contract")
    bench.raise_to_current()
    bench.wait_level()
    said = upgrade(bench, club, "2024-02-01", "--uses", "registry.holds", code=1)
    check("holds.rules" in said, "so does a missing register")
    check(SETTING not in printed(bench, club), "without a register, the setting is off")
    bench.run("contract", "deploy", new(bench, "holds", "registry.holds"))
    check(SETTING in printed(bench, club), "with one, it is on")
    check(SETTING in printed(bench, club, "--offline"), "offline, it is on")
    equal(schedule(bench, "club")["contracts"][0]["register"], None, "nothing reads it yet")
    upgrade(bench, club, "2024-02-01")
    upgrade(bench, club, "2024-03-01", "--settings", write(bench, "t.yaml", "title: Ours"))
    contract, = schedule(bench, "club")["contracts"]
    equal((contract["version"], contract["register"]), (3, "registry.holds"),
          "upgrades add and keep it")
    said = bench.run("contract", "restore", "club", "1", "--dry-run").stderr
    check("reads registry.holds, and the restored rules do not" in said, "a restoration warns")


def own_schedule(bench, club):
    bench.run("submit", "club", "raise_floor", "--as", MANAGER, "--arg=kind=visits",
              "--arg=before=2020-01-01")
    upgrade(bench, club, "2080-01-01", "--settings",
            write(bench, "t.yaml", "terms: {keep_visits_years: 2}"))
    whole = schedule(bench, "club")
    contract, = whole["contracts"]
    equal([(k["kind"], k["years"], k["changes"], k["floor"]) for k in contract["kinds"]],
          [("cases", 5, [{"from": "2090-01-01", "years": 6}], None),
           ("visits", 1, [{"from": "2080-01-01", "years": 2}], "2020-01-01")],
          "each kind has its period, its coming changes and its floor")
    equal(contract["deciders"], [MANAGER], "the floor's signers decide")
    found = tables(contract)
    equal(found["note"]["removed_by"], [{"event": "forget_visit", "clause": "60", "kind": "visits",
                                         "title": "A visit is forgotten",
                                         "period_starts": "on its day"}],
          "a dependent table cites the clause that deletes it, and the start of its period")
    equal((found["honour"]["fate"], found["honour"]["kept_forever"]),
          ("stays", "the statutes say so"), "a table that stays has its reason")
    equal(found["swept_visit"]["fate"], "cursor", "a cursor is not listed as data")
    equal((whole["longest_years"], whole["names_without_period"]), (5, []), "the total")
    page = f"{bench.folder}/schedule.html"
    own = write(bench, "club.ui.json", json.dumps({
        "match": {"contracts": ["club"]}, "phrases": {"A visit is forgotten": {"de": "Besuch"}}}))
    bench.run("retention", "schedule", "--lang=de", "--presentation", own, "--html", page)
    text = Path(page).read_text("utf-8")
    check("Ziffer 60: Besuch" in text, "the document has the author's translation")
    check("Abgeschlossene Fälle" in text, "and the delivered ones")
    check("Nie: " in text, "without a history period, a name never goes")


def released_schedules(bench):
    old = CONTRACTS / "released"
    bench.run("contract", "deploy", new(bench, f"{old}/0.4/solar.rules", "old.solar"))
    first = new(bench, f"{old}/0.3/community.rules", "old.community", effective="2024-01-01")
    bench.run("contract", "deploy", first)
    second = f"{bench.folder}/second.rules"
    bench.run("contract", "new", f"{old}/0.4/community.rules", "--replaces", first, "--effective",
              "2025-01-01", "--out", second)
    bench.run("contract", "deploy", second)
    bench.run("contract", "deploy", f"{old}/0.4/directory.rules")
    equal(schedule(bench, "registry.directory", "registry.holds")["names_without_period"], [],
          "the product's own registers have reasons, also in the version of 0.4")
    whole = schedule(bench, "old.solar", "old.community")
    solar, community = whole["contracts"]
    equal(solar["kinds"], [], "a contract without retention has no period")
    check("old.solar" in whole["names_without_period"], "and keeps names")
    equal(community["kept_before"], "2025-01-01", "a version without a floor keeps its rows")
    equal([tables(community)[name]["removed_by"][0]["kind"] for name in ("reading", "monthly")],
          ["readings", "invoices"], "hand-written events have their floor too")
    text = bench.run("retention", "schedule", "old.solar", "--lang=en").stdout
    check("Nothing deletes it." in text, "the text says so plainly")


def total_time(bench, clock):
    bench.run("proposal", "new", "action", "setting_change", "--arg=name=history_days",
              "--arg=value=400")
    clock.go(30)
    harness.wait_for(lambda: schedule(bench, "club")["history_days"] == 400, "the period applies")
    text = bench.run("retention", "schedule", "club", "--lang=en").stdout
    check("\n6.1 years after" in text, "a name goes after the longest period plus the history's")


def main(bench, _options):
    clock = wall_clock.Clock(bench.build, bench.folder)
    bench.up()
    club = write(bench, "template.rules", CLUB)
    write(bench, "template.access", POLICY)
    bench.run("contract", "deploy", new(bench, club, "club"))
    switching_on(bench, club)
    own_schedule(bench, club)
    released_schedules(bench)
    total_time(bench, clock)


if __name__ == "__main__":
    harness.main(main, level=4)
