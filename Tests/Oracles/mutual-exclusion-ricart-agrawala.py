#!/usr/bin/env python3
"""Counts the states of mutual-exclusion-ricart-agrawala.swift, without distcheck."""
from history import replace, search


def successors(last):
    """A node is its last number; while it asks also the replies that are missing, and whether it is inside."""

    def all_steps(state):
        nodes, highest, deferred, messages = state

        def after(removed=(), added=(), **changes):
            rest = list(messages)
            for message in removed:
                rest.remove(message)
            parts = {"nodes": nodes, "highest": highest, "deferred": deferred, **changes}
            return parts["nodes"], parts["highest"], parts["deferred"], tuple(sorted(rest + list(added)))

        for i, node in enumerate(nodes):
            if node[1:] == ():
                if highest[i] < last:
                    number = highest[i] + 1
                    asked = [(i, j, number) for j in range(len(nodes)) if j != i]
                    yield after(added=asked, nodes=replace(nodes, i, (number, len(asked), False)))
            elif node[2]:
                replies = [(i, j, 0) for j in deferred[i]]
                yield after(added=replies, nodes=replace(nodes, i, node[:1]), deferred=replace(deferred, i, frozenset()))
            elif node[1] == 0:
                yield after(nodes=replace(nodes, i, (node[0], 0, True)))
        for message in set(messages):
            sender, i, number = message
            if number == 0:
                yield after([message], nodes=replace(nodes, i, (nodes[i][0], nodes[i][1] - 1, nodes[i][2])))
                continue
            seen = replace(highest, i, max(highest[i], number))
            if len(nodes[i]) > 1 and (nodes[i][0], i) < (number, sender):
                yield after([message], highest=seen, deferred=replace(deferred, i, deferred[i] | {sender}))
            else:
                yield after([message], [(i, sender, 0)], highest=seen)

    def checked(state):
        assert sum(len(node) > 1 and node[2] for node in state[0]) <= 1, "two nodes are inside"
        steps = list(all_steps(state))
        assert steps or all(len(node) == 1 for node in state[0]), "somebody waits forever"
        return steps

    return checked


def count(name, nodes, last):
    initial = ((0,),) * nodes, (0,) * nodes, (frozenset(),) * nodes, ()
    print(f"{name}: {search(initial, successors(last))}", flush=True)


count("three nodes", 3, 3)
