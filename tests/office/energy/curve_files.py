"""Writes a meter's quarter-hours in steps of any usual length."""
import datetime
from collections.abc import Iterator

from energy import grid
from energy.facts import ROOFS
from energy.names import meter_id

HEADER = "time,end,meter,consumption,allocation,production,supplied,status"
Slot = tuple[datetime.date, int]


def in_steps(quarters: list[int], step: int) -> list[int]:
    """The mWh of each step of an hour. By the manual, they add up or divide to `quarters`."""
    if step == 5:
        return [(mwh + n) // 3 for mwh in quarters for n in range(3)]
    if step == 10:
        values = []
        for first, second in zip(quarters[::2], quarters[1::2]):
            half = min(first, second) // 3
            values += [first - half, 2 * half, second - half]
        return values
    length = step // 15
    return [sum(quarters[n:n + length]) for n in range(0, 4, length)]


def hour_lines(slot: Slot, number: int, quarters: list[grid.Reading], step: int) -> Iterator[str]:
    begin, first = grid.starts(slot[0])[slot[1]].timestamp(), quarters[0]
    metered = in_steps([reading.metered for reading in quarters], step)
    allocated = in_steps([reading.allocated or 0 for reading in quarters], step)
    for n, (mwh, share) in enumerate(zip(metered, allocated)):
        times = (datetime.datetime.fromtimestamp(begin + 60 * step * k, grid.ZONE).isoformat()
                 for k in (n, n + 1))
        figures = [f"{mwh / 1000:.3f}", "" if first.allocated is None else f"{share / 1000:.3f}"]
        cells = ["", "", *figures] if first.site in ROOFS else [*figures, "", ""]
        yield ",".join([*times, meter_id(number), *cells, "estimated" * first.estimated])


def lines(slots: dict[Slot, dict[int, grid.Reading]], number: int, step: int) -> Iterator[str]:
    """`slots` has whole hours."""
    for day, n in slots:
        if n % 4 == 0 and number in slots[day, n]:
            quarters = [slots[day, n + k][number] for k in range(4)]
            yield from hour_lines((day, n), number, quarters, step)
