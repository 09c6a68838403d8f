"""Builds and tests a copy with seeded faults, for the scripts seed-….

All faults are compiled into one copy of the checkout, and the environment variable DISTCHECK_FAULT chooses one of them.
The copy is built without the optimiser, and runs the tests of CI at scale 1. It stays in .build-seeded, so
that seed-faults and seed-engine-faults share one build. `python3 Tests/Scripts/Mutation/seeding.py` only builds it.
"""

import contextlib
import functools
import os
import re
import runpy
import shutil
import signal
import subprocess
import sys
import tomllib
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
COPY = ROOT / ".build-seeded"

# Name, what is wrong, file, text, and its replacement, in which FAULT says whether the fault is there.
Fault = tuple[str, str, str, str, str]

SWITCH = """
#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif
@usableFromInline let seededFault = getenv("DISTCHECK_FAULT").map { strtol($0, nil, 10) } ?? 0
"""
C_SWITCH = """#include <stdlib.h>
static long seededFault;
__attribute__((constructor)) static void seed(void) { seededFault = atol(getenv("DISTCHECK_FAULT") ?: "0"); }
"""
DRIVER = "Sources/Command/Driver/"
# These tests only run the executable, so one build of them serves all copies.
INTEGRATION = ROOT / "Tests/Integration"


def all_faults() -> list[Fault]:
    """Those of both scripts. The number of a fault is its place here, from 1."""
    scripts = [runpy.run_path(str(Path(__file__).with_name(name))) for name in ("seed-engine-faults", "seed-faults")]
    return [fault for script in scripts for fault in script["FAULTS"]]


def seeded_files(faults: Sequence[Fault]) -> dict[str, str]:
    files: dict[str, str] = {}
    for number, (name, _, path, text, replacement) in enumerate(faults, 1):
        before = files.get(path) or C_SWITCH * path.endswith(".c") + (ROOT / path).read_text()
        if before.count(text) != 1:
            sys.exit(f'{name}: {path} has "{text}" {before.count(text)} times')
        files[path] = before.replace(text, replacement.replace("FAULT", f"(seededFault == {number})"))
        if path.endswith(".swift"):
            files[str(Path(*Path(path).parts[:3], "SeededFault.swift"))] = SWITCH
    # A fault of the compilation has to be part of the cache's key.
    if numbers := [number for number, fault in enumerate(faults, 1) if fault[2].startswith(DRIVER)]:
        path = DRIVER + "Compilation/SpecificationCompiler.swift"
        key = "cache.identity(of: toolchain)"
        longer_key = rf'{key} + "\({numbers}.firstIndex(of: seededFault) ?? -1)"'
        files[path] = (ROOT / path).read_text().replace(key, longer_key)
    return files


def build(faults: Sequence[Fault], copy: Path) -> None:
    """Writes only the files that have changed, so that a second call compiles nothing."""
    seeded = {name: text.encode() for name, text in seeded_files(faults).items()}
    tracked = subprocess.check_output(["git", "ls-files", "-z"], cwd=ROOT, text=True).split("\0")
    files = {name: (ROOT / name).read_bytes() for name in tracked if (ROOT / name).is_file()} | seeded
    for file in copy.glob("[A-Z]*/**/*"):
        if file.is_file() and str(file.relative_to(copy)) not in files:
            file.unlink()
    for name, content in files.items():
        file = copy / name
        if not file.exists() or file.read_bytes() != content:
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(content)
            file.chmod(0o755 if os.access(ROOT / name, os.X_OK) else 0o644)
    for package in (copy, INTEGRATION):
        command = ["swift", "build", "--build-tests", "--build-system", "native"]
        built = subprocess.run(command, cwd=package, text=True, capture_output=True, check=False)
        if built.returncode != 0:
            sys.exit((built.stdout + built.stderr)[-3000:])


SETTINGS = {"DISTCHECK_CI": "1", "DISTCHECK_TEST_SCALE": "1", "NO_COLOR": "1", "SWIFT_BACKTRACE": "enable=no"}


@functools.cache
def test_names(runner: Path) -> list[str]:
    command = [str(runner), "--testing-library", "swift-testing", "--list-tests"]
    return subprocess.check_output(command, text=True).splitlines()


