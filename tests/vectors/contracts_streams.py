"""The events of all cases, by contract."""
from collections import defaultdict
from collections.abc import Callable
from pathlib import Path
from typing import Any

from contracts_play import Line
from contracts_replay import Contract, play_case

HERE = Path(__file__).parent


def streams(concordat: str, path_of: Callable[[str], Any], *more: Path) -> dict[str,
                                                                                list[list[Line]]]:
    """By contract the lines of every case, as far as that text can read them."""
    found = defaultdict(list)
    for case in sorted([*HERE.glob("cases/*.jsonl"), *HERE.glob("succession/*.jsonl"), *more]):
        contracts: dict[str, Contract] = {}
        play_case(concordat, case, path_of, contracts)
        for name, contract in contracts.items():
            found[name].append(contract.played)
    return found
