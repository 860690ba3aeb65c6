#!/usr/bin/env python3
"""Checks what the compiler cannot: layers, foreign headers, banned calls, sizes, dead files, pages.

usage: tidy.py [ROOT]      prints FILE:LINE: message for each finding; exit 1 if there is any

The order of the folders is in layers.py. No comment in the code suppresses a finding.
"""
import os
import re
import sys

import figures
import imports
import indexes
import layers
import phrases
from tree import tracked

# The CLI and the libraries that were split from it share its bans.
CLI = ["apps/", "cli/", "clients/core/", "lib/base/progress.", "storage/tempdir."]
LEGACY_LIST = "tests/tidy/legacy_files.txt"

# Foreign header -> where it may be included (folder or file prefixes).
FOREIGN = {
    r"raft\.h": ["consensus/", "tests/sim/", "tests/unit/consensus/", "tests/fuzz/consensus/"],
    r"rocksdb/.*": ["storage/kv_rocks", "tests/unit/ledger/tables/tombstones_test.c"],
    r"ev\.h": ["lib/net/"],
    r"nghttp2/.*": ["lib/net/", "tests/unit/net/"],
    r"openssl/.*": ["lib/crypto/", "lib/net/", "tests/unit/net/", "tests/unit/crypto/",
                    "tests/sim/product/seam_rand.c"],
    r"decaf/.*": ["lib/crypto/sign_table.c", "lib/crypto/public_key.c", "apps/ballot/format/group.h"],
    r"protobuf-c/.*": ["proto/"],
    r".*\.pb-c\.h": ["proto/"],
    r"yaml\.h": ["lib/config/", "cli/template/settings_reader.h"],
    r"llhttp\.h": ["gateway/http/http1_parser.c", "lib/net/http_head.c"],
    r"zlib\.h": ["gateway/http/gzip.c"],
    r"histedit\.h": ["cli/common/prompt.c"],
    r"jansson\.h": ["apps/", "cli/", "clients/", "gateway/", "lib/input/json_access.h", "tests/"],
    r"expat\.h": ["apps/formats/table/", "apps/formats/document/pdf_svg.c", "tests/"],
    r"zip\.h": ["apps/formats/table/", "apps/formats/text/xlsx.c", "tests/"],
    r"(cairo.*|pango/.*|qpdf/.*|glib|gio/gio|lcms2)\.h": ["apps/formats/document/pdf_"],
    r"(librsvg|gdk-pixbuf|webp)/.*": ["apps/formats/document/pdf_logo.c"],
    r"qrencode\.h": ["apps/formats/document/"],
    r"cmocka\.h": ["tests/"],
}

CORE = ["lib/base/", "lib/crypto/", "rules/", "storage/", "proto/", "ledger/", "consensus/"]
# Pattern, where it is banned (empty: everywhere in the product), what to use instead.
BANNED = [
    (r"\b(strcpy|strcat|sprintf|gets|strtok)\s*\(", [], "use snprintf, buf_ or arena_ functions"),
    (r"\b(atoi|atol|atoll|atof)\s*\(", [], "use strtoll with a check of the whole text"),
    (r"\balloca\s*\(", [], "use the arena"),
    (r"\b(malloc|calloc|realloc)\s*\(", ["rules/", "ledger/", "server/", *CLI],
     "use mem_new, mem_resize or an arena"),
    (r"\b(float|double)\b", CORE, "no floating point below server/"),
    (r"\b(time|gettimeofday|clock_gettime|rand|random|getrandom|setlocale|localtime|mktime)\s*\(",
     ["rules/", "ledger/", "consensus/", "proto/"], "time and randomness come in from the edge"),
    (r"\blog_(debug|info|warn|error|line)\s*\(", [*CORE, "lib/net/"],
     "only server/ and cli/ log"),
    (r"\bassert\s*\(", [*CORE, "lib/net/", "server/", *CLI], "use require or static_assert"),
]
MARKS = re.compile(r"\b(TODO|FIXME|XXX|HACK)\b")
FUNCTION_LINES_MAX = 70
FILE_LINES_MAX = 700
LINE_CHARS_MAX = 100
ROOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../..")

