"""Audits an export with the command, and with the export's own page in a browser."""
import html
import os
import re
import subprocess
import time

BROWSER = ["chromium-headless-shell", "--no-sandbox", "--disable-gpu", "--disable-quic",
           "--no-first-run", "--disable-background-networking", "--disable-component-update",
           "--disable-sync", "--virtual-time-budget=600000"]


def audit(bench, *source, code=0, timeout=600, profile=None):
    began = time.time()
    told = bench.json("ledger", "audit", *source, code=code, timeout=timeout, profile=profile)
    return told, time.time() - began


def page(folder, fragment, shot=None):
    """What the page shows after everything it does by itself."""
    profile = os.path.join(os.path.dirname(folder), "browser")
    command = [*BROWSER, f"--user-data-dir={profile}"]
    command += [f"--screenshot={shot}", "--window-size=1000,1400"] if shot else ["--dump-dom"]
    done = subprocess.run([*command, f"file://{folder}/index.html{fragment}"], capture_output=True,
                          text=True, timeout=300)
    return html.unescape(re.sub(r"<[^>]+>", " ", done.stdout.partition("</header>")[2]))
