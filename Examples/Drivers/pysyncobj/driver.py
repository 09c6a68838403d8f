"""Drives a cluster of pysyncobj for ../raft.swift, without sockets, threads or real time.

Links behave as TCP does: they keep the order, and lose messages only when the connection breaks.
With the argument `--restarts`, nodes also restart, and keep only their journals.
"""

import json
import pickle
import random
import sys
from collections import deque
from importlib import import_module
from itertools import combinations, permutations
from types import SimpleNamespace
from typing import Any

# Imported by name, so that this file can be type-checked without the package.
syncobj: Any = import_module("pysyncobj.syncobj")
create_journal = syncobj.createJournal

ROLES = ["follower", "candidate", "leader"]
FAULTS = {"Disconnect", "Restart"}
HEARTBEAT_SECONDS = 0.0001
ELECTION_SECONDS = 1.0


class Values(syncobj.SyncObj):  # type: ignore[misc]
    """The replicated state machine."""

    applied: list[int]

    def append(self, value: int) -> None:
        self.applied.append(value)

    append = syncobj.replicated(append)


def value_of(command: bytes) -> int:
    """The argument of `append` in a log entry, or 0 for an empty entry."""
    return int(pickle.loads(command[1:])[1][0]) if len(command) > 1 else 0


class Server:
    """A node with its own clock, so that its timers fire only when a step says so."""

    def __init__(self, cluster: "Cluster", number: int) -> None:
        self.cluster = cluster
        self.number = number
        self.peers = {peer: syncobj.Node(peer) for peer in range(cluster.size) if peer != number}
        self.journal = create_journal(None)
        self.now = 1.0
        self.restarts = 0
        self.start()

    def use_clock(self) -> None:
        # Older versions read the wall clock.
        syncobj.monotonicTime = syncobj.time.time = lambda: self.now

    def start(self) -> None:
        self.use_clock()
        syncobj.createJournal = lambda *_: self.journal
        self.transport = syncobj.Transport(None, None, [])
        self.transport.send = self.send
        configuration = syncobj.SyncObjConf(
            autoTick=False,
            appendEntriesPeriod=HEARTBEAT_SECONDS,
            raftMaxTimeout=ELECTION_SECONDS,
            logCompactionMinTime=float("inf"),
        )
        self.raft = Values(syncobj.Node(self.number), self.peers.values(), configuration, transport=self.transport)
        self.raft.applied = []

    def send(self, peer: Any, message: object) -> bool:
        link = self.cluster.links.get((self.number, peer.id))
        if link is not None:
            link.append(pickle.dumps(message))
        return link is not None

    def tick(self, seconds: float = 0) -> None:
        self.now += seconds
        self.use_clock()
        self.raft.doTick()

    def receive(self, sender: int, message: object) -> None:
        self.use_clock()
        self.transport._onMessageReceived(self.peers[sender], message)
        self.tick()

    def private(self, name: str) -> Any:
        return getattr(self.raft, "_SyncObj__" + name)

    def state(self) -> dict[str, object]:
        # Each journal begins with a placeholder at index 1, which the specification does not count.
        match = [0] * self.cluster.size
        if self.raft._isLeader():
            for peer, index in self.private("raftMatchIndex").items():
                match[peer.id] = max(index - 1, 0)
        return {
            "role": ROLES[self.private("raftState")],
            "term": self.private("raftCurrentTerm"),
            "vote": self.private("votedForNodeId"),
            "log": [{"term": term, "value": value_of(command)} for command, _, term in self.journal[1:]],
            "commit": self.private("raftCommitIndex") - 1,
            "applied": self.raft.applied,
            "match": match,
            "restarts": self.restarts,
        }


class Cluster:
    def __init__(self, size: int, may_restart: bool) -> None:
        self.size = size
        self.may_restart = may_restart
        self.proposals = 0
        self.note = ""
        self.links: dict[tuple[int, ...], deque[bytes]] = {}
        self.servers = [Server(self, number) for number in range(size)]
        for pair in combinations(range(size), 2):
            self.connect(*pair)

    def connect(self, *pair: int) -> None:
        for a, b in permutations(pair):
            self.links[a, b] = deque()
            self.servers[a].transport._onNodeConnected(self.servers[a].peers[b])

    def disconnect(self, *pair: int) -> None:
        for a, b in permutations(pair):
            self.links.pop((a, b), None)
            self.servers[a].transport._onNodeDisconnected(self.servers[a].peers[b])

    def take(self, action: str, args: list[int]) -> Server:
        """Takes a step, and returns the only server whose state it can change."""
        server = self.servers[args[-1]]
        self.note = ""
        match action:
            case "Deliver":
                message = pickle.loads(self.links[tuple(args)].popleft())
                self.note = " ".join(f"{k}={len(v) if k == 'entries' else v}" for k, v in message.items())
                server.receive(args[0], message)
            case "Timeout":
                server.tick(2 * ELECTION_SECONDS)
            case "Heartbeat":
                server.tick(2 * HEARTBEAT_SECONDS)
            case "Propose":
                self.proposals += 1
                server.raft.append(self.proposals)
                server.tick()
            case "Disconnect":
                self.disconnect(*args)
            case "Connect":
                self.connect(*args)
            case "Restart":
                server.restarts += 1
                server.start()
                for peer in server.peers:
                    self.disconnect(server.number, peer)
                    self.connect(server.number, peer)
            case _:
                raise ValueError(f"unknown action {action}")
        return server

    def steps(self) -> list[dict[str, object]]:
        steps = [("Deliver", pair) for pair, link in self.links.items() if link]
        for server in self.servers:
            actions = ["Heartbeat", "Propose"] if server.raft._isLeader() else ["Timeout"]
            if self.may_restart:
                actions.append("Restart")
            steps += [(action, (server.number,)) for action in actions]
        for pair in combinations(range(self.size), 2):
            steps.append(("Disconnect" if pair in self.links else "Connect", pair))
        return [{"action": action, "args": args, "fault": action in FAULTS} for action, args in steps]


def main() -> None:
    syncobj.time = SimpleNamespace()
    syncobj.createPoller = lambda _: SimpleNamespace(poll=lambda _: None)
    for line in sys.stdin:
        request = json.loads(line)
        reply: dict[str, object]
        try:
            if reset := request.get("reset"):
                random.seed(reset["seed"])
                cluster = Cluster(len(reset["initial"]["node"]), "--restarts" in sys.argv)
                changed = cluster.servers
            else:
                changed = [cluster.take(request["action"], request["args"])]
            reply = {"state": {"node": {server.number: server.state() for server in changed}}, "steps": cluster.steps()}
            reply |= {"partial": True, "note": cluster.note}
        except Exception as error:
            reply = {"error": repr(error)}
        print(json.dumps(reply), flush=True)


if __name__ == "__main__":
    main()
