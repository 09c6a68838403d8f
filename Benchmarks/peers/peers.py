"""Builds and runs the model checkers that Benchmarks/run-all compares with distcheck.

A peer's bytes a state are measured as distcheck's are: the peak resident memory of the process, less that of a search
of a single state. So they include the hash table, the stack or queue, and what is kept for counterexamples. GNU time
reads the peak with wait4. Python cannot do so itself, because on Linux a child inherits the peak of its parent, and
Python takes more memory than the smaller searches.
"""

from __future__ import annotations

import os
import platform
import re
import shutil
import statistics
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import ClassVar

BENCHMARKS = Path(__file__).resolve().parent.parent
GNU_TIME = shutil.which("gtime") or shutil.which("time")
COMPILER = ["gcc", "-O3", "-march=native", "-w"]


def run(command: Sequence[str], folder: Path) -> str:
    """What a command prints. The benchmark ends if the command fails."""
    process = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    if process.returncode != 0:
        sys.exit(
            f"Benchmarks/run-all: {' '.join(command)} ends with {process.returncode}\n"
            f"{process.stdout[-2000:]}{process.stderr}"
        )
    return process.stdout


def measure(command: Sequence[str], folder: Path) -> tuple[float, int, str]:
    """The seconds of a whole process, its peak resident memory in bytes, and what it prints."""
    peak = folder / "peak"
    start = time.monotonic()
    output = run([str(GNU_TIME), "--format=%M", f"--output={peak}", *command], folder)
    return time.monotonic() - start, int(peak.read_text()) * 1024, output


def check_count(title: str, output: str, pattern: str, states: int) -> None:
    found = [int(number.replace(",", "")) for number in re.findall(pattern, output)]
    if found[-1:] != [states]:
        sys.exit(f"Benchmarks/run-all: {title} counts {found[-1:]} states, not {states}")


@dataclass
class Peer:
    """A model for another tool. Its file is named from the folder Benchmarks."""

    title: ClassVar[str]
    file: str

    @staticmethod
    def is_installed() -> bool:
        raise NotImplementedError

    def prepare(self, states: int, folder: Path) -> None:
        """Does the work that is not timed."""

    def check(self, states: int, folder: Path) -> tuple[float, int | None]:
        """The seconds of one search, and the bytes that its states take, if they are known."""
        raise NotImplementedError

    def sample(self, states: int, folder: Path, seconds_of_distcheck: float) -> dict[str, float]:
        """The cells of one search, by their columns."""
        seconds, memory = self.check(states, folder)
        cells = {self.title: seconds / seconds_of_distcheck}
        if memory is not None:
            cells[f"{self.title}'s bytes"] = memory / states
        return cells


@dataclass
class Spin(Peer):
    title = "Spin"
    # Spin allocates its stack and its hash table at the start. So each model has the depth that its search reaches,
    # rounded up, and the smallest table that has a slot for each state and that Spin does not enlarge.
    depth: int
    table_bits: int
    # Whether Spin checks the model's ltl formula, under weak fairness.
    temporal: bool = False
    empty_bytes: int = 0

    SAFETY = ("-DSAFETY", "-DNOFAIR", "-DNOCLAIM")
    COUNT = r"(\d+) states, stored"

    @staticmethod
    def is_installed() -> bool:
        return bool(shutil.which("spin") and shutil.which("gcc") and GNU_TIME)

    def build(self, options: Sequence[str], folder: Path) -> None:
        run(["spin", "-a", str(BENCHMARKS / self.file)], folder)
        run([*COMPILER, "-DNOREDUCE", "-DNOBOUNDCHECK", *options, "-o", "pan", "pan.c"], folder)

    def search(self, options: Sequence[str], folder: Path) -> tuple[float, int, str]:
        seconds, peak, output = measure(["./pan", f"-m{self.depth}", f"-w{self.table_bits}", *options], folder)
        # Spin's exit status is 0 even after a violation or an incomplete search.
        if "errors: 0" not in output or re.search("depth too small|Search not completed", output):
            sys.exit(f"Benchmarks/run-all: Spin does not verify {self.file}\n{output}")
        return seconds, peak, output

    def prepare(self, states: int, folder: Path) -> None:
        self.build(self.SAFETY, folder)
        if self.temporal:
            # With a formula, Spin counts the states of a product with an automaton. So a search without it counts here.
            check_count(self.title, self.search([], folder)[2], self.COUNT, states)
            self.build(["-DNFAIR=3"], folder)  # room for the fairness of up to ten processes
        self.empty_bytes = measure(["./pan", "-m1", "-w10"], folder)[1]

    def check(self, states: int, folder: Path) -> tuple[float, int]:
        seconds, peak, output = self.search(["-a", "-f"] if self.temporal else [], folder)
        if not self.temporal:
            check_count(self.title, output, self.COUNT, states)
        return seconds, peak - self.empty_bytes


