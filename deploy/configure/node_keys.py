"""Replaces the node of a lost machine. New keys wait in `next` until the ledger has them."""
import shutil

from .errors import run
from .folder import Folder
from .ledger import Ledger


def propose_replacement(folder: Folder, ledger: Ledger) -> int:
    """Returns the proposal's number; 0 in a dry run. An open proposal is not repeated."""
    if number := folder.open_proposal("replacement"):
        return number
    node = ledger.holder(folder, "node") or next(
        one for one in ledger.nodes if one.institution == folder.institution)
    if not folder.step(f"create new keys for the node {node.name}, and propose to replace it"):
        return 0
    keys = folder.path / "next"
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
        for path in (folder.path / "next").iterdir():
            folder.write(f"node/{path.name}", path.read_bytes())
        folder.write("node/nodes.txt", folder.concordat("node", "list", "--bootstrap").encode())
        shutil.rmtree(folder.path / "next")
        folder.remember(replacement=None)
