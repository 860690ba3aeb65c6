#!/usr/bin/env python3
"""Shows that tidy.py fails when a rule is broken: each case plants one fault in a small tree."""
import os
import subprocess
import sys
import tempfile

TIDY = os.path.join(os.path.dirname(os.path.abspath(__file__)), "tidy.py")
PARTS = '#include "server/parts.h"\n'
BOUNDARY = "only cli/applications/ and cli/command_table.c use apps/"
CLEAN = {
    "lib/base/x.h": "int x_get(void);\n",
    "lib/base/x.c": '#include "base/x.h"\n\nint x_get(void)\n{\n    return 1;\n}\n',
    "lib/base/meson.build": "files('x.c')\n",
    "ledger/y.c": '#include "base/x.h"\n',
    "ledger/meson.build": "files('y.c')\n",
    "server/heads/h.h": "bool heads_seen(struct node *n);\n",
    "server/heads/h.c": '#include "server/heads/h.h"\nbool heads_seen(struct node *n)\n{\n}\n',
    "server/node.c": PARTS + "void node_run(void)\n{\n    heads_seen(node_run);\n}\n",
    "cli/commands/w.c": "const struct command WATCH = {0};\nstatic int x_get(void)\n{\n}\n",
    "cli/common/s.c": "int s(void)\n{\n    return WATCH; /* an enumerator */\n}\n",
    "cli/applications/d.c": '#include "apps/tax/t.h"\nint d(void)\n{\n    return tax_due();\n}\n',
    "cli/meson.build": "files('commands/w.c', 'common/s.c', 'applications/d.c')\n",
    "apps/tax/t.h": "int tax_due(void);\n",
    "apps/tax/t.c": '#include "apps/tax/t.h"\nint tax_due(void)\n{\n}\n',
    "apps/tax/meson.build": "files('t.c')\n",
    "tests/tidy/legacy_files.txt": "# A comment\nlib/base/x.c\n",
    "server/parts.h": '#include "server/heads/h.h"\nvoid node_run(void);\n',
    "server/members/m.c": PARTS + "int m(void)\n{\n    return a->heads_seen;\n}\n",
    "server/meson.build": "files('heads/h.c', 'members/m.c', 'node.c', 'z.c')\n",
    "docs/A.md": "# A page\n\n[b](B.md#a-b-c), `ledger/y.c`, `ledger/*.c`, `data/log`, `[x](y)`\n",
    "docs/B.md": "## A `b`, c\n\n[a](A.md), [here](#a-b-c), [far](https://example.org/x)\n",
    "tests/node/meson.build": "files('a.py', 'b.py')\n",
    "tests/node/a.py": "import harness\nimport part_of_a\n",
    "tests/node/part_of_a.py": "",
    "tests/node/b.py": "import harness\n",
    "tests/lib/harness.py": "import os\n",
    "docs/README.md": "[a](A.md#a-page), [b](B.md), [more](applications.md)\n",
    "docs/applications.md": "[w](W.md), [g](glossary.md)\n",
    "docs/glossary.md": "mend: fix\n",
    "docs/W.md": "Amend `mend\nit`. This is level 2.\n\n  ```\n\n  anew\n  ```\n\n    astray\n",
    "server/z.c": 'int z = strcmp(a, "b") == 0 ? f("no such row") : 0;\n',
    "clients/typescript/test/a.ts": 'message.includes("has no field");\n',
}
FAULTS = {
    "upward include": ("lib/base/x.c", '#include "ledger/z.h"\n#include "base/x.h"\n', "only point down"),
    "sideways include": ("ledger/y.c", '#include "base/x.h"\n#include "consensus/c.h"\n',
                         "only point down"),
    "upward call": ("server/members/m.c", PARTS + "void m(void)\n{\n    heads_seen(0);\n}\n",
                    "m.c:4: may not use heads_seen of server/heads/h.c"),
    "upward function pointer": ("server/members/m.c", PARTS + "struct t T = {heads_seen};\n",
                                "may not use heads_seen"),
    "upward variable": ("cli/common/s.c", "extern const struct command WATCH;\nvoid *p = &WATCH;\n",
                        "may not use WATCH"),
    "call into node.c": ("server/members/m.c", PARTS + "void m(void)\n{\n    node_run();\n}\n",
                         "may not use node_run"),
    **{f"{low} includes {high}": (f"{low}/m.c", f'#include "{high}/h.h"\n',
                                  f"may not include {high}/h.h")
       for low, high in [("server/members", "server/heads"), ("server/access", "server/service"),
                         ("rules/model", "rules/syntax"), ("ledger/state", "ledger/apply"),
                         ("cli/common", "cli/commands"), ("gateway/http", "gateway"),
                         ("clients/core", "cli/common"), ("clients/c", "cli/common"),
                         ("apps/tax", "apps/care"), ("apps/care", "apps/tax"),
                         ("apps/common/dues", "apps/energy"), ("cli/governance", "apps/common"),
                         ("apps/formats/list", "apps/energy"), ("gateway", "apps/ballot"),
                         ("apps/energy", "cli/commands"), ("cli", "gateway"),
                         ("cli/backup", "cli/common"), ("lib/base", "tests/unit")]},
    **{f"{user} uses {used}": (f"{user}/m.c", f'#include "{used}/h.h"\n', BOUNDARY)
       for user, used in [("gateway", "apps/formats/bank"), ("cli/common", "apps/formats/table"),
                          ("clients/core", "apps/formats/text"), ("cli/genesis", "apps/common"),
                          ("server", "apps/formats/table"), ("cli", "apps/energy"),
                          ("cli/commands", "apps/care"), ("cli/doctor", "apps/common")]},
    "call across the boundary": ("cli/genesis/m.c",
                                 "int tax_due(void);\nint m(void)\n{\n    return tax_due();\n}\n",
                                 f"may not use tax_due of apps/tax/t.c: {BOUNDARY}"),
    "upward include within lib": ("lib/base/x.c", '#include "base/x.h"\n#include "net/n.h"\n',
                                  "may not include net/n.h"),
    **{f"wording in {code}": (name, code + "\n", f"{name}:1: decides by the wording")
       for name, code in [("ledger/y.c", 'strstr(why->text, "no such row")'),
                          ("ledger/y.c", 'bytes_equal(text_of(a, b), bytes_text("not yet"))'),
                          ("deploy/a.py", 'b"listening on" not in log'),
                          ("clients/python/a.py", 're.search(r"timed out", message)'),
                          ("pages/src/a.tsx", 'message.includes("no such row")'),
                          ("pages/src/a.ts", "/^no such row/.test(message)")]},
    "wording in a script": ("deploy/a", '#!/usr/bin/env python3\nwhy == "not yet"\n', "wording"),
    "test imports a test": ("tests/node/b.py", "import os\nfrom a import x\n",
                            "b.py:2: imports the test tests/node/a.py"),
    "test of another folder": ("tests/apps/c.py", "def f():\n    import a\n", "imports the test"),
    "helper imports a test": ("tests/lib/harness.py", "import b as c\n", "imports the test"),
    "unknown folder": ("ledger/more/y.c", "", "is in an unknown folder"),
    "symbol defined twice": ("ledger/y.c", "long x_get(int a)\n{\n}\n",
                             "x_get is also defined in ledger/y.c"),
    "stale legacy entry": ("tests/tidy/legacy_files.txt", "lib/base/gone.c\n", "gone.c does not exist"),
    "malloc in the client core": ("clients/core/m.c", "void *p = malloc(1);\n", "use mem_new"),
    "assert in backup": ("cli/backup/m.c", "void f(void)\n{\n    assert(1);\n}\n", "use require"),
    "foreign header": ("ledger/y.c", '#include "base/x.h"\n#include <rocksdb/c.h>\n',
                       "may only be included"),
    "float": ("ledger/y.c", '#include "base/x.h"\nstatic double v;\n', "no floating point"),
    "clock": ("ledger/y.c", '#include "base/x.h"\nlong f(void)\n{\n    return time(0);\n}\n',
              "from the edge"),
    "unbounded copy": ("lib/base/x.c", '#include "base/x.h"\nvoid f(void)\n{\n    strcpy(a, b);\n}\n',
                       "is banned"),
    "long function": ("ledger/y.c", '#include "base/x.h"\nint f(void)\n{\n' + "    g();\n" * 71 + "}\n",
                      "function of 71 lines"),
    "long file": ("ledger/y.c", '#include "base/x.h"\n' + "int a;\n" * 701, "at most 700 a file"),
    "dead file": ("ledger/dead.c", "int a;\n", "a dead file"),
    "dead link": ("docs/B.md", "## A b c\n[a](C.md)\n", "leads nowhere"),
    "dead anchor": ("docs/B.md", "## A b d\n", "has no heading #a-b-c"),
    "dead name": ("docs/B.md", "## A b c\n`ledger/gone.c`\n", "there is no ledger/gone.c"),
    "page in no index": ("docs/C.md", "", "C.md:1: is in no index"),
    "page that only a page links to": ("docs/README.md", "[a](A.md)\n", "B.md:1: is in no index"),
    "index in no index": ("docs/README.md", "[a](A.md), [b](B.md)\n", "W.md:1: is in no index"),
    "long front page": ("docs/README.md", "[a](A.md)\n" * 71, "has 71 links"),
    "mend": ("docs/W.md", "`a`\nMend it, `b`\n", "W.md:2: 'Mend' is not a standard term"),
    "anew": ("lib/base/README.md", "```\na\n```\nStart anew.\n", "README.md:4: 'anew'"),
    "astray": ("docs/W.md", "- a\n  - It went\n    astray.\n", "'astray'"),
    "is level, in help": ("docs/reference/cli.md", "| `a` | once it is level |\n", "'is level'"),
    "counts no more": ("docs/W.md", "It counts\nno more.\n", "'counts no more'"),
    "mark": ("ledger/y.c", '#include "base/x.h"\n/* TO' + 'DO later */\n', "finish it"),
}


def tidy(files):
    with tempfile.TemporaryDirectory() as root:
        for name, text in files.items():
            path = os.path.join(root, name)
            os.makedirs(os.path.dirname(path), exist_ok=True)
            with open(path, "w", encoding="utf-8") as f:
                f.write(text)
        return subprocess.run([sys.executable, TIDY, root], capture_output=True, text=True)


def main():
    bad = 0
    clean = tidy(CLEAN)
    if clean.returncode != 0:
        print("a clean tree is refused:\n" + clean.stdout)
        bad += 1
    for fault, (name, text, expected) in FAULTS.items():
        run = tidy({**CLEAN, name: text})
        if run.returncode != 1 or expected not in run.stdout:
            print(f"{fault}: not found; tidy said:\n{run.stdout}")
            bad += 1
    print(f"selftest: {len(FAULTS) + 1 - bad} of {len(FAULTS) + 1} cases")
    return 1 if bad else 0


if __name__ == "__main__":
    sys.exit(main())
