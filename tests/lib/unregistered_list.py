"""People lists on a ledger without registry.directory, where `directory store` changes no IBAN."""
import shutil
from pathlib import Path


def replace(file: str | Path, directory: str | Path, contract: str, owner: str) -> bool:
    """Replaces the stored file, as an operator may. Returns False if none is stored yet."""
    stored = Path(directory, contract, f"{owner}.csv")
    if stored.exists():
        shutil.copyfile(file, stored)
    return stored.exists()
