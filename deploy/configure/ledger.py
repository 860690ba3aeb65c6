"""What the configuration needs to know of the ledger. Without an answer, the last one counts."""
import base64
import json
import ssl
from dataclasses import asdict, dataclass
from typing import Any

from . import document
from .errors import Failure, attempt, run
from .folder import Folder, as_json

INVITATION_DAYS = 30
PROFILES = ("profile.json", "officer.json")


@dataclass(frozen=True)
class Node:
    name: str
    institution: str
    client: str
    peer: str
    head_keys: list[str]  # as in head.key.pub


@dataclass(frozen=True)
class Ledger:
    level: int
    nodes: list[Node]
    is_live: bool = False

    def holder(self, folder: Folder, keys: str) -> Node | None:
        """The node that has the keys in that subfolder."""
        name = f"{keys}/head.key.pub"
        key = folder.read(name).decode().strip() if folder.has(name) else None
        return next((node for node in self.nodes if key in node.head_keys), None)

    def own(self, folder: Folder) -> Node:
        # A recovery brings keys that no node has heard of yet.
        node = self.holder(folder, "next") or self.holder(folder, "node") or (
            None if self.is_live else self.by_name(folder))
        if node is None:
            raise Failure(f"the ledger has no node with the keys in {folder.locate('node')}; put "
                          "the current ones there, or use --replace-node. If the node was removed "
                          "for good, run `concordat node delete-data` on the server, with the "
                          "--config of this ledger")
        return node

    def by_name(self, folder: Folder) -> Node | None:
        """The institution's node that the folder last ran. A first server takes any other."""
        config, name = folder.locate("node/node.yaml"), None
        if config.exists():
            name = document.read(config).values().get("node")
        nodes = [one for one in self.nodes if one.institution == folder.institution]
        other = None if folder.is_second else next(
            (one for one in nodes if one != self.holder(folder.second(), "node")), None)
        return next((one for one in nodes if one.name == name), other)


def last_known(folder: Folder, genesis: str) -> Ledger:
    assert not folder.is_second
    if known := folder.record.get("ledger"):
        return Ledger(known["level"], [Node(**node) for node in known["nodes"]])
    shown = json.loads(run(folder.program, "genesis", "show", folder.path / "node" / genesis,
                           "--json"))
    return Ledger(shown.get("level", 1),
                  [Node(node["name"], node["institution"], node["client"], node["peer"],
                        [node.get("head_key", "")]) for node in shown["nodes"]])


def cluster_status(folder: Folder) -> dict[str, Any]:
    """Empty if no node answers. The gateways may not be installed yet."""
    done = attempt(*folder.command("status", "--cluster-only", "--json"))
    return dict(json.loads(done.stdout or "{}"))


def listed_nodes(folder: Folder) -> list[dict[str, Any]]:
    """While new keys wait, the own node may have missed the vote that has ended its old ones."""
    tables = [json.loads(folder.concordat("node", "list", "--json"))]
    if any(view.has("next/head.key.pub") for view in (folder.first, folder.second())):
        tables += [ask_named(folder, node["name"]) for node in tables[0]["nodes"]]
    return list(max(tables, key=lambda table: int(table.get("height", 0)))["nodes"])


def ask(folder: Folder) -> Ledger | None:
    """None unless a quorum answers. Also brings the folder's CA files up to date."""
    status = cluster_status(folder)
    if status.get("health") not in ("good", "degraded"):
        return None
    listed = listed_nodes(folder)
    # While a node is replaced, its successor may have the same name, and comes later.
    nodes = {node["name"]: Node(
        node["name"], node["institution"], node["client_address"], node["peer_address"],
        ["ed25519:" + base64.b64encode(bytes.fromhex(node[key])).decode()
         for key in ("head_key", "next_head_key") if node[key]]) for node in listed}
    ledger = Ledger(status.get("level", 1), list(nodes.values()), is_live=True)
    institutions = json.loads(folder.concordat("ca", "list", "--json"))["institutions"]
    authorities = {one["name"]: "".join(ssl.DER_cert_to_PEM_cert(bytes.fromhex(ca["certificate"]))
                                        for ca in one["authorities"] if not ca["ended_height"])
                   for one in institutions}
    folder.first.remember(ledger=asdict(ledger), authorities=authorities)
    return ledger


def can_spare_node(folder: Folder) -> bool:
    """False if there is a quorum, which one voter's restart would end."""
    status = cluster_status(folder)
    return status.get("health") != "degraded" or bool(status["voters_reachable"] > status["quorum"])


def ask_node(folder: Folder, node: Node) -> dict[str, Any]:
    """Its table of nodes; empty if it does not answer."""
    return ask_named(folder, node.name)


def ask_named(folder: Folder, name: str) -> dict[str, Any]:
    done = attempt(*folder.command("node", "list", "--node", name, "--deadline", 3, "--json"))
    return dict(json.loads(done.stdout)) if done.returncode == 0 else {}


def has_joined(folder: Folder, node: Node) -> bool:
    """Whether the node itself answers, and no change of members is pending."""
    table = ask_node(folder, node)
    return bool(table) and not table.get("pending")


def authorities(folder: Folder) -> dict[str, bytes]:
    """The CA certificates by file name. Until the ledger answers, they are the profile's."""
    if known := folder.first.record.get("authorities"):
        return {f"{name}.crt": pem.encode() for name, pem in known.items() if pem}
    return {f"{name}.crt": folder.read(path) for path in folder.json("profile.json")["ca"]
            for name in [path.rpartition("/")[2].removesuffix(".crt")]}


def profile(folder: Folder, ledger: Ledger, urls: dict[str, str], prefix: str) -> dict[str, Any]:
    """The public part. The own node is asked first, and `prefix` leads to the CA files."""
    own = ledger.own(folder)
    nodes = sorted(ledger.nodes,
                   key=lambda node: (node != own, node.institution != own.institution))
    # A gateway serves one node, and `founding keygen` names a host's first like the host.
    first = ledger.own(folder.first)
    served: dict[str, Node] = {}
    for node in sorted(nodes, key=lambda node: (node != first, node.name != node.institution)):
        served.setdefault(node.institution, node)
    known = folder.json("profile.json")
    return {"origin": known["origin"], "ledger_id": known["ledger_id"],
            "nodes": [{"name": node.name, "address": node.client, "institution": node.institution}
                      | ({"gateway": urls[node.institution]}
                         if node.institution in urls and served[node.institution] == node else {})
                      for node in nodes],
            "ca": [prefix + name for name in authorities(folder)]}


def own_profiles(folder: Folder, ledger: Ledger, urls: dict[str, str]) -> dict[str, bytes]:
    """The operator's profiles keep their keys and other fields."""
    files = {f"authorities/{name}": pem for name, pem in authorities(folder).items()}
    defaults = {"invitation_days": INVITATION_DAYS}
    for name in filter(folder.has, PROFILES):
        old = folder.json(name)
        new = defaults | old | profile(folder, ledger, urls, "authorities/")
        if new != old:
            files[name] = as_json(new)
    return files
