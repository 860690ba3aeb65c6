#!/usr/bin/env python3
"""Writes the manual pages from the --help output of the programs.

usage: pages.py --version V --out DIR PROGRAMS...     DIR/man1, DIR/man5 and DIR/man8

PROGRAMS are the paths of concordat, concordatd, concordat-verify and concordat-gateway. A help text
is a usage, a first sentence that is the page's summary, paragraphs, and sections like "options:".
Whatever is to stand in a page is written into the program.
"""
import argparse
import os
import re
import shutil
import subprocess
import sys
import textwrap
import time
from dataclasses import dataclass, field

KEYS_PAGE = "concordat-node.yaml"
GATEWAY_KEYS_PAGE = "concordat-gateway.yaml"
# A page of keys: its program, what that is, and what the file says.
KEYS_PAGES = {
    KEYS_PAGE: ("concordatd", "node", "the node's identity,\nfiles, addresses and resource limits"),
    GATEWAY_KEYS_PAGE: ("concordat-gateway", "gateway",
                        "the gateway's node,\nlisten address, authentication and rate limits"),
}
HEADING = re.compile(r"([a-z][a-z ,-]*):$")
EXIT_CODES = re.compile(r"exit codes?: ")
# "  --key FILE    text"; those without a short form stand below the long ones ("      --check").
ENTRY = re.compile(r"(?:  |      (?=--))(\S(?:\S| (?! ))*)(?:  +(\S.*))?$")
SEE_ALSO = {
    "concordat": ["concordat-verify(1)", "concordatd(8)", KEYS_PAGE + "(5)"],
    "concordatd": ["concordat(1)", KEYS_PAGE + "(5)"],
    "concordat-verify": ["concordat(1)"],
    KEYS_PAGE: ["concordatd(8)", "concordat(1)"],
    "concordat-gateway": [GATEWAY_KEYS_PAGE + "(5)", "concordatd(8)"],
    GATEWAY_KEYS_PAGE: ["concordat-gateway(8)"],
}


@dataclass
class Help:
    """What a program says with --help."""
    usages: list[str]
    summary: str
    paragraphs: list[str] = field(default_factory=list)
    sections: list[tuple[str, list[str]]] = field(default_factory=list)
    exit_codes: str = ""


@dataclass
class Key:
    """A key of the node's configuration."""
    name: str
    value: str
    meaning: str
    optional: bool


def say(*command: str) -> str:
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def parse_help(text: str) -> Help:
    blocks = [block.split("\n") for block in re.split(r"\n\n+", text.strip("\n"))]
    usages: list[str] = []
    for line in blocks[0]:
        if re.match(r"usage: |       \S", line):
            usages.append(line[7:])
        else:
            usages[-1] += " " + line.strip()
    found = Help(usages, " ".join(blocks[1]).rstrip("."))
    for block in blocks[2:]:
        heading = HEADING.match(block[0])
        if heading:
            found.sections.append((heading.group(1), block[1:]))
        elif EXIT_CODES.match(block[0]):
            found.exit_codes = EXIT_CODES.sub("", " ".join(block))
        else:
            found.paragraphs.append(" ".join(block))
    return found


def entries(lines: list[str]) -> list[tuple[str, str]]:
    """The terms of a section with what is said of each."""
    found: list[tuple[str, str]] = []
    for line in lines:
        entry = ENTRY.match(line)
        if entry:
            found.append((entry.group(1), entry.group(2) or ""))
        else:
            term, text = found.pop()
            found.append((term, f"{text} {line.strip()}".strip()))
    return found


def parse_keys(example: str) -> list[Key]:
    """The keys of an example: of each, comment lines, then "key: value" or "#key: value"."""
    found = []
    for block in example.strip("\n").split("\n\n")[1:]:
        *comment, line = block.split("\n")
        name, value = line.lstrip("#").split(": ", 1)
        meaning = " ".join(text[2:] for text in comment)
        found.append(Key(name, value, meaning, line.startswith("#")))
    return found


# ---- roff ----

def escape(text: str) -> str:
    for plain, roff in ("\\", "\\e"), ("-", "\\-"), ("'", "\\(aq"), ("^", "\\(ha"), ("~", "\\(ti"):
        text = text.replace(plain, roff)
    return text


def prose(text: str, width: int = 78) -> str:
    """Text for people, in lines; what stands in `backquotes` is bold."""
    plain = re.sub(r"(?<![\w-])--?(?=\w)", lambda m: m.group(0).replace("-", "\\-"),
                   text.replace("\\", "\\e").replace("~", "\\(ti").replace("^", "\\(ha"))
    plain = re.sub(r"`([^`]*)`", lambda m: f"\\fB{m.group(1)}\\fR", plain)
    return in_lines(plain, width)


def in_lines(roff: str, width: int = 78) -> str:
    lines = textwrap.wrap(roff, width, break_long_words=False, break_on_hyphens=False)
    return "\n".join("\\&" + line if line[0] in ".'" else line for line in lines)


def terms(text: str) -> str:
    """Words of a command line: placeholders are in capitals, and italic."""
    def one(word: str) -> str:
        font = "I" if re.fullmatch(r"[A-Z][A-Z0-9_=]*", word) else "B"
        return f"\\f{font}{escape(word)}\\fR"
    return re.sub(r"[^\s\[\]|,]+", lambda m: one(m.group(0)), text)


