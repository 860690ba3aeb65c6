"""Completes the settings of a test's contract with the template's sample parties and rates."""
import re
from pathlib import Path
from typing import Any

CONTRACTS = Path(__file__).resolve().parents[2] / "contracts"
RATES = {"community": {"vat": "20 pct"}, "care-recovery": {"free_part": "1.5 pct"},
         "tax": {"reminder_fee": "8.00 EUR", "penalty": "10 pct"}}


def with_samples(template: str | Path, settings: dict[str, Any]) -> dict[str, Any]:
    """Only a current delivered template, or a copy of one, needs them."""
    path = Path(template)
    delivered = CONTRACTS / f"{path.stem}.rules"
    if not delivered.exists():
        return settings
    source = (path if path.is_file() else delivered).read_text(encoding="utf-8")
    if "released" in path.parts and not source.startswith(delivered.read_text(encoding="utf-8")):
        return settings
    roles = dict(re.findall(r'(?m)^party (\w+) *= "(.*?)"(?!.*if omitted)', source))
    currency = settings.get("measures", {}).get("EUR", "EUR")
    rates = {term: value.replace("EUR", currency)
             for term, value in RATES.get(path.stem, {}).items()}
    return settings | {"parties": roles | settings.get("parties", {}),
                       "terms": rates | settings.get("terms", {})}
