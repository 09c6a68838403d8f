#!/usr/bin/env python3
"""Counts the states of saga.swift, without distcheck: python3 saga.py"""
from history import replace, search

STEPS = 3


def successors(locks):
    """A saga is its phase, the steps in its log, the requests in flight, and who refused it."""

    def all_steps(state):
        sagas, bookings = state
        for c, (phase, log, requests, refused) in enumerate(sagas):

            def step(*saga, bookings=bookings):
                return replace(sagas, c, saga), bookings

            for k in requests:
                rest = requests - {k}
                if bookings[k] is None:
                    yield step(phase, log, rest, refused, bookings=replace(bookings, k, c))
                elif not locks or sagas[bookings[k]][0] == "completed":
                    yield step("compensating", log, rest, k) if phase == "running" else step(phase, log, rest, refused)
            if phase == "running":
                if log:
                    yield step("compensating", log, requests, refused)
                if log < STEPS and bookings[:log] == (c,) * log:
                    yield step(phase, log + 1, requests | {log}, refused)
                if bookings == (c,) * STEPS:
                    yield step("completed", log, requests, refused)
            elif phase == "compensating":
                if log:
                    k = log - 1
                    after = replace(bookings, k, None) if bookings[k] == c else bookings
                    yield step(phase, k, requests - {k}, refused, bookings=after)
                else:
                    yield step("cancelled", log, requests, refused)

    return all_steps


for name, customers, locks in ("sagas that crash at any point", 2, False), ("semantic locks", 2, True), ("three customers", 3, True):
    initial = (("running", 0, frozenset(), None),) * customers, (None,) * STEPS
    print(f"{name}: {search(initial, successors(locks))}")
