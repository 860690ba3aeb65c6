"""What an edit of one person costs at a gateway as a registered people list grows tenfold."""
import argparse
import base64
import json
import os
import shutil
from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import harness  # type: ignore[import]
from case_reads import cpu_ns
from facts import Trouble
from name_lookup import spent_ns

SIZES = (20_000, 200_000)
EDITS = 20
SHOWN_BYTES_MAX = 100_000


class Clerk:
    """Does what the web UI does, except that a command signs."""

    def __init__(self, office: Any, gateway: Any, contract: str) -> None:
        from invoice_office import sign_in  # type: ignore[import]
        self.office, self.gateway, self.contract = office, gateway, contract
        keys = SimpleNamespace(home=Path(office.bench.lab.folder))
        shutil.copy(office.bench.lab.path("parties", f"{office.owner}.key"), keys.home)
        self.headers = {"content-type": "application/json", **sign_in(keys, gateway, office.owner)}

    def job(self, name: str, **options: str) -> Any:
        body = json.dumps({"options": {"contract": self.contract, **options}})
        reply = self.gateway.ask("POST", f"/desk/{name}", self.headers, body).json()
        if reply.get("exit") != 0:
            raise Trouble(f"{name} gave {reply}")
        return reply

    def spent_ns(self) -> int:
        """Also by the gateway and the jobs that it has waited for."""
        pid = self.gateway.process.pid
        fields = Path(f"/proc/{pid}/stat").read_text("ascii").rpartition(")")[2].split()
        jobs_ns = (int(fields[13]) + int(fields[14])) * 10**9 // os.sysconf("SC_CLK_TCK")
        return spent_ns(self.office.bench) + cpu_ns(pid) + jobs_ns

    def edit(self, party: str, iban: str) -> None:
        from directory_office import sign  # type: ignore[import]
        [requests] = self.job("directory-edit", who=party, set=f"city=Albi\niban={iban}")["files"]
        sign(self.office, base64.b64decode(requests["content"]).splitlines())
        self.job("directory-edit", who=party)
        self.job("directory-names", party=party)

    def open(self, party: str) -> int:
        """Returns the bytes of the responses."""
        replies = [self.job("directory-show", who=party), self.job("directory-names", party=party),
                   self.job("directory-names", search=f"resident {int(party[1:])}")]
        if json.loads(replies[0]["output"])["account"]["state"] != "waiting":
            raise Trouble(f"the edited account of {party} does not wait")
        return len(json.dumps(replies))


def measure(clerk: Clerk) -> Iterator[dict[str, object]]:
    import play_bank  # type: ignore[import]
    office, costs = clerk.office, []
    for size in SIZES:
        office.store(file=office.with_residents(size - len(office.desk.ibans)))
        numbers = range(size - 100, size // 2, -size // 2 // EDITS)[:EDITS]
        began = clerk.spent_ns()
        for number in numbers:
            clerk.edit(f"r{number:07}", play_bank.iban("DE", number))
        edited = clerk.spent_ns()
        shown = max(clerk.open(f"r{number:07}") for number in numbers)
        costs.append((edited - began) // len(numbers))
        yield {"figure": "CPU for an edit", "what": f"{size} people", "ns": costs[-1]}
        yield {"figure": "CPU to find and show a person", "what": f"{size} people",
               "ns": (clerk.spent_ns() - edited) // len(numbers)}
        yield {"figure": "responses for a person", "what": f"{size} people",
               "summary": f"{shown} bytes"}
        if shown >= SHOWN_BYTES_MAX:
            raise Trouble(f"showing a person takes {shown} bytes")
    ratio = costs[-1] / costs[0]
    yield {"figure": "CPU for an edit", "what": "large to small", "summary": f"{ratio:.2f}"}
    if ratio > 2:
        raise Trouble(f"an edit costs {ratio:.1f} times as much in the large list")


def suite_edit(outer: Any, args: argparse.Namespace) -> Iterator[dict[str, object]]:
    from directory_office import Office
    from gateways import Gateway  # type: ignore[import]
    bench = harness.Bench(args.build, os.path.join(outer.folder, "edit"))
    try:
        bench.strict_reads = True
        bench.up(3, 3000, options=["--directory", "--gateways", "--no-pages"])
        office = Office(bench)
        with Gateway(bench, profile=bench.lab.profile, desk=bench.cli, pages="none",
                     managers=[office.owner], directory=str(office.directory)) as gateway:
            yield from measure(Clerk(office, gateway, office.desk.contract))
    finally:
        bench.down()