# Nonstandard wording -> the term to use in docs and help (docs/glossary.md).
WORDING = {
    r"mend(s|ed|ing)?": "fix",
    r"anew": "again",
    r"astray": "forwarded, outcome unknown",
    r"(is|are)\s+level(?!\s+\d)": "has caught up",
    r"counts?\s+no\s+more": "is revoked, has expired or is invalid",
}
GLOSSARY = "docs/glossary.md"


def blanked(text):
    return "\n".join(" " * len(line) for line in text.split("\n"))


def strip_code(text):
    """Comments and literals become blanks of the same length and lines."""
    pattern = r'//[^\n]*|/\*.*?\*/|"(?:\\.|[^"\\\n])*"|\'(?:\\.|[^\'\\\n])*\''
    return re.sub(pattern, lambda m: blanked(m.group(0)), text, flags=re.S)


def line_of(text, at):
    return text.count("\n", 0, at) + 1


def check_includes(name, text, report):
    for m in re.finditer(r'^[ \t]*#[ \t]*include[ \t]*(["<])([^">]+)[">]', text, re.M):
        header, line = m.group(2), line_of(text, m.start())
        for pattern, allowed in FOREIGN.items():
            if re.fullmatch(pattern, header) and not any(name.startswith(a) for a in allowed):
                report(name, line, f"<{header}> may only be included in {', '.join(allowed)}")


def check_banned(name, code, report):
    if not layers.is_product(name) or name.startswith("lib/base/clock.c"):
        return
    for pattern, where, instead in BANNED:
        if where and not any(name.startswith(w) for w in where):
            continue
        for m in re.finditer(pattern, code):
            if name in ("lib/base/log.c", "lib/base/mem.c", "lib/base/log.h"):
                continue  # where the thing itself is made
            report(name, line_of(code, m.start()), f"'{m.group(0).strip()}' is banned: {instead}")


def check_sizes(name, text, code, report):
    lines = text.split("\n")
    if len(lines) - 1 > FILE_LINES_MAX:
        report(name, FILE_LINES_MAX, f"{len(lines) - 1} lines; at most {FILE_LINES_MAX} a file")
    start = None
    for number, line in enumerate(code.split("\n"), 1):
        if line.startswith("{"):
            start = number
        elif line.startswith("}") and start is not None:
            if number - start + 1 > FUNCTION_LINES_MAX + 2:
                report(name, start, f"function of {number - start - 1} lines; at most "
                                    f"{FUNCTION_LINES_MAX}")
            start = None
    for number, line in enumerate(lines, 1):
        if len(line) > LINE_CHARS_MAX:
            report(name, number, f"{len(line)} characters; at most {LINE_CHARS_MAX} a line")


def check_legacy_list(names, root, report):
    """A stale entry would exempt a future file of that name from the linters."""
    if LEGACY_LIST not in names:
        return
    with open(os.path.join(root, LEGACY_LIST), encoding="utf-8") as f:
        for number, line in enumerate(f.read().splitlines(), 1):
            if not line.startswith("#") and line not in names:
                report(LEGACY_LIST, number, f"{line} does not exist: update or remove the entry")


def check_dead(names, root, report):
    builds = ""
    for name in names:
        if os.path.basename(name) == "meson.build":
            with open(os.path.join(root, name), encoding="utf-8") as f:
                builds += f.read()
    built = set(re.findall(r"\b(\w+?)(?:_test|_fuzz)?(?:\.c)?'", builds))
    headers_used = set()
    for name in names:
        if name.endswith((".c", ".h")):
            with open(os.path.join(root, name), encoding="utf-8") as f:
                headers_used.update(re.findall(r'#\s*include\s*"([^"]+)"', f.read()))
    for name in names:
        base = os.path.basename(name)
        if name.endswith(".c"):
            if re.sub(r"(_test|_fuzz)?\.c$", "", base) not in built:
                report(name, 1, "is in no meson.build: a dead file")
        elif name.endswith(".h"):
            if headers_used.isdisjoint([name.removeprefix(layers.LIB), base]):
                report(name, 1, "is included nowhere: a dead file")


def check_phrases(names, root, report):
    for name in names:
        path = os.path.join(root, name)
        if not name.startswith(phrases.EXEMPT) and os.path.isfile(path):
            with open(path, encoding="utf-8", errors="replace") as f:
                phrases.check(name, f.read(), report)


