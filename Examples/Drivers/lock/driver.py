"""The driver of lock.py for Examples/Logs/lock-server.swift."""

import json
import sys
from typing import Any

from lock import Lock


class Driver:
    @property
    def state(self) -> Any:
        return {"holder": self.lock.holder, "waiting": list(self.lock.waiting)}

    def reset(self, seed: int, initial: Any) -> None:
        self.lock = Lock()

    def take(self, action: str, args: list[Any]) -> None:
        getattr(self.lock, action.lower())(*args)


driver = Driver()
for line in sys.stdin:
    request = json.loads(line)
    if "reset" in request:
        driver.reset(**request["reset"])
    else:
        driver.take(request["action"], request["args"])
    print(json.dumps({"state": driver.state}), flush=True)
