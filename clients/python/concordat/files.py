"""Small files: keys, profiles, checkpoints."""
import contextlib
import json
import os
import secrets
import stat
from typing import Any

from .errors import ProfileError

FILE_BYTES_MAX = 4 << 20


def is_exposed(info: os.stat_result) -> bool:
    """Service managers hand a key over as root's file that the service's group reads."""
    if os.name != "posix" or not info.st_mode & 0o077:
        return False
    fixed = os.geteuid() != 0 or not info.st_mode & stat.S_IWUSR
    return not (info.st_uid == 0 and fixed and not info.st_mode & 0o037)


def read_file(path: str, remedy: str, secret: bool = False) -> bytes:
    try:
        with open(path, "rb") as file:
            info, data = os.fstat(file.fileno()), file.read(FILE_BYTES_MAX + 1)
    except (OSError, ValueError) as why:
        raise ProfileError(f"{path}: {getattr(why, 'strerror', why)}", remedy) from None
    if len(data) > FILE_BYTES_MAX:
        raise ProfileError(f"{path}: larger than {FILE_BYTES_MAX} bytes", remedy)
    if secret and is_exposed(info):
        raise ProfileError(f"{path}: a private key that others can read "
                           f"(mode {stat.S_IMODE(info.st_mode):04o})", f"run chmod 600 {path}")
    return data


def unique(members: list[tuple[str, Any]]) -> dict[str, Any]:
    found: dict[str, Any] = {}
    for name, value in members:
        if name in found:
            raise ValueError(f'"{name}" is given twice')
        found[name] = value
    return found


def read_json(path: str, remedy: str) -> dict[str, Any]:
    """An object, in any encoding of Unicode, with or without a byte order mark."""
    try:
        found = json.loads(read_file(path, remedy), object_pairs_hook=unique)
    except (ValueError, RecursionError) as why:
        raise ProfileError(f"{path}: {why}", remedy) from None
    if not isinstance(found, dict):
        raise ProfileError(f"{path}: a JSON object is expected", remedy)
    return found


def write_json(path: str, content: dict[str, Any]) -> None:
    """Replaces the file in one step that outlasts a loss of power. OSError."""
    temporary = f"{path}.{secrets.token_hex(4)}.new"
    try:
        with open(temporary, "x", encoding="utf-8") as file:
            file.write(json.dumps(content) + "\n")
            file.flush()
            os.fsync(file.fileno())
        os.replace(temporary, path)
    except BaseException:
        with contextlib.suppress(OSError):
            os.unlink(temporary)
        raise
    if os.name == "posix":
        folder = os.open(os.path.dirname(path) or ".", os.O_RDONLY)
        try:
            os.fsync(folder)
        finally:
            os.close(folder)
