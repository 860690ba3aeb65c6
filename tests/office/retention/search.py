"""Looks into the files of nodes, backups, gateways, mirrors, outboxes and directories."""
import base64
import subprocess
from pathlib import Path

import file_search
import harness
from retention.cast import CARE, ENERGY, LIST_OWNERS, MARKED


def output(*words):
    return subprocess.run(words, capture_output=True, check=True).stdout


def size_of(folder):
    """Hard links count once, and blocks that are only reserved do not."""
    files = {path.stat().st_ino: path.stat() for path in folder.rglob("*") if path.is_file()}
    return sum(min(file.st_size, file.st_blocks * 512) for file in files.values())


def entries(data):
    """The number of live keys in each column family of a node's state."""
    [state] = (path.parent for path in data.glob("state*/CURRENT"))
    listed = output("ldb", f"--db={state}", "list_column_families").decode()
    families = listed[listed.index("{") + 1:listed.index("}")].split(", ")
    return {family: output("ldb", f"--db={state}", f"--column_family={family}", "scan", "--hex",
                           "--no_value", "--ignore_unknown_options").count(b"\n")
            for family in families}


def contents(path):
    """Tables and packs are decoded, with their keys and their superseded entries."""
    yield path.name.encode()
    yield from file_search.contents(str(path), keys=True)


def holders(paths, marks):
    """Of these files, and of those in these folders, the ones that have any of the byte strings."""
    return sorted(str(path) for top in paths for path in [top, *top.rglob("*")]
                  if path.is_file() and any(mark in part for part in contents(path)
                                            for mark in marks))


def places(office, with_records):
    """A gateway's only lasting data is its directory."""
    folder, lab = office.town.folder, office.town.bench.lab
    found = {"gateway": [*folder.glob("gateway-*"), office.directory(ENERGY)]}
    for contract in LIST_OWNERS:
        archive = office.directory(contract) / "issued"
        found[f"archive of {contract}"] = [archive]
        found[f"people list of {contract}"] = set(archive.parent.iterdir()) - {archive}
    for contract in ENERGY, CARE:
        found[f"outbox of {contract}"] = [folder / "outbox" / contract]
    if with_records:
        found |= {f"node {name}": [Path(lab.path(name))] for name in lab.nodes()}
        found |= {f"{name} mirror": list(folder.glob(f"mirror/{name}.db*"))
                  for name in ("whole", "funder")}
        found |= {name: [folder / name] for name in ("backups", "audit")}
    return found


def marked_keys(office):
    files = (office.role(person.name).home / f"{person.name}.key.pub" for person in MARKED)
    return [base64.b64decode(path.read_text().split(":")[1].split()[0]) for path in files]


def check_found(office, with_records):
    for name, paths in places(office, with_records).items():
        harness.check(holders(paths, [MARKED[0].name.encode()]), f"{name}: the search finds her")
    if with_records:
        harness.check(holders(places(office, True)["node ville"], marked_keys(office)),
                      "and her key")
