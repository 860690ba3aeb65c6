"""Creates what the settings need, renews it, and registers the gateway's parties."""
import json
import os
import secrets
import shutil
import tempfile
from datetime import datetime, timedelta, timezone
from typing import Any

from .errors import Failure, attempt, run
from .folder import Folder
from .ledger import Ledger
from .settings import PARTY, Settings, read_parties

RENEW_DAYS = 180  # when the node's alarm begins
REVOCATION_LEVEL = 2
PARTIES_MAX = 64  # of one certificate
REGISTRAR_KEY = "gateway/registrar/officer.key"
PUBLIC_KEY = "gateway/public.key"
PUBLIC_JOBS = ("ballots", "check_mandates", "check_documents")


def registrar(settings: Settings) -> str:
    """The name of the officer who signs the managers' invitations, or ""."""
    if not settings.url or settings.registrar == "none" or "registrar" in settings.gateway:
        return ""
    return settings.registrar or ("desk" if "invitations" in settings.gateway else "")


def public_party(settings: Settings, folder: Folder) -> str:
    """The party of public jobs, or "" if there are none or the operator supplies its key."""
    gateway = settings.gateway
    if "public_party_key" in gateway or not any(key in gateway for key in PUBLIC_JOBS):
        return ""
    return gateway.text("public_party", PARTY, "a party", f"{folder.institution}.public")


def renew(folder: Folder, always: bool) -> None:
    listing = folder.concordat("certificate", "renew", folder.path, "--dry-run", "--json")
    first = min(json.loads(line)["expires"] for line in listing.splitlines())
    limit = datetime.now(timezone.utc) + timedelta(days=RENEW_DAYS)
    if (always or first < limit.isoformat()) and folder.step(
            f"renew and install all certificates; the first lasts until {first[:10]}"):
        done = attempt(*folder.command("certificate", "renew", folder.path))
        if done.returncode != 0 and always:
            raise Failure(done.stderr.strip())
        if done.returncode != 0:  # the CA's key may be locked away, and other changes can go on
            folder.report({"action": "note", "text": f"not renewed: {done.stderr.strip()}"})


def certificate(folder: Folder, subfolder: str, name: str, parties: list[str] | None) -> None:
    """With other parties than last time, it gets a new key as well."""
    known = folder.record.get("parties", {})
    if folder.has(f"{subfolder}/client.crt") and parties in (None, known.get(subfolder)):
        return
    if folder.step(f"issue the certificate of {name}"
                   + (f", which reads as {', '.join(parties)}" if parties else "")):
        folder.locate(subfolder).mkdir(0o700, parents=True, exist_ok=True)
        run(folder.program, "certificate", "new", name, "--institution-dir", folder.ca, "--force",
            "--dir", folder.locate(subfolder), *(f"--party={party}" for party in parties or []))
        folder.remember(parties=known | {subfolder: parties or []})


def secret(folder: Folder, name: str, purpose: str) -> None:
    if not folder.has(name) and folder.step(f"create {purpose} in {folder.locate(name)}"):
        folder.write(name, f"{secrets.token_hex(32)}\n".encode())


def signing_key(folder: Folder, name: str, party: str) -> None:
    if not folder.has(name) and folder.step(f"create the key of {party}"):
        (folder.path / name).parent.mkdir(0o700, parents=True, exist_ok=True)
        environment = {key: value for key, value in os.environ.items()
                       if key != "CONCORDAT_PASSPHRASE_FILE"}  # the gateway has no passphrase
        run(folder.program, "key", "new", party, "--out", folder.path / name, "--force",
            env=environment)


def list_owners(settings: Settings, folder: Folder) -> list[str]:
    """As whom `concordat doctor` verifies people lists: the folder's parties, and managers."""
    managers = settings.gateway.texts("managers", PARTY, "parties") or []
    return sorted({*managers, *folder.json("profile.json").get("parties", {})})[:PARTIES_MAX]


def create(settings: Settings, folder: Folder, ledger: Ledger) -> None:
    backups = settings.backups
    if backups.ledger:
        certificate(folder, "node", "backup", None)
    if backups.ledger and backups.encrypt:
        secret(folder, "node/backup.key", "the key of the ledger's backups")
    if settings.url and backups.directory:
        secret(folder, "gateway/backup.password", "the password of the directory's backups")
        certificate(folder, "node/lists", "doctor", list_owners(settings, folder))
    if officer := registrar(settings):
        certificate(folder, "gateway/registrar", "registrar", None)
        signing_key(folder, REGISTRAR_KEY, f"ledger.{folder.institution}.{officer}")
    if party := public_party(settings, folder):
        signing_key(folder, PUBLIC_KEY, party)
    if needs_credential_key(settings) and not folder.has("gateway/credential.key") and folder.step(
            "create the key that signs the answers to public checks"):
        folder.write("gateway/credential.key", run(
            "openssl", "genpkey", "-algorithm", "EC", "-pkeyopt",
            "ec_paramgen_curve:P-256").encode())
    for kind, readers in (("staff", settings.staff), ("tokens", settings.tokens)):
        for name, reader in readers.items():
            certificate(folder, f"gateway/{kind}/{name}", name, reader.parties)
            secret(folder, f"gateway/{kind}/{name}/token", f"the token of {name}")
    if settings.mail and "profile" not in settings.mail:
        certificate(folder, "mail", "mail",
                    read_parties(settings.mail) or list_owners(settings, folder))


