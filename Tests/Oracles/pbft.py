"""An independent search for pbft.swift: python3 pbft.py [n f views [prepareQuorum commitQuorum viewChangeQuorum]]

It holds what each correct replica has done, and rebuilds all messages in each state, those of faulty replicas
included. A new view is looked for among all sets of view-change messages.
"""
import sys
from itertools import combinations, product

n, f, views = map(int, sys.argv[1:4]) if len(sys.argv) > 3 else (4, 1, 2)
prepare_quorum, commit_quorum, view_change_quorum = map(int, sys.argv[4:7]) if len(sys.argv) > 6 else (n - f,) * 3
R, D, V = range(n), range(2), range(views)

# A state has a replica (leads, view, accepted, committed, executed) for each number: the views whose primary it is, the
# view it is in, the request that it has accepted in each view, whether it has sent a commit message there, and the
# request that it has executed. A faulty one is (leads,). -1 stands for no request.


def orbit(state):
    """The same for all states that differ only in the order of replicas, or by an exchange of the requests."""
    def swapped(r):
        return r if len(r) == 1 else (*r[:2], tuple(exchange[d] for d in r[2]), r[3], exchange[r[4]])
    exchange = (1, 0, -1)
    return min(tuple(sorted(state)), tuple(sorted(map(swapped, state))))


def steps(state):
    primaries = [next(i for i in R if v in state[i][0]) for v in V]
    replicas = [r[1:] for r in state]
    correct = [i for i in R if replicas[i]]
    faulty = [i for i in R if not replicas[i]]

    def prepares(v, d):
        """Who can be shown to have signed a pre-prepare or prepare message."""
        return {i for i in correct if replicas[i][1][v] == d} | set(faulty)

    def is_certificate(v, d):
        signers = prepares(v, d)
        return primaries[v] in signers and len(signers) >= prepare_quorum

    def view_changes(v):
        """For each replica, the certificates that it can send in a view-change message for view v; None for none."""
        messages = {}
        for i in correct:
            if replicas[i][0] >= v:
                prepared = [(w, replicas[i][1][w]) for w in range(v) if replicas[i][2][w]]
                messages[i] = [max(prepared, default=None)]
        for i in faulty:
            messages[i] = [None] + [(w, d) for w in range(v) for d in D if is_certificate(w, d)]
        return messages

    def proposals(v):
        """The requests that a primary can propose in view v."""
        if v == 0:
            return set(D)
        messages, allowed = view_changes(v), set()
        for quorum in combinations(messages, view_change_quorum):
            for certificates in product(*(messages[i] for i in quorum)):
                shown = [c for c in certificates if c]
                if not shown:
                    return set(D)
                last = max(w for w, _ in shown)
                allowed |= {d for w, d in shown if w == last}
        return allowed

    for i in correct:
        view, accepted, committed, executed = replicas[i]

        def to(*replica):
            return state[:i] + ((state[i][0], *replica),) + state[i + 1:]

        if view < views - 1:
            yield to(view + 1, accepted, committed, executed)
        primary, d = primaries[view], accepted[view]
        if d < 0:
            if primary == i or primary in faulty:
                offered = proposals(view)
            else:
                offered = {replicas[primary][1][view]} - {-1}
            for d in offered:
                yield to(view, accepted[:view] + (d,) + accepted[view + 1:], committed, executed)
        elif not committed[view]:
            if is_certificate(view, d):
                yield to(view, accepted, committed[:view] + (True,) + committed[view + 1:], executed)
        elif executed < 0:
            commits = [j for j in correct if replicas[j][1][view] == d and replicas[j][2][view]]
            if len(commits) + len(faulty) >= commit_quorum:
                yield to(view, accepted, committed, d)


new = (0, (-1,) * views, (False,) * views, -1)
initial = [
    tuple((tuple(v for v in V if p[v] == i), *(() if i in faulty else new)) for i in R)
    for faulty in combinations(R, f) for p in product(R, repeat=views)]
level = {orbit(s) for s in initial}
seen, generated, depth, agreement = set(level), len(initial), 0, True
while level:
    depth += 1
    following = set()
    for state in level:
        agreement &= len({r[4] for r in state if len(r) > 1} - {-1}) < 2
        for successor in steps(state):
            generated += 1
            successor = orbit(successor)
            if successor not in seen:
                seen.add(successor)
                following.add(successor)
    if not agreement:
        print(f"agreement is violated in {depth} states")
        break
    level = following
print(f"{len(seen)} orbits, {generated} generated, depth {depth}")
