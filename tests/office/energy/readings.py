"""The grid operator's part of the office: it imports readings and shares, and takes key files."""
import collections
import random

from energy import curve_files, facts, grid, model
from energy.facts import months_after
from energy.names import CONTRACT, meter_id
from story import Failure

OPTIONS = ["--as=au.grid", "--points=members.csv", "--unit=Wh",
           "--stamped=start", "--plausible",
           *(f"--column={name}={name}"
             for name in ("time", "end", "meter", "consumption", "production"))]


def changed_meters(before, after):
    """Of two versions of a month's file."""
    return {number for slot, readings in after.items() for number, reading in readings.items()
            if before[slot].get(number) != reading}


class Readings:
    def __init__(self, office, role):
        self.office, self.role, self.grid = office, role, office.grid
        self.imported = {}  # by month: all that would make it import the files again
        self.draw = random.Random(f"{office.setting.weather} steps")

    def state(self, month):
        world = self.office.world
        holdings = world.holdings_in(month)
        held = {(row[:2], day) for row in holdings for day, _ in grid.slots_of(month)
                if model.holds(row, day)}
        # The operator's shares of a day are only sums, until a price needs their quarter-hours.
        prices = self.grid.allocation(world, month) and (world.producers_sell(month), {
            row[:2] for row in holdings if model.is_by_time(world.tariff(row.site, month))})
        return self.grid.meter_file(world, month), held, prices

    def options(self, month):
        """Days that are begun by the quarter-hour go on that way without the option."""
        office = self.office
        kind = self.grid.allocation(office.world, month)
        if kind:
            return ("--shares=operator", "--column=allocation=allocation",
                    *["--column=production-allocation=supplied"] * (kind != "consumers"))
        return ("--event=metering",) * self.comes(month, "by the quarter-hour")

    def comes(self, month, how):
        return (month not in self.imported
                and bool(self.office.world.all(facts.Delivery, month=month, how=how)))

    def listed(self):
        return {row.number for row in self.office.members.holdings(self.office.world)}

    def write_files(self, slots, numbers):
        """One for each month and meter, in a step of its own. Returns their names."""
        office, names = self.office, []
        for month in sorted({day.replace(day=1) for day, _ in slots}):
            of_month = {slot: slots[slot] for slot in grid.slots_of(month) if slot in slots}
            steps = [step for step in grid.STEPS if step <= self.grid.resolution(month)]
            for number in sorted(numbers):
                step = self.draw.choice(steps)
                if lines := list(curve_files.lines(of_month, number, step)):
                    names.append(f"readings-{month:%Y-%m}-{number}.csv")
                    (self.role.home / names[-1]).write_text("\n".join([curve_files.HEADER, *lines]))
                    office.counts[f"files in steps of {step} minutes"] += 1
        return names

    def corrected_meters(self, month, state):
        """The meters whose files are enough to correct a month; empty if it needs all."""
        before = self.imported.get(month)
        if before is None or before[1:] != state[1:]:
            return set()
        return changed_meters(before[0], state[0]) & self.listed()

    def import_files(self, slots, options, codes, only=()):
        office = self.office
        files = self.write_files(slots, only or self.listed())
        (self.role.home / "members.csv").write_text(office.list_text, "utf-8")
        command = ["community", "import", "readings", CONTRACT, *files, *OPTIONS, *options]
        command.append("--reason=The grid operator's latest files")
        if any(model.holds(row, day) and row.number not in readings
               for row in office.world.holdings() for (day, _), readings in slots.items()):
            for report in self.role.lines(*command, "--dry-run", codes=(0, 1, 2)):
                command += [f"--without={name}" for name in report.get("missing", ())]
        self.role.do(*command, codes=codes)

    def import_changes(self):
        office = self.office
        states = {month: self.state(month) for month in office.setting.month_list()
                  if months_after(month, 1) <= office.today}
        changed = [month for month in states if states[month] != self.imported.get(month)]
        allocated = [month for month in states if self.grid.allocation(office.world, month)]
        imports = collections.defaultdict(dict)
        for month in changed:
            slots, in_time = states[month][0], office.is_correctable(month)
            if in_time and self.comes(month, "in parts"):
                self.import_files({slot: slots[slot] for slot in slots
                                   if slot[1] < grid.QUARTERS[4]}, self.options(month), (0,))
                office.counts["months imported in parts of days"] += 1
            if in_time and (meters := self.corrected_meters(month, states[month])):
                self.import_files(slots, self.options(month), (0,), only=meters)
                office.counts["months corrected with single meters' files"] += 1
            else:
                imports[in_time, month in allocated, self.options(month)] |= slots
            office.counts["months imported by the quarter-hour"] += (
                "--event=metering" in self.options(month))
            office.counts["months imported again"] += month in self.imported
            office.counts["months imported with estimates"] += any(
                reading.estimated for reading in next(iter(slots.values())).values())
            self.imported[month] = states[month]
        for (in_time, _, options), slots in sorted(imports.items(), key=lambda item: item[0]):
            self.import_files(slots, options, (0,) if in_time else (0, 1, 2))
        return changed

    def take_key_file(self, month):
        office = self.office
        folder = self.role.home / f"keys-{month}"
        (self.role.home / "members.csv").write_text(office.list_text, "utf-8")
        self.role.run("community", "write-keys", CONTRACT, f"{month:%Y-%m}", "--out", folder,
                      "--points=members.csv", "--layout=fr-operation", "--allow-gaps")
        [path] = folder.iterdir()
        header, *rows = (line.split(";") for line in path.read_text().splitlines())
        numbers = {meter_id(row.number): row.number for row in office.world.holdings()}
        slots = [(day, n) for day in grid.days_of(month) for n in range(len(grid.starts(day)))]
        flows, written = office.flows(office.world, month), {}
        for slot, (time, *cells) in zip(slots, rows, strict=True):
            written[slot] = {numbers[name]: int(cell.replace(",", ""))
                             for name, cell in zip(header[1:], cells) if cell != "0,00"}
            wanted = (f"{grid.starts(slot[0])[slot[1]]:%d/%m/%Y %H:%M}",
                      model.coefficients(flows[slot]) if slot in flows else {})
            if (time, written[slot]) != wanted:
                raise Failure("a key file equals the model's",
                              f"{time} {written[slot]} instead of {wanted}", office.today)
        self.grid.coefficients[month] = written

    def tell(self):
        """Imports the new months, and those whose file or holders have changed. Returns them."""
        office = self.office
        changed = self.import_changes()
        keyed = [fact.month for fact in office.world.all(facts.Allocation, kind="key file")
                 if fact.month in self.imported and office.is_correctable(fact.month)
                 and not self.grid.allocation(office.world, fact.month)]
        for month in keyed:
            self.take_key_file(month)
        return changed + (self.import_changes() if keyed else [])
