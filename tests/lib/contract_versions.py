"""Deploys and upgrades contracts from their templates, and registers their parties."""
import datetime
import json
import zoneinfo
from pathlib import Path
from typing import Any

from sample_settings import with_samples

ZONE = zoneinfo.ZoneInfo("Europe/Paris")
TODAY = datetime.datetime.now(ZONE).date()


def month(ahead: int) -> datetime.date:
    year, index = divmod(TODAY.year * 12 + TODAY.month - 1 + ahead, 12)
    return datetime.date(year, index + 1, 1)


def write(bench: Any, name: str, text: str) -> str:
    path = Path(bench.folder, name)
    path.write_text(text, "utf-8")
    return str(path)


def register(bench: Any, party: str) -> str:
    """Returns a profile that signs in with the party's key, and has no certificate."""
    key = bench.lab.path(f"{party}.key")
    bench.run("key", "new", party, "--out", key)
    bench.run("party", "add", party, "--key", key + ".pub", "--as", "ville.officer")
    lab = json.loads(Path(bench.lab.profile).read_text("utf-8"))
    profile = {name: lab[name] for name in ("ledger_id", "origin", "nodes", "ca") if name in lab}
    path = Path(bench.lab.path(f"{party}.json"))
    path.write_text(json.dumps({**profile, "person": party, "parties": {party: key}}), "utf-8")
    return str(path)


def upgrade(bench: Any, template: str, day: datetime.date, settings: Any, *options: str,
            code: int = 0) -> Any:
    """The lab's profile has all governance keys, so a proposal passes at once."""
    path = write(bench, "change.yaml", json.dumps(settings))
    return bench.run("proposal", "new", "upgrades", template, f"--effective={day}",
                     f"--settings={path}", *options, code=code)


def deploy(bench: Any, template: str, **settings: Any) -> None:
    out = f"{bench.folder}/{settings['name']}.rules"
    bench.run("contract", "new", template, "--out", out,
              "--settings", write(bench, "new.yaml", json.dumps(with_samples(template, settings))))
    bench.run("contract", "deploy", out)
