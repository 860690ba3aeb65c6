"""After `deploy/demo city --separate`, the supplier has no care data, and the social services have
no meter: not in files, backups, exports, process memory or the traffic of their gateways.

The same search must find both at the city, and at each of the two what it does host, so it cannot
pass by being blind. A browser makes the traffic: tests/pages/separation_visit.mjs."""
import csv
import json
import subprocess
import sys
import urllib.error
import urllib.request
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import file_search
import harness
import leak_search
import web_site
from apps.care import story as care
from apps.city import holdings
from harness import check, equal, lab_module

HOSTED = {"ville": {"care", "energy"}, "energie": {"energy"}, "social": {"care"}}


class City:
    def __init__(self, bench: harness.Bench) -> None:
        self.bench = bench
        pages = Path(bench.build, "pages")
        equal(web_site.build(str(pages)), 0, "the web UI is built")
        self.story: dict[str, Any] = json.loads(subprocess.run(
            [sys.executable, f"{harness.ROOT}/deploy/run_story.py", "city", "--separate",
             "--no-build", "--build", bench.build, "--json", "--dir", bench.lab.folder,
             f"--lab-option=--pages={pages / 'served'}"],
            stdout=subprocess.PIPE, text=True, check=True).stdout)
        self.folders = {path: Path(one["dir"]) for path, one in self.story["ledgers"].items()}
        self.names = {"care": self.care_names(), "energy": self.energy_names()}

    def keys(self, path: str, party: str, contract: str, table: str) -> list[list[str]]:
        profile = self.folders[path] / f"as-{party}/profile.json"
        return [row["key"] for row in self.bench.lines("row", "list", contract, table,
                                                       profile=profile)]

    def care_names(self) -> set[str]:
        """All parties of the care list, and the random part of each agreement's ID."""
        with open(self.folders["/care/"] / "people.csv", encoding="utf-8") as people:
            parties = {row["party"] for row in csv.DictReader(people)}
        agreements = self.keys("/care/", care.OFFICE, care.DOCUMENTS, "agreement")
        equal(len(agreements), 2, "the care ledger has two agreements")
        return parties | {name.split()[0] for [name] in agreements}

    def energy_names(self) -> set[str]:
        """All meters and their owners."""
        manager = self.story["roles"]["treasurer"]["party"]
        meters = self.keys("/energy/", manager, self.story["contracts"]["energy"], "holding")
        equal(len(meters), 3, "the energy ledger has three meters")
        return {name for key in meters for name in key}

    def processes(self, institution: str) -> list[tuple[Any, str]]:
        labs = [lab_module.Lab(folder).load() for folder in self.folders.values()]
        return [(lab, name) for lab in labs for name in lab.processes()
                if lab.owner(name) == institution]

    def paths(self, institution: str) -> list[Path]:
        return [path for folder in holdings.folders_of(institution, list(self.folders.values()))
                for path in folder.rglob("*")]

    def expect(self, institution: str, place: str, parts: Iterable[bytes],
               has_data: bool = True) -> None:
        """No name of a ledger that it does not host. The search must find the resident's
        agreement and meter on those that it does or, unless `has_data`, the site's host name."""
        known = {"care": self.story["timesheet"]["agreement"].split()[0],
                 "energy": self.story["holdings"]["her meter"]["text"]}
        own = {known[service] for service in HOSTED[institution]} if has_data else {"localhost"}
        foreign = {name for service in self.names.keys() - HOSTED[institution]
                   for name in self.names[service]}
        equal(leak_search.names_in(parts, own | foreign), own,
              f"{institution}, {place}: has {sorted(own)}, and none of {len(foreign)} names")


def status_of(url: str) -> int:
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url) as response:
            return int(response.status)
    except urllib.error.HTTPError as error:
        return error.code