@dataclass
class Rumur(Peer):
    title = "Rumur"
    # Only "exhaustive" counts orbits. Rumur's default, "heuristic", is faster but stores several states of an orbit.
    symmetry: str = "off"
    # With "stuck", as in distcheck, a step that changes nothing is enough to avoid a deadlock.
    deadlocks: str = "stuck"
    empty_bytes: int = 0

    # By default gcc does not inline Rumur's accessors of the packed state, and a search takes 2 to 3 times as long.
    INLINING = (
        "--param=max-inline-insns-auto=1000",
        "--param=inline-unit-growth=2000",
        "--param=large-function-growth=2000",
    )

    @staticmethod
    def is_installed() -> bool:
        return bool(shutil.which("rumur") and shutil.which("gcc") and GNU_TIME)

    def build(self, model: Path, folder: Path) -> None:
        options = ["--threads", "1", "--symmetry-reduction", self.symmetry, "--deadlock-detection", self.deadlocks]
        run(["rumur", *options, "--output", "verifier.c", str(model)], folder)
        atomics = ["-mcx16"] if platform.machine() == "x86_64" else []
        run([*COMPILER, *self.INLINING, *atomics, "-o", "verifier", "verifier.c", "-lpthread"], folder)

    def prepare(self, states: int, folder: Path) -> None:
        # A verifier has no option to stop early, so the empty search needs a model of its own.
        empty = folder / "empty.m"
        empty.write_text("var x: boolean; startstate begin x := true; end; rule begin x := true; end;\n")
        self.build(empty, folder)
        self.empty_bytes = measure(["./verifier"], folder)[1]
        self.build(BENCHMARKS / self.file, folder)

    def check(self, states: int, folder: Path) -> tuple[float, int]:
        seconds, peak, output = measure(["./verifier"], folder)
        check_count(self.title, output, r"(\d+) states, \d+ rules fired", states)
        return seconds, peak - self.empty_bytes


@dataclass
class TLC(Peer):
    title = "TLC"

    @staticmethod
    def is_installed() -> bool:
        return bool(os.environ.get("TLA2TOOLS") and shutil.which("java"))

    def check(self, states: int, folder: Path) -> tuple[float, None]:
        java = ["java", "-XX:+UseParallelGC", "-cp", str(Path(os.environ["TLA2TOOLS"]).resolve())]
        options = ["-workers", "1", "-metadir", str(folder / "states"), "-deadlock"]
        start = time.monotonic()
        output = run([*java, "tlc2.TLC", *options, str(BENCHMARKS / self.file)], folder)
        seconds = time.monotonic() - start
        check_count(self.title, output, r"([\d,]+) distinct states found", states)
        # The memory of a Java process depends on the garbage collector more than on the states.
        return seconds, None


TOOLS: list[type[Peer]] = [Spin, Rumur, TLC]


def is_temporal(models: Sequence[Peer]) -> bool:
    """Whether the peers check liveness, so that distcheck has to check it too."""
    return any(isinstance(model, Spin) and model.temporal for model in models)


def missing_columns() -> list[str]:
    """The columns of the tools that are not installed."""
    missing = [tool.title for tool in TOOLS if not tool.is_installed()]
    return (
        missing + [f"{title}'s bytes" for title in missing] + (["fastest peer"] if len(missing) == len(TOOLS) else [])
    )


def medians(samples: Sequence[Mapping[str, float]]) -> dict[str, float]:
    """The cells of a row: the median of each column, and the least of the peers' ratios."""
    cells = {column: statistics.median(sample[column] for sample in samples) for column in samples[0]}
    if ratios := [cells[tool.title] for tool in TOOLS if tool.title in cells]:
        cells["fastest peer"] = min(ratios)
    return cells


def summary(rows: Mapping[str, Mapping[str, float]]) -> str:
    """The line below the table, from the cells of each row by its title. It is empty if no peer has run."""
    sentences = []
    if ratios := [cells["Spin"] for cells in rows.values() if "Spin" in cells]:
        mean = statistics.geometric_mean(ratios)
        sentences.append(f"Geometric mean against Spin: {mean:.2f} ({len(ratios)} of {len(rows)} rows).")
    if fastest := [(cells["fastest peer"], title) for title, cells in rows.items() if "fastest peer" in cells]:
        ratio, title = min(fastest)
        sentences.append(f"Least ratio against the fastest peer: {ratio:.2f} ({title}).")
    return " ".join(sentences)
