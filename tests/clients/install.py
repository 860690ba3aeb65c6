"""Installs a client library as its page in docs/reference says: `--tool pip` or `--tool npm`."""
import json
import os
import shutil
import sys
from pathlib import Path

import harness
import typescript_package
from npm_user import run


def repository(bench):
    """A git repository with the sources as they are now, committed or not."""
    root = Path(bench.folder, "concordat")
    generated = shutil.ignore_patterns("node_modules", "dist", "gen", "*.egg-info", "*.bin")
    for name in ("clients", "proto"):
        shutil.copytree(Path(harness.ROOT, name), root / name, symlinks=True, ignore=generated)
    for name in (".gitignore", "LICENSE", "meson.build", "package.json"):
        shutil.copy(Path(harness.ROOT, name), root)
    for words in (["init"], ["add", "."], ["commit", "-m", "sources"]):
        run(f"git {words[0]}", ["git", "-c", "user.name=t", "-c", "user.email=t@example.org",
                                *words], root, GIT_CONFIG_GLOBAL=os.devnull)
    return root


def pip(_bench, root, app):
    run("pip installs from a git URL",
        [sys.executable, "-m", "pip", "install", "--no-index", "--no-deps", "--no-build-isolation",
         "--target", ".", f"git+{root.as_uri()}#subdirectory=clients/python"], app)
    run("the package imports", [sys.executable, "-c", "from concordat import Ledger"], app)
    [info] = app.glob("concordat-*.dist-info")
    version = info.stem.removeprefix("concordat-")
    harness.check(f"version: '{version}'" in (root / "meson.build").read_text()
                  and "Apache" in next(info.rglob("LICENSE")).read_text(),
                  "it has the project's version and license")


def npm(bench, root, folder):
    tarball = typescript_package.tarball(bench.build)  # skips if npm cannot fetch the tools
    library = root / "clients" / "typescript"
    own, top = (json.loads((place / "package.json").read_text()) for place in (library, root))
    harness.check(all(own[key] == top[key] for key in ("version", "engines", "dependencies")),
                  "the root's package.json mirrors the library's")
    for name, source, app in (("tarball, inside the checkout", tarball, root / "lab"),
                              ("folder", library, folder / "a"),
                              ("URL", f"git+{root.as_uri()}", folder / "b")):
        app.mkdir()
        if source != tarball:
            (app / "package.json").write_text('{"private": true}\n')
        run(f"npm installs from the {name}", ["npm", "install", "--omit=dev", "--prefer-offline",
                                              "--no-audit", "--no-fund", source], app)
        (app / "main.mjs").write_text('import { Ledger } from "concordat";\n'
                                      'import { Query } from "concordat/proto/query";\n'
                                      'import { Amount } from "concordat/concordat.js";\n')
        run("the package imports", ["node", "main.mjs"], app)


def main(bench, args):
    app = Path(bench.folder, "app")
    app.mkdir()
    {"pip": pip, "npm": npm}[args.tool](bench, repository(bench), app)


if __name__ == "__main__":
    harness.main(main, tool="pip")
