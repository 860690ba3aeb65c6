"""Chooses ports on loopback that no other lab of this user has."""
import contextlib
import fcntl
import itertools
import os
import random
import socket
from collections.abc import Iterator

from .programs import Failure


def is_free(port: int) -> bool:
    with socket.socket() as s:
        try:
            s.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True


@contextlib.contextmanager
def port_claims() -> Iterator[str]:
    """The folder in which this user's labs claim ports, locked: a link from each port to its owner.
    A claim ends with what it points to."""
    folder = f"/tmp/concordat-ports-{os.getuid()}"
    os.makedirs(folder, mode=0o700, exist_ok=True)
    lock = os.open(folder, os.O_DIRECTORY | os.O_NOFOLLOW)
    try:
        if os.fstat(lock).st_uid != os.getuid():
            raise Failure(f"{folder} belongs to another user; have it removed")
        fcntl.flock(lock, fcntl.LOCK_EX)
        for link in os.scandir(folder):
            if not os.path.exists(link.path):
                os.remove(link.path)
        yield folder
    finally:
        os.close(lock)


def free_ports(count: int, base: int, owner: str | None = None) -> list[int]:
    """Ports that nobody listens on, from base on. A node that is down must find its port free, so
    base 0 means: anywhere below those that the system gives to outgoing connections, and claimed by
    no other lab. They are the owner's while that path exists, by default while this process runs.
    """
    first = base or random.randrange(10000, 30000)
    with port_claims() as folder:
        claimed = set(os.listdir(folder))
        usable = (port for port in range(first, min(first + 2000, 65536))
                  if (base or str(port) not in claimed) and is_free(port))
        ports = list(itertools.islice(usable, count))
        if len(ports) < count:
            raise Failure(f"no {count} free ports from {first} on")
        for port in set(map(str, ports)) - claimed:
            os.symlink(owner or f"/proc/{os.getpid()}", os.path.join(folder, port))
    return ports
