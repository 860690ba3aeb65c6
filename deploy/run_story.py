"""Runs apps/NAME/story.py when it is started through the link deploy/stories/NAME.py."""
import runpy
import sys
from pathlib import Path

if __name__ == "__main__":
    sys.path[0] = str(Path(__file__).resolve().parents[1])
    runpy.run_module(f"apps.{Path(sys.argv[0]).stem}.story", run_name="__main__")
