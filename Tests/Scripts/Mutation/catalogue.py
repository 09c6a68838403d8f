"""Finds the files of Specs, reads their lists and runs the command, for the scripts that go through the catalogue."""

import json
import os
import shutil
import subprocess
import sys
import tomllib
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[3]
SPECS = ROOT / "Specs"
DISTCHECK = os.environ.get("DISTCHECK", str(ROOT / ".build/release/distcheck"))

Table = dict[str, Any]


class Failure(Exception):
    """Why a list and its specification do not agree."""


def specifications(names: Sequence[str]) -> list[str]:
    """The given names of files of Specs, without `.swift`; all of them if none is given."""
    known = sorted(file.stem for file in SPECS.glob("*.swift"))
    if unknown := [name for name in names if name not in known]:
        raise Failure(f"Specs has no file {unknown[0]}.swift")
    return list(names) or known


def read_list(file: Path) -> Table:
    try:
        return tomllib.loads(file.read_text())
    except (OSError, tomllib.TOMLDecodeError) as error:
        raise Failure(f"{file.relative_to(ROOT)}: {error}") from error


def check_keys(table: Table, required: set[str], optional: set[str]) -> None:
    if missing := sorted(key for key in required if not table.get(key)):
        raise Failure(f"`{missing[0]}` is missing")
    if unknown := sorted(set(table) - required - optional):
        raise Failure(f"`{unknown[0]}` is no key of such a list")


def edited_sources(name: str, bug: Table) -> dict[str, str]:
    """The texts of the files that a bug changes, by their paths in Specs."""
    sources: dict[str, str] = {}
    for edit in bug["edit"]:
        check_keys(edit, {"old"}, {"new", "file"})
        path = edit.get("file", f"{name}.swift")
        text = sources[path] if path in sources else (SPECS / path).read_text()
        if (count := text.count(edit["old"])) != 1:
            raise Failure(f"{path} has this text {count} times, not once: {edit['old'].strip()}")
        sources[path] = text.replace(edit["old"], edit.get("new", ""))
    return sources


def write_copy(name: str, sources: dict[str, str], folder: Path) -> Path:
    """Copies the catalogue, since a file may be compiled with others, and replaces some files of the copy."""
    shutil.copytree(SPECS, folder, dirs_exist_ok=True)
    for path, text in sources.items():
        (folder / path).write_text(text)
    return folder / f"{name}.swift"


def results(*arguments: str | Path, variables: dict[str, str] | None = None) -> list[Table]:
    """What the command prints with --json. Its exit code is no failure, since violations are what we look for."""
    environment = os.environ | (variables or {})
    try:
        run = subprocess.run([DISTCHECK, *arguments, "--json"], capture_output=True, text=True, env=environment)
    except OSError as error:
        raise Failure(f"{DISTCHECK}: {error.strerror}; build it, or set DISTCHECK") from error
    if not run.stdout.strip():
        raise Failure(f"distcheck ended with {run.returncode}:\n{run.stderr.strip()}")
    return [json.loads(line) for line in run.stdout.splitlines()]


def run_script(main: Callable[[], int]) -> None:
    try:
        sys.exit(main())
    except Failure as failure:
        print(failure, file=sys.stderr)
        sys.exit(64)
    except KeyboardInterrupt:
        sys.exit(130)
