"""A counter on a primary and a backup, with a write-ahead log, deduplication of retries, and failover.

Node 0 is the primary of the even epochs, and node 1 of the odd ones. The caller carries the messages, and may lose
them. The primary applies a write when both nodes have logged it.
"""

import json
from typing import Any, NamedTuple, TextIO


class Refused(Exception):
    """The node cannot serve this request now. Nothing has changed."""


class Write(NamedTuple):
    client: int
    sequence: int
    amount: int


class Append(NamedTuple):
    epoch: int
    position: int
    write: Write


class Ack(NamedTuple):
    epoch: int
    position: int


class Node:
    def __init__(self, identity: int, journal: TextIO, capacity: int) -> None:
        """Starts a node, and recovers from its journal, which is the write-ahead log."""
        self.identity = identity
        self.journal = journal
        self.capacity = capacity
        self.epoch = 0
        self.log: list[Write] = []
        # The position in the log, counted from 1, for each client and sequence number.
        self.positions: dict[tuple[int, int], int] = {}
        self.applied = 0
        self.total = 0
        self._recover()

    @property
    def is_primary(self) -> bool:
        return self.epoch % 2 == self.identity

    def submit(self, write: Write) -> bool:
        """Whether the write has been applied. A client repeats the call until then."""
        if not self.is_primary:
            raise Refused("only the primary takes writes")
        position = self.positions.get((write.client, write.sequence))
        if position is not None:
            return position <= self.applied
        if len(self.log) >= self.capacity:
            raise Refused("the log is full")
        self._store(len(self.log) + 1, write)
        return False

    def replicate(self) -> Append:
        """The message with the first entry that the backup has not acknowledged."""
        if not self.is_primary or self.applied == len(self.log):
            raise Refused("nothing to replicate")
        return Append(self.epoch, self.applied + 1, self.log[self.applied])

    def receive(self, message: Append | Ack) -> Ack | None:
        """Handles a message of the other node, and returns the reply."""
        if message.epoch < self.epoch:
            return None
        if message.epoch > self.epoch:
            self._enter(message.epoch)
        if isinstance(message, Ack):
            self._apply_through(message.position)
            return None
        if message.position > len(self.log) or self.log[message.position - 1] != message.write:
            self._store(message.position, message.write)
        return Ack(self.epoch, message.position)

    def promote(self) -> None:
        """Makes the backup the primary. The old primary steps down when it hears of the new epoch."""
        if self.is_primary:
            raise Refused("already the primary")
        self._enter(self.epoch + 1)

    def _apply_through(self, position: int) -> None:
        while self.applied < position:
            self.total += self.log[self.applied].amount
            self.applied += 1

    def _enter(self, epoch: int) -> None:
        self._persist({"epoch": epoch})
        self.epoch = epoch
        self.applied = self.total = 0

    def _store(self, position: int, write: Write) -> None:
        self._persist({"position": position, "write": write})
        self._overwrite(position, write)
        self._index_log()

    def _overwrite(self, position: int, write: Write) -> None:
        """Later entries go too, since a deposed primary wrote them."""
        self.log[position - 1 :] = [write]

    def _index_log(self) -> None:
        self.positions = {(write.client, write.sequence): position for position, write in enumerate(self.log, 1)}

    def _persist(self, record: dict[str, Any]) -> None:
        print(json.dumps(record), file=self.journal, flush=True)

    def _recover(self) -> None:
        self.journal.seek(0)
        for record in map(json.loads, self.journal):
            if "epoch" in record:
                self.epoch = record["epoch"]
            else:
                self._overwrite(record["position"], Write(*record["write"]))
        self._index_log()
