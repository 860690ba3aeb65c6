"""A machine in a folder, booted by systemd-nspawn."""
import os
import re
import shutil
import signal
import subprocess
import time
import uuid

from harness import Skip

UNIT = "concordat-node"
ACCOUNTS = {"passwd": "root:x:0:0:root:/root:/bin/sh\n"
                      "nobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin\n"
                      "concordat:x:900:900::/nonexistent:/usr/sbin/nologin\n",
            "group": "root:x:0:\nnogroup:x:65534:\nconcordat:x:900:\n",
            "hosts": "127.0.0.1 localhost\n"}


class Machine:
    """Files in a folder, and systemd as the first process."""

    def __init__(self, folder):
        self.folder = folder
        self.process = None
        self.first = None  # the pid of its systemd, as seen from here
        self.groups = []

    def path(self, name):
        return os.path.join(self.folder, "root", name.lstrip("/"))

    def write(self, name, text, mode=0o644):
        os.makedirs(os.path.dirname(self.path(name)), exist_ok=True)
        with open(self.path(name), "w", encoding="utf-8") as f:
            f.write(text)
        os.chmod(self.path(name), mode)

    def copy(self, source, name, mode=0o644):
        os.makedirs(os.path.dirname(self.path(name)), exist_ok=True)
        shutil.copy(source, self.path(name))
        os.chmod(self.path(name), mode)

    def furnish(self):
        for name in ("var", "tmp", "run", "root", "proc", "sys", "dev", "usr"):
            os.makedirs(self.path(name))
        for name in ("bin", "sbin", "lib", "lib64"):
            os.symlink("usr/" + name, self.path(name))
        for name, text in ACCOUNTS.items():
            self.write("etc/" + name, text)
        self.write("etc/machine-id", uuid.uuid4().hex + "\n")  # else it asks who it is
        for name in ("ld.so.cache", "os-release", "nsswitch.conf"):
            self.copy("/etc/" + name, "etc/" + name)

    def own_groups(self):
        """Without a systemd outside nobody gives the machine a control group: it gets one here."""
        if os.path.isdir("/run/systemd/system"):
            return []
        roots = [f"/sys/fs/cgroup/{name}" for name in ("systemd", "unified", ".")]
        roots = [root for root in roots if os.path.exists(root + "/cgroup.procs")]
        self.groups = [f"{root}/{os.path.basename(self.folder)}" for root in roots]
        for group in self.groups:
            os.mkdir(group)
        return ["--keep-unit"]

    def enter_groups(self):
        for group in self.groups:
            with open(group + "/cgroup.procs", "w", encoding="ascii") as f:
                f.write("0")

    def boot(self, *options):
        command = ["systemd-nspawn", "--quiet", "--register=no", "--console=pipe",
                   "--resolv-conf=off", "--timezone=off", "--system-call-filter=@memlock",
                   "--system-call-filter=landlock_create_ruleset landlock_add_rule"
                   " landlock_restrict_self",
                   f"--machine={os.path.basename(self.folder)}", f"--directory={self.path('')}",
                   *options, "--boot", "systemd.unit=basic.target"]
        try:
            command[1:1] = self.own_groups()
            with open(os.path.join(self.folder, "console"), "wb") as console:
                # pylint: disable-next=consider-using-with,subprocess-popen-preexec-fn
                self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=console,
                                                stderr=console, preexec_fn=self.enter_groups)
        except (OSError, subprocess.SubprocessError) as e:
            raise Skip(f"no machine can be booted here: {e}") from None
        deadline = time.time() + 30
        while self.process.poll() is None and time.time() < deadline:
            self.first = self.first or self.find_first()
            if self.first and self.run("systemctl", "is-active", "basic.target").returncode == 0:
                return
            time.sleep(0.1)
        with open(os.path.join(self.folder, "console"), errors="replace", encoding="utf-8") as f:
            raise Skip(f"systemd does not boot in a folder here: {f.read()[-500:]}")

    def find_first(self):
        """Its systemd is the child of systemd-nspawn that is number 1 in its own eyes."""
        for pid in filter(str.isdigit, os.listdir("/proc")):
            try:
                with open(f"/proc/{pid}/status", encoding="utf-8") as f:
                    text = f.read()
            except OSError:
                continue
            if re.search(rf"^PPid:\t{self.process.pid}$.*^NSpid:\t{pid}\t1$", text, re.M | re.S):
                return pid
        return None

    def run(self, *command, timeout=60):
        return subprocess.run(["nsenter", "--all", "--target", self.first, "--", *command],
                              capture_output=True, text=True, timeout=timeout, check=False)

    def show(self, key):
        return self.run("systemctl", "show", "--value", "--property", key, UNIT).stdout.strip()

    def wait(self, key, value, seconds=30):
        deadline = time.time() + seconds
        while (now := self.show(key)) != value:
            if time.time() > deadline:
                raise AssertionError(f"{key} is '{now}', not '{value}', after {seconds} s:\n"
                                     f"{self.journal()[-3000:]}")
            time.sleep(0.1)

    def journal(self, *options):
        return self.run("journalctl", "--quiet", "--output=cat", "--unit", UNIT, *options).stdout

    def end(self):
        if self.process and self.process.poll() is None:
            if self.first:
                os.kill(int(self.first), signal.SIGKILL)  # and all that run in it
            else:
                self.process.kill()
            self.process.wait()
        for group in self.groups:
            for folder, _, _ in os.walk(group, topdown=False):
                os.rmdir(folder)