def check_demo(city: City) -> None:
    story = city.story
    everybody, care_hosts = ["ville", "energie", "social"], ["ville", "social"]
    equal({what: entry["holders"] for what, entry in story["holdings"].items()},
          {"her child's pseudonym": care_hosts, "her care agreement": care_hosts,
           "her meter": ["ville", "energie"], "her tax bill": everybody,
           "her real name": ["ville"]}, "the demo says who holds what")
    equal(len({ledger["resident"] for ledger in story["ledgers"].values()}), 3,
          "the resident has another name on each ledger")
    for role, path in (("resident", "/"), ("resident's care", "/care/"), ("treasurer", "/energy/")):
        check(story["roles"][role]["address"].startswith(f"{story['sites']['ville']}{path}#/join/"),
              f"the invitation of {role} leads to {path} at the city's site")
    for institution, site in story["sites"].items():
        equal({name for name in city.names if status_of(f"{site}/{name}/profile.json") == 200},
              HOSTED[institution], f"the site of {institution} serves what it hosts")


def search_memory(city: City, *kinds: str) -> None:
    """Only nodes are sure to keep names. The others reuse the memory of a finished call."""
    for institution in HOSTED:
        for kind in kinds:
            pids = [lab.pid(name) for lab, name in city.processes(institution)
                    if name in lab.facts.get(kind, {})]
            assert pids and all(pids), f"{institution}: one of its {kind} has stopped"
            city.expect(institution, f"memory of its {kind}",
                        (part for pid in pids for part in leak_search.memory(pid)),
                        has_data=kind == "nodes")


def tap_gateway(folder: str, name: str) -> leak_search.Tap:
    """The gateway moves to another port, and the tap takes the one that site and browsers use."""
    def command(*words: str) -> None:
        lab_module.run([f"{harness.ROOT}/deploy/lab", *words, "--dir", folder])

    [target] = lab_module.free_ports(1, 0)
    command("stop", name)
    command("set", name, f"listen=127.0.0.1:{target}")
    command("start", name)
    port = int(lab_module.Lab(folder).load().node(name)["listen"].rpartition(":")[2])
    return leak_search.Tap(port, target)


def search_traffic(city: City) -> None:
    taps = {institution: [tap_gateway(lab.folder, name) for lab, name in city.processes(institution)
                          if name in lab.gateways()] for institution in HOSTED}
    visit = subprocess.run([sys.executable, f"{harness.ROOT}/tests/pages/run.py", "--build",
                            city.bench.build, "separation_visit", "--lab", city.bench.lab.folder])
    if visit.returncode == 77:
        raise harness.Skip("the web UI cannot be tested here")
    equal(visit.returncode, 0, "the resident has used all three sites")
    for institution in HOSTED:
        city.expect(institution, "gateway traffic",
                    (stream for tap in taps[institution] for stream in tap.traffic()))


def search_copies(city: City) -> None:
    for institution in HOSTED:
        home = Path(city.bench.folder, "copies", institution)
        for number, (lab, name) in enumerate(city.processes(institution)):
            if name in lab.nodes():
                (home / str(number)).mkdir(parents=True)
                holdings.export_node(Path(city.bench.cli), Path(lab.path(name)), home / str(number))
        for kind in ("backup", "export"):
            city.expect(institution, f"{kind}s", leak_search.files(home.glob(f"*/{kind}/**/*")))


def search_files(city: City) -> None:
    """Nodes that have stopped have also written their state into compressed tables."""
    for lab, name in (one for institution in HOSTED for one in city.processes(institution)):
        if name in lab.nodes():  # `lab down` does not wait for that, and can leave half a table
            lab_module.run([f"{harness.ROOT}/deploy/lab", "stop", name, "--dir", lab.folder])
    city.bench.down()
    for institution in HOSTED:
        paths = city.paths(institution)
        city.expect(institution, "all files",
                    leak_search.files(paths, allow_opaque=institution == "ville"))
        city.expect(institution, "state tables alone",
                    leak_search.files(path for path in paths if path.suffix == ".sst"))
    segments = city.folders["/care/"].glob("social/data/log/segment-*")
    check(any(care.OFFICE.encode() in entry for path in segments
              for entry in file_search.compressed_entries(path.read_bytes())),
          "the search reads compressed log entries, such as the care contract")


def main(bench: harness.Bench, _args: object) -> None:
    """Searches what each institution holds after `deploy/demo city --separate`."""
    leak_search.adopt_daemons()
    city = City(bench)
    check_demo(city)
    search_memory(city, "gateways")  # before the taps restart them
    search_traffic(city)
    search_memory(city, "nodes", "gateways", "sites")
    search_copies(city)
    search_files(city)


if __name__ == "__main__":
    harness.main(main)
