"""What Tests/seed-faults and Tests/seed-engine-faults have in common.

All faults are compiled into one copy of the checkout, and the environment variable DISTCHECK_FAULT chooses one of them.
The copy is built and tested as CI does it: without the optimiser, and at scale 1.
"""

import contextlib
import os
import re
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent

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

# The package without the targets that the given ones do not need.
PRUNING = """
var needed = Set(%s)
for _ in package.targets {
  for target in package.targets where needed.contains(target.name) {
    for dependency in target.dependencies {
      if case .targetItem(let name, _) = dependency { needed.insert(name) }
      if case .byNameItem(let name, _) = dependency { needed.insert(name) }
    }
  }
}
package.targets.removeAll { !needed.contains($0.name) }
if !needed.contains("distcheck-cli") { (package.products, package.dependencies) = ([], []) }
"""


def seed(copy: Path, faults: Sequence[Fault]) -> None:
    for number, (name, _, path, text, replacement) in enumerate(faults, 1):
        file = copy / path
        before = file.read_text()
        if before.count(text) != 1:
            sys.exit(f'{name}: {path} has "{text}" {before.count(text)} times')
        file.write_text(before.replace(text, replacement.replace("FAULT", f"(seededFault == {number})")))
        copy.joinpath(*Path(path).parts[:2], "SeededFault.swift").write_text(SWITCH)


def build(copy: Path, targets: Sequence[str]) -> None:
    with (copy / "Package.swift").open("a") as manifest:
        manifest.write(PRUNING % str(list(targets)).replace("'", '"'))
    environment = {name: value for name, value in os.environ.items() if name != "CI"}
    command = ["swift", "build", "--build-tests"]
    built = subprocess.run(command, cwd=copy, env=environment, text=True, capture_output=True, check=False)
    if built.returncode != 0:
        sys.exit((built.stdout + built.stderr)[-3000:])


SETTINGS = {"CI": "true", "DISTCHECK_TEST_DEEP": "1", "DISTCHECK_TEST_SCALE": "1", "NO_COLOR": "1"}


@contextlib.contextmanager
def output_of_tests(copy: Path, pattern: str, variables: dict[str, str]) -> Iterator[Iterator[str]]:
    """The lines that the matching tests print. They are killed once nobody reads on."""
    runner = copy / ".build/debug/distcheckPackageTests.xctest"
    process = subprocess.Popen(
        [str(runner), "--testing-library", "swift-testing", "--filter", pattern],
        cwd=copy,
        env={**os.environ, **SETTINGS, **variables},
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


def documented(what: str) -> str | None:
    """What Documentation/Engine/Testing.md says notices a fault. That is tried first."""
    row = re.search(
        rf"^\| {re.escape(what)} \| `?([^|`]*)`? \|", (ROOT / "Documentation/Engine/Testing.md").read_text(), re.M
    )
    return row[1] if row else None


def run(
    all_faults: Sequence[Fault],
    targets: Sequence[str],
    noticed: Callable[[Path, dict[str, str], str | None], str | None],
) -> None:
    """Prints the rows of a table in Markdown, for the faults that the command line names, or for all."""
    faults = [fault for fault in all_faults if fault[0] in sys.argv[1:] or len(sys.argv) == 1]
    if unknown := set(sys.argv[1:]) - {fault[0] for fault in faults}:
        sys.exit(f"there is no fault {', '.join(sorted(unknown))}")
    with tempfile.TemporaryDirectory(prefix="seeded-") as folder:
        copy = Path(folder) / "checkout"
        subprocess.run(["git", "clone", "--quiet", "--local", str(ROOT), str(copy)], check=True)
        seed(copy, faults)
        build(copy, targets)
        if found := noticed(copy, {}, None):
            sys.exit(f"without any fault, {found} fails")
        unnoticed = []
        for number, (name, what, *_) in enumerate(faults, 1):
            found = noticed(copy, {"DISTCHECK_FAULT": str(number)}, documented(what))
            if not found:
                unnoticed.append(name)
            print(f"| {what} | {found or '**nothing**'} |", flush=True)
    sys.exit(f"not noticed: {', '.join(unnoticed)}" if unnoticed else 0)
