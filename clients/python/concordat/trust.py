"""Whom a client trusts and who it is itself, as the command has it (clients/core/trust.h)."""
from __future__ import annotations

import contextlib
import functools
import hashlib
import re
import ssl
import threading
import time
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any

from cryptography import x509  # type: ignore[import]
from cryptography.hazmat.primitives import serialization  # type: ignore[import]

from .charter import Told, learn
from .errors import CertificateError, ConcordatError
from .files import read_file
from .probe import NoReply, Probe
from .profile import Node, Profile
from .recovery import KeyChange
from .sessions import open_session
from .signers import Signer
from .wire import DecodeError, Message, Method

RENEW = "have your institution issue one with `concordat certificate new`"
CHECK_CA = 'check "ca" in the profile: it names the authorities of the institutions'
STRANGER = (f"{CHECK_CA}. If those were exchanged long ago, take the file PROFILE.authorities of "
            "somebody you trust")
CHECK_NODE = 'check "origin" and "nodes" in the profile'
PEM = re.compile(rb"-----BEGIN CERTIFICATE-----.+?-----END CERTIFICATE-----", re.S)
IDENTITY = re.compile(r"concordat://(.+)/([^/]+)/(node|client|officer)/([^/]+)")
OUR_FAULT = re.compile(r"ALERT_(UNKNOWN_CA|BAD_CERTIFICATE|CERTIFICATE_\w+|DECRYPT_ERROR|"
                       r"UNSUPPORTED_CERTIFICATE|ACCESS_DENIED)")
EXPIRED = 10  # X509_V_ERR_CERT_HAS_EXPIRED
LEARN_PAUSE_S, LEARN_PAUSE_MAX_S = 2.0, 600.0
# A node refuses to prove new authorities until a signed tree head covers them: about a second.
PROOF_RETRY_PAUSES_S = (0.05, 0.15, 0.3, 0.5, 0.5)


@dataclass(frozen=True)
class Peer:
    """A node that is trusted, and what gRPC needs to reach it."""

    target: str
    names: list[str]  # of its certificate, for gRPC to compare: the first that it can
    key: bytes  # its SubjectPublicKeyInfo
    roots: bytes
    own_key: bytes | None
    own_chain: bytes | None
    revision: tuple[int, int]  # of the authorities by which it is trusted
    home: str  # the institution of an officer who is a guest at this node; else empty


def read_certificates(path: str, remedy: str) -> list[Any]:
    with contextlib.suppress(ValueError):
        if found := list(map(x509.load_pem_x509_certificate, PEM.findall(read_file(path, remedy)))):
            return found
    raise CertificateError(f"{path}: no certificate in PEM", remedy)


def as_pem(certificates: list[Any]) -> bytes:
    return b"".join(c.public_bytes(serialization.Encoding.PEM) for c in certificates)


def key_of(certificate: Any) -> bytes:
    return bytes(certificate.public_key().public_bytes(
        serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo))


def identity_of(certificate: Any) -> re.Match[str] | None:
    uris = [uri for e in certificate.extensions if isinstance(e.value, x509.SubjectAlternativeName)
            for uri in e.value.get_values_for_type(x509.UniformResourceIdentifier)]
    return IDENTITY.fullmatch(uris[0]) if len(uris) == 1 else None


def names_of(certificate: Any, identity: str) -> list[str]:
    """Of a certificate without hosts older gRPC compares the URI, newer gRPC the common name.

    The brackets keep it from taking what follows a colon for a port.
    """
    others = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    hosts = [*others.get_values_for_type(x509.DNSName), *others.get_values_for_type(x509.IPAddress)]
    common = certificate.subject.get_attributes_for_oid(x509.NameOID.COMMON_NAME)
    names = [str(host) for host in hosts[:1]] or [identity, *(name.value for name in common)]
    return [f"[{name}]" if ":" in name else name for name in names]


def end_of(certificate: Any) -> datetime:
    end: datetime = (getattr(certificate, "not_valid_after_utc", None)  # since cryptography 42
                     or certificate.not_valid_after.replace(tzinfo=timezone.utc))
    return end


def ask_with_retries(probe: Probe, session: str, pauses_s: Sequence[float], method: Method,
                     request: Message) -> Message:
    for pause_s in pauses_s:
        with contextlib.suppress(NoReply):
            return probe.ask(method, request, session)
        time.sleep(pause_s)
    return probe.ask(method, request, session)


