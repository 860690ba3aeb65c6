"""What the mail service asks the `concordat` command, so that it repeats none of its rules."""
import base64
import functools
import json
import logging
import subprocess
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from .mail_config import Config

TIMEOUT_S = 60
FRAME_KEPT_S = 300  # then a changed letterhead shows
ASKING_S = 20  # of a turn, for deadlines; then waiting messages are sent
Row = dict[str, Any]

log = logging.getLogger("concordat.mail")


@dataclass(frozen=True)
class Frame:
    """A letterhead, as `mail_frame` in apps/formats/document/mail.c puts it around a text."""

    signature: str
    before: str
    after: str
    logo_id: str
    logo: bytes  # PNG, or empty


@functools.lru_cache(maxsize=64)
def warn_once(text: str) -> None:
    log.warning("%s", text)


def ask(consequence: str, *arguments: str) -> Row | None:
    """None if the command gives no answer."""
    try:
        done = subprocess.run(["concordat", *arguments, "--json"], stdin=subprocess.DEVNULL,
                              capture_output=True, timeout=TIMEOUT_S)
    except OSError as error:
        warn_once(f"{consequence}: cannot run `concordat`: {error.strerror}; install it")
        return None
    except subprocess.TimeoutExpired:
        warn_once(f"{consequence}: `concordat` did not answer in {TIMEOUT_S} s")
        return None
    if done.returncode != 0:
        warn_once(f"{consequence}: {done.stderr.decode(errors='replace').strip()}")
    try:
        answer: Row = json.loads(done.stdout)
    except ValueError:
        return None
    return answer


@functools.lru_cache(maxsize=64)
def _read_frame(directory: str, own: tuple[str, ...], _period: int) -> Frame | None:
    answer = ask("e-mails lack all or part of the letterhead", "letter", "show-letterhead", *own,
                 f"--directory={directory}")
    if not answer or not answer.get("mail"):
        return None
    return Frame(**answer["mail"], logo=base64.b64decode(answer["logo"]))


def frame_of(config: Config, contract: str = "", issuer: str = "") -> Frame | None:
    """The issuer's own letterhead, or else the institution's. None if there is neither."""
    directory = Path(config.directory).absolute()
    folder = directory / contract / f"{issuer}.letterhead"
    own = (str(folder),) if issuer and folder.exists() else ()
    if not own and not (directory / ".letterhead").exists():
        return None
    return _read_frame(str(directory), own, int(time.time() // FRAME_KEPT_S))


def payments_of(config: Config, contract: str, party: str, case: str) -> list[Row] | None:
    """Those that will settle a case (docs/reference/dues.md), or None if that cannot be told."""
    answer = ask("notices to pay wait", "dues", "show", contract, party,
                 f"--profile={config.profile}", f"--directory={config.directory}")
    cases = answer.get("cases", ()) if answer else ()
    return next((one["payments"] for one in cases if one["id"] == case), None)


def must_act(payments: list[Row]) -> bool:
    """Whether a task with "dues" is one."""
    return bool(payments) and payments[0]["method"] in ("transfer", "unknown")


@dataclass
class Inquiries:
    """Those of one round for the deadlines of open bills. Each takes a process, so a large tax
    roll is spread over turns."""

    config: Config
    failed: set[tuple[str, str]] = field(default_factory=set)  # contract and party
    is_unfinished: bool = False  # this turn has left some for the next
    _spent_s: float = 0

    def begin_turn(self) -> None:
        self.is_unfinished, self._spent_s = False, 0

    def payments(self, contract: str, party: str, case: str) -> list[Row] | None:
        """None if they are not known yet."""
        if (contract, party) in self.failed:
            return None
        if self._spent_s >= ASKING_S:
            self.is_unfinished = True
            return None
        began = time.monotonic()
        payments = payments_of(self.config, contract, party, case)
        self._spent_s += time.monotonic() - began
        if payments is None:
            self.failed.add((contract, party))
        return payments
