#!/usr/bin/env python3
"""Checks pages/messages against the C sources: every finding about a user's file and every warning
about a care scheme is translated, every translated message still exists, and a file whose faults
name an option also suggests it."""
import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FOLDERS = ["apps", "cli", "lib/base", "lib/config", "lib/input", "rules"]
ASKED = {"column", "dates", "decimal", "leave-out", "meter-id", "plausible", "points", "stamped",
         "step", "steps", "unit", "zone"}
STRING = r'"(?:[^"\\\n]|\\.)*"'
TOKEN = re.compile(rf"/\*.*?\*/|'(?:[^'\\]|\\.)+'|(?:{STRING}\s*)+|\w+|\S", re.S)


def text_of(token):
    joined = "".join(part[1:-1] for part in re.findall(STRING, token))
    joined = joined.removeprefix("concordat: ").removesuffix("\\n")
    return re.sub(r"""\\(["'\\])""", r"\1", joined)


def is_prose(text):
    return re.search(r"\b[a-z]+ [a-z]+", text)


def literals(path):
    """Each string literal, with the innermost call around it and its place among the arguments."""
    calls, before = [["", 0]], ""
    for token in TOKEN.findall(path.read_text()):
        if token == "(":
            calls.append([before, 0])
        elif token == ")" and len(calls) > 1:
            calls.pop()
        elif token == ",":
            calls[-1][1] += 1
        elif token.startswith('"'):
            yield text_of(token), *calls[-1]
        before = token


def unsuggested_options(found):
    """Of the options that pages ask for, those that a file's faults name only in their text."""
    faults = " ".join(text for text, call, _ in found if call in ("find_fault", "plan_fault"))
    suggested = {text for text, call, _ in found if call.endswith("_suggest")}
    return sorted(ASKED.intersection(re.findall(r"--([a-z-]+)", faults)) - suggested)


def untranslated_warnings(path, translated):
    """The settings page shows each warning of `care apply`. A row may join several literals."""
    for call in re.findall(r"\brun_warn\((.*?)\);$", path.read_text(), re.S | re.M):
        for text in map(text_of, re.findall(rf"(?:{STRING}\s*)+", call)):
            if is_prose(text) and not all(part in translated for part in text.split("%s")):
                yield text


def main():
    rows = {line.split("\t")[0]: path.name for path in (ROOT / "pages/messages").glob("*.tsv")
            for line in path.read_text().split("# Composed at run time")[0].splitlines()[1:]
            if line and not line.startswith("#")}
    known = "\n".join(rows)
    texts, problems = [], []
    for path in sorted(path for folder in FOLDERS for path in (ROOT / folder).rglob("*.[ch]")):
        found = list(literals(path))
        for option in unsuggested_options(found):
            problems.append(f"{path.relative_to(ROOT)}: --{option} needs findings_suggest")
        for text, call, index in found:
            texts.append(text)
            is_finding = index == 3 and call in ("find_fault", "find_left_out", "find_warning",
                                                 "find_note")
            if is_finding and is_prose(text) and text not in known:
                problems.append(f"{path.relative_to(ROOT)}: not translated: {text}")
    translated = (ROOT / "pages/messages/care-scheme.tsv").read_text()
    for path in sorted((ROOT / "apps/care/apply").glob("*.c")):
        problems += (f"{path.relative_to(ROOT)}: not translated: {text}"
                     for text in untranslated_warnings(path, translated))
    source = "\n".join(texts)
    for text, name in rows.items():
        # A row may join several literals, with %s where one ends.
        if not all(part.strip(" ,;:") in source for part in re.split(r"%[-.*\dlz]*[a-z%]", text)):
            problems.append(f"pages/messages/{name}: not in the sources: {text}")
    print("\n".join(problems) or f"ok: {len(rows)} messages")
    return bool(problems)


if __name__ == "__main__":
    sys.exit(main())