def needs_credential_key(settings: Settings) -> bool:
    gateway = settings.gateway
    return "credential_key" not in gateway and any(key in gateway for key in PUBLIC_JOBS[1:])


def obsolete(settings: Settings, folder: Folder) -> list[str]:
    """The subfolders of staff and tokens that the settings no longer name."""
    if folder.is_second:
        return []
    staff = [path.parent for path in folder.path.glob("gateway/staff/*/account")
             if path.parent.name not in settings.staff]
    tokens = [path for path in folder.path.glob("gateway/tokens/*")
              if path.name not in settings.tokens
              and f"gateway/tokens/{path.name}" in folder.record.get("parties", {})]
    return [str(path.relative_to(folder.path)) for path in staff + tokens]


def retire(folder: Folder, certificates: list[bytes]) -> None:
    """An older copy of the folder would bring these back, so the ledger must refuse them."""
    if certificates and folder.step("revoke the certificates of removed tokens and staff"):
        folder.remember(retired=[*folder.record.get("retired", []),
                                 *(pem.decode() for pem in certificates)])


def was_revoked_before(replies: str) -> bool:
    last = json.loads(replies.splitlines()[-1]) if replies else {}
    return any(one.get("clause") == "9.1" for one in last.get("outcomes", []))


def revoke_retired(folder: Folder, ledger: Ledger) -> None:
    signer = next(iter(folder.json("profile.json").get("officers", {})), folder.institution)
    while (pending := folder.record.get("retired")) and ledger.level >= REVOCATION_LEVEL:
        with tempfile.TemporaryDirectory() as scratch:
            path = os.path.join(scratch, "retired.crt")
            with open(path, "w", encoding="ascii") as file:
                print(pending[0], file=file)
            done = attempt(*folder.command("certificate", "revoke", path, "--as", signer, "--json"))
        if done.returncode != 0 and not was_revoked_before(done.stdout):
            said = (done.stderr or done.stdout).strip()
            raise Failure(f"a removed certificate is not revoked yet: {said}")
        folder.remember(retired=pending[1:])


def look_up(folder: Folder, party: str) -> dict[str, Any]:
    """Empty if the party is not registered."""
    profile = "officer.json" if folder.has("officer.json") else "profile.json"
    done = attempt(folder.program, "key", "list", party, "--json",
                   "--profile", folder.path / profile)
    return dict(json.loads(done.stdout)) if done.returncode == 0 else {}


def keys_of(folder: Folder, party: str) -> list[str] | None:
    """None: the party is not registered."""
    found = look_up(folder, party)
    return [one["key"] for one in found["keys"]] if found else None


def check_readers(settings: Settings, folder: Folder, ledger: Ledger) -> None:
    """Before a certificate that works is replaced. A party may be registered later."""
    known = folder.record.get("parties", {})
    for kind, readers in (("staff", settings.staff), ("tokens", settings.tokens)):
        for name, reader in readers.items() if ledger.is_live else ():
            had = known.get(f"gateway/{kind}/{name}", [])
            for party in sorted({*(reader.parties or [])} - {*had}):
                section = settings.top.section(kind)
                owner = look_up(folder, party).get("institution")
                if owner not in (None, folder.institution):
                    raise section.error(name, f"{party} belongs to {owner}; name your own parties")
                if owner is None:
                    folder.report({"action": "note", "text": (
                        f"warning: {section.place(name)}: {folder.institution} has no party "
                        f"{party}; correct the name, or register it")})


def register(folder: Folder, party: str, key: str, signer: str) -> None:
    keys = keys_of(folder, party)
    public = folder.read(f"{key}.pub").decode().strip() if folder.has(key) else ""
    registered = folder.record.get("registered", [])
    if public in (keys or []):
        return
    if public in registered:
        raise Failure(f"the key of {party} was revoked; for a new one, delete {folder.path / key}")
    if folder.step(f"register {party} on the ledger"):
        folder.concordat("party" if keys is None else "key", "add", party,
                         "--key", folder.path / f"{key}.pub", "--as", signer)
        folder.remember(registered=[*registered, public])


def register_all(settings: Settings, folder: Folder, ledger: Ledger) -> None:
    institution = folder.institution
    if officer := registrar(settings):
        party = f"ledger.{institution}.{officer}"
        register(folder, party, REGISTRAR_KEY, institution)
        folder.remember(registrar=party)
    if party := public_party(settings, folder):
        officers = list(folder.json("profile.json").get("officers", {}))
        if not officers:
            raise Failure(f"an officer must register {party}; add one to profile.json")
        register(folder, party, PUBLIC_KEY, officers[0])


def retire_registrar(settings: Settings, folder: Folder, ledger: Ledger) -> None:
    party = folder.record.get("registrar")
    if party and not registrar(settings) and folder.step(
            f"revoke the key of {party}"):
        key = folder.path / f"{REGISTRAR_KEY}.pub"
        if key.exists() and key.read_text().strip() in (keys_of(folder, party) or []):
            folder.concordat("key", "revoke", party, "--key", key, "--as", folder.institution)
        shutil.rmtree(key.parent, ignore_errors=True)
        folder.remember(registrar=None)
