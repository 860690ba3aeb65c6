"""A remittance advice is issued once, and outlives its transfer."""
import tempfile
from pathlib import Path
from typing import Any

import harness
from harness import check, equal

from apps.care.story import CARE, ELS, LINDE, PAYER, set_up
from apps.common.demo import Story


def main(bench: Any, _args: Any) -> None:
    story = Story(Path(harness.ROOT, "apps/care/demo"), Path(bench.lab.folder),
                  Path(bench.build).resolve(), ["--no-pages"])
    set_up(story)

    def advices(*options: str) -> dict[str, bytes]:
        out = Path(tempfile.mkdtemp(dir=bench.folder))
        story.run("letter", "write", "remittance", CARE, "A", "--out", out, *options, party=PAYER)
        return {path.name: path.read_bytes() for path in out.iterdir()}

    story.submit(PAYER, CARE, "bank_order", batch="A", way="pay", due=story.today(),
                 whom=[ELS, LINDE])
    sent = advices("--to", ELS)
    equal(list(sent), [f"A-{ELS}.pdf"], "one of two advices is issued")
    renamed = Path(bench.folder, "renamed.csv")
    renamed.write_bytes((story.files / "people.csv").read_bytes().replace(b"Noor", b"Nora"))
    story.store_list(CARE, PAYER, renamed)
    check(advices("--to", ELS) == sent, "it keeps the client's name")
    for caregiver in ELS, LINDE:
        story.submit(PAYER, CARE, "bank_withdraw", batch="A", who=caregiver)
    check(advices() == advices("--original") == sent,
          "after both transfers have failed, it is reprinted, and the other is not issued")


if __name__ == "__main__":
    harness.main(main)
