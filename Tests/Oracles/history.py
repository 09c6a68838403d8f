#!/usr/bin/env python3
"""Tests history.swift against the definition of Herlihy and Wing. For cap.py and abd.py, another monitor and a search.

history.py count CLIENTS VALUES EVENTS    numbers of histories of a register, to compare with any-history.swift
history.py states CLIENTS VALUES          numbers of states of histories without end, to compare with the same
history.py random DISTCHECK [HISTORIES]   random histories of three clients, each event compared with distcheck serve
"""
import itertools
import json
import pathlib
import random
import subprocess
import sys


class Outcomes:
    """A register's history as the set of all outcomes, those included that history.swift leaves out."""

    def __init__(self, clients, value):
        self.pending = (None,) * clients
        self.outcomes = frozenset([(value, (None,) * clients)])

    def key(self):
        """What matters of the past: an operation does not, once it has taken effect in all outcomes."""
        late = {client for _, responses in self.outcomes for client, word in enumerate(responses) if word is None}
        return tuple(word if client in late else None for client, word in enumerate(self.pending)), self.outcomes

    def __eq__(self, other):
        return self.key() == other.key()

    def __hash__(self):
        return hash(self.key())

    def invoke(self, client, operation):
        """The operation is ("read",) or ("write", value)."""
        pending = replace(self.pending, client, operation)
        outcomes, new = set(self.outcomes), list(self.outcomes)
        while new:
            value, responses = new.pop()
            for other, word in enumerate(pending):
                if word and responses[other] is None:
                    after = word[1] if word[0] == "write" else value
                    outcome = after, replace(responses, other, ("ok",) if word[0] == "write" else ("value", value))
                    if outcome not in outcomes:
                        outcomes.add(outcome)
                        new.append(outcome)
        return self.changed(pending, outcomes)

    def respond(self, client, response):
        """The response is ("ok",) or ("value", value)."""
        outcomes = [(v, replace(r, client, None)) for v, r in self.outcomes if r[client] == response]
        return self.changed(replace(self.pending, client, None), outcomes)

    def changed(self, pending, outcomes):
        new = Outcomes.__new__(Outcomes)
        new.pending, new.outcomes = pending, frozenset(outcomes)
        return new


def replace(items, index, item):
    return items[:index] + (item,) + items[index + 1:]


def search(initial, successors):
    """Numbers of distinct and generated states, and the depth."""
    seen, level, generated, depth = {initial}, [initial], 1, 0
    while level:
        depth, following = depth + 1, []
        for state in level:
            for successor in successors(state):
                generated += 1
                if successor not in seen:
                    seen.add(successor)
                    following.append(successor)
        level = following
    return f"{len(seen):,} distinct, {generated:,} generated, depth {depth}"


def linearizable(history):
    """Whether some order of the operations, without some of those that are pending, is legal and respects real time."""
    operations, current = [], {}
    for time, (client, word) in enumerate(history):
        if word[0] in ("Read", "Write"):
            current[client] = [time, None, word, None]
            operations.append(current[client])
        else:
            current[client][1:] = [time, current[client][2], word]

    def search(rest, value):
        if all(end is None for _, end, _, _ in rest):
            return True
        for chosen in rest:
            begin, _, word, response = chosen
            if any(end is not None and end < begin for _, end, _, _ in rest):
                continue  # another operation was over before this one began
            result = ("Ok",) if word[0] == "Write" else ("Value", value)
            if response in (None, result):
                after = word[1] if word[0] == "Write" else value
                if search([one for one in rest if one is not chosen], after):
                    return True
        return False

    return search(operations, 0)


def events(history, clients, values):
    """What can come next."""
    waiting = {client for client, word in history}
    for client in list(waiting):
        if [word for other, word in history if other == client][-1][0] in ("Ok", "Value"):
            waiting.remove(client)
    for client in range(clients):
        simple, valued = ("Ok", "Value") if client in waiting else ("Read", "Write")
        yield client, (simple,)
        yield from ((client, (valued, value)) for value in range(values))


def count(clients, values, length):
    level, total = [()], 1
    for n in range(1, length + 1):
        all_next = [history + (event,) for history in level for event in events(history, clients, values)]
        level = [history for history in all_next if linearizable(history)]
        total += len(level)
        print(f"{n} events: {len(level)} linearizable, {len(all_next) - len(level)} not; {total} up to here")


def states(clients, values):
    """How many histories differ in what matters, and how many up to exchange of clients."""

    def successors(state):
        waiting, history = state
        for client in range(clients):
            if client not in waiting:
                for word in ("read",), *(("write", value) for value in range(values)):
                    yield waiting | {client}, history.invoke(client, word)
            else:
                for word in ("ok",), *(("value", value) for value in range(values)):
                    after = history.respond(client, word)
                    if after.outcomes:
                        yield waiting - {client}, after

    def orbit(history):
        def permuted(order):
            pending, outcomes = history.key()
            return repr((
                [pending[i] for i in order], sorted(repr((value, [r[i] for i in order])) for value, r in outcomes)))

        return min(map(permuted, itertools.permutations(range(clients))))

    seen = {(frozenset(), Outcomes(clients, 0))}
    new = list(seen)
    while new:
        for state in successors(new.pop()):
            if state not in seen:
                seen.add(state)
                new.append(state)
    print(f"{len(seen)} states, {len({orbit(history) for _, history in seen})} up to exchange of clients")


def compare(distcheck, histories):
    spec = pathlib.Path(__file__).resolve().parents[1] / "Integration/CommandTests/Shapes/any-history.swift"
    process = subprocess.Popen(
        [distcheck, "serve", str(spec), "--model", "three clients"], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
        text=True, bufsize=1)

    def call(method, **params):
        process.stdin.write(json.dumps({"jsonrpc": "2.0", "id": 1, "method": method, "params": params}) + "\n")
        return json.loads(process.stdout.readline())["result"]

    generator, lengths, broken = random.Random(1), 0, 0
    for _ in range(histories):
        call("begin")
        history, register, results = (), 0, {}
        for _ in range(14):
            client, word = generator.choice(list(events(history, 3, 2)))
            if word[0] in ("Ok", "Value") and generator.random() < 0.9:
                # As a register would respond, whose operations take effect when they return or when a read began.
                mine = [w for c, w in history if c == client][-1]
                if mine[0] == "Write":
                    register, word = mine[1], ("Ok",)
                else:
                    word = ("Value", generator.choice([register, results[client]]))
            results.setdefault(client, register)
            results[client] = register if word[0] == "Read" else results[client]
            history += ((client, word),)
            answer = call("take", action=word[0], args=[client, *word[1:]])
            expected = linearizable(history)
            if (answer["state"]["history"] != "{}") != expected:
                sys.exit(f"{history}: linearizable is {expected}, distcheck has {answer['state']['history']}")
            if not expected:
                broken += 1
                break
        lengths += len(history)
    process.stdin.close()
    print(f"{histories} histories agree, {lengths} events in all; {broken} of them are not linearizable")


if __name__ != "__main__":
    pass
elif sys.argv[1:2] == ["count"] and len(sys.argv) == 5:
    count(*map(int, sys.argv[2:]))
elif sys.argv[1:2] == ["states"] and len(sys.argv) == 4:
    states(*map(int, sys.argv[2:]))
elif sys.argv[1:2] == ["random"] and len(sys.argv) > 2:
    compare(sys.argv[2], int((sys.argv[3:] or [2000])[0]))
else:
    sys.exit(__doc__)
