"""An institution that comes to a running ledger, with keys from `founding keygen`.

A newcomer's node becomes a standby, and then a voter. A successor takes a host's seat under its
name, and a recovery makes all its nodes voters at once."""
import base64
import json
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

from . import credentials
from .errors import EXIT_USAGE, Failure, run
from .folder import Folder, as_json
from .ledger import Ledger, Node

GENESIS_FILES = ("genesis.bin", "genesis.sig")
WHAT_TO_SEND = ("ask a member for profile.json, authorities/*.crt, node/genesis.bin and "
                "node/genesis.sig from her folder, and save them side by side")


def own_part(folder: Folder) -> Any:
    return folder.json(f"{folder.institution}-founder.json")


def own_nodes(folder: Folder) -> list[Node]:
    return [Node(node["name"], folder.institution, node["client"], node["peer"], [node["head_key"]])
            for node in own_part(folder)["nodes"]]


def own_node(folder: Folder) -> Node:
    [node] = own_nodes(folder)
    return node


def with_own_node(folder: Folder, ledger: Ledger) -> Ledger:
    return replace(ledger, nodes=[*ledger.nodes, own_node(folder)])


def read_received(folder: Folder, received: Path) -> tuple[Any, int]:
    """Returns the member's profile, and the first feature level."""
    if missing := [name for name in (*GENESIS_FILES, "profile.json")
                   if not (received / name).is_file()]:
        raise Failure(f"{received} lacks {', '.join(missing)}; {WHAT_TO_SEND}", EXIT_USAGE)
    genesis = json.loads(run(folder.program, "genesis", "show", received / "genesis.bin", "--json"))
    try:
        profile = json.loads((received / "profile.json").read_bytes())
        is_complete = profile["ledger_id"] == genesis["ledger_id"] and all(
            (received / Path(name).name).is_file() for name in profile["ca"])
    except (ValueError, KeyError, TypeError):
        is_complete = False
    if not is_complete:
        raise Failure(f"{received / 'profile.json'} does not go with the files beside it; "
                      f"{WHAT_TO_SEND}", EXIT_USAGE)
    if (origin := own_part(folder)["origin"]) != genesis["origin"]:
        raise Failure(f"the keys in {folder.path} are for {origin}, but this ledger is "
                      f"{genesis['origin']}; move that folder away, and create new keys",
                      EXIT_USAGE)
    return profile, genesis.get("level", 1)


def begin(folder: Folder, received: Path) -> str:
    """Writes what `founding finish` writes for a founder. Returns what to confirm."""
    theirs, level = read_received(folder, received)
    others = [one for one in theirs["nodes"]
              if one.get("institution", one["name"]) != folder.institution]
    is_successor = others != theirs["nodes"]
    if folder.second().has_node() and not is_successor:
        raise Failure(f"{folder.path} has two nodes, but {folder.institution} is no host of this "
                      "ledger. Move that folder away, and create keys again: as a host's "
                      "successor under that host's name, or as a newcomer without --second-host",
                      EXIT_USAGE)
    for name in GENESIS_FILES:
        folder.write(f"node/{name}", (received / name).read_bytes())
    authorities = {f"authorities/{Path(name).name}": received / Path(name).name
                   for name in theirs["ca"]}
    authorities[f"authorities/{folder.institution}.crt"] = folder.path / "institution/ca.crt"
    for name, source in authorities.items():
        folder.write(name, source.read_bytes())
    part, institution = own_part(folder), folder.institution
    profile = {
        "origin": theirs["origin"], "ledger_id": theirs["ledger_id"],
        "nodes": [{"name": node.name, "address": node.client, "institution": institution}
                  for node in own_nodes(folder) if is_successor] + others,
        "ca": list(authorities),
        "cert": "client/client.crt", "key": "client/client.key",
        "parties": {one["name"]: f"parties/{one['name']}.key" for one in part.get("parties", [])},
        "governance": {institution: "institution/governance.key"},
        "officers": {f"{institution}.{name}": f"institution/officer-{name}.key"
                     for name in part["institutions"][0].get("officers", {})}}
    folder.write("officer.json", as_json(
        profile | {"cert": "officer-tls/officer.crt", "key": "officer-tls/officer.key"}))
    members = [Node(one["name"], one.get("institution", one["name"]), one["address"], "", [])
               for one in others]
    folder.remember(is_joining=not is_successor, is_successor=is_successor,
                    awaits_key=is_successor,
                    ledger=asdict(Ledger(level, [*members, *own_nodes(folder)])))
    folder.write("profile.json", as_json(profile))
    key = base64.b64decode(part["institutions"][0]["governance"][0].partition(":")[2])
    seat = (f"{institution} is a host already, so this folder is for its successor; see "
            "docs/how-to/operate/disaster-recovery.md.\n" if is_successor else "")
    return (f"{seat}Confirm by telephone:\n  the ledger's id: {theirs['ledger_id']}\n"
            f"  your governance key, as `request sign` shows it: {key.hex()}")


def propose_standby(folder: Folder) -> int:
    node = own_node(folder)
    return folder.propose(
        "addition", f"propose the node {node.name} as a standby", "node", "add", node.name,
        "--institution", node.institution, "--peer", node.peer, "--client", node.client,
        "--certificate", folder.path / "node/node.crt",
        "--head-key", folder.path / "node/head.key.pub")


def propose_voter(folder: Folder) -> int:
    name = own_node(folder).name
    return folder.propose("promotion", f"propose the node {name} as a voter",
                          "node", "promote", name)


def is_voter(folder: Folder) -> bool:
    name, nodes = own_node(folder).name, json.loads(folder.concordat("node", "list", "--json"))
    return any(node["name"] == name and node["member"] == "voter" for node in nodes["nodes"])


def register_people(folder: Folder) -> None:
    """A founder's officers and parties are in the genesis."""
    profile = folder.json("profile.json")
    for officer, key in profile["officers"].items():
        credentials.register(folder, f"ledger.{officer}", key, folder.institution)
    for party, key in profile["parties"].items():
        credentials.register(folder, party, key, folder.institution)


def take_office(folder: Folder) -> bool:
    """Returns whether the folder's governance key is valid. A successor's needs a vote, and a week
    or more; then its officers and parties are registered."""
    if not folder.record.get("awaits_key"):
        return True
    key = folder.read("institution/governance.key.pub").decode().strip()
    if key not in (credentials.keys_of(folder, f"ledger.{folder.institution}") or []):
        folder.report({"action": "note", "text": (
            "your governance key is not valid yet, so nobody is registered; run this again once "
            "the others' proposal `keys_restore` has taken effect")})
        return False
    register_people(folder)
    folder.remember(awaits_key=False)
    return True
