"""Follows one guide of docs/how-to on a new ledger, as the operator of ville."""
import glob

import guide
import harness

ADDRESSES = [rf"ledger\.{name}\.example:{port}"
             for name in ("ville", "energie", "social", "new") for port in (7101, 7102)]


def main(bench, args):
    """Runs the commands of --page, with its hosts on loopback and its paths in a test folder.

    A page with two procedures ends the first with `exit`; --start is the heading of the second."""
    ports = harness.lab_module.free_ports(len(ADDRESSES), 0)
    replace = [(address, f"127.0.0.1:{port}") for address, port in zip(ADDRESSES, ports)]
    replace += [(r"ledger\.\w+\.example", "127.0.0.1"), (r" /(etc|var|mnt)/", r" $HOME/\1/")]
    if args.start:
        # The earlier lines become blank, so that a failure still names the page's line.
        replace.append((rf"(?s)\A.*?(?=\n## {args.start}\n)", lambda m: "\n" * m[0].count("\n")))
    setup = ('. "$ROOT/tests/integration/operations/operator_guides.sh"\n'
             f'found {" ".join(map(str, ports))} >/dev/null')
    try:
        guide.run(bench, f"how-to/{args.page}.md", replace, setup)
    except AssertionError:
        for path in glob.glob(f"{bench.folder}/*/node.log"):
            with open(path, encoding="utf-8", errors="replace") as f:
                print(f"--- the end of {path}\n{''.join(f.readlines()[-8:])}")
        raise


if __name__ == "__main__":
    harness.main(main, page="operate/backup-restore", start="")
