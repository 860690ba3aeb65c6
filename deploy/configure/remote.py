"""Sends a request to `concordat-configure --on-server`, as root."""
import json
import os
import subprocess
import sys
from typing import Any

from .errors import Failure

PROTOCOL = 2
AS_ROOT = ('[ "$(id -u)" = 0 ] || set -- sudo -n; exec "$@" concordat-configure --on-server')
EXIT_SSH, EXIT_NOT_FOUND = 255, 127


def call(server: str, step: str, **request: Any) -> dict[str, Any]:
    """Messages of ssh and sudo, and their questions, reach the terminal."""
    if server == "local":
        command = [*(["sudo"] if os.geteuid() != 0 else []), sys.argv[0], "--on-server"]
    else:
        command = ["ssh", "--", server, AS_ROOT]
    try:
        done = subprocess.run(command, stdout=subprocess.PIPE, encoding="utf-8", check=False,
                              input=json.dumps({"protocol": PROTOCOL, "step": step, **request}))
    except FileNotFoundError:
        raise Failure(f"{command[0]} is not installed; install it") from None
    if done.returncode == EXIT_SSH:
        raise Failure(f"cannot reach {server}; check that `ssh {server}` works")
    if done.returncode == EXIT_NOT_FOUND:
        raise Failure(f"{server} lacks the package concordat-configure, or sudo; install it there")
    try:
        # A login script may have printed something first.
        reply: dict[str, Any] = json.loads(done.stdout.splitlines()[-1])
    except (IndexError, ValueError):
        raise Failure(f"{server} did not answer; sign in as root, or allow sudo without a "
                      "password") from None
    if "error" in reply:
        raise Failure(reply["error"], section=reply["section"])
    return reply
