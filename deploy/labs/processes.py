"""Starts and stops a lab's processes, and waits until they answer."""
import contextlib
import json
import os
import signal
import socket
import subprocess
import time
from typing import Any

from .programs import Failure
from .state import Lab, start_time


def command_line(lab: Lab, name: str) -> list[str]:
    if name in lab.sites():  # -X keeps Apache in one process, which `kill` ends as a whole
        return [lab.facts["apache"], "-X", "-d", lab.path(name), "-f", "apache.conf"]
    program, config = (("concordat-gateway", "gateway.yaml") if name in lab.gateways() else
                       ("concordatd", "node.yaml"))
    return [lab.facts[program], "--config", lab.path(name, config)]


def start_node(lab: Lab, name: str) -> None:
    node = lab.node(name)
    if lab.pid(name):
        raise Failure(f"{name} runs already (pid {lab.pid(name)})")
    # Linux shares the CPU equally among sessions (autogroup), whatever their threads' priorities.
    # One node's background work then delays the others' answers, as it cannot on its own machine.
    own_session = "CONCORDAT_LAB_ONE_SESSION" not in os.environ
    with open(lab.path(name, "log.txt"), "ab") as log:
        process = subprocess.Popen(
            [*node.get("within", []), *command_line(lab, name)],
            stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=own_session,
            env=dict(os.environ, **lab.facts.get("environment", {})))
    node["pid"], node["started"] = process.pid, start_time(process.pid)
    lab.save()


def last_words(lab: Lab, name: str, count: int = 5) -> str:
    try:
        with open(lab.path(name, "log.txt"), encoding="utf-8", errors="replace") as f:
            return "".join(f.readlines()[-count:])
    except OSError:
        return ""


def status(lab: Lab, name: str | None = None, timeout: float = 10) -> tuple[int, Any]:
    command = [lab.facts["concordat"], "status", "--json", "--profile", lab.profile]
    if name:
        command += ["--node", name]
    try:
        done = subprocess.run(command, capture_output=True, text=True, timeout=timeout)
    except subprocess.TimeoutExpired:
        return 3, None
    try:
        return done.returncode, json.loads(done.stdout)
    except ValueError:
        return 3, None


def wait_ready(lab: Lab, names: list[str], seconds: float = 60) -> None:
    deadline = time.time() + seconds
    while time.time() < deadline:
        for name in names:
            if not lab.pid(name):
                raise Failure(f"{name} stopped:\n{last_words(lab, name)}")
        code, facts = status(lab)
        if code == 0:
            return
        time.sleep(0.2)
    alarms = "; ".join(f"{a['code']}: {a['text']}" for a in (facts or {}).get("alarms", []))
    raise Failure(f"the ledger is not well after {seconds} s ({alarms or 'no node answers'}); "
                  "see `deploy/lab logs`")


def wait_listening(lab: Lab, name: str, seconds: float = 60) -> None:
    """Waits until a gateway or site has accepted an empty connection and closed it."""
    host, _, port = lab.node(name)["listen"].rpartition(":")
    deadline = time.time() + seconds
    while lab.pid(name) and time.time() < deadline:
        with contextlib.suppress(OSError), socket.create_connection((host, port), seconds) as probe:
            probe.shutdown(socket.SHUT_WR)
            probe.recv(1)
            return
        time.sleep(0.02)
    raise Failure(f"{name} does not listen:\n{last_words(lab, name)}")


def stop_node(lab: Lab, name: str, number: int, seconds: float = 30) -> bool:
    pid = lab.pid(name)
    if not pid:
        return False
    os.kill(pid, number)
    deadline = time.time() + seconds
    while lab.pid(name) and time.time() < deadline:
        try:
            os.waitpid(pid, os.WNOHANG)
        except ChildProcessError:
            pass
        time.sleep(0.02)
    if lab.pid(name):
        raise Failure(f"{name} (pid {pid}) did not stop in {seconds} s")
    return True


def restart_gateway(lab: Lab, name: str) -> None:
    """One that is stopped stays so."""
    if stop_node(lab, name, signal.SIGTERM):
        start_node(lab, name)
        wait_listening(lab, name)
