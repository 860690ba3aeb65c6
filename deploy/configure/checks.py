"""Lets each program check its own configuration file."""
import difflib
import os
import re
import shutil
import ssl
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from . import document
from .errors import EXIT_USAGE, Failure, attempt

PROGRAMS = {"node": "concordatd", "gateway": "concordat-gateway"}
LOG_PREFIX = re.compile(r"^\S+ ERROR ", re.M)


def refuse_unknown_keys(service: str, config: Path) -> None:
    """The programs would not suggest the key that was meant."""
    example = attempt(PROGRAMS[service], "--example-config").stdout
    known = re.findall(r"(?m)^(?:# ?)?(\w+):", example)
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
