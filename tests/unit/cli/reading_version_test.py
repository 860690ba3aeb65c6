#!/usr/bin/env python3
"""reading_version_test.py CONCORDAT: `contract show --text` on files, and placeholders."""
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "lib"))
from sample_settings import with_samples  # noqa: E402

CONTRACTS = Path(__file__).resolve().parents[3] / "contracts"
WITH_PUBLIC_EVENTS = {"documents"}  # anybody may verify a document
LATE_OBJECTION = '''given claim["c"] = { agreement: "a", budget: "b", from: date("2026-01-01"), \
before: date("2026-02-01"), actor: "ann", claimed: 20 EUR, taken: 0 EUR, paid: 0 EUR, own: 0 EUR, \
decided: date("2026-02-02"), by: [], status: "rejected", holder: "ann" }
wait 2026-03-09
object id=c by ann
why
'''
CLUB = '''rules 1
contract club version 1 effective 2026-01-01
"Dues of {fee}"
measure EUR to 0.01
party chair = "ann"
party deputy = "bob"
term fee: EUR = 1250 EUR, 1300 EUR from 2027-01-01
term grace_days: int = 1
parameter rate: int = 3
table member [who: party] { owes: EUR }
define is_board(p: party): bool = p == chair || p == deputy
on admit(who: party) signed by anyone as signer dated day(now, "UTC") {
  clause 10 "A member owes {fee} at {rate} {unknown}"
  require is_board(signer) else "not on the board"
  set member[who] = { owes: fee }
}
on leave() signed by anyone as signer dated day(now, "UTC") {
  clause 2 "A member may leave"
  let is_member = signer in member
  require is_member else "not a member"
  require grace_days > 0 else "closed"
  clause 2.10 "Last"
  clause 2.9 "Her row goes"
  remove member[signer]
}
'''


def run(*arguments: object, stdin: str = "", code: int = 0) -> str:
    done = subprocess.run([sys.argv[1], "contract", *map(str, arguments)], input=stdin,
                          capture_output=True, text=True, check=False)
    assert done.returncode == code, (arguments, done.stdout, done.stderr)
    return done.stdout


def reading(path: Path, *options: object, lang: str = "en") -> Any:
    return json.loads(run("show", path, "--text", "--json", "--lang", lang, *options))


def column(entries: list[Any], key: str, value: str) -> dict[str, Any]:
    return {entry[key]: entry[value] for entry in entries}


def render(folder: Path, template: str, **given: dict[str, Any]) -> Path:
    settings, out = folder / f"{template}.yaml", folder / f"{template}.rules"
    common = {"name": f"our.{template}", "effective": "2026-01-01"}
    settings.write_text(json.dumps(with_samples(template, common | given)))
    run("new", template, "--settings", settings, "--out", out, "--offline")
    return out


def test_objection_weeks(folder: Path) -> None:
    care = render(folder, "care", terms={"objection_weeks": 4})
    assert "Within 4 weeks of a decision" in run("show", care, "--text", "--lang", "en")
    assert "Binnen 4 weken" in run("show", care, "--text", "--lang", "nl")
    refusal = run("try", care, stdin=LATE_OBJECTION)
    assert "clause 18 “Within 4 weeks" in refusal, refusal
    assert "Within 4 weeks" in run("schema", care)

    released = folder / "released.rules"
    source = (CONTRACTS / "released/0.4/care.rules").read_text()
    released.write_text(re.sub(r"(term objection_weeks: int *= )6", r"\g<1>4", source))
    assert "Within 4 weeks" in column(reading(released)["clauses"], "number", "title")["18"]


def test_a_period_in_a_name_is_no_unit(folder: Path) -> None:
    path = folder / "periods.rules"
    path.write_text(CLUB.replace("parameter rate", "term hours_per_4_weeks: int = 17\n"
                                 "term visits_in_30_days: int = 19\nparameter rate"))
    text = run("show", path, "--text", "--lang", "en")
    assert "17 hours" in text and "19" in text and "19 days" not in text, text


def test_upgrade_scope(folder: Path) -> None:
    first, second = CONTRACTS / "care.rules", folder / "care-next.rules"
    text = re.sub(r"version (\d+) effective .*", r"version 99 effective 2040-01-01 replaces \1",
                  first.read_text(), count=1)
    second.write_text(text.replace("objection_weeks: int = 6",
                                   "objection_weeks: int = 6, 1 from 2040-01-01"))
    care = reading(second, "--against", first)
    changes = {one["name"]: (one["before"], one["after"]) for one in care["changes"]["items"]}
    assert changes["objection_weeks"] == ("6 weeks", "1 week"), changes
    assert changes["18"][1].startswith("Within 1 week of"), changes
    labels = column(care["actions"], "name", "label")
    by_case, others = care["scope"][:2]
    assert "first day of the care" in by_case and "before 1 January 2040" in by_case, by_case
    assert f"“{labels['object']}”" in by_case and f"“{labels['grant']}”" not in by_case, by_case
    assert others.startswith("All other actions"), others


