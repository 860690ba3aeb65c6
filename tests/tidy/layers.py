"""Checks the dependency order of the source folders, and that external symbols are unique.

Both includes and symbol references count, because a header such as ledger/ledger.h declares
functions of several folders. The check reads formatted source and needs no build.
"""
import os
import re
from collections.abc import Callable, Iterator

Report = Callable[[str, int, str], None]

# Those with C code. They share a row, so none may use another.
APPLICATIONS = ["apps/ballot", "apps/care", "apps/energy", "apps/tax"]

# Lowest first. A component may use those of earlier rows, but not its neighbours.
LAYERS = [
    ["lib/base"],
    ["lib/crypto", "lib/input", "rules", "storage"],
    ["proto", "lib/net", "lib/config", "cli/template", "apps/formats/table", "apps/formats/text"],
    ["ledger", "consensus", "verify", "apps/formats/bank", "apps/formats/list"],
    ["server", "cli/audit", "clients/core", "apps/formats/document"],
    ["cli/backup", "clients/c"],
    ["cli/common", "gateway"],
    ["cli/governance"],
    ["apps/common"],
    APPLICATIONS,
    ["cli"],
]

# The ledger does not depend on its applications, whatever their row. Only these places join them.
APPS = "apps/"
USERS_OF_APPS = ("cli/applications/", "cli/command_table.c")

# Lowest first; "." is the component's own folder. A folder may use those before it.
SUBFOLDERS = {
    "rules": [".", "model", "syntax", "eval", "typecheck", "access", "explain", "host", "tools",
              "modules"],
    "ledger": [".", "tables", "state", "query", "trust", "governance", "apply"],
    "server": ["members", "checkpoint", "heads", "access", "service", "request"],
    "apps/common": [".", "people", "retention", "archive", "directory", "lists",
                    "bank/tables", "bank/orders", "bank/statements", "bank/export", "dues",
                    "letters", "schedule", "reading", "yearly"],
    "apps/ballot": ["format", "election", "."],
    "apps/care": [".", "caseload", "apply", "corrections", "hours", "report"],
    "apps/energy": ["meter", "prices", "bill", "invoice", "import", "keys", "billing", "books",
                    "."],
    "cli": ["genesis", "recovery", "authoring", "doctor", "commands", "commands/setup",
            "commands/cluster", "commands/governance", "commands/contracts", "commands/records",
            "commands/parties", "applications", "."],
    "gateway": ["json", "http", "jobs", "."],
}

# The server's root composes the node: it may use, and be used by, every subfolder.
SERVER_ROOT = {"server", "server/monitor", "server/config", "server/clock"}
# Only the program may call into this file, which depends on the whole server.
SERVER_NODE, SERVER_MAIN = "server/node.c", "server/main.c"
NOT_PRODUCT = ("tests/", "bench/")
LIB = "lib/"  # the second include root

LAYER = {component: rank for rank, row in enumerate(LAYERS) for component in row}
# Folder -> its component and its rank there.
FOLDERS = {os.path.normpath(f"{component}/{folder}"): (component, rank)
           for component in LAYER
           for rank, folder in enumerate(SUBFOLDERS.get(component, ["."]))}
FOLDERS.update({folder: ("server", 0) for folder in SERVER_ROOT})

INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*"([^"]+)"', re.M)
ATTRIBUTE = re.compile(r"__attribute__\(\(.*?\)\)+ ?")
# A function with its body, or a variable; the return type may have a line of its own.
DEFINITION = re.compile(
    r"^(?!typedef|extern|(?:struct|union) \w+;)(?P<type>[A-Za-z_][\w *]*[ *\n])(?P<name>\w+)"
    r"(?:\([^;{}]*\)\n\{|(?:\[[^\n=]*\])*(?: =|;))", re.M)
NOT_EXTERNAL = {"static", "typedef", "ALWAYS"}  # ALWAYS expands to static inline
PROTOTYPE = re.compile(r"^(?!typedef|static)\b[\w *]*?(\w+)\([^;{}]*;", re.M)
# Function bodies, initializers and macros, as opposed to declarations.
BODY = re.compile(r"^\{.*?^\}|=[^;]*;|^#define(?:\\\n|[^\n])*", re.M | re.S)
REFERENCE = re.compile(r"(?<![\w.])(?<!->)(?<!struct )(?<!enum )[A-Za-z_]\w*")


