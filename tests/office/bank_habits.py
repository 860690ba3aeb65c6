#!/usr/bin/env python3
"""Two months of bank statements on real nodes: overlapping, repeated, missing, in changing formats
and wrongly assigned. Checks the six invariants of the import."""
import tempfile
from pathlib import Path

import story
import town

# isort: split
from banking import clerk
from statements import facts, invariants, offices, play

# Those of bugs.c, and the checks that may find them.
BUGS = {"rejected-order-paid": [invariants.NEVER_PAID],
        "early-entry-forgotten": [invariants.KEPT], "gap-overlooked": [clerk.STOPS]}
OFFICES = {"energy": offices.Energy, "care": offices.Care, "tax": offices.Tax}


def main():
    options = story.parser(__doc__, BUGS)
    options.add_argument("office", choices=OFFICES)
    options.add_argument("--visits", type=int, default=6, choices=range(4, 21, 2), metavar="N",
                         help="how often the treasurer works, once in 8 to 14 days")
    args = options.parse_args()
    if args.jobs > 1 or args.prune:
        options.error("the seeds share one young ledger; leave out --jobs and --prune")
    if args.show:
        story.main(facts.invent, None, args, BUGS)
    with tempfile.TemporaryDirectory() as folder, town.founded(facts.START, args) as place:
        if args.bug:
            place.plant(args.bug, "bank", "import")
            place.plant(args.bug, "bank", "export")
        stage = play.Stage(OFFICES[args.office](place), Path(folder, "founded"))
        story.main(facts.invent, stage.play, args, BUGS, play.summarize)


if __name__ == "__main__":
    main()