def page(name: str, section: int, version: str, summary: str, body: list[str]) -> str:
    see = ",\n".join(f"\\fB{escape(n[:-3])}\\fR{n[-3:]}" for n in SEE_ALSO[name])
    made = time.gmtime(int(os.environ.get("SOURCE_DATE_EPOCH", time.time())))
    head = [
        ".\\\" Generated by docs/man/pages.py from the program's own help.",
        f'.TH "{escape(name.upper())}" {section} "{time.strftime("%Y-%m-%d", made)}" '
        f'"Concordat {version}" "Concordat"',
        ".SH NAME",
        f"{escape(name)} \\- {prose(summary[0].lower() + summary[1:], 70 - len(name))}",
    ]
    return "\n".join(head + body + [".SH SEE ALSO", see, ""])


def paragraphs(texts: list[str]) -> list[str]:
    lines = []
    for number, text in enumerate(texts):
        lines += ([".PP"] if number else []) + [prose(text)]
    return lines


def tagged(pairs: list[tuple[str, str]]) -> list[str]:
    lines = []
    for term, text in pairs:
        lines += [".TP", terms(term), prose(text) if text else "\\&"]
    return lines


def section_lines(title: str, lines: list[str]) -> list[str]:
    head = [f".SH {title.upper()}"]
    if title == "examples":
        return head + [".nf", *(escape(line.removeprefix("  ")) for line in lines), ".fi"]
    return head + tagged(entries(lines))


def help_page(name: str, section: int, version: str, said: Help) -> str:
    body = [".SH SYNOPSIS", "\n.br\n".join(in_lines(terms(u)) for u in said.usages),
            ".SH DESCRIPTION", *paragraphs([said.summary + ".", *said.paragraphs])]
    for title, lines in said.sections:
        body += section_lines(title, lines)
    if said.exit_codes:
        body += [".SH EXIT STATUS", prose(said.exit_codes[0].upper() + said.exit_codes[1:]) + "."]
    return page(name, section, version, said.summary, body)


def commands_in(overview: Help) -> list[list[str]]:
    """The commands that `concordat help all` lists, one list for each noun."""
    groups: dict[str, list[str]] = {}
    for title, lines in overview.sections:
        if title.startswith("options"):
            break
        for command, _ in entries(lines):
            groups.setdefault(command.split()[0], []).append(command)
    return list(groups.values())


def manual_name(command: str) -> str:
    return "concordat-" + command.replace(" ", "-")


def keys_page(name: str, version: str, keys: list[Key]) -> str:
    program, what, says = KEYS_PAGES[name]
    needed = [f"{key.name}: {key.value}" for key in keys if not key.optional]
    body = [".SH DESCRIPTION",
            f"This YAML file sets {says}.",
            "Relative paths are relative to the directory of the file.",
            terms(f"{program} --example-config"), "prints an example with all keys, and",
            terms(f"{program} --config FILE --check"),
            "validates a file."]
    for title, optional in ("REQUIRED KEYS", False), ("OPTIONAL KEYS", True):
        body.append(f".SH {title}")
        for key in (k for k in keys if k.optional == optional):
            default = f" (default: {escape(key.value)})" if default_of(key) else ""
            body += [".TP", f"\\fB{escape(key.name)}\\fR{default}", prose(key.meaning)]
    body += section_lines("examples", needed)
    return page(name, 5, version, f"Configuration of a Concordat {what}", body)


def default_of(key: Key) -> str:
    return "" if not key.optional or "if left out" in key.meaning else key.value


def write_pages(version: str, out: str, programs: dict[str, str]) -> None:
    pages = {}
    overview = parse_help(say(programs["concordat"], "help", "all"))
    pages["concordat.1"] = help_page("concordat", 1, version, overview)
    for group in commands_in(overview):
        for command in group:
            name = manual_name(command)
            others = [f"{manual_name(c)}(1)" for c in group if c != command]
            SEE_ALSO[name] = ["concordat(1)", *others]
            said = parse_help(say(programs["concordat"], *command.split(), "--help"))
            said.exit_codes = overview.exit_codes
            pages[f"{name}.1"] = help_page(name, 1, version, said)
    pages["concordat-verify.1"] = help_page(
        "concordat-verify", 1, version, parse_help(say(programs["concordat-verify"], "--help")))
    for name, (program, _, _) in KEYS_PAGES.items():
        pages[f"{program}.8"] = help_page(
            program, 8, version, parse_help(say(programs[program], "--help")))
        pages[f"{name}.5"] = keys_page(
            name, version, parse_keys(say(programs[program], "--example-config")))
    for section in ("1", "5", "8"):
        folder = os.path.join(out, "man" + section)
        shutil.rmtree(folder, ignore_errors=True)
        os.makedirs(folder)
    for name, text in pages.items():
        with open(os.path.join(out, "man" + name[-1], name), "w", encoding="utf-8") as f:
            f.write(text)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--version")
    parser.add_argument("--out")
    parser.add_argument("programs", nargs="+")
    args = parser.parse_args()
    programs = {os.path.basename(path): path for path in args.programs}
    write_pages(args.version, args.out, programs)
    return 0


if __name__ == "__main__":
    sys.exit(main())
