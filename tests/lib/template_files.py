"""Writes settings files, and contracts from templates."""
import json
from pathlib import Path

import harness
from sample_settings import with_samples

CONTRACTS = Path(harness.ROOT, "contracts")
RELEASED = CONTRACTS / "released" / "0.2"
MANAGER = "pmo.roquefort"


def write(bench, name, text, **options):
    path = Path(bench.folder, name)
    path.write_text(text, **{"encoding": "utf-8", **options})
    return str(path)


def key(bench, institution):
    profile = json.loads(Path(bench.lab.profile).read_text(encoding="utf-8"))
    return "--key", f"{institution}={bench.lab.path(profile['governance'][institution])}"


def new(bench, template, name, **settings):
    out = f"{bench.folder}/{name}.rules"
    settings = with_samples(template, {"name": name, **settings})
    path = write(bench, "settings.yaml", json.dumps(settings))
    bench.run("contract", "new", template, "--settings", path, "--out", out,
              profile=bench.role(MANAGER))
    return out
