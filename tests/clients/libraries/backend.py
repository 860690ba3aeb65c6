"""backend.py PROFILE: the library under asyncio and after fork(), for library_reads.py."""
import asyncio
import json
import multiprocessing
import sys
from pathlib import Path

import grpc
from concordat import ConcordatError, Ledger

C, PARTY = "harbour.dues", "pmo.roquefort"


async def follow(ledger):
    first = ledger.submit(C, "ring").position
    watch = ledger.watch(C, from_position=first, checkpoint="async", checkpoint_every=100)
    seen = asyncio.Queue()

    async def consume():
        async for entry in watch:
            seen.put_nowait(entry.position)
    task = asyncio.create_task(consume())
    await asyncio.to_thread(ledger.submit, C, "ring")
    assert [await seen.get(), await seen.get()] == [first, first + 1]
    while json.loads(Path("async").read_text())["next_position"] != first + 2:  # saved when idle
        await asyncio.sleep(0.01)
    task.cancel()
    ends = [await asyncio.gather(one, return_exceptions=True) for one in (task, consume())]
    assert [type(end) for end, in ends] == [asyncio.CancelledError, ConcordatError], ends
    return len([entry async for entry in ledger.watch(C, from_position=first, follow=False)])


def child():
    try:
        with Ledger(sys.argv[1], timeout=120) as own:
            own.status()
    except ConcordatError as error:
        sys.exit(3 if "fork()" in error.text else 1)


def forked():
    process = multiprocessing.get_context("fork").Process(target=child, daemon=True)
    process.start()
    process.join(180)
    return process.exitcode


assert forked() == 0, "a child works if the parent has not connected"
with Ledger(sys.argv[1], as_=PARTY, timeout=120) as opened:
    print(asyncio.run(asyncio.wait_for(follow(opened), 300)))
if grpc.__version__.startswith("1.51."):
    grpc.__version__ = "1.80.0"  # Debian has no release that hangs
assert forked() == 3, "otherwise it fails at once"
