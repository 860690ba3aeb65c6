"""An institution's folder, as `concordat founding` makes it, and what was done with it so far."""
import copy
import functools
import json
import os
from collections.abc import Callable
from pathlib import Path, PurePosixPath
from typing import Any

from . import changes, layout
from .errors import EXIT_USAGE, Failure, attempt, run

PRIVATE = changes.Access(0o600)
RECORD = "configured.json"
FILE_BYTES_MAX = 8 << 20
# What a host's second server has of its own.
SECOND = {"node": "node2", "next": "next2", "systemd": "systemd2", RECORD: "configured2.json"}


class Folder:
    def __init__(self, path: Path, program: str, dry_run: bool,
                 report: Callable[[dict[str, str]], None], is_new: bool = False) -> None:
        """`is_new`: it has only keys so far."""
        self.path, self.program, self.dry_run, self.report = path, program, dry_run, report
        names = sorted(path.glob("*/institution"))
        if names and not (path / "node").exists():
            raise Failure(f"{path} has no node, so there is no server to configure. A member that "
                          "hosts nothing only keeps this folder, to vote; a host must restore its "
                          "subfolder `node`", EXIT_USAGE)
        if not names or not (is_new or (path / "profile.json").exists()):
            raise Failure(f"{path} is not a finished founding folder; name the one of "
                          "`concordat founding finish`, or use --join for a running ledger",
                          EXIT_USAGE)
        self.institution = names[0].read_text(encoding="utf-8").split()[0]
        self.first = self
        self.record = self._read_record()

    def _read_record(self) -> dict[str, Any]:
        return dict(self.json(RECORD)) if self.has(RECORD) else {}

    def second(self) -> "Folder":
        """The same folder as the second server sees it: `node` means node2, and so on."""
        view = copy.copy(self.first)
        view.record = view._read_record()
        return view

    @property
    def is_second(self) -> bool:
        return self is not self.first

    def may_share_site(self, first: "Folder") -> bool:
        """A successor goes by its predecessor's name in this ledger only."""
        return first.institution == self.institution or bool(self.record.get("is_successor"))

    def locate(self, name: str) -> Path:
        top, _, rest = name.partition("/")
        return self.path / (SECOND.get(top, top) if self.is_second else top) / rest

    def has(self, name: str) -> bool:
        return self.locate(name).exists()

    def has_node(self) -> bool:
        return self.has("node/head.key.pub") or self.has("next/head.key.pub")

    def read(self, name: str) -> bytes:
        return self.locate(name).read_bytes()

    def json(self, name: str) -> Any:
        try:
            return json.loads(self.read(name))
        except ValueError as error:
            raise Failure(f"{self.locate(name)}: {error}; correct or restore it") from None

    def write(self, name: str, data: bytes | None) -> None:
        assert not self.dry_run
        changes.write(self.locate(name), data, PRIVATE)

    def remember(self, **facts: Any) -> None:
        if not self.dry_run and facts != {key: self.record.get(key) for key in facts}:
            self.write(RECORD, as_json(self.record | facts))
        self.record |= facts

    def step(self, text: str) -> bool:
        """Announces an action, and returns whether to take it."""
        self.report({"action": "step", "text": text})
        return not self.dry_run

    def command(self, *words: object) -> list[object]:
        return [self.program, *words, "--profile", self.path / "profile.json"]

    def concordat(self, *words: object) -> str:
        return run(*self.command(*words))

    def open_proposal(self, topic: str) -> int:
        """The number of this folder's proposal on a topic, while it is open; else 0."""
        if not (number := self.record.get(topic)):
            return 0
        shown = attempt(*self.command("proposal", "show", number, "--json")).stdout
        return int(number) if json.loads(shown or "{}").get("state") == "open" else 0

    def submit_proposal(self, topic: str, *words: object) -> int:
        proposed = json.loads(self.concordat("proposal", "new", *words, "--json"))
        self.remember(**{topic: proposed["proposal"]["number"]})
        return int(self.record[topic])

    def propose(self, topic: str, step: str, *words: object) -> int:
        """Returns the proposal's number; 0 in a dry run. An open proposal is not repeated."""
        return self.open_proposal(topic) or (
            self.submit_proposal(topic, *words) if self.step(step) else 0)

    @functools.cached_property
    def ca(self) -> Path:
        """The folder of the CA that has issued the node's certificate."""
        for ca in sorted(self.path.glob("*/ca.crt")):
            if attempt("openssl", "verify", "-no_check_time", "-CAfile", ca,
                       self.path / "node/node.crt").returncode == 0:
                return ca.parent
        raise Failure(f"no CA in {self.path} has issued node/node.crt; put its folder there")

    def service_files(self) -> dict[str, bytes]:
        """All that the services' subfolders hold for the server."""
        files = {}
        for service in (one for one in layout.SERVICES if one in SECOND or not self.is_second):
            top = self.locate(service)
            for folder, subfolders, names in os.walk(top, followlinks=True):
                here = PurePosixPath(service, Path(folder).relative_to(top))
                subfolders[:] = [one for one in subfolders if layout.is_installed(here / one)]
                for name in filter(layout.is_installed, (here / one for one in names)):
                    if (path := self.locate(str(name))).stat().st_size > FILE_BYTES_MAX:
                        raise Failure(f"{path} is larger than 8 MiB; move it away")
                    files[str(name)] = self.read(str(name))
        guarded = [key.read_bytes() for name in ("ca.key", "governance.key")
                   for key in self.path.glob(f"*/{name}")]
        for file, data in files.items():
            if data in guarded:
                raise Failure(f"{self.locate(file)} is a CA or governance key, which must stay off "
                              "the server; move it out of that subfolder")
        return files

    def announce_change(self) -> bool:
        """Whether settings or services' files changed since the last successful call."""
        files = self.service_files() | {"settings.yaml": self.read("settings.yaml")}
        digest = changes.digest(as_json({name: changes.digest(files[name])
                                         for name in sorted(files)}))
        is_new = digest != self.record.get("announced")
        self.remember(announced=digest)
        return is_new


def as_json(value: Any) -> bytes:
    return (json.dumps(value, indent=2, ensure_ascii=False) + "\n").encode()
