"""Reads the tables in the C sources: alarms, metrics, refusal reasons and limits."""
import ast
import operator
import re
from collections.abc import Callable
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
ALARMS = "server/monitor/alarm_list.h"
METRICS = "server/monitor/metrics.c"
GATEWAY_METRICS = "gateway/metrics.c"
REASONS = "proto/reason.h"
REASON_TEXTS = "proto/concordat/v1/ledger.proto"
LIMITS = "lib/base/limits.h"

STRING = r'"([^"\\]*)"'
OPERATORS: dict[type, Callable[[int, int], int]] = {
    ast.Add: operator.add, ast.Mult: operator.mul, ast.Div: operator.floordiv,
    ast.LShift: operator.lshift}


def source(path: str) -> str:
    """A C file without comments, with continued lines and adjacent string literals joined."""
    text = (ROOT / path).read_text(encoding="utf-8").replace("\\\n", " ")
    return re.sub(r'"\s+"', "", re.sub(r"/\*.*?\*/", "", text, flags=re.S))


def macro_rows(path: str, macro: str, *cells: str) -> list[tuple[str, ...]]:
    """The rows of an X macro. Each cell is a pattern; a row that does not match is an error."""
    body = source(path).partition(f"#define {macro}(X)")[2].partition("\n")[0]
    rows = re.findall(r"\bX\(" + r",\s*".join(cells) + r"\)", body)
    if not rows or len(rows) != len(re.findall(r"\bX\(", body)):
        raise SystemExit(f"{path}: a row of {macro} does not match X({', '.join(cells)})")
    return rows


def alarms() -> list[tuple[str, ...]]:
    """Name, meaning and remedy."""
    return macro_rows(ALARMS, "ALARMS", r"\w+", STRING, r"\w+", STRING, STRING)


def expiry_steps() -> list[tuple[int, str]]:
    """Days left and severity of each threshold of an expiry alarm."""
    return [(int(days), severity.lower())
            for days, severity in macro_rows(ALARMS, "EXPIRY_STEPS", r"(\d+)", r"(\w+)")]


def metrics(path: str = METRICS) -> list[tuple[str, str, str]]:
    """Name, type and help text, sorted by name."""
    text = source(path)
    name = r'"((?:concordat|process)_\w+)"'
    found = {metric: (kind, meaning) for kind, metric, meaning in
             re.findall(rf"\b(gauge|counter)\(v,\s*{name},\s*{STRING}", text)}
    for match in re.finditer(rf'(?:{name}|(\w+)),\s*"(gauge|counter|histogram)",\s*{STRING}', text):
        metric = match[1] or re.findall(rf"{match[2]}\[\] = {name}", text[:match.start()])[-1]
        found[metric] = (match[3], match[4])
    if missing := set(re.findall(name, text)) - set(found):
        raise SystemExit(f"{path}: no type and help text found for {sorted(missing)}")
    return [(metric, *found[metric]) for metric in sorted(found)]


def reasons() -> list[tuple[str, int, str, str]]:
    """Name, gRPC status, retry hint and meaning. The API definition holds the meanings."""
    proto = (ROOT / REASON_TEXTS).read_text(encoding="utf-8")
    found = []
    for name, status, retry in macro_rows(REASONS, "REASONS", r"(\w+)", r"\d+", r"(\d+)", r"(\w+)"):
        if name == "NONE":
            continue
        line = re.search(rf"^//   {name} +(.*?) +{retry.lower()}$", proto, re.M)
        if line is None:
            raise SystemExit(f"{REASON_TEXTS}: add the line '{name}  MEANING  {retry.lower()}'")
        found.append((name, int(status), retry.lower(), line[1]))
    return found


def limit(name: str) -> int:
    """The value of a constant of lib/base/limits.h."""
    def value(node: ast.expr) -> int:
        if isinstance(node, ast.BinOp):
            return OPERATORS[type(node.op)](value(node.left), value(node.right))
        return limit(node.id) if isinstance(node, ast.Name) else int(ast.literal_eval(node))

    match = re.search(rf"(?:\b{name} = |#define {name} )([^,\n]+)",
                      source(LIMITS) + source("ledger/state/capacity.h"))
    if match is None:
        raise SystemExit(f"{LIMITS} does not define {name}")
    return value(ast.parse(re.sub(r"U?INT64_C", "", match[1]), mode="eval").body)
