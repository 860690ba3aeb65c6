"""Faults that are planted in a copy of the templates, to show that the checks find them."""
import re
import shutil
from pathlib import Path
from typing import NamedTuple

from care_office import money
from care_office.caseload import checks, meddler, office

BODY = r".*(\n +.*)*"  # the rest of a definition


class Bug(NamedTuple):
    template: str
    changes: dict[str, str]  # patterns and what replaces them; a procedure's occur at each use
    check: str


BUGS = {
    # Money for a recovery that is not final yet counts as paid too much, and is not withheld.
    "repayment-sent-back": Bug("care-recovery", {
        r"(define surplus\(who: party\): EUR =)" + BODY: r"\1 max(balance(receivable[who]), 0 EUR)",
        r"(define bank_contested\(who: party\): EUR =)" + BODY: r"\1 0 EUR",
    }, money.NOT_SENT_BACK),
    "raised-rate-unlisted": Bug("care", {
        r"(draft_line\[id, \w+.day\].rate) != (\w+.rate)": r"\1 < \2",
    }, checks.ALL_LISTED),
    "former-funder-charged": Bug("care", {
        r"for changed in \[c.budget, s.budget\]": "for changed in [s.budget]",
    }, checks.FUNDERS_OWE),
    "stranger-confirms": Bug("care", {
        r"(require id in draft) && handles\(who, draft\[id\].budget\)": r"\1",
    }, office.STRANGER_REFUSED),
    "stale-claim-paid": Bug("care", {
        r"require !is_checked \|\|": "require true || !is_checked ||",
    }, meddler.STALE_REFUSED),
}


def plant(bug: Bug, templates: Path, copy: Path) -> Path:
    """The copy lacks that template's test files, which would find the fault first."""
    shutil.copytree(templates, copy, ignore=shutil.ignore_patterns(f"{bug.template}.tests"))
    path = copy / f"{bug.template}.rules"
    text = path.read_text("utf-8")
    for pattern, replacement in bug.changes.items():
        text, count = re.subn(pattern, replacement, text)
        assert count > 0, f"{path} does not have {pattern}"
    path.write_text(text, "utf-8")
    return copy
