"""Most tests have readings for only a few quarter-hours, which `community close` does not bill."""
import json
from collections.abc import Callable
from typing import Any


def excuse_all(run: Callable[..., Any], contract: str) -> list[str]:
    """The options that excuse every member's meters. `run` returns the finished command."""
    rows = run("row", "list", contract, "member", "--json").stdout.splitlines()
    return [f"--excuse={json.loads(row)['key'][0]}" for row in rows]
