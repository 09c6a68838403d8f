"""Records what a release offers, and tells what a later build lacks of it.

    python3 lists.py record RELEASE CHECKOUT BUILD
    python3 lists.py compare RELEASE… CHECKOUT BUILD --kind {symbols,options,exit-codes,routes}

RELEASE is a folder beside this file. BUILD is the folder with the executable and `Modules` that were built from CHECKOUT.
`compare` prints a line for each thing that is missing, and then fails.
"""

import argparse
import functools
import json
import os
import re
import subprocess
import sys
import tempfile
import urllib.error
import urllib.request
from collections import defaultdict
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

import symbols


@functools.cache
def output(build: Path, *arguments: str) -> str:
    return subprocess.run([build / "distcheck", *arguments], check=True, stdout=subprocess.PIPE, text=True).stdout


def options(command: dict[str, Any], path: str = "distcheck") -> Iterator[str]:
    """Subcommands, arguments and options, hidden ones too, and the values that an option lists."""
    yield path
    if "defaultSubcommand" in command:
        yield f"{path} [{command['defaultSubcommand']}]"
    positions = 0
    for argument in command.get("arguments", []):
        names = [("--" if name["kind"] == "long" else "-") + name["name"] for name in argument.get("names", [])]
        if argument["kind"] == "positional":
            positions += 1
            names = [f"ARGUMENT{positions}"]
        for name in names:
            yield f"{path} {name}" + (" VALUE" if argument["kind"] == "option" else "")
            if argument["isRepeating"]:
                yield f"{path} {name} ..."
            yield from (f"{path} {name}={value}" for value in argument.get("allValues", []))
    for subcommand in command.get("subcommands", []):
        yield from options(subcommand, f"{path} {subcommand['commandName']}")


def keys(value: Any, path: str = "") -> Iterator[tuple[str, str]]:
    """Each key of a JSON value, after the path of the object that has it."""
    if isinstance(value, dict):
        for key, member in value.items():
            yield path, key
            yield from keys(member, f"{path}.{key}")
    elif isinstance(value, list):
        for element in value:
            yield from keys(element, f"{path}[]")


def routes(release: Path, build: Path) -> Iterator[str]:
    """What the explorer and `distcheck serve` answer to the requests of `requests.json`, if the release has any."""
    if not (release / "requests.json").exists():
        return
    requests = json.loads((release / "requests.json").read_text())
    specification = release / "Files" / requests["specification"]
    calls = [{"jsonrpc": "2.0", "id": number, **call} for number, call in enumerate(requests["serve"])]
    answers = subprocess.run(
        [build / "distcheck", "serve", specification],
        input="".join(json.dumps(call) + "\n" for call in calls),
        check=True,
        stdout=subprocess.PIPE,
        text=True,
    ).stdout
    for call, answer in zip(calls, answers.splitlines(), strict=True):
        yield from (f"serve {call['method']} {path}.{key}" for path, key in keys(json.loads(answer)))

    command: list[str | Path] = [build / "distcheck", "explore", specification, "--no-browser"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as explorer:
        try:
            assert explorer.stdout is not None
            address = explorer.stdout.readline().strip()
            for request in requests["explorer"]:
                yield from ask(address, request["path"], request.get("body"))
        finally:
            explorer.terminate()


def ask(address: str, path: str, body: object) -> Iterator[str]:
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))  # the explorer is on this machine
    try:
        with opener.open(address + path, None if body is None else json.dumps(body).encode(), timeout=240) as answer:
            if body is None:
                yield f"explore GET /{path} {answer.headers.get_content_type()}"
            else:
                yield from (f"explore POST /{path} {parent}.{key}" for parent, key in keys(json.load(answer)))
    except urllib.error.HTTPError as error:
        print(f"/{path}: {error}", file=sys.stderr)


def offered(kind: str, release: Path, build: Path) -> set[str]:
    if kind == "options":
        return set(options(json.loads(output(build, "--experimental-dump-help"))["command"]))
    if kind == "exit-codes":
        return set(re.findall(r"^\| (\d+) \|", output(build, "help", "exit-codes"), re.MULTILINE))
    return set(routes(release, build))


def printed_keys(release: Path, build: Path) -> Iterator[str]:
    """Runs the command lines that print JSON. A line has a command's name, the path of an object, and its keys."""
    files = [release / "commands.json", release / "replays.json", *release.glob("merges.json")]
    for command in (each for file in files for each in json.loads(file.read_text())):
        if "--json" not in command["line"].split():
            continue
        with tempfile.TemporaryDirectory() as scratch:
            run = subprocess.run(
                ["/bin/sh", "-c", 'distcheck() { "$executable" "$@"; }; ' + command["line"]],
                cwd=release / "Files",
                env=os.environ | {"executable": str(build / "distcheck"), "scratch": scratch},
                check=False,
                capture_output=True,
                text=True,
            )
        if run.returncode != command["exitCode"]:
            sys.exit(f"{command['line']}: exits with {run.returncode}\n{run.stderr}")
        objects = defaultdict(set)
        for line in run.stdout.splitlines():
            for path, key in keys(json.loads(line)):
                objects[path].add(key)
        yield from ("\t".join([command["name"], path or ".", *sorted(names)]) for path, names in objects.items())


def write(file: Path, lines: Iterable[str]) -> None:
    if text := "".join(line + "\n" for line in sorted(lines)):
        file.parent.mkdir(exist_ok=True)
        file.write_text(text)


def record(release: Path, checkout: Path, build: Path) -> None:
    # These modules have no public declarations, and reading them would need the C modules of other packages.
    names = set(symbols.folders(checkout, build)) - {"DistCheckDriver", "DistCheckCommandLine"}
    for name, module in symbols.visible(names, checkout, build).items():
        write(release / f"Symbols/{name}.txt", symbols.lines(module))
    for kind in ("options", "exit-codes", "routes"):
        write(release / f"{kind}.txt", offered(kind, release, build))
    write(release / "keys.txt", printed_keys(release, build))


def missing(kind: str, release: Path, checkout: Path, build: Path) -> list[str]:
    if kind != "symbols":
        return sorted(set((release / f"{kind}.txt").read_text().splitlines()) - offered(kind, release, build))
    lists = {file.stem: file.read_text().splitlines() for file in (release / "Symbols").iterdir()}
    today = symbols.visible(set(lists), checkout, build)
    weakened = Path(__file__).with_name("weakened.txt").read_text().splitlines()
    lost = {name: symbols.missing(lists[name], today[name]) for name in sorted(lists)}
    lines = [f"{name}: {line}" for name in lost for line in lost[name] if line not in weakened]
    superseded = release / "superseded.txt"
    excused = superseded.read_text().splitlines() if superseded.exists() else []
    return [line for line in lines if line not in excused]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("action", choices=["record", "compare"])
    parser.add_argument("releases", nargs="+", type=lambda path: Path(path).resolve())
    for name in ("checkout", "build"):
        parser.add_argument(name, type=lambda path: Path(path).resolve())
    parser.add_argument("--kind", default="symbols", choices=["symbols", "options", "exit-codes", "routes"])
    given = parser.parse_args()
    lines: list[str] = []
    for release in given.releases:
        if given.action == "record":
            record(release, given.checkout, given.build)
        else:
            lines += [f"{release.name}: {line}" for line in missing(given.kind, release, given.checkout, given.build)]
    if lines:
        print("\n".join(lines))
        sys.exit(1)


if __name__ == "__main__":
    main()
