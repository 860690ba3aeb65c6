"""Who signs: a key in a file, or anything else that can make an Ed25519 signature."""
import os
from typing import Any, Protocol

from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm  # type: ignore[import]
from cryptography.hazmat.primitives import serialization  # type: ignore[import]
from cryptography.hazmat.primitives.asymmetric import ed25519  # type: ignore[import]

from .errors import BadArgument, ProfileError
from .files import read_file
from .typecheck import typechecked


class Signer(Protocol):
    """A party's key, wherever it is kept. Threads that share a Ledger call `sign` at once."""

    @property
    def party(self) -> str: ...

    @property
    def public_key(self) -> bytes:
        """32 bytes."""

    def sign(self, message: bytes, /) -> bytes:
        """64 bytes: pure Ed25519 (RFC 8032), so always the same for the same message."""


def passphrases(given: str | bytes | None) -> list[bytes]:
    if given is not None:
        return [given.encode() if isinstance(given, str) else given]
    path = os.environ.get("CONCORDAT_PASSPHRASE_FILE")
    return read_file(path, "check $CONCORDAT_PASSPHRASE_FILE").splitlines() if path else []


def read_private_key(path: str, passphrase: str | bytes | None) -> Any:
    remedy = "name the file that `concordat key new` wrote"
    pem = read_file(path, remedy, secret=True)
    locked = b"ENCRYPTED PRIVATE KEY" in pem
    tried: list[bytes | None] = [*passphrases(passphrase)] if locked else [None]
    for one in tried:
        try:
            key = serialization.load_pem_private_key(pem, one)
        except (ValueError, TypeError, UnsupportedAlgorithm):
            continue
        if isinstance(key, ed25519.Ed25519PrivateKey):
            return key
        locked = False
    if locked:
        raise ProfileError(f"{path}: the key is encrypted, and no passphrase opens it",
                           "give passphrase=, or its file in $CONCORDAT_PASSPHRASE_FILE")
    raise ProfileError(f"{path}: no private Ed25519 key in PEM", remedy)


@typechecked
class KeyFile:
    """The key that `concordat key new` wrote."""

    def __init__(self, party: str, path: str | os.PathLike[str],
                 passphrase: str | bytes | None = None) -> None:
        self.party = party
        self._key = read_private_key(os.fspath(path), passphrase)
        self.public_key: bytes = self._key.public_key().public_bytes(
            serialization.Encoding.Raw, serialization.PublicFormat.Raw)

    def sign(self, message: bytes, /) -> bytes:
        return bytes(self._key.sign(message))


def signature_holds(public_key: bytes, message: bytes, signature: bytes) -> bool:
    try:
        ed25519.Ed25519PublicKey.from_public_bytes(public_key).verify(signature, message)
    except (InvalidSignature, ValueError, TypeError):
        return False
    return True


def checked(signer: Signer, path: str) -> Signer:
    party, key, sign_ = (getattr(signer, name, None) for name in ("party", "public_key", "sign"))
    if not (isinstance(party, str) and isinstance(key, (bytes, bytearray, memoryview))
            and callable(sign_)):
        raise BadArgument(path, f"a {type(signer).__name__} is no signer",
                          "give KeyFile(party, path), or an object with party, public_key and sign")
    return signer


def sign(signer: Signer, message: bytes) -> bytes:
    """A device that signs with another key, or in another way, is found out here."""
    signature = signer.sign(message)
    if not (isinstance(signer, KeyFile) or signature_holds(signer.public_key, message, signature)):
        raise BadArgument("signer", f"the signature of {signer.party} does not verify",
                          "public_key must be 32 bytes, and sign() return 64 bytes of pure Ed25519 "
                          "by that key")
    return signature
