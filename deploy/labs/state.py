"""A lab's directory, and its record of nodes, gateways and sites in lab.json."""
import json
import os
from typing import Any

from .programs import Failure


def read_json(path: str) -> Any:
    with open(path, encoding="utf-8") as f:
        return json.load(f)


def write_json(path: str, value: Any) -> None:
    with open(path, "w", encoding="utf-8") as f:
        json.dump(value, f, indent=2)


def start_time(pid: int) -> str | None:
    """When a process began; None: it has ended. Its first thread may have ended while others still
    hold its files and locks."""
    try:
        with open(f"/proc/{pid}/stat", encoding="utf-8") as f:
            fields = f.read().rpartition(")")[2].split()
        threads = len(os.listdir(f"/proc/{pid}/task"))
    except OSError:
        return None
    return None if fields[0] in ("Z", "X") and threads <= 1 else fields[19]


class Lab:
    """A process is named after its folder: ville, ville2, ville/gateway or ville/site."""

    def __init__(self, folder: str | os.PathLike[str]) -> None:
        self.folder = os.path.abspath(folder)
        self.file = os.path.join(self.folder, "lab.json")
        self.facts: dict[str, Any] = {}

    def load(self) -> "Lab":
        try:
            self.facts = read_json(self.file)
        except FileNotFoundError:
            raise Failure(f"there is no lab in {self.folder}; make one with "
                          f"`deploy/lab up --dir {self.folder}`") from None
        return self

    def save(self) -> None:
        write_json(self.file + ".new", self.facts)
        os.replace(self.file + ".new", self.file)

    def path(self, *parts: str) -> str:
        return os.path.join(self.folder, *parts)

    @property
    def profile(self) -> str:
        return self.path("profile.json")

    def nodes(self) -> list[str]:
        return list(self.facts["nodes"])

    def gateways(self) -> list[str]:
        return list(self.facts.get("gateways", {}))

    def sites(self) -> list[str]:
        return list(self.facts.get("sites", {}))

    def processes(self) -> list[str]:
        return self.nodes() + self.gateways() + self.sites()

    def node(self, name: str) -> dict[str, Any]:
        """The record of any process."""
        for kind in ("nodes", "gateways", "sites"):
            if name in self.facts.get(kind, {}):
                record: dict[str, Any] = self.facts[kind][name]
                return record
        raise Failure(f"no node '{name}' in this lab; its nodes: {', '.join(self.nodes())}")

    def owner(self, name: str) -> str:
        """The institution that runs a process."""
        return str(self.node(name).get("institution", name.partition("/")[0]))

    def hosts(self) -> list[str]:
        return list(dict.fromkeys(map(self.owner, self.nodes())))

    def institutions(self) -> list[str]:
        """The hosts come first."""
        return [*self.hosts(), *self.facts.get("non_hosting", [])]

    # A pid alone may be another process by now: the start time of the process tells.
    def pid(self, name: str) -> int | None:
        node = self.node(name)
        if not node.get("pid"):
            return None
        return node["pid"] if start_time(node["pid"]) == node.get("started") else None
