#!/usr/bin/env python3
"""Each delivered contract, current or released, matches its own presentation file and no other
template's. The current ones have all events, arguments, reasons, clause titles, terms and roles in
every language, and each placeholder names a term."""
import json
import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FILES = {path.name.split(".")[0]: json.loads(path.read_text())
         for path in ROOT.glob("contracts/*.ui.json")}
HEAD, *ROWS = [line.split("\t") for path in sorted(ROOT.glob("pages/words/*.tsv"))
               for line in path.read_text().splitlines()]
LANGUAGES = set(HEAD[1:])
# Any party may sign these, but only staff, trustees or programs do. All others of that kind end
# in a resident's confirmation, which says what was done and what happens next.
NOT_BY_RESIDENTS = {
    "*": "agree_floor place_hold lift_hold share_hold",
    "ballot": "post confirm cast discard report",  # a gateway signs a voter's secret ballot
    "care": """grant refer set_opening charge_budget charge_overpayment propose confirm amend
        decline_report correct_claim drop_correction confirm_correction split_claim confirm_split
        recalculate name_caregiver undo_set_off check_departure close_overpayment""",
    "care-office": "appoint relate note excuse_delay withdraw_note doubt withdraw_doubt",
    "care-recovery": """late_decision account_free propose decide strike_objection revise
        correct_penalty charge_penalty charge_recovery""",
    "community": "settle_day",
    "directory": "open store finish forget appoint seal unseal",
    "documents": "enter_agreement amend_agreement close_agreement share_agreement check_document",
    "holds": "place lift release",
    "mandates": "enter_custody identify check_card note_death",
    "requests": "ask close decline withdraw",
    "trigger": "count",
}


def confirmation_labels(name: str, source: str) -> set[str]:
    open_to_all = re.findall(r"^on (\w+)\([^{]*?\)\s+(?:signed )?by anyone", source, re.M)
    others = f"{NOT_BY_RESIDENTS['*']} {NOT_BY_RESIDENTS.get(name, '')}".split()
    return {f"event.{event}.{kind}" for event in open_to_all for kind in ("done", "next")
            if event not in others and not event.startswith("sweep_")}


def has_title(section):
    """On a person's page, only a card has one; a row of her history is told by it."""
    return any(key in section for key in ("rows", "extends", "facts", "payment", "dues"))


def view_labels(sections, is_titled=lambda _: True):
    """For each text that a view shows, the labels of which one must exist."""
    for section in sections:
        name, plot = section["name"], section.get("plot", {})
        if is_titled(section):
            yield [f"view.{name}"]
        if "tab" in section:
            yield [f"tab.{section['tab']}"]
        values = [one for key in ("columns", "facts", "figures") for one in section.get(key, [])]
        for value in values + ([plot["x"], *plot["y"], *plot.get("lines", [])] if plot else []):
            yield [f"field.{value}", f"field.{name}.{value}", f"arg.{value}"]
        for action in section.get("actions", []) + section.get("row_actions", []):
            yield [f"event.{action.get('name') or action.get('event') or action['job']}"]
        yield from view_labels(section.get("details", []))


def placeholders(text: str) -> set[str]:
    return set(re.findall(r"\{(\w+)\}", text))


def check_placeholders(path: Path, matched: set[str]) -> None:
    """A released title that spells out a term has translations with placeholders."""
    source = path.read_text()
    terms = set(re.findall(r"(?m)^term (\w+)", source))
    for phrase in set(re.findall(r'(?:clause [\d.]+|else)\s+"([^"]+)"', source)):
        for texts in [FILES[name]["phrases"].get(phrase, {}) for name in matched]:
            used = [placeholders(text) for text in {"en": phrase, **texts}.values()]
            assert all(one == used[0] for one in used), (path, phrase)
            assert placeholders(phrase) <= used[0] <= terms, (path, phrase)


def check(path):
    source = re.sub(r"//.*", "", path.read_text().split("\ntest ")[0])
    source = re.sub(r"(?ms)^on forget_.*?^}", "", source)  # no page offers these
    events = {name: re.findall(r"(\w+)\??:", args) for name, args, signer
              in re.findall(r"^on (\w+)\((.*?)\)\s+(?:signed )?by (\w+)", source, re.M | re.S)
              if signer != "clock"}
    declared = {*events, *(f"{name}.{arg}" for name, args in events.items() for arg in args)}
    matched = {name for name, file in FILES.items() if declared >= set(file["match"]["events"])}
    assert matched - {"bank", "retention"} == {path.stem}, (path, matched)
    check_placeholders(path, matched)
    if path.parent.name != "contracts":
        return
    known = {key for name in matched for part in ("labels", "phrases") for key in FILES[name][part]}
    known |= {row[0] for row in ROWS}
    wanted = {f"event.{name}" for name in events} | confirmation_labels(path.stem, source)
    wanted |= {f"arg.{arg}" for name, args in events.items() for arg in args
               if f"arg.{name}.{arg}" not in known}
    wanted |= set(re.findall(r'(?:^|else\s+|reject\s+)"([^"]+)"', source, re.M))
    whole = re.sub(r"//.*", "", re.sub(r"//\+\w* ", "", path.read_text()))  # with optional lines
    wanted |= set(re.findall(r'clause [\d.]+\s+"([^"]+)"', whole))
    wanted |= {f"terms.{name}" for name in re.findall(r"(?m)^(?:term|parameter) (\w+)", whole)}
    wanted |= {f"parties.{name}" for name in re.findall(r"(?m)^party (\w+)", whole)}
    labels = {key for name in matched for key in FILES[name]["labels"]}  # the command has no others
    every_event = re.findall(r"(?m)^on (?!forget_|sweep_)(\w+)", whole)
    assert labels >= {f"event.{name}" for name in every_event}, path
    if (policy := path.with_suffix(".access")).exists():
        wanted |= set(re.findall(r'(?m)^allow "([^"]+)"', policy.read_text()))
    starts = dict(re.findall(r'// Period starts: (\w+) "(.+)"', path.read_text()))
    assert set(starts) == set(re.findall(r"(?m)^on forget_(\w+)", path.read_text())), path
    wanted |= set(starts.values())
    wanted |= {keys[0] for keys in view_labels(FILES[path.stem].get("view", []))
               if known.isdisjoint(keys)}
    person = [section for name in matched for section in FILES[name].get("person", [])]
    wanted |= {keys[0] for keys in view_labels(person, has_title) if known.isdisjoint(keys)}
    view = {section["name"] for section in FILES[path.stem].get("view", [])}
    assert {section["extends"] for section in person if "extends" in section} <= view, path
    assert wanted <= known, f"{path.stem}.ui.json lacks {sorted(wanted - known)}"


for contract in [*ROOT.glob("contracts/*.rules"), *ROOT.glob("contracts/released/*/*.rules")]:
    if (ROOT / "contracts" / contract.name).exists():
        check(contract)
for file in FILES.values():
    assert isinstance(file.get("staff", ""), str), file["staff"]
    for key, texts in file["labels"].items():
        assert set(texts) == LANGUAGES, key
    for key, texts in file["phrases"].items():
        assert set(texts) | {"en"} == LANGUAGES, key
print(f"ok: {len(FILES)} presentation files")
