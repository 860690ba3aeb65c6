"""Follows the guide of an application. --page is its path from docs/."""
import guide
import harness


def main(bench, args):
    guide.run_in_checkout(bench, args.page)


if __name__ == "__main__":
    harness.main(main, page="tutorials/settle-a-month.md")
