"""Replaces the node of a lost machine. New keys wait in `next` until the ledger has them."""
import shutil

from .errors import Failure, run
from .folder import Folder
from .ledger import Ledger, Node


def node_to_replace(folder: Folder, ledger: Ledger) -> Node:
    if not (node := ledger.holder(folder, "node") or ledger.by_name(folder)):
        raise Failure(f"the ledger has no node that {folder.locate('node')} could replace; add "
                      "one as in docs/how-to/operate/add-remove-nodes.md")
    return node


def is_being_replaced(folder: Folder, ledger: Ledger) -> bool:
    """Whether the ledger has accepted new keys, whose node has not run yet."""
    has_run = folder.record.get("node_started") == folder.read("node/head.key.pub").decode()
    return bool(ledger.holder(folder, "next")) or (folder.has("node/nodes.txt") and not has_run)


def propose_replacement(folder: Folder, ledger: Ledger) -> int:
    """Returns the proposal's number; 0 in a dry run. An open proposal is not repeated."""
    if number := folder.open_proposal("replacement"):
        return number
    node = node_to_replace(folder, ledger)
    if not folder.step(f"create new keys for the node {node.name}, and propose to replace it"):
        return 0
    keys = folder.locate("next")
    hosts = {address.rpartition(":")[0].strip("[]") for address in (node.client, node.peer)}
    run(folder.program, "node", "keygen", node.name, "--institution-dir", folder.ca, "--dir", keys,
        "--force", *(f"--host={host}" for host in sorted(hosts)))
    return folder.submit_proposal(
        "replacement", "node", "replace", node.name, node.name, "--certificate", keys / "node.crt",
        "--head-key", keys / "head.key.pub", "--peer", node.peer, "--client", node.client,
        "--note", f"{folder.institution} has a new machine")


def take_over(folder: Folder, ledger: Ledger) -> None:
    """After a replacement or a rotation. The genesis does not know these keys, so a table does."""
    if ledger.is_live and ledger.holder(folder, "next") and folder.step(
            "use the node's new keys, which the ledger has accepted"):
        for path in folder.locate("next").iterdir():
            folder.write(f"node/{path.name}", path.read_bytes())
        folder.write("node/nodes.txt", folder.concordat("node", "list", "--bootstrap").encode())
        shutil.rmtree(folder.locate("next"))
        folder.remember(replacement=None)
