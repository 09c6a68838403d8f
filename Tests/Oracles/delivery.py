#!/usr/bin/env python3
"""Counts the states of delivery.swift, without distcheck: python3 delivery.py"""
from history import search

MESSAGES, OUTSTANDING, COPIES = 4, 2, 3


def successors(window, fifo):
    """The messages that were sent, acknowledged and processed, the copies in flight, and the receiver's window."""

    def all_steps(state):
        sent, acknowledged, copies, remembered, processed = state
        first = min(set(range(MESSAGES + 1)) - acknowledged)
        if len(copies) < COPIES:
            for n in set(range(first, min(first + OUTSTANDING, MESSAGES))) - acknowledged:
                after = copies + (n,) if fifo else tuple(sorted(copies + (n,)))
                yield sent | {n}, acknowledged, after, remembered, processed
        for n in processed - acknowledged:
            yield sent, acknowledged | {n}, copies, remembered, processed
        for n in copies[:1] if fifo else set(copies):
            i = copies.index(n)
            rest = copies[:i] + copies[i + 1:]
            yield sent, acknowledged, rest, remembered, processed  # lost
            if n in remembered:
                yield sent, acknowledged, rest, remembered, processed
            else:
                yield sent, acknowledged, rest, remembered, processed  # the receiver crashes
                assert n not in processed
                yield sent, acknowledged, rest, (remembered + (n,))[-window:], processed | {n}

    return all_steps


none = frozenset()
print("repeated and remembered:", search((none, none, (), (), none), successors(3, True)))
print("copies overtake each other:", search((none, none, (), (), none), successors(4, False)))
