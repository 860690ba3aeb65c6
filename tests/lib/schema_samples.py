"""Sample arguments for any type of a contract's schema."""
import glob
import os
import subprocess
from typing import Any

import harness

EVERY = os.path.join(os.path.dirname(os.path.abspath(__file__)), "schema.rules")
DELIVERED = sorted(glob.glob(os.path.join(harness.ROOT, "contracts", "*.rules")))
Json = dict[str, Any]


def command(bench: harness.Bench, *words: str, code: int = 0, given: str = "") -> str:
    """Without a profile."""
    done = subprocess.run([bench.cli, *words], capture_output=True, text=True, input=given,
                          env={**os.environ, "CONCORDAT_PROFILE": os.devnull}, timeout=120)
    assert done.returncode == code, f"{words}: exit {done.returncode}\n{done.stderr}"
    return done.stdout if code == 0 else done.stderr


def named(items: list[Json], name: str) -> Json:
    return next(item for item in items if item["name"] == name)


def sample(schema: Json, kind: Json) -> Any:
    if kind["kind"] == "amount":
        return "0 " + kind["measure"]
    if kind["kind"] == "record":
        return samples(schema, named(schema["records"], kind["record"])["fields"])
    return {"bool": True, "int": 1, "string": kind.get("words", [""])[0], "bytes": "", "list": [],
            "date": "2030-02-03", "timestamp": "2030-07-01T23:30:00Z", "duration": "1s",
            "party": "a"}[kind["kind"]]


def samples(schema: Json, fields: list[Json]) -> Json:
    return {f["name"]: sample(schema, f["type"]) for f in fields if not f["optional"]}
