"""An institution's settings and its mail service's outbox, as a release has left them, go on
working with this build (tests/compat/installed)."""
import json
import shutil
from pathlib import Path

import fixtures
import harness
import installed_fixture
from harness import check, equal
from installed_fixture import DEFERRED, NO_ADDRESS, REFUSED, RELAY, SENT, SOLAR, Installation
from scripted_relay import Relay, serving

DAY_S = 86400


def credentials(place):
    return {path.relative_to(place.folder): path.read_bytes() for path in place.folder.rglob("*")
            if path.name in ("token", "settings.yaml") or path.suffix in (".key", ".crt")}


def settings_still_apply(place):
    before = credentials(place)
    place.configure()
    after = credentials(place)
    equal([name for name in before if after.get(name) != before[name]], [],
          f"the settings and {len(before) - 1} keys, certificates and tokens stay")
    equal(place.configure(), "", "a second run changes nothing")
    report = place.call("concordat-gateway", "--diagnose", "--config",
                        place.folder / "gateway/gateway.yaml")
    equal([one["text"] for one in json.loads(report)["findings"] if one["level"] == "problem"], [],
          "the gateway's tokens and registrar work")


def outbox_goes_on(place, relay, said, clock):
    def letters(rows):
        return [(row["id"], row["party"], row["kind"], row["name"]) for row in rows]

    equal(letters(place.by_post()), letters(said["by_post"]), "the list for the post is the same")
    check({REFUSED, NO_ADDRESS} <= {row["party"] for row in said["by_post"]},
          "it has the refused address and the missing one")
    clock.set(clock.ahead + DAY_S)
    place.mail("--once")
    invoices = place.run("directory", "list-documents", SOLAR, DEFERRED, "--json")
    deferred = [DEFERRED] * len(json.loads(invoices)["documents"])
    equal(relay.recipients(), deferred, "the deferred invoices are sent, and none a second time")
    check(any(part.get_content_type() == "application/pdf"
              for part in relay.last_message().iter_attachments()), "with their PDF")
    place.raise_level()
    place.store_list(changed=SENT)
    place.mail("--once")
    equal(relay.recipients(), [*deferred, SENT], "a changed account is noticed, and no other")


def main(bench, args):
    paths = sorted(Path(harness.ROOT, "tests/compat/installed").glob(f"{args.fixture}.tar.xz"))
    check(paths, "there are fixtures")
    if harness.sanitized(bench.build):
        raise harness.Skip("a sanitizer and a clock both want to be loaded first")
    with fixtures.alone():
        for path in paths:
            print(f"--- {path.name}", flush=True)
            place = Installation(bench, harness.ROOT)
            said, clock = installed_fixture.unpack(place, path)
            try:
                place.start()
                settings_still_apply(place)
                with serving(Relay(RELAY)) as relay:
                    outbox_goes_on(place, relay, said, clock)
            finally:
                place.ledger.close()
            shutil.rmtree(place.ledger.folder)


if __name__ == "__main__":
    harness.main(main, fixture="*")
