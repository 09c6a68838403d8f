"""Runs the nightly jobs of Examples/ci for some nights, with the commands that stand in their files.

    nights.py EXECUTABLE gitlab|github

A night has a second, and pauses in the specification make the search longer than that. Each night has another folder,
into which the cache is restored.
"""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import yaml

executable, service = sys.argv[1:]
ROOT = Path(__file__).resolve().parents[3]
SPECIFICATION = """import DistCheck
import Foundation
let pauses = getenv("PAUSES") != nil
struct Grid: Specification {
  struct State: Variables { var x: UInt8 = 0, y: UInt8 = 0 }
  var actions: Actions<State> {
    Action("Right") { s in s.x < 199 } then: { s in s.x += 1 }
    Action("Up") { s in s.y < 199 } then: { s in s.y += 1 }
    Action("Rest") { _ in if pauses { usleep(500) } }
  }
  func mayStop(_ s: State) -> Bool { s.x == 199 && s.y == 199 }
  static var models: Models { Model("whole grid", Grid()) }
}
"""
# What a user puts in the variable DISTCHECK_NIGHTLY.
SEARCH = 'Specs/grid.swift --model "whole grid"'


def load(path):
    return yaml.safe_load((ROOT / path).read_text())


def hours(text):
    return int(text.removesuffix("h"))


if service == "gitlab":
    job = load("Examples/ci/gitlab-ci.yml")["nightly"]
    (script,), variables, (cached,) = job["script"], {"DISTCHECK_NIGHTLY": SEARCH}, job["cache"][1]["paths"]
    passing = [0, job["allow_failure"]["exit_codes"]]
    assert hours(script.split("--timeout ")[1].split()[0]) < hours(job["timeout"]) <= 3
else:
    job, action = load("Examples/ci/github-workflow.yml")["jobs"]["nightly"], load(".github/actions/check/action.yml")
    inputs = {name: value["default"] for name, value in action["inputs"].items()} | job["steps"][1]["with"]
    inputs["arguments"] = inputs["arguments"].replace("${{ vars.DISTCHECK_NIGHTLY }}", SEARCH)
    steps = {step.get("id"): step for step in action["runs"]["steps"]}
    script, passing = steps["check"]["run"], [0]
    variables = {name: inputs[value.split(".")[1].split()[0]] for name, value in steps["check"]["env"].items()}
    cached = steps["search"]["with"]["path"].replace("${{ runner.temp }}", "temp")
    assert hours(inputs["timeout"]) * 60 < job["timeout-minutes"] <= 360

Path("bin").mkdir()
Path("bin/distcheck").write_text(f'#!/bin/sh\nDISTCHECK_CACHE=$SHARED exec "{executable}" "$@" --json\n')
Path("bin/distcheck").chmod(0o755)
nights = []


def night(says, text=SPECIFICATION, is_short=True):
    folder = Path(f"night{len(nights)}").absolute()
    (folder / "Specs").mkdir(parents=True)
    (folder / "Specs/grid.swift").write_text(text)
    if nights:
        shutil.copytree(nights[-1] / cached, folder / cached)
        shutil.rmtree(nights[-1])
    nights.append(folder)
    environment = os.environ | variables | {"RUNNER_TEMP": str(folder / "temp")}
    environment |= {"PATH": f"{Path('bin').absolute()}:{os.environ['PATH']}", "SHARED": os.environ["DISTCHECK_CACHE"]}
    line = script
    if is_short:
        line = script.replace("--timeout 2h", "--timeout 1s")
        environment |= {"PAUSES": "1", "TIMEOUT": "1s"}
    result = subprocess.run(["bash", "-ec", line], cwd=folder, env=environment, capture_output=True, text=True)
    assert result.returncode in passing and says in result.stderr, (len(nights), result)
    return json.loads(result.stdout)


def is_whole(report):
    # Each state can rest, and all but those of one edge can go right, or up.
    return (report["verdict"], report["distinctStates"], report["generatedStates"]) == ("holds", 40_000, 119_601)


first, second = night("starting a new search: there is no checkpoint"), night("resuming the search")
assert first["stopReason"] == second["stopReason"] == "timeout" and first["distinctStates"] < second["distinctStates"]
assert is_whole(night("resuming the search", is_short=False))
assert not list((nights[-1] / cached).iterdir())

night("starting a new search: there is no checkpoint")
edited = SPECIFICATION + "// An edit.\n"
night("starting a new search: the specification has changed", edited)
assert is_whole(night("resuming the search", edited, is_short=False))
print("right")
