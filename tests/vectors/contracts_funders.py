#!/usr/bin/env python3
"""What a funder is told about another's client does not depend on what the others have recorded.

Each request is played on an empty case and on cases with the rows of other funders. Its outcome,
step count and effects must be the same.

usage: contracts_funders.py CONCORDAT"""
import re
import sys
import tempfile
from pathlib import Path

from contracts_play import ROOT, Line, play

NOW, DAY = "2026-06-02T10:00:00Z", "2026-01-01"
CITY, OWN, OTHER, OTHERS_OFFICER = "gemeente.dam", "north", "south", "south.officer"
PERIODS_MAX = 20


def event(name: str, by: str, **args: str) -> Line:
    return {"event": name, "by": [by], "now": NOW, "args": args}


def given(table: str, key: list[str], **fields: str) -> Line:
    return {"given": table, "key": key, "row": fields}


FUNDERS = [given("funder", [OWN]), given("funder", [OTHER]),
           given("officer", [OTHERS_OFFICER], of=OTHER, until="2026-12-31")]


def for_several_funders(name: str, folder: str) -> Path:
    """With recoveries that are tied to claims."""
    text = (ROOT / "contracts" / f"{name}.rules").read_text()
    path = Path(folder, f"{name}.rules")
    path.write_text(re.sub(r"(?m)^( *)//\+ ", r"\1", text))
    return path


def last_answer(text: Path, lines: list[Line]) -> Line:
    *earlier, last = [result for results in play(sys.argv[1], text, FUNDERS + lines)
                      for result in results]
    assert all(result["outcome"]["end"] == "accepted" for result in earlier), earlier
    return {**last["outcome"], "effects": last["effects"]}


def check_alike(text: Path, request: Line, cases: list[list[Line]], end: str) -> None:
    first = last_answer(text, [*cases[0], request])
    assert first["end"] == end, (request, first)
    for case in cases[1:]:
        answer = last_answer(text, [*case, request])
        assert answer == first, f"{request} reveals {case}:\n{first}\n{answer}"


def full_list(by: str, **until: str) -> list[Line]:
    return [event("doubt", by, holder="kim", since=f"2025-01-{day:02}", **until)
            for day in range(1, PERIODS_MAX + 1)]


def check_doubts(text: Path) -> None:
    for asker, others in (OTHER, [OWN, CITY]), (CITY, [OWN]):
        cases = [[], *([event("doubt", by, holder="kim", since=DAY)] for by in others),
                 *map(full_list, others)]
        check_alike(text, event("doubt", asker, holder="kim", since=DAY), cases, "accepted")
        for author in {}, {"recorded_by": OWN}:
            check_alike(text, event("withdraw_doubt", asker, holder="kim", since=DAY, **author),
                        cases, "rejected")


def check_own_list(text: Path) -> None:
    further = event("doubt", OWN, holder="kim", since=DAY, until=DAY)
    assert last_answer(text, [*full_list(OWN), further])["end"] == "rejected"
    effects = last_answer(text, [*full_list(OWN, until="2025-02-01"), further])["effects"]
    assert [effect[0] for effect in effects] == ["del"] * PERIODS_MAX + ["put"], effects
    assert effects[-1][2:] == ["own_doubt", ["kim", OWN, DAY], {"until": DAY}], effects
    # A period from before the term was set is ended where it is.
    effects = last_answer(text, [given("doubt", ["kim", DAY], by=OWN), further])["effects"]
    assert [effect[2] for effect in effects] == ["doubt"], effects


def check_recoveries(text: Path) -> None:
    claim = [given("budget", ["B"], holder="kim"), given("awarded", ["kim", "B"], funder=OWN),
             given("claim", ["A/1/1"], actor="kim", budget="B")]
    overpaid = given("overpaid", ["A/1/1"], holder="kim", caregiver="els", amount="50.00 EUR")
    debt = [given("asked", ["kim", "R"], matter="unknown"),
            given("recovery", ["R"], debtor="kim", amount="5.00 EUR", why="error", by=OWN,
                  status="proposed")]
    cases = [claim, [*claim, overpaid], [*claim, *debt]]
    for matter in "A/1/1", "unknown":
        check_alike(text, event("propose", OTHERS_OFFICER, ref="new", debtor="kim", why="error",
                                amount="5.00 EUR", matter=matter), cases, "rejected")
    request = event("propose", OTHERS_OFFICER, ref="new", debtor="kim", why="error",
                    amount="5.00 EUR", matter="P")
    penalties = [{"given": "penalty", "key": ["P"],
                  "row": {"holder": holder, "days": 1, "amount": "23.00 EUR", "funder": OWN}}
                 for holder in ("kim", "els")]
    check_alike(text, request, [[penalty] for penalty in penalties], "rejected")


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        registers = for_several_funders("care-office", folder)
        check_doubts(registers)
        check_own_list(registers)
        check_recoveries(for_several_funders("care-recovery", folder))
    print("contracts_funders: no answer depends on another funder's rows")


if __name__ == "__main__":
    main()
