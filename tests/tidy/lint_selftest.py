#!/usr/bin/env python3
"""Shows that lint.py fails on each kind of fault in a new file, and leaves older files alone."""
import os
import shutil
import subprocess
import sys
import tempfile

HERE = os.path.dirname(os.path.abspath(__file__))
LINT = os.path.join(HERE, "lint.py")
UNFORMATTED = "int  f( void ){ return 1; }\n"
UNTYPED = "def double(x):\n    return 2 * x\n"
OLD = {"old.c": UNFORMATTED, "bench/old.py": "import os\n" + UNTYPED, "old.sh": "cd $1\n",
       "leak.h": '#include <stdlib.h>\nstatic inline void leak(void) { char *p = malloc(1); }\n'}
CLEAN = {
    "x.h": "int x_get(void);\n",
    "x.c": '#include "x.h"\n\n#include "leak.h"\n\nint x_get(void)\n{\n    return 1;\n}\n',
    "bench/new.py": "import old\n\n\ndef four() -> int:\n    return int(old.double(2))\n",
    "tests/new.py": UNTYPED,
    "new.sh": '#!/bin/sh\ncd "$1" || exit 1\n',
    "new.js": "const a = 1;\n",
    "notes": "no program\n",
}
FAULTS = {
    "format of C": ("y.c", UNFORMATTED, "y.c:1: ", "clang-format-19 -i y.c"),
    "format of a header": ("y.h", UNFORMATTED, "y.h:1: ", "clang-format-19 -i y.h"),
    "leak": ("y.c", "#include <stdlib.h>\n\nvoid f(void)\n{\n    char *p = malloc(1);\n"
             "    p[0] = 1;\n}\n", "y.c:7: ", "[memleak]"),
    "stray semicolon": ("y.c", "int f(int a)\n{\n    if (a > 0);\n    {\n        a = 1;\n    }\n"
                        "    return a;\n}\n", "y.c:3: ", "[bugprone-suspicious-semicolon"),
    "unused import": ("tests/y.py", "import os\n", "tests/y.py:1: ", "F401"),
    "long line": ("tests/y.py", f"A = '{'a' * 95}'\n", "tests/y.py:1: ", "E501"),
    "no types": ("bench/y.py", UNTYPED, "bench/y.py:1: ", "[no-untyped-def]"),
    "wrong type in a program without suffix": (
        "deploy/y", "#!/usr/bin/env python3\nA: int = 'a'\n", "deploy/y:2: ", "[assignment]"),
    "unquoted word": ("y.sh", '#!/bin/sh\nrm $1\n', "y.sh:2: ", "[SC2086]"),
    "syntax of a shell script": ("deploy/y", "#!/bin/bash\nif true; then\n", "deploy/y:3: ",
                                 "syntax error: unexpected end of file"),
    "syntax of JavaScript": ("y.js", "const a = 1;\nconst a = 2;\n", "y.js:2: ", "SyntaxError"),
}


def write(root, files):
    for name, text in files.items():
        path = os.path.join(root, name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8") as f:
            f.write(text)


def git(root, *arguments):
    subprocess.run(["git", "-C", root, "-c", "user.name=lint", "-c", "user.email=lint@localhost",
                    "-c", "commit.gpgsign=false", *arguments], check=True, capture_output=True)


def lint(root, since="HEAD", path=os.environ["PATH"], options=("--thorough",)):
    environment = dict(os.environ, PATH=path, XDG_CACHE_HOME=os.path.join(root, ".git", "cache"))
    return subprocess.run([sys.executable, LINT, "--since", since, *options, root],
                          capture_output=True, text=True, env=environment)


def check_cache(root, fail):
    """A clean file is skipped until it or a header changes. A finding is reported every time."""
    faulty = "int f(int a)\n{\n    if (a > 0)\n        ;\n    {\n        a = 1;\n    }\n"
    faulty += "    return a;\n}\n"
    files = {"outer.h": '#include "inner.h"\n', "inner.h": "#define FAULTY 0\n",
             "y.c": f'#include "outer.h"\n#if FAULTY\n{faulty}#endif\n'}
    scripts = {"y.js": "const a = 1;\n", "bench/y.py": "A = 1\n"}
    steps = [("a new file", files, 0, "1 of 1 C files"),
             ("an unchanged file", {}, 0, "0 of 1 C files"),
             ("a changed header", {"inner.h": "#define FAULTY 1\n"}, 1, "suspicious-semicolon"),
             ("the same finding", {}, 1, "suspicious-semicolon"),
             ("clean scripts", {"inner.h": files["inner.h"], **scripts}, 0, "0 findings"),
             ("a changed script", {"y.js": "const a;\n"}, 1, "SyntaxError"),
             ("a changed program", {"bench/y.py": UNTYPED}, 1, "[no-untyped-def]")]
    for name, changes, code, words in steps:
        write(root, changes)
        run = lint(root, options=())
        if run.returncode != code or words not in run.stdout:
            fail(f"the cache and {name}", run)
    for name in files | scripts:
        os.remove(os.path.join(root, name))
    return len(steps)


def check_faults(root, fail):
    for fault, (name, text, place, words) in FAULTS.items():
        write(root, {name: text})
        run = lint(root)
        if run.returncode != 1 or not any(line.startswith(place) and words in line
                                          for line in run.stdout.split("\n")):
            fail(fault, run)
        os.remove(os.path.join(root, name))


def check_legacy(root, fail):
    """A listed file is skipped, however little it resembles the one that it was."""
    write(root, {"moved.py": "import os\n", "tests/tidy/legacy_files.txt": "moved.py\n"})
    run = lint(root)
    if run.returncode != 0:
        fail("a legacy file", run)


def check_skips(root, fail):
    """Without the history, without a tool that is needed, without git's folder."""
    write(root, {"x.c": CLEAN["x.c"]})
    tools = os.path.join(root, ".git", "tools")
    os.mkdir(tools)
    os.symlink(shutil.which("git"), os.path.join(tools, "git"))
    runs = {"unknown commit": lint(root, since="0" * 40), "no clang-format": lint(root, path=tools)}
    shutil.rmtree(os.path.join(root, ".git"))
    runs["no history"] = lint(root)
    for name, run in runs.items():
        if run.returncode != 77 or not run.stdout.startswith("SKIP: "):
            fail(name, run)
    return len(runs)


def main():
    failures = []

    def fail(name, run):
        failures.append(name)
        print(f"{name}: exit {run.returncode}; lint said:\n{run.stdout}{run.stderr}")

    with tempfile.TemporaryDirectory() as root:
        shutil.copy(os.path.join(HERE, "../../.clang-format"), root)
        write(root, OLD)
        try:
            git(root, "init", "-q")
        except FileNotFoundError:
            print("SKIP: git is not installed")
            return 77
        git(root, "add", ".")
        git(root, "commit", "-q", "-m", "old")
        write(root, CLEAN)
        clean = lint(root)
        if clean.returncode == 77:
            print(clean.stdout, end="")
            return 77
        if clean.returncode != 0 or "lint: 6 new files, 0 findings" not in clean.stdout:
            fail("clean new files", clean)
        for name in CLEAN:
            os.remove(os.path.join(root, name))
        check_faults(root, fail)
        check_legacy(root, fail)
        count = 2 + len(FAULTS) + check_cache(root, fail) + check_skips(root, fail)
    print(f"lint_selftest: {count - len(failures)} of {count} cases")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
