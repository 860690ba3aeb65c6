"""Takes the version and the message descriptors from the repository around this folder."""
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from setuptools import setup  # type: ignore[import]
from setuptools.command.build_py import build_py  # type: ignore[import]

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
PROTO = ROOT / "proto"
PROTOC = shutil.which("protoc")


class BuildWithDescriptors(build_py):  # type: ignore[misc]
    def run(self) -> None:
        files = sorted(p.relative_to(PROTO).as_posix() for p in PROTO.glob("concordat/v1/*.proto"))
        compiler = [PROTOC] if PROTOC else [sys.executable, "-m", "grpc_tools.protoc"]
        # Beside the sources, where an editable install finds it too.
        output = HERE / "concordat" / "descriptors.bin"
        if subprocess.call([*compiler, "-I.", "--include_imports", f"-o{output}", *files,
                            "grpc/health/v1/health.proto"], cwd=PROTO) != 0:
            sys.exit(f"cannot compile {PROTO}: install protoc, or `pip install grpcio-tools`")
        super().run()


if not (PROTO / "concordat").is_dir():
    sys.exit(f"{PROTO} is missing: install from a whole checkout, a git URL or a wheel")

# The script `build` has the name of setuptools' default build folder.
with tempfile.TemporaryDirectory() as scratch:
    setup(version=re.findall(r"\bversion: '(.+?)'", (ROOT / "meson.build").read_text("utf-8"))[0],
          setup_requires=[] if PROTOC else ["grpcio-tools"],
          cmdclass={"build_py": BuildWithDescriptors},
          options={"build": {"build_base": scratch}})
