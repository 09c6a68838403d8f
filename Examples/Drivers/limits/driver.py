"""Drives the rate limiters of `limits` for limiter.swift, on the storage in memory and with a frozen clock."""

import json
import sys
import threading
import time
from collections.abc import Callable
from importlib import import_module
from typing import Any
from unittest.mock import patch

# Imported by name, so that this file can be type-checked without the package.
limits = import_module("limits")

STRATEGIES = {"fixed": "fixed-window", "moving": "moving-window", "sliding": "sliding-window-counter"}


class Timer:
    """Replaces the thread that sweeps the storage, so that a step decides when it runs."""

    def __init__(self, _seconds: float, function: Callable[[], None]) -> None:
        self.function = function
        self.is_pending = False

    def start(self) -> None:
        self.is_pending = True

    def is_alive(self) -> bool:
        return self.is_pending

    def fire(self) -> None:
        if self.is_pending:
            self.function()
        self.is_pending = False


class Driver:
    now = 0.0

    def reset(self, initial: dict[str, Any]) -> None:
        settings = initial["settings"]
        self.now = 1000.0 * settings["window"]
        self.tick = settings["tick"]
        self.keys = [f"user{number}" for number in range(len(initial["remaining"]))]
        self.rate = limits.RateLimitItemPerSecond(settings["limit"], settings["window"])
        self.storage = limits.storage.MemoryStorage()
        self.limiter = limits.strategies.STRATEGIES[STRATEGIES[settings["strategy"]]](self.storage)

    def take(self, request: dict[str, Any]) -> bool | None:
        match request:
            case {"reset": {"initial": initial}}:
                self.reset(initial)
            case {"action": "Hit", "args": [key, cost]}:
                return bool(self.limiter.hit(self.rate, self.keys[key], cost=cost))
            case {"action": "Test", "args": [key, cost]}:
                return bool(self.limiter.test(self.rate, self.keys[key], cost=cost))
            case {"action": "Clear", "args": [key]}:
                self.limiter.clear(self.rate, self.keys[key])
            case {"action": "Tick"}:
                self.now += self.tick
            case {"action": "Sweep"}:
                self.storage.timer.fire()
            case _:
                raise ValueError(f"unknown request {request}")
        return None

    def answer(self, request: dict[str, Any]) -> dict[str, object]:
        try:
            allowed = self.take(request)
            remaining = [self.limiter.get_window_stats(self.rate, key)[1] for key in self.keys]
        except Exception as error:
            return {"error": repr(error)}
        return {"result": allowed, "state": {"remaining": remaining}}


def main() -> None:
    driver = Driver()
    with patch.object(time, "time", lambda: driver.now), patch.object(threading, "Timer", Timer):
        for line in sys.stdin:
            print(json.dumps(driver.answer(json.loads(line))), flush=True)


if __name__ == "__main__":
    main()
