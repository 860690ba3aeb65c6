"""The TypeScript library without a ledger: lint, types, the shared vectors, and what it makes of
answers that real nodes do not give on demand."""
import os
import re

import harness
import typescript_package as package
from npm_user import as_a_user, run


def main(bench, _args):
    """Lint, types and vectors of the npm package."""
    source = os.path.join(package.built(bench.build), "source")
    tools = os.path.join(source, "node_modules", ".bin")
    with open(os.path.join(harness.ROOT, "meson.build"), encoding="utf-8") as f:
        version = re.search(r"\bversion: '([^']+)'", f.read()).group(1)
    harness.check(package.tarball(bench.build).endswith(f"concordat-{version}.tgz"),
                  f"the package compiles under tsc --strict, and is of release {version}")
    run("lint and format", [f"{tools}/biome", "ci", "--error-on-warnings", "--colors=off"], source)
    folder = as_a_user(bench)
    for lookup in (["--module", "nodenext"],
                   ["--module", "esnext", "--moduleResolution", "bundler", "--customConditions",
                    "browser"]):
        run(f"a program's types, with {lookup[-1]}",
            [f"{tools}/tsc", "--strict", "--noEmit", "--target", "es2022", *lookup, "types.mts"],
            folder)
    vectors = os.path.join(harness.ROOT, "clients", "vectors")
    for name in ("vectors", "answers", "majorities"):
        run(name, ["node", f"{name}.mjs"], folder, VECTORS=vectors)


if __name__ == "__main__":
    harness.main(main)
