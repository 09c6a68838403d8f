#!/usr/bin/env python3
"""Counts the states of ReplicatedRegister in cap.swift, without distcheck: python3 cap.py

This is the centralised algorithm of Gilbert and Lynch, in the models that are linearizable. There a node never answers
alone, so the search only watches for timeouts, and treats any as an error.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from history import Outcomes, search
from history import replace as put

OPERATIONS = 3
MAX_DELAY = 1
READ = ("read",)

Operation = tuple[Any, ...]
# Its kind, the node other than 0 that sends or receives it, and what it says.
Message = tuple[Any, ...]


@dataclass(frozen=True)
class World:
    copies: tuple[tuple[int, int], ...]  # version and value
    pending: tuple[Operation | None, ...]
    numbers: tuple[int, ...]
    applied: tuple[int, ...]
    waited: tuple[int, ...]
    history: Outcomes
    messages: frozenset[tuple[Message, int]] = frozenset()  # each with its age
    begun: int = 0
    written: int = 0
    partitioned: bool = False


def send(w: World, message: Message) -> World:
    return w if message in dict(w.messages) else replace(w, messages=w.messages | {(message, 0)})


def execute(w: World, operation: Operation) -> World:
    return w if operation == READ else replace(w, copies=put(w.copies, 0, (w.copies[0][0] + 1, operation[1])))


def respond(w: World, node: int, operation: Operation | None) -> World:
    history = w.history.respond(node, ("value", w.copies[node][1]) if operation == READ else ("ok",))
    assert history.outcomes, "not linearizable"
    return replace(w, history=history, pending=put(w.pending, node, None), waited=put(w.waited, node, 0))


def invoke(w: World, node: int, operation: Operation) -> World:
    w = replace(w, begun=w.begun + 1, history=w.history.invoke(node, operation))
    if node == 0:
        return respond(execute(w, operation), 0, operation)
    w = replace(w, numbers=put(w.numbers, node, w.numbers[node] + 1), pending=put(w.pending, node, operation))
    return send(w, ("request", node, w.numbers[node], operation))


def deliver(w: World, message: Message) -> World:
    kind, node, number, content = message
    if kind == "request":
        if content != READ and number > w.applied[node]:
            w = execute(replace(w, applied=put(w.applied, node, number)), content)
        return send(w, ("reply", node, number, w.copies[0]))
    w = replace(w, copies=put(w.copies, node, max(w.copies[node], content)))
    return respond(w, node, w.pending[node]) if w.pending[node] and number == w.numbers[node] else w


def successors(w: World, *, partitions: bool, clocks: bool) -> Iterator[World]:
    for node, operation in enumerate(w.pending):
        if not operation and w.begun < OPERATIONS:
            yield invoke(w, node, READ)
            yield invoke(replace(w, written=w.written + 1), node, ("write", w.written + 1))
        if operation and not clocks:
            yield send(w, ("request", node, w.numbers[node], operation))
        if clocks and node and w.copies[0][0]:
            yield send(w, ("update", node, None, w.copies[0]))
    for message, age in w.messages:
        without = replace(w, messages=w.messages - {(message, age)})
        yield deliver(without, message)
        if w.partitioned:
            yield without
    if partitions:
        yield replace(w, partitioned=True)
        yield replace(w, partitioned=False)
    if clocks and all(age < MAX_DELAY for _, age in w.messages):
        waited = tuple(ticks + bool(operation) for ticks, operation in zip(w.waited, w.pending, strict=True))
        assert max(waited) <= 2 * MAX_DELAY, "a timeout without a loss"
        yield replace(w, waited=waited, messages=frozenset((message, age + 1) for message, age in w.messages))


def count(name: str, nodes: int, *, partitions: bool = False, clocks: bool = False) -> None:
    zeros = (0,) * nodes
    initial = World(((0, 0),) * nodes, (None,) * nodes, zeros, zeros, zeros, Outcomes(nodes, 0))
    print(f"{name}: {search(initial, lambda w: successors(w, partitions=partitions, clocks=clocks))}")


count("consistency, no partition", 2)
count("consistency, partition that heals", 2, partitions=True)
count("clocks, no partition", 2, clocks=True)
