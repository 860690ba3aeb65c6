"""Runs an application's story without setting the machine up: run_story.py NAME [OPTIONS]."""
import runpy
import sys
from pathlib import Path

if __name__ == "__main__":
    sys.path[0] = str(Path(__file__).resolve().parents[1])
    runpy.run_module(f"apps.{sys.argv.pop(1)}.story", run_name="__main__", alter_sys=True)
