#!/usr/bin/env python3
"""Writes C functions that stand in for RocksDB's, and load the library when the first is called.

usage: lazy_rocksdb.py OUTPUT.c NODE SOURCE... -- COMPILER...

Loading RocksDB takes longer than most commands run, and few of them open a store. A program that
is linked with OUTPUT.c does not link the library. It loads the one that the program NODE links, and
has a function for each that a SOURCE names.
"""
import os
import re
import subprocess
import sys
from pathlib import Path

LOADER = """\
#include <dlfcn.h>
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

#include <rocksdb/c.h>

static pthread_once_t once = PTHREAD_ONCE_INIT;
%(pointers)s

/* Ends as the dynamic linker does when a library is missing. */
static void *found(void *address)
{
    if (address == NULL) {
        fprintf(stderr, "error: cannot load RocksDB: %%s; reinstall concordat\\n", dlerror());
        _exit(127);
    }
    return address;
}

static void load(void)
{
    void *library = found(dlopen("%(library)s", RTLD_LAZY | RTLD_LOCAL));
%(lookups)s
}
"""
FUNCTION = """
__attribute__((visibility("hidden"))) %(result)s %(name)s(%(parameters)s)
{
    pthread_once(&once, load);
    %(keyword)sreal_%(name)s(%(arguments)s);
}
"""
DECLARATION = re.compile(r"(?<=[;}]) (?:extern )?([\w *]+?) ?\b(rocksdb_\w+) ?\(([^;]*)\);")
TYPE_WORD = re.compile(r"void|bool|_Bool|char|short|int|long|unsigned|float|double|const|\w+_t")


def linked_library(program: str) -> str:
    needed = subprocess.check_output(["readelf", "--dynamic", program], text=True,
                                     env=dict(os.environ, LC_ALL="C"))
    names: list[str] = re.findall(r"\[(librocksdb[^]]*)\]", needed)
    if not names:
        sys.exit(f"{program} does not link RocksDB as a shared library")
    return names[0]


def named(parameter: str, name: str) -> str:
    """The header names only some parameters."""
    if "(" in parameter:
        return re.sub(r"\(\s*\*\s*\w*\s*\)", f"(*{name})", parameter, count=1)
    type_, array = re.subn(r"\[\s*\]$", "", parameter)
    last = re.search(r"\w+$", type_)
    if last and not TYPE_WORD.fullmatch(last[0]):
        type_ = type_[:last.start()]
    return f"{type_.strip()} {name}{'[]' * array}"


def function(result: str, name: str, declared: str) -> str:
    parameters = [part.strip() for part in re.split(r",(?![^(]*\))", declared)
                  if part.strip() not in ("", "void")]
    arguments = [f"a{index}" for index in range(len(parameters))]
    return FUNCTION % {
        "result": result, "name": name, "keyword": "" if result == "void" else "return ",
        "parameters": ", ".join(map(named, parameters, arguments)) or "void",
        "arguments": ", ".join(arguments)}


def main() -> None:
    split = sys.argv.index("--")
    output, node, *sources = sys.argv[1:split]
    header = subprocess.check_output([*sys.argv[split + 1:], "-E", "-P", "-xc", "-"], text=True,
                                     input="#include <rocksdb/c.h>\n")
    used = {name for path in sources
            for name in re.findall(r"\brocksdb_\w+", Path(path).read_text("utf-8"))}
    declarations = [found for found in DECLARATION.findall(" ".join(header.split()))
                    if found[1] in used]
    names = [name for _, name, _ in declarations]
    Path(output).write_text(LOADER % {
        "library": linked_library(node),
        "pointers": "\n".join(f"static typeof({name}) *real_{name};" for name in names),
        "lookups": "\n".join(f'    *(void **)&real_{name} = found(dlsym(library, "{name}"));'
                             for name in names),
    } + "".join(function(*declaration) for declaration in declarations), "utf-8")


if __name__ == "__main__":
    main()
