"""A breadth-first search of the model in raft-prevote.swift, apart from the engine, in plain Python.

Prints distinct states, generated states and depth, and whether a leader stays once links do. That is decided for each set
of links by itself: by the strongly connected components in which weak fairness of each instance lets a behaviour stay.
Usage: python3 raft-prevote.py SERVERS [--orbits] [--no-pre-vote] [--no-check-quorum] [--one-is-enough]
"""

import sys
from functools import cache
from itertools import combinations, permutations

N = int(sys.argv[1])
PRE_VOTE, CHECK_QUORUM = "--no-pre-vote" not in sys.argv, "--no-check-quorum" not in sys.argv
PAIRS = [(i, j) for i in range(N) for j in range(N) if i != j]


def many(servers):
    return 2 * len(servers) > N


# A state: (terms, logs, the leader that each knows, links that are down). Terms and logs are ranks.
NOBODY = -1


def ranks(values):
    return tuple(map(sorted(set(values)).index, values))


def state(terms, logs, known, down):
    return ranks(terms), ranks(logs), tuple(known), down


def put(values, servers, value):
    return [value if j in servers else values[j] for j in range(N)]


@cache
def reached(i, down):
    return {j for j in range(N) if frozenset((i, j)) not in down}


def followers(i, terms, known, down):
    return {j for j in reached(i, down) if known[i] == known[j] == i and terms[j] == terms[i]}


def timeout(i, terms, logs, known, down):
    asked = reached(i, down)
    voters = {j for j in asked if logs[j] <= logs[i]}
    if PRE_VOTE and not many({i} | {j for j in voters if known[j] in (NOBODY, i) and terms[j] < terms[i] + 1}):
        return state(put(terms, {i}, max(terms[j] for j in asked)), logs, put(known, {i}, NOBODY), down)
    if many(voters):
        return state(put(terms, asked, N), put(logs, {i}, N), put(known, asked, i), down)
    return state(put(terms, asked, N), logs, put(known, asked, NOBODY), down)


def steps(terms, logs, known, down):
    """What the protocol does: pairs of an instance and a state."""
    leaders = [i for i in range(N) if known[i] == i]
    for i in set(range(N)).difference(*(followers(i, terms, known, down) for i in leaders)):
        yield ("timeout", i), timeout(i, terms, logs, known, down)
    for i in leaders:
        for j in reached(i, down) - {i}:
            if terms[j] > terms[i]:
                yield ("append", i, j), state(put(terms, {i}, terms[j]), logs, put(known, {i}, NOBODY), down)
            else:
                yield (
                    ("append", i, j),
                    state(put(terms, {j}, terms[i]), put(logs, {j}, logs[i]), put(known, {j}, i), down),
                )
        if CHECK_QUORUM and not many(reached(i, down)):
            yield ("check", i), state(terms, logs, put(known, {i}, NOBODY), down)


def leads(s):
    terms, logs, known, down = s
    return {i for i in range(N) if many({j for j in followers(i, terms, known, down) if logs[j] == logs[i]})}


@cache
def is_connected(down):
    if "--one-is-enough" in sys.argv:
        return any(many(reached(i, down)) for i in range(N))
    return any(not any(link <= set(group) for link in down) for group in combinations(range(N), N // 2 + 1))


@cache
def least_links(down):
    """The least renaming of these links, and the orders of servers that give it."""
    renamed = {order: sorted(sorted(map(order.index, link)) for link in down) for order in permutations(range(N))}
    least = min(renamed.values())
    return frozenset(map(frozenset, least)), [order for order in renamed if renamed[order] == least]


def representative(s):
    if "--orbits" not in sys.argv:
        return s
    terms, logs, known, down = s
    down, orders = least_links(down)
    rows = min([(terms[i], logs[i], NOBODY if known[i] == NOBODY else o.index(known[i])) for i in o] for o in orders)
    return *zip(*rows), down


def components(graph):
    """Kosaraju's algorithm."""
    order, seen = [], set()
    for root in graph:
        stack = [] if root in seen else [(root, iter(graph[root]))]
        seen.add(root)
        while stack:
            following = next((t for _, t in stack[-1][1] if t not in seen), None)
            if following is None:
                order.append(stack.pop()[0])
            else:
                seen.add(following)
                stack.append((following, iter(graph[following])))
    back = {s: [] for s in graph}
    for s in graph:
        for _, t in graph[s]:
            back[t].append(s)
    while order:
        root = order.pop()
        if root in seen:
            component, todo = set(), [root]
            while todo:
                s = todo.pop()
                if s in seen:
                    seen.remove(s)
                    component.add(s)
                    todo += back[s]
            yield component


def stays(graph):
    for component in components(graph):
        inside = [(s, a, t) for s in component for a, t in graph[s] if t in component]
        always = set.intersection(*({a for a, _ in graph[s]} for s in component))
        is_fair = always <= {a for _, a, _ in inside}
        if is_fair and not all(leads(s) & leads(t) for s, _, t in inside or [(s, None, s) for s in component]):
            return False
    return True


level = [state([0] * N, [0] * N, [NOBODY] * N, frozenset())]
seen, generated, depth, graph = set(level), 1, 0, {}
while level:
    depth += 1
    following = []
    for s in level:
        successors = [t for _, t in steps(*s)] + [(*s[:3], s[3] ^ {frozenset(pair)}) for pair in PAIRS]
        for t in map(representative, successors):
            generated += 1
            if t not in seen:
                seen.add(t)
                following.append(t)
    level = following
print(f"{len(seen)} distinct, {generated} generated, depth {depth}")
# Fairness tells servers apart, so this graph renames none.
todo = [s for s in seen if is_connected(s[3])]
while todo:
    if (s := todo.pop()) not in graph:
        graph[s] = [(a, t) for a, t in steps(*s) if t != s]
        todo += [t for _, t in graph[s]]
print("a leader stays once links do" if stays(graph) else "no leader need stay")
