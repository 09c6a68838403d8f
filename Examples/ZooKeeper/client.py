"""Updates nodes in ZooKeeper with optimistic concurrency, and prints the history as JSON lines.

Each process reads a node, and writes it on the condition that it still has the version that was read. With --forgetful,
the helper that does the write has a bug: after a conflict it retries without the condition.
"""

import argparse
import json
import random
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

# The library comes without type annotations, and the type check must also work where it is not installed.
from kazoo.client import KazooClient  # type: ignore[import, unused-ignore]
from kazoo.exceptions import (  # type: ignore[import, unused-ignore]
    BadVersionError,
    KazooException,
    NodeExistsError,
    NoNodeError,
)

PROCESSES = 4
KEYS = ["a", "b"]
# The longest pause between a read and its write, in seconds. The pauses cause conflicts even on one core.
PAUSE = 0.005

Fields = dict[str, Any]

output_lock = threading.Lock()
start = time.monotonic_ns()


class Store:
    """The application's access to ZooKeeper. Each method returns the fields of a completion."""

    def __init__(self, client: KazooClient, root: str, is_forgetful: bool) -> None:
        self.client = client
        self.root = root
        self.is_forgetful = is_forgetful

    def get(self, key: str) -> Fields:
        try:
            data, status = self.client.get(f"{self.root}/{key}")
        except NoNodeError:
            return {"value": None}
        return {"value": data.decode(), "version": status.version}

    def create(self, key: str, value: str) -> Fields:
        try:
            _, status = self.client.create(f"{self.root}/{key}", value.encode(), include_data=True)
        except NodeExistsError:
            return {"value": False}
        return {"value": True, "version": status.version}

    def update(self, key: str, value: str, version: int) -> Fields:
        try:
            status = self.client.set(f"{self.root}/{key}", value.encode(), version=version)
        except BadVersionError:
            if not self.is_forgetful:
                return {"value": False}
            # The bug: without the argument `version`, the retry overwrites whatever the node has now.
            status = self.client.set(f"{self.root}/{key}", value.encode())
        return {"value": True, "version": status.version}


def record(process: int, kind: str, function: str, key: str, fields: Fields) -> None:
    # The clock is read under the lock, so that the times never decrease from line to line.
    with output_lock:
        event = {
            "process": process,
            "type": kind,
            "f": function,
            "key": key,
            **fields,
            "time": time.monotonic_ns() - start,
        }
        print(json.dumps(event, separators=(",", ":")))


def run_round(process: int, store: Store, value: str) -> None:
    """If a call fails, its invocation has no completion, which means that its outcome is unknown."""
    key = random.choice(KEYS)
    record(process, "invoke", "get", key, {})
    found = store.get(key)
    record(process, "ok", "get", key, found)
    time.sleep(random.uniform(0, PAUSE))

    # The history has the condition that the application asks for, not the one that reaches the server.
    if "version" in found:
        record(process, "invoke", "put", key, {"value": value, "if-version": found["version"]})
        reply = store.update(key, value, found["version"])
    else:
        record(process, "invoke", "put", key, {"value": value, "if-absent": True})
        reply = store.create(key, value)
    record(process, "ok", "put", key, reply)


def run_process(process: int, server: str, root: str, rounds: int, is_forgetful: bool) -> None:
    client = KazooClient(hosts=server)
    client.start(timeout=60)
    try:
        client.ensure_path(root)
        for number in range(rounds):
            run_round(process, Store(client, root, is_forgetful), f"{process}-{number}")
    finally:
        client.stop()
        client.close()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("server", help="the address of the server, such as 127.0.0.1:2181")
    parser.add_argument("root", help="a path that does not exist yet, under which the client creates its nodes")
    parser.add_argument("rounds", type=int, help="how many times each process reads and writes")
    parser.add_argument("--forgetful", action="store_true", help="retry a refused write without its condition")
    arguments = parser.parse_args()
    settings = (arguments.server, arguments.root, arguments.rounds, arguments.forgetful)
    try:
        with ThreadPoolExecutor(PROCESSES) as pool:
            for future in [pool.submit(run_process, each, *settings) for each in range(PROCESSES)]:
                future.result()
    except KazooException as error:
        raise SystemExit(f"client.py: {error!r}") from error


if __name__ == "__main__":
    main()