class Trust:
    """Files are read again for each connection: a program may outlive its certificate."""

    def __init__(self, profile: Profile, signer: Signer | None) -> None:
        self.profile, self.signer = profile, signer  # signer: of a person or an auditor
        self.told = Told()
        self._lock = threading.Lock()
        self._pauses: dict[Node, tuple[float, float]] = {}  # not to be asked before; how long since
        self._context(self._roots(None))

    def _recall(self) -> None:
        """The command, or another process, may have learned more."""
        found = self.profile.recall("authorities")
        with contextlib.suppress(KeyError, TypeError, ValueError), self._lock:
            revision = found.get("epoch", 1), found["height"]
            if (revision, "charter" in found) > (self.told.revision, bool(self.told.charter)):
                self.told = Told(
                    found["height"], str(found.get("charter", "")),
                    tuple((a["institution"], bytes.fromhex(a["certificate"]))
                          for a in found["authorities"]),
                    revision[0], tuple(KeyChange(**c) for c in found.get("key_changes", ())))

    def _roots(self, institution: str | None) -> list[Any]:
        """Those that certify for an institution, or for any. Told ones take the profile's place."""
        self._recall()
        told, roots = self.told, []
        if told.height == 0:
            return [c for path in self.profile.cas for c in read_certificates(path, CHECK_CA)]
        for name, der in told.authorities:
            with contextlib.suppress(ValueError):  # it must not be in the way of the others
                if institution in (None, name):
                    roots.append(x509.load_der_x509_certificate(der))
        return roots

    def own(self) -> tuple[bytes | None, bytes | None]:
        """The client's key and certificates."""
        p = self.profile
        if p.role:
            return None, None
        chain = read_certificates(p.cert, f'check "cert" in the profile, or {RENEW}')
        if end_of(chain[0]) < datetime.now(timezone.utc):
            raise CertificateError(f"{p.cert} expired on {end_of(chain[0]):%Y-%m-%d}", RENEW)
        return read_file(p.key, 'check "key" in the profile', secret=True), as_pem(chain)

    def _context(self, roots: list[Any] | None) -> ssl.SSLContext:
        """Without roots it takes anybody."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.minimum_version = ssl.TLSVersion.TLSv1_3
        context.check_hostname = False  # a node is known by its identity, at whatever address
        context.set_alpn_protocols(["h2"])
        if roots is None:
            context.verify_mode = ssl.CERT_NONE
        elif roots:
            context.load_verify_locations(cadata=as_pem(roots).decode())
        p = self.profile
        try:
            if self.own()[0] is not None:
                context.load_cert_chain(p.cert, p.key, password=b"")
        except OSError:
            raise CertificateError(f"{p.key} is not the key of {p.cert}, or is encrypted",
                                   'in the profile "key" must be the file that was made with '
                                   '"cert"') from None
        return context

    def meet(self, node: Node, deadline: float) -> Peer:
        """CertificateError: one side does not take the other. OSError: no connection."""
        try:
            return self._meet(node, deadline)
        except CertificateError as error:
            try:
                if error.remedy != STRANGER or not self.learn(node, deadline, PROOF_RETRY_PAUSES_S):
                    raise
            except TimeoutError:  # a slow node is no stranger yet
                self._pauses.pop(node, None)
                raise
        return self._meet(node, deadline)

    def _meet(self, node: Node, deadline: float) -> Peer:
        context = self._context(self._roots(None))
        try:
            with contextlib.closing(Probe(node, context, deadline)) as probe:
                certificate = x509.load_der_x509_certificate(probe.certificate)
        except ssl.SSLCertVerificationError as error:
            if error.verify_code == EXPIRED:
                raise CertificateError(
                    f"the certificate of node {node.name}, or its authority, has expired",
                    "its operator renews it with `concordat node keygen --renew`") from None
            raise CertificateError(f"the certificate of node {node.name} is not trusted "
                                   f"({error.verify_message})", STRANGER) from None
        except ssl.SSLError as error:
            if alert := OUR_FAULT.search(error.reason or ""):
                raise CertificateError(f"node {node.name} does not take the certificate "
                                       f"{self.profile.cert} ({alert[1].lower()})", RENEW) from None
            raise
        identity = identity_of(certificate)
        # Any name: a successor may have taken over the address.
        if not identity or identity.group(1, 3) != (self.profile.origin, "node"):
            found = identity[0] if identity else "a stranger"
            raise CertificateError(f"at {node.address} is {found}, not a node of "
                                   f"{self.profile.origin}", CHECK_NODE)
        revision, roots = self.told.revision, self._roots(identity[2])
        if not roots:
            raise CertificateError(f"no authority certifies for {identity[2]}", STRANGER)
        own_key, own_chain = self.own()
        issuers = [root for root in roots if root.subject == certificate.issuer]
        own = own_chain and identity_of(x509.load_pem_x509_certificate(own_chain))
        home = own[2] if own and own[3] == "officer" and own[2] != identity[2] else ""
        return Peer(probe.target, names_of(certificate, identity[0]), key_of(certificate),
                    as_pem(issuers or roots), own_key, own_chain, revision, home)

    def learn(self, node: Node, deadline: float, retry_pauses_s: Sequence[float] = ()) -> bool:
        """Whether the node has proved later authorities. One that has not is asked ever less."""
        with self._lock:
            not_before, pause = self._pauses.get(node, (0.0, LEARN_PAUSE_S / 2))
            if time.monotonic() < not_before:
                return False
            pause = min(2 * pause, LEARN_PAUSE_MAX_S)
            self._pauses[node] = time.monotonic() + pause, pause
        known = self.told
        try:
            with contextlib.closing(Probe(node, self._context(None), deadline)) as probe:
                key = key_of(x509.load_der_x509_certificate(probe.certificate))
                session = (open_session(probe.ask, self.profile, self.signer, key)[0]
                           if self.signer else "")
                told = learn(functools.partial(ask_with_retries, probe, session, retry_pauses_s),
                             self.profile.ledger_id, known)
        except TimeoutError:
            raise
        except (OSError, ValueError, DecodeError, ConcordatError):
            return False
        with self._lock:
            if told is known or told.revision < self.told.revision:
                return False
            self.told = told
            self._pauses.clear()
            self.profile.remember("authorities", {
                "height": told.height, "charter": told.charter, "epoch": told.epoch,
                "key_changes": [change._asdict() for change in told.key_changes],
                "authorities": [{"institution": name, "certificate": der.hex(),
                                 "fingerprint": hashlib.sha256(der).hexdigest()}
                                for name, der in told.authorities]})
        return True
