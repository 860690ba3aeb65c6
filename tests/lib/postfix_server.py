"""Debian's Postfix, with a configuration and queue of a test's own.

It listens on the loopback interface, resolves no names, and passes all mail to one loopback port.
Postfix insists on root, so other users run it under fakeroot.
"""
import contextlib
import os
import shutil
import signal
import socket
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from harness import wait_for

TREE = Path("/usr/local/lib/concordat-postfix")  # deploy/setup unpacks it
LIBRARIES = TREE / "usr/lib/postfix"
OWNER = "mail"  # every Debian has this user; `postfix` comes only with the installed package
QUEUES = "incoming active deferred bounce defer trace flush hold corrupt private public"
SERVICES = """\
cleanup unix n - n - 0 cleanup
qmgr unix n - n 300 1 qmgr
tlsmgr unix - - n 1000? 1 tlsmgr
rewrite unix - - n - - trivial-rewrite
bounce unix - - n - 0 bounce
defer unix - - n - 0 bounce
trace unix - - n - 0 bounce
proxymap unix - - n - - proxymap
smtp unix - - n - - smtp
relay unix - - n - - smtp
error unix - - n - - error
retry unix - - n - - error
anvil unix - - n - 1 anvil
scache unix - - n - 1 scache
postlog unix-dgram n - n - 1 postlogd
"""


class Postfix:
    def __init__(self, folder: Path, next_hop: int) -> None:
        self._folder = folder
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port: int = free.getsockname()[1]
        self._settings = {
            "compatibility_level": "3.6", "myhostname": "relay.example", "mydestination": "",
            "inet_interfaces": "127.0.0.1", "inet_protocols": "ipv4", "mynetworks": "127.0.0.1",
            "relayhost": f"[127.0.0.1]:{next_hop}", "smtp_dns_support_level": "disabled",
            "smtpd_peername_lookup": "no", "alias_maps": "", "local_recipient_maps": "",
            "mail_owner": OWNER, "setgid_group": "daemon", "queue_directory": folder / "queue",
            "data_directory": folder / "data", "daemon_directory": LIBRARIES / "sbin",
            "shlib_directory": LIBRARIES, "meta_directory": TREE / "etc/postfix",
            "maillog_file": folder / "log", "maillog_file_prefixes": folder,
            "import_environment": "MAIL_CONFIG LD_LIBRARY_PATH LD_PRELOAD FAKEROOTKEY",
            "smtpd_error_sleep_time": "0", "in_flow_delay": "0"}
        (folder / "queue/pid").mkdir(parents=True)
        for path in folder / "data", *(folder / "queue" / name for name in QUEUES.split()):
            path.mkdir(0o700)
            if os.geteuid() == 0:
                shutil.chown(path, OWNER)

    def log(self) -> str:
        path = self._folder / "log"
        return path.read_text() if path.exists() else ""

    def queued(self) -> list[str]:
        """In the order of a message's way, so that one that moves on is not missed."""
        return [name for queue in ("incoming", "active", "deferred")
                for _, _, names in os.walk(self._folder / "queue" / queue) for name in names]

    @contextlib.contextmanager
    def running(self, **settings: object) -> Iterator[None]:
        """With these lines of main.cf. It stops only with an empty queue: after a restart, it would
        deliver again a message that has arrived but is not yet removed."""
        lines = "".join(f"{key} = {value}\n" for key, value in (self._settings | settings).items())
        for name, text in (("main.cf", lines), (
                "master.cf", f"127.0.0.1:{self.port} inet n - n - - smtpd\n{SERVICES}")):
            (self._folder / name).write_text(text)
            os.utime(self._folder / name, (0, 0))  # Postfix waits while a file is fresh
        starts = self.log().count("daemon started")
        command = [*(["fakeroot"] if os.geteuid() else []), str(LIBRARIES / "sbin/master"), "-c",
                   str(self._folder)]
        with subprocess.Popen(command, env={"PATH": os.defpath,
                                            "LD_LIBRARY_PATH": str(LIBRARIES)}) as master:
            try:
                wait_for(self.log, "Postfix starts", lambda log: master.poll() is not None
                         or log.count("daemon started") > starts)
                assert master.poll() is None, "Postfix has ended"
                yield
                wait_for(self.queued, "Postfix empties its queue", lambda names: not names)
            except Exception:
                print(self.log()[-3000:])
                raise
            finally:
                if master.poll() is None:
                    os.kill(int((self._folder / "queue/pid/master.pid").read_text()),
                            signal.SIGTERM)


@contextlib.contextmanager
def postfix(next_hop: int) -> Iterator[Postfix]:
    assert LIBRARIES.is_dir(), "Postfix is not unpacked; run deploy/setup"
    # Not in TMPDIR, which Postfix's user may be unable to enter.
    with tempfile.TemporaryDirectory(prefix="concordat-postfix-", dir="/tmp") as folder:
        os.chmod(folder, 0o755)
        yield Postfix(Path(folder), next_hop)
