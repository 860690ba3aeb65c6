"""Reading by a party's key in place of a certificate (concordat/v1/persons.proto)."""
import hashlib
import re
from collections.abc import Callable

from .profile import Profile
from .signers import Signer, sign
from .wire import METHODS, Message, Method

WORD = re.compile(r"[!-~]{1,2048}")  # it becomes a header, or a line of what is signed


def session_text(ledger_id: bytes, node: str, party: str, role: str, challenge: str) -> bytes:
    lines = ("concordat/session/v1", ledger_id.hex(), node, party, role, challenge)
    return "".join(f"{line}\n" for line in lines).encode()


def open_session(ask: Callable[[Method, Message], Message], profile: Profile, signer: Signer,
                 node_key: bytes) -> tuple[str, float]:
    """The session, and the seconds that it lasts. No node with another key takes the signature."""
    first, second = METHODS["Persons/Challenge"], METHODS["Persons/Open"]
    challenge = ask(first, first.request()).challenge
    if not WORD.fullmatch(challenge):
        raise ConnectionError("its challenge is none")
    node = f"key:{hashlib.sha256(node_key).hexdigest()}"
    text = session_text(profile.ledger_id, node, profile.party, profile.role, challenge)
    reply = ask(second, second.request(
        challenge=challenge, node=node, party=profile.party, auditor=profile.role == "auditor",
        public_key=signer.public_key, signature=sign(signer, text)))
    if not WORD.fullmatch(reply.session):
        raise ConnectionError("its session is none")
    return reply.session, reply.lasts_ms / 1000
