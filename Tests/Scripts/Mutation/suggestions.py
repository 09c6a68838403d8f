"""Finds the edits and commands that the catalogue suggests to its reader, and follows them."""

import re
import shlex
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from Scripts.Mutation.catalogue import (
    DISTCHECK,
    ROOT,
    SPECS,
    Failure,
    check_keys,
    edited_sources,
    read_list,
    write_copy,
)

LIST = ROOT / "Tests/KnownBugs/suggestions.toml"
EDIT = re.compile(r"\b(Try|Exercise)\b")
COMMAND = re.compile(r"distcheck (?P<verb>[a-z]+ )?Specs/(?P<name>[a-z0-9-]+)\.swift(?P<options>[^`]*)")
ONLY_A_MODEL = re.compile(r'( --model "[^"]*")?')


@dataclass
class Suggestion:
    name: str
    text: str
    arguments: list[str]
    # The files that the reader edits first.
    sources: dict[str, str]
    exit_code: int = 0


def prose() -> Iterator[tuple[Path, str]]:
    """The lines of the index and of all comments."""
    index = SPECS / "README.md"
    yield from ((index, line) for line in index.read_text().splitlines())
    for file in sorted(SPECS.rglob("*.swift")):
        yield from ((file, line) for line in re.findall(r"//+(.*)", file.read_text()))


def suggested_commands() -> Iterator[Suggestion]:
    for file, line in prose():
        for found in COMMAND.finditer(line):
            # SpecificationIndexTests and `distcheck Specs` check the models that the index names.
            if file.suffix == ".swift" or found["verb"] or not ONLY_A_MODEL.fullmatch(found["options"]):
                yield Suggestion(found["name"], found[0], shlex.split(found[0])[1:], {})


def suggestions() -> list[Suggestion]:
    """All suggestions. Raises a failure if the list and the catalogue disagree."""
    commands = {command.text: command for command in suggested_commands()}
    exercises = [(file, line) for file, line in prose() if EDIT.search(line)]
    edits = []
    for entry in read_list(LIST)["suggestion"]:
        check_keys(entry, {"says", "specification", "edit"} if "edit" in entry else {"says", "exit"}, set())
        text = entry["says"]
        if "exit" in entry and text in commands:
            commands[text].exit_code = entry["exit"]
        elif "edit" in entry and any(text in line for _, line in exercises):
            name = entry["specification"]
            arguments = [f"Specs/{name}.swift", "--optimize", "never", "--no-self-check", "--threads", "1"]
            edits.append(Suggestion(name, text, arguments, edited_sources(name, entry)))
        else:
            raise Failure(f"{LIST.relative_to(ROOT)}: the catalogue no longer says: {text}")
    for file, line in exercises:
        if not any(edit.text in line for edit in edits):
            raise Failure(f"{file.relative_to(ROOT)} suggests an edit that {LIST.name} lacks: {line.strip()}")
    for command in commands.values():
        if not (SPECS / f"{command.name}.swift").exists():
            raise Failure(f"the file of this command does not exist: {command.text}")
    return [*edits, *commands.values()]


def follow(suggestion: Suggestion) -> None:
    """Does what the reader would do, in a copy of the catalogue."""
    if not (executable := shutil.which(DISTCHECK)):
        raise Failure(f"{DISTCHECK} cannot be run; build it, or set DISTCHECK")
    arguments = suggestion.arguments
    with tempfile.TemporaryDirectory() as folder:
        write_copy(suggestion.name, suggestion.sources, Path(folder, "Specs"))
        run = subprocess.run([Path(executable).absolute(), *arguments], cwd=folder, capture_output=True, text=True)
        if run.returncode != suggestion.exit_code:
            raise Failure(f"it ends with {run.returncode}, not {suggestion.exit_code}:\n{run.stdout}{run.stderr}")
        if "--plot" in arguments and not Path(folder, arguments[arguments.index("--plot") + 1]).exists():
            raise Failure("it draws no plot")
