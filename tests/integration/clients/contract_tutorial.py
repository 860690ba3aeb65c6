"""Follows deploy-a-contract.md and upgrade-a-contract.md with the tutorial's contract."""
import os
import re
import shlex
from pathlib import Path

import guide
import harness

EARLIER_PAGES = ("first-contract.md", "extend-a-contract.md", "test-a-contract.md")
# What the page asks the reader to do by hand.
SETUP = r"""
other_parties() {
    for party in meters.village ann; do eval "${BLOCK//office.village/$party}"; done
    for party in office.village meters.village ann; do
        sed -i "s|\"parties\": {|&\"$party\": \"parties/$party.key\",|" lab/profile.json
    done
}
"""


def main(bench, _args):
    text = "".join(Path(harness.ROOT, "docs/tutorials", page).read_text(encoding="utf-8")
                   for page in EARLIER_PAGES)
    parts = re.findall(r"^```rules(?: file=purse.rules)?\n(.*?)^```", text, re.M | re.S)
    Path(bench.folder, "purse.rules").write_text("\n".join(parts), encoding="utf-8")
    up = '"$ROOT"/deploy/lab up --build ' + shlex.quote(os.path.abspath(bench.build))
    rejected = (r"concordat .* take_out .*", r"\g<0> || [ $? = 1 ]")  # the page checks the reason
    upgrade = Path(harness.ROOT, "docs/tutorials/upgrade-a-contract.md").read_text(encoding="utf-8")
    then_upgrade = (r"\Z", lambda _end: upgrade)  # it continues in the same shell
    guide.run(bench, "tutorials/deploy-a-contract.md",
              [("deploy/lab up", up), rejected, then_upgrade], SETUP)


if __name__ == "__main__":
    harness.main(main)