def runner_of(copy: Path, pattern: str) -> Path:
    """The test executable that has a matching test: that of the copy, or that of the integration tests."""
    runners = [
        copy / ".build/debug/distcheckPackageTests.xctest",
        INTEGRATION / ".build/debug/IntegrationPackageTests.xctest",
    ]
    for runner in runners:
        if any(re.search(pattern, name) for name in test_names(runner)):
            return runner
    sys.exit(f"no test matches {pattern}")


@contextlib.contextmanager
def output_of_tests(copy: Path, pattern: str, variables: dict[str, str]) -> Iterator[Iterator[str]]:
    """The lines that the matching tests print. They are killed once nobody reads on."""
    executable = {"DISTCHECK_TEST_EXECUTABLE": str((copy / ".build/debug/distcheck").resolve())}
    process = subprocess.Popen(
        [str(runner_of(copy, pattern)), "--testing-library", "swift-testing", "--filter", pattern],
        cwd=copy,
        env={**os.environ, **SETTINGS, **executable, **variables},
        errors="replace",
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        start_new_session=True,
    )
    assert process.stdout is not None
    try:
        yield process.stdout
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def first_failure(copy: Path, variables: dict[str, str], pattern: str) -> str | None:
    """The first of the matching tests that fails; None when all pass."""
    has_begun = False
    with output_of_tests(copy, pattern, variables) as lines:
        for line in lines:
            has_begun = has_begun or bool(re.search(r"◇ Test \w+\(.* started", line))
            if match := re.search(r"✘ Test (\w+)\(.*? recorded an issue", line):
                return f"`{match[1]}`"
            if "✔ Test run with" in line and has_begun:
                return None
    if not has_begun:
        sys.exit(f"no test matches {pattern}")
    return "a crash"


def first_test(what: str) -> str | None:
    """The test that is most likely to notice a fault, and is therefore tried first."""
    tests: dict[str, str] = tomllib.loads(Path(__file__).with_name("first-tests.toml").read_text())
    return tests.get(what)


def remove_notes(copy: Path) -> None:
    """What one run has stored next to the compiled specifications must not affect a run with another fault."""
    for cache in ("cache", ".build/debug/test-cache"):
        for prefix in ("compared", "reduction"):
            for note in copy.glob(f"{cache}/*/{prefix}-*"):
                note.unlink(missing_ok=True)


def named(faults: Sequence[Fault]) -> list[Fault]:
    """The faults that the command line names, or all if it names none."""
    return [fault for fault in faults if fault[0] in sys.argv[1:] or len(sys.argv) == 1]


def run(
    own_faults: Sequence[Fault], noticed: Callable[[Path, dict[str, str], str | None], str | None], own_copy: str = ""
) -> None:
    """Prints the rows of a table in Markdown, for the faults that the command line names, or for all.

    `noticed` runs the given test, or all for None, and says what has failed. `own_copy` names a folder for a copy
    with no other faults.
    """
    faults = named(own_faults)
    if unknown := set(sys.argv[1:]) - {fault[0] for fault in faults}:
        sys.exit(f"there is no fault {', '.join(sorted(unknown))}")
    seeded = own_faults if own_copy else all_faults()
    copy = ROOT / own_copy if own_copy else COPY
    build(seeded, copy)
    shutil.rmtree(copy / "cache", ignore_errors=True)
    passing: set[str | None] = set()

    def attempt(fault: Fault, test: str | None) -> str | None:
        remove_notes(copy)
        if test not in passing and (found := noticed(copy, {}, test)):
            sys.exit(f"without any fault, {found} fails")
        passing.add(test)

        remove_notes(copy)
        return noticed(copy, {"DISTCHECK_FAULT": str(seeded.index(fault) + 1)}, test)

    unnoticed = []
    for fault in faults:
        name, what, *_ = fault
        found = (first_test(what) and attempt(fault, first_test(what))) or attempt(fault, None)
        if not found:
            unnoticed.append(name)
        print(f"| {what} | {found or '**nothing**'} |", flush=True)
    sys.exit(f"not noticed: {', '.join(unnoticed)}" if unnoticed else 0)


if __name__ == "__main__":
    build(all_faults(), COPY)