def test_merged_signers(folder: Path) -> None:
    tax = render(folder, "tax", parties={"office": "our.office", "controller": "our.office"})
    german = reading(tax, lang="de")
    [warning] = german["warnings"]
    assert "„Steuer herabsetzen“" in warning and "_" not in warning, warning
    assert "! Keine zweite Person" in run("show", tax, "--text", "--lang", "de")
    assert not any("legal_hold" in note for note in german["retention"]["notes"])
    assert any("legal_hold" in note for note in german["retention"]["tables"])


def test_example(folder: Path) -> None:
    tax = reading(render(folder, "tax", terms={"reminder_fee": "9.50 EUR"}), lang="fr")
    settings = column(tax["settings"], "label", "value")
    assert settings["Délai de paiement"] == "45 jours", settings
    assert column(tax["roles"], "label", "value")["Service des impôts"] == "tax.office"
    results = [text for step in tax["example"] for text in step["results"]]
    assert any("9,50" in text for text in results), results
    assert [one["value"] for one in tax["retention"]["periods"]] == ["7 ans"]
    annexes = column(tax["clauses"], "number", "annex")
    assert (annexes["3"], annexes["22"], annexes["59"]) == (None, "bank", "retention")


def test_delivered() -> None:
    for path in sorted(CONTRACTS.glob("*.rules")):
        assert "whoever it is" not in run("show", path), path
        text = run("show", path, "--text", "--lang", "en")
        assert not re.search(r"whoever it is|\{\w+\}", text), path
        assert "Anybody who" not in text or path.stem in WITH_PUBLIC_EVENTS, path


def test_own_contract(folder: Path) -> None:
    first, second = folder / "club.rules", folder / "club-2.rules"
    first.write_text(CLUB)
    club = reading(first)
    assert club["title"] == "Dues of 1250.00 EUR"
    assert [one["number"] for one in club["clauses"]] == ["2", "2.9", "2.10", "10"]
    assert club["clauses"][-1]["title"] == "A member owes 1250.00 EUR at {rate} {unknown}"
    assert column(club["settings"], "label", "value") == {
        "Fee": "€1,250.00; from 1 January 2027: €1,300.00", "Grace days": "1 day",
        "Rate": "initially 3; can be changed without a vote"}, club["settings"]
    assert column(club["actions"], "name", "signers")["admit"] == "Chair or Deputy."
    assert column(club["actions"], "name", "refusals") == {"admit": [], "leave": ["not a member"]}
    assert (club["example"], club["changes"]) == ([], None)

    second.write_text(CLUB.replace("version 1 effective 2026-01-01",
                                   "version 2 effective 2026-06-01 replaces 1")
                      .replace('"bob"', '"cleo"  // elected').replace("int = 1\n", "int = 5\n")
                      .replace("grace_days > 0", "grace_days > 1").replace("p == chair || ", "")
                      .replace('  clause 2.10 "Last"\n', ""))
    changes = reading(second, "--against", first)["changes"]
    assert [(one["name"], one["before"], one["after"], bool(one["note"]))
            for one in changes["items"]] == [
        ("grace_days", "1 day", "5 days", False), ("deputy", "bob", "cleo", False),
        ("2", "A member may leave", "A member may leave", True), ("2.10", "Last", None, False),
        ("admit", "Chair or Deputy.", "Deputy.", False)], changes
    assert (changes["compared_with"], changes["other_parts"]) == (1, 1)
    scope = reading(second, "--against", first)["scope"]
    assert scope[0].startswith("The new rules apply to everything that is done from 1 June"), scope

    moved, other = '  clause 2.10 "Last"\n', '  clause 2 "A member may leave"\n'
    second.write_text(CLUB.replace("version 1 effective 2026-01-01",
                                   "version 2 effective 2026-06-01 replaces 1")
                      .replace(moved, "").replace(other, moved + other))
    items = reading(second, "--against", first)["changes"]["items"]
    assert [one["name"] for one in items if one["note"]] == ["2"], "another order is a change"
    for wrong in (["--lang", "nl"], ["--text", "--lang", "eo"], ["--text", "--proposal", "1"]):
        run("show", first, *wrong, code=2)


with tempfile.TemporaryDirectory() as scratch:
    for test in (test_own_contract, test_example, test_objection_weeks, test_upgrade_scope,
                 test_a_period_in_a_name_is_no_unit):
        test(Path(scratch))
with tempfile.TemporaryDirectory() as scratch:
    test_merged_signers(Path(scratch))
test_delivered()
print("ok")