def is_product(name: str) -> bool:
    return not name.startswith(NOT_PRODUCT)


def path_of(header: str) -> str:
    """The file that an #include line names."""
    return LIB + header if LIB + os.path.dirname(header) in FOLDERS else header


def points_down(user: str, used: str) -> bool:
    """Whether the used file is in a lower layer. Unknown folders are reported separately."""
    source, target = os.path.dirname(user), os.path.dirname(used)
    if source not in FOLDERS or target not in FOLDERS:
        return is_product(used)
    if used == SERVER_NODE:
        return user in (SERVER_MAIN, SERVER_NODE)
    (component, rank), (other, other_rank) = FOLDERS[source], FOLDERS[target]
    if component != other:
        return LAYER[other] < LAYER[component] and other != "gateway"  # a program of its own
    return other_rank <= rank or source in SERVER_ROOT or target in SERVER_ROOT


def objection(user: str, used: str) -> str | None:
    """The rule that forbids this dependency, if any."""
    if used.startswith(APPS) and not user.startswith((APPS, *USERS_OF_APPS)):
        return f"only {' and '.join(USERS_OF_APPS)} use {APPS}"
    return None if points_down(user, used) else "dependencies only point down"


def line_of(text: str, at: int) -> int:
    return text.count("\n", 0, at) + 1


def definitions(code: str) -> Iterator[tuple[str, bool, int]]:
    """Name, external linkage and line of each function and variable at file scope."""
    code = ATTRIBUTE.sub("", code)
    for m in DEFINITION.finditer(code):
        yield m["name"], NOT_EXTERNAL.isdisjoint(m["type"].split()), line_of(code, m.start())


def find_owners(codes: dict[str, str], report: Report) -> dict[str, str]:
    """Maps each external symbol to the file that defines it."""
    owners: dict[str, str] = {}
    for name, code in codes.items():
        for symbol, external, line in definitions(code):
            if external and symbol != "main" and owners.setdefault(symbol, name) != name:
                report(name, line, f"{symbol} is also defined in {owners[symbol]}: rename one")
    return owners


def declarations(code: str) -> set[str]:
    """The functions and extern variables that a file declares."""
    names = set(PROTOTYPE.findall(ATTRIBUTE.sub("", code)))
    for extern in re.findall(r"^extern [^;]*;", code, re.M):
        names.update(REFERENCE.findall(extern))
    return names


def included(name: str, includes: dict[str, list[str]]) -> set[str]:
    """The file and all headers that it includes, directly or not."""
    found: set[str] = set()
    pending = [name]
    while pending:
        if (file := pending.pop()) in includes and file not in found:
            found.add(file)
            pending += includes[file]
    return found


def references(code: str, symbols: set[str]) -> Iterator[tuple[str, int]]:
    """Name and line of the first use of each of these symbols."""
    unseen = set(symbols)
    for body in BODY.finditer(code):
        for m in REFERENCE.finditer(code, body.start(), body.end()):
            if m[0] in unseen:
                unseen.remove(m[0])
                yield m[0], line_of(code, m.start())


def check(texts: dict[str, str], codes: dict[str, str], report: Report) -> None:
    """Takes the C files by name: as written, and with comments and literals blanked."""
    codes = {name: code for name, code in codes.items() if is_product(name)}
    owners = find_owners(codes, report)
    includes = {name: [*map(path_of, INCLUDE.findall(texts[name]))] for name in codes}
    declared = {name: declarations(code) & owners.keys() for name, code in codes.items()}
    for name, code in codes.items():
        if os.path.dirname(name) not in FOLDERS:
            report(name, 1, "is in an unknown folder: add it to tests/tidy/layers.py")
        for m in INCLUDE.finditer(texts[name]):
            if rule := objection(name, path_of(m[1])):
                report(name, line_of(texts[name], m.start()), f"may not include {m[1]}: {rule}")
        # Without a visible declaration, the same name is a local variable or an enumerator.
        visible = {symbol for file in included(name, includes) for symbol in declared[file]}
        for symbol, line in references(code, visible):
            if rule := objection(name, owners[symbol]):
                report(name, line, f"may not use {symbol} of {owners[symbol]}: {rule}")
