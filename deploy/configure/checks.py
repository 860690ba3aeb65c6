"""Lets each program check its own configuration file."""
import difflib
import os
import re
import shutil
import ssl
import tempfile
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from . import document
from .errors import EXIT_USAGE, Failure, attempt

PROGRAMS = {"node": "concordatd", "gateway": "concordat-gateway"}
LOG_PREFIX = re.compile(r"^\S+ ERROR ", re.M)


def example_keys(service: str) -> list[str]:
    example = attempt(PROGRAMS[service], "--example-config").stdout
    return re.findall(r"(?m)^(?:# ?)?(\w+):", example)


def refuse_unknown_keys(service: str, config: Path) -> None:
    """The programs would not suggest the key that was meant."""
    known = example_keys(service)
    section = document.read(config)
    for key in section:
        if difflib.get_close_matches(key, known, 1, 0.8) not in ([], [key]):
            raise Failure(str(section.error(key, document.unknown_key(key, known))),
                          section=service)


def check(service: str, config: Path, **options: Any) -> None:
    if service == "mail":  # other exit codes concern the relay, which may be down
        done = attempt("/usr/bin/python3", "-I", "-m", "concordat", "mail", config, "--connect",
                       **options)
        refused = done.returncode == EXIT_USAGE
    else:
        # Where the guide keeps keys that systemd hands over.
        options.setdefault("env", os.environ | {"CREDENTIALS_DIRECTORY": f"{config.parent}/keys"})
        done = attempt(PROGRAMS[service], "--config", config, "--check", **options)
        if refused := done.returncode != 0:
            refuse_unknown_keys(service, config)
    if refused:
        raise Failure(LOG_PREFIX.sub("", done.stderr.strip()), section=service)


def check_keys(files: dict[str, bytes]) -> None:
    """For a dry run, in which the files that a configuration names are not in place. A program
    gets only the lines that its example lacks, since it may know such a key by an earlier name."""
    for service, program in PROGRAMS.items():
        text = files.get(f"{service}/{service}.yaml", b"").decode()
        if not text or not shutil.which(program):
            continue
        known = example_keys(service)
        doubtful = [line if line.partition(":")[0] not in known and not line.startswith("#") else ""
                    for line in text.split("\n")]
        if not any(doubtful):
            continue
        with tempfile.TemporaryDirectory() as folder:
            config = Path(folder, f"{service}.yaml")
            config.write_text("\n".join(doubtful), encoding="utf-8")
            said = attempt(program, "--config", config, "--check").stderr.strip()
            if re.search(rf"{service}\.yaml:\d+:", said):  # not a setting that was left out
                refuse_unknown_keys(service, config)
                raise Failure(LOG_PREFIX.sub("", said), section=service)


def check_proxy(site: str) -> None:
    """Apache would look at its keys only when it starts."""
    values = dict(re.findall(r'(?m)^Define (\w+) "(.*)"$', site))
    for kind in ("PUBLIC", "STAFF"):
        pair = values.get(f"{kind}_CERTIFICATE", ""), values.get(f"{kind}_PRIVATE_KEY", "")
        try:
            if all(pair):
                ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(*pair, password="")
        except OSError as error:
            raise Failure(f"{pair[0]} and {pair[1]} must be a certificate chain and its "
                          f"unencrypted key, in PEM: {error.strerror}", section="proxy") from None
    done = attempt("apache2ctl", "-t")
    if done.returncode != 0:
        raise Failure(done.stderr.strip(), section="proxy")


def check_in_place(configs: Iterable[Path]) -> None:
    """Without a server, with those programs that this machine has."""
    for config in configs:
        if config.exists() and shutil.which(PROGRAMS[config.stem]):
            check(config.stem, config)