def check_imports(names, root, report):
    texts = {}
    for name in names:
        if name.endswith((".py", "/meson.build")):
            with open(os.path.join(root, name), encoding="utf-8") as f:
                texts[name] = f.read()
    imports.check(texts, report)


def strip_examples(text):
    """Blocks of code in a page become blanks of the same length and lines."""
    return re.sub(r"^```.*?^```|^    [^\n]*", lambda m: blanked(m.group(0)), text,
                  flags=re.S | re.M)


def anchors(text):
    """The names under which the headings of a page can be linked to, as GitHub makes them."""
    heads = re.findall(r"^#+ +(.*?) *$", strip_examples(text), re.M)
    return {re.sub(r"[^\w\- ]", "", head.lower()).replace(" ", "-") for head in heads}


def check_links(name, pages, known, report):
    """Links of a page, and the files and folders of this tree that it names in backticks."""
    text = strip_examples(pages[name])
    for m in re.finditer(r"`[^`\n]*`|\]\(([^)\s]+)\)", text):
        if m.group(1) is None:
            continue  # code
        path, _, anchor = m.group(1).partition("#")
        if re.match(r"[a-z]+:", path):
            continue  # another site's
        target = os.path.normpath(os.path.join(os.path.dirname(name), path)) if path else name
        if target not in known:
            report(name, line_of(text, m.start()), f"the link to {path} leads nowhere")
        elif anchor and anchor not in anchors(pages.get(target, "")):
            report(name, line_of(text, m.start()), f"{target} has no heading #{anchor}")
    for m in re.finditer(r"`([a-z]+/[\w./-]+)[^`]*`", text):
        path = m.group(1).rstrip("/")
        is_pattern = re.search(r"[A-Z]{2}|\.\.", path) or text[m.end(1)] in "*{<"
        if path.split("/")[0] in known and path not in known and not is_pattern:
            report(name, line_of(text, m.start()), f"there is no {path}")


def check_wording(name, page, report):
    """Checks prose; quote frozen text as code. The generated docs/reference/ covers the help."""
    if name == GLOSSARY:
        return
    text = re.sub(r"^ *```.*?^ *```|(?<=\n\n)(?:    [^\n]*\n)+|`(?:[^`\n]|\n(?!\n))*`",
                  lambda m: re.sub(r"[^\n]", "#", m.group(0)), page, flags=re.S | re.M)
    for pattern, instead in WORDING.items():
        for m in re.finditer(rf"\b(?:{pattern})\b", text, re.I):
            report(name, line_of(text, m.start()),
                   f"'{' '.join(m.group(0).split())}' is not a standard term: write '{instead}'")


def check_pages(names, root, report):
    pages = {}
    known = set(names)
    for name in names:
        while name := os.path.dirname(name):
            known.add(name)
    for name in (n for n in names if n.endswith(".md")):
        with open(os.path.join(root, name), encoding="utf-8") as f:
            pages[name] = f.read()
    for name in pages:
        check_links(name, pages, known, report)
        check_wording(name, pages[name], report)
    figures.check(pages, report)
    indexes.check({name: strip_examples(text) for name, text in pages.items()}, report)


def main():
    root = sys.argv[1] if len(sys.argv) > 1 else ROOT
    findings = []

    def report(name, line, text):
        findings.append(f"{name}:{line}: {text}")

    names = tracked(root)
    texts, codes = {}, {}
    for name in names:
        if not name.endswith((".c", ".h", ".py", ".sh", ".proto", ".js", ".rules")):
            continue
        with open(os.path.join(root, name), encoding="utf-8") as f:
            text = f.read()
        if not name.startswith("tests/tidy/"):
            for m in MARKS.finditer(text):
                report(name, line_of(text, m.start()), f"{m.group(0)}: finish it or remove it")
        if name.endswith((".c", ".h")):
            code = strip_code(text)
            texts[name], codes[name] = text, code
            check_includes(name, text, report)
            check_banned(name, code, report)
            check_sizes(name, text, code, report)
    check_dead(names, root, report)
    check_phrases(names, root, report)
    check_imports(names, root, report)
    layers.check(texts, codes, report)
    check_legacy_list(names, root, report)
    check_pages(names, root, report)
    for finding in findings:
        print(finding)
    print(f"tidy: {len(names)} files, {len(findings)} findings")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main())
