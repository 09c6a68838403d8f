#!/usr/bin/env python3
"""Checks small histories against consistency models by their definitions: every order is tried. For up to 8 operations.

consistency.py FILE.ndjson…                     the verdict of each model on each history, one JSON object a line
consistency.py --random SEED COUNT --kind KIND  random histories with their verdicts, one JSON object a line;
                                                KIND is one of register kv repeated cas-register set queue stack mutex
                                                counter text rw-register list-append
consistency.py --check SEED COUNT               the implications, and definitions against others, on random histories
consistency.py --witnesses                      a smallest history for each implication that cannot be reversed
consistency.py --lattice                        the implications as JSON: what is stronger, what it implies

A history has one JSON object a line, either the beginning or the end of an operation:

    {"process": 0, "type": "invoke", "f": "write", "key": "x", "value": 1}
    {"process": 0, "type": "ok", "f": "write", "key": "x", "value": 1}

process  a number or a string. It has one operation at a time, and none after one whose outcome is unknown.
type     invoke: it begins. ok: it took effect between the two lines. fail: it never takes effect. info: the outcome
         is unknown: it takes effect at any time after it began, also after this line, or never. An operation without
         a second line is like one with info.
f        read, write, cas (value [OLD, NEW]; fail if the value is another)   registers
         add, remove, contains (value [ELEMENT, true or false]), read        set
         enqueue, dequeue; push, pop (null: it is empty)                     queue; stack
         acquire, release                                                    mutex, released by anyone
         add, read                                                           counter, if what is read is a number
         append, get                                                         text, which begins empty
         txn                                                                 a transaction: value is a list of
                                                                             ["r", KEY, VALUE], ["w", KEY, VALUE] and
                                                                             ["append", KEY, VALUE]
key      which object; without it there is one. Objects are independent of each other and of the same kind.
value    what is written, or what the operation returned, which the second line has. Registers begin with null, which
         a delete writes again; lists begin empty, which is [] or null.
time     optional, then on all lines: a number, greater on each line. Without it the number of the line.
final    optional, true on both lines: a read after all writes are over, when replicas had the time to converge.

Empty lines and lines that begin with # are skipped.
"""
import dataclasses
import functools
import itertools
import json
import math
import random
import sys

IMPOSSIBLE = "impossible"


@dataclasses.dataclass(eq=False)
class Operation:
    process: object
    f: str
    key: object
    value: object
    outcome: str  # ok, fail, info
    begin: int  # numbers of lines
    end: float
    started: float  # times
    ended: float
    final: bool = False


# Histories

def frozen(value):
    return tuple(map(frozen, value)) if isinstance(value, list) else value


def read_history(lines):
    """The operations in the order in which they began."""
    operations, running, over, last = [], {}, set(), -math.inf
    for number, line in enumerate(lines, 1):
        if not line.strip() or line.startswith("#"):
            continue
        event = json.loads(line)
        process, kind, time = event["process"], event["type"], event.get("time", number)

        def check(condition, message):
            if not condition:
                raise ValueError(f"line {number}: {message}")

        check(time > last, "time does not increase")
        last = time
        if kind == "invoke":
            check(process not in running, f"process {process} already has an operation")
            check(process not in over, f"process {process} went on after an operation with unknown outcome")
            running[process] = len(operations)
            operations.append(Operation(
                process, event["f"], event.get("key"), frozen(event.get("value")), "info", number, math.inf, time,
                math.inf, event.get("final", False)))
        else:
            check(kind in ("ok", "fail", "info"), f"unknown type {kind}")
            check(process in running, f"process {process} has no operation that could end")
            index = running.pop(process)
            if kind == "info":
                over.add(process)
            else:
                operation = operations[index]
                value = frozen(event["value"]) if "value" in event else operation.value
                operations[index] = dataclasses.replace(operation, value=value, outcome=kind, end=number, ended=time)
    known = [o for o in operations if o.outcome == "ok"]
    for final in known:
        if final.final and any(o.end > final.begin for o in known if o.f == "write"):
            raise ValueError(f"line {final.begin}: this read is not final, a write was not over")
    return operations


def kind_of(history):
    names = {operation.f for operation in history}
    if "txn" in names:
        steps = [step for operation in history for step in operation.value]
        lists = any(f == "append" or f == "r" and isinstance(value, tuple) for f, _, value in steps)
        return "list-append" if lists else "rw-register"
    for kind, own in (
            ("cas-register", {"cas"}), ("register", {"write"}), ("set", {"remove", "contains"}),
            ("queue", {"enqueue", "dequeue"}), ("stack", {"push", "pop"}), ("mutex", {"acquire", "release"}),
            ("text", {"append", "get"})):
        if names & own:
            return kind
    if "add" in names:
        numbers = any(o.f == "read" and isinstance(o.value, int) for o in history)
        return "counter" if numbers else "set"
    return "register"


def outcomes(history):
    """Each way in which the operations may have gone: those with unknown outcome took effect, or never do."""
    known = [operation for operation in history if operation.outcome == "ok"]
    unknown = [o for o in history if o.outcome == "info" and o.f not in ("read", "contains", "get")]
    for count in range(len(unknown) + 1):
        for chosen in itertools.combinations(unknown, count):
            yield known + list(chosen)


# Objects: what an operation makes of a state, if it can have returned what it did

def register(state, f, value, known):
    if f == "write":
        return value
    if f == "cas":
        return value[1] if value[0] == state else IMPOSSIBLE
    return state if value == state or not known else IMPOSSIBLE


def collection(state, f, value, known):
    if f == "add":
        return state | {value}
    if f == "remove":
        return state - {value}
    if f == "contains":
        return state if (value[0] in state) == value[1] else IMPOSSIBLE
    return state if frozenset(value or ()) == state else IMPOSSIBLE


def queue(state, f, value, known):
    if f == "enqueue":
        return state + (value,)
    return state[1:] if not known or value == (state or (None,))[0] else IMPOSSIBLE


def stack(state, f, value, known):
    if f == "push":
        return state + (value,)
    return state[:-1] if not known or value == (state or (None,))[-1] else IMPOSSIBLE


def mutex(state, f, value, known):
    return f == "acquire" if state == (f == "release") else IMPOSSIBLE


def counter(state, f, value, known):
    if f == "add":
        return state + value
    return state if value == state else IMPOSSIBLE


def text(state, f, value, known):
    if f == "append":
        return state + value
    return state if value == state else IMPOSSIBLE


OBJECTS = {
    "register": (None, register), "cas-register": (None, register), "set": (frozenset(), collection),
    "queue": ((), queue), "stack": ((), stack), "mutex": (False, mutex), "counter": (0, counter), "text": ("", text)}


# Orders

def real_time(a, b):
    return a.end < b.begin


def program(a, b):
    return a.process == b.process and a.begin < b.begin


def serial(operations, before, kind="register"):
    """Whether the operations can have been executed one at a time, in an order that contains `before`."""
    initial, step = OBJECTS[kind]
    seen = set()

    def run(rest, states):
        if not rest:
            return True
        if (rest, states) in seen:
            return False
        seen.add((rest, states))
        for chosen in rest:
            if any(before(other, chosen) for other in rest if other is not chosen):
                continue
            state = dict(states).get(chosen.key, initial)
            after = step(state, chosen.f, chosen.value, chosen.outcome == "ok")
            if after is not IMPOSSIBLE:
                others = frozenset(pair for pair in states if pair[0] != chosen.key)
                if run(rest - {chosen}, others | {(chosen.key, after)}):
                    return True
        return False

    return run(frozenset(operations), frozenset())


def orders(items, before):
    """All total orders of the items that contain `before`."""
    if not items:
        yield ()
    for first in items:
        if not any(before(other, first) for other in items if other is not first):
            rest = [item for item in items if item is not first]
            yield from ((first,) + order for order in orders(rest, before))


def closure(pairs):
    """The smallest transitive relation with these pairs."""
    pairs = set(pairs)
    while True:
        more = {(a, d) for a, b in pairs for c, d in pairs if b == c} - pairs
        if not more:
            return pairs
        pairs |= more


def cyclic(pairs):
    return any(a == b for a, b in closure(pairs))


# Models of single objects

def linearizable(operations, kind="register"):
    """Herlihy and Wing 1990: one order, which is that of time where operations do not overlap."""
    return serial(operations, real_time, kind)


def sequential(operations, kind="register"):
    """Lamport 1979: one order, which is that of each process."""
    return serial(operations, program, kind)


def writes(operations):
    return [operation for operation in operations if operation.f == "write"]


def reads(operations):
    return [operation for operation in operations if operation.f == "read"]


def by_key(operations):
    return [[o for o in operations if o.key == key] for key in {o.key for o in operations}]


def by_process(operations):
    """What each process can see: its own operations and all writes."""
    processes = {operation.process for operation in operations}
    return [[o for o in operations if o.f == "write" or o.process == process] for process in processes]


def cache(operations):
    """Cache consistency, or coherence: sequential consistency of each key on its own. Goodman 1989."""
    return all(serial(same, program) for same in by_key(operations))


def pram(operations):
    """Lipton and Sandberg 1988: for each process an order of its operations and all writes that has program order.

    Viotti and Vukolić 2016 define PRAM by "session order is visible" with one arbitration for all. That is another
    model. It forbids that two processes see two writes in different orders, which PRAM allows. And it lets a process
    see another's second write without the first, which PRAM forbids. This is the original.
    """
    return all(serial(seen, program) for seen in by_process(operations))


def processor(operations):
    """PRAM in which all processes see the writes of each key in the same order.

    The definition of Ahamad, Bazzi, John, Kohli and Neiger 1993 ("The power of processor consistency") for Goodman's.
    It is stronger than PRAM and cache consistency side by side. That of the DASH machine (Gharachorloo 1990) differs.
    """
    same_key = [list(orders(writes(same), program)) for same in by_key(operations)]
    for choice in itertools.product(*same_key):
        place = {write: (key, place) for key, order in enumerate(choice) for place, write in enumerate(order)}

        def before(a, b):
            return program(a, b) or a in place and b in place and (
                place[a][0] == place[b][0] and place[a][1] < place[b][1])

        if all(serial(seen, before) for seen in by_process(operations)):
            return True
    return False


def sources(operations):
    """Each way to say which write each read has its value from, None for the initial value."""
    choices = []
    for read in reads(operations):
        found = [write for write in writes(operations) if write.key == read.key and write.value == read.value]
        choices.append(found if read.value is not None else [None] + found)
    for choice in itertools.product(*choices):
        yield dict(zip(reads(operations), choice))


def causal_orders(operations):
    """What is before what for a cause, for each way to say which write each read is from. Ahamad et al. 1995.

    A causal order is any that contains these pairs. The smallest is enough: what is right in a greater one stays so.
    """
    mine = [(a, b) for a in operations for b in operations if program(a, b)]
    for source in sources(operations):
        order = closure(mine + [(write, read) for read, write in source.items() if write])
        if not any(a is b for a, b in order):
            yield order


def causal(operations):
    """Causal consistency, CC, of Bouajjani, Enea, Guerraoui and Hamza 2017 (section 3), WCC of Perrin et al. 2016.

    Each operation returns what some order of the writes in its causal past gives. Each can have an order of its own.
    """
    def right(order, read):
        past = [write for write in writes(operations) if (write, read) in order]
        return serial(past + [read], lambda a, b: (a, b) in order)

    return any(all(right(order, read) for read in reads(operations)) for order in causal_orders(operations))


def causal_convergence(operations):
    """CCv of Bouajjani et al. 2017, and causal consistency of Viotti and Vukolić 2016.

    One order of all writes for all processes. A read returns the last in it of the writes in its causal past.
    """
    def right(order, arbitration, read):
        past = [write for write in arbitration if write.key == read.key and (write, read) in order]
        return read.value == (past[-1].value if past else None)

    return any(
        all(right(order, arbitration, read) for read in reads(operations))
        for order in causal_orders(operations)
        for arbitration in orders(writes(operations), lambda a, b: (a, b) in order))


def causal_memory(operations):
    """CM: for each process an order of its operations and all writes that contains the causal order.

    Ahamad, Neiger, Burns, Kohli and Hutto 1995. Where a value is written twice the literature differs
    (Perrin et al. 2016): here which write a read is from matters only for the causal order, as in 1995.
    """
    return any(
        all(serial(seen, lambda a, b: (a, b) in order) for seen in by_process(operations))
        for order in causal_orders(operations))


GUARANTEES = "read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"


def session(operations, guarantees):
    """Whether these guarantees can have held together. Terry et al. 1994.

    Each read is done by some server, which has a set of writes in some order and returns the last for the key.
    read your writes: it has the earlier writes of the process.
    monotonic reads: it has the writes that earlier reads of the process returned.
    monotonic writes: who has a write has the earlier writes of its process, before it.
    writes follow reads: who has a write has those that its process had read before, before it.
    Servers may have different orders, except for what the last two say. So all four together are causal consistency,
    CC. With one order for all servers, as Viotti and Vukolić have it, they would be causal convergence.
    """
    everything, seen = writes(operations), reads(operations)
    for source in sources(operations):
        order = set()
        if "monotonic-writes" in guarantees:
            order |= {(a, b) for a in everything for b in everything if program(a, b)}
        if "writes-follow-reads" in guarantees:
            order |= {(source[r], w) for r in seen for w in everything if source[r] and program(r, w)}
        order = closure(order)
        if any(a is b for a, b in order):
            continue

        def right(read):
            needed = {source[read]}
            if "read-your-writes" in guarantees:
                needed |= {write for write in everything if program(write, read)}
            if "monotonic-reads" in guarantees:
                needed |= {source[earlier] for earlier in seen if program(earlier, read)}
            needed |= {a for a, b in order if b in needed}
            return serial([write for write in needed if write] + [read], lambda a, b: b is read or (a, b) in order)

        if all(map(right, seen)):
            return True
    return False


def together(history):
    """The greatest sets of session guarantees that can have held together."""
    sets = [set(some) for count in range(5) for some in itertools.combinations(GUARANTEES, count)]
    possible = [some for some in sets if any(session(operations, some) for operations in outcomes(history))]
    return [[name for name in GUARANTEES if name in s] for s in possible if not any(s < other for other in possible)]


def regular(operations, also=lambda read, others: True):
    """Lamport 1986 for one writer; for several Viotti and Vukolić 2016: one order of the writes of a key for all reads.

    In it a read returns the last of the writes that were over when it began, or a later one that overlaps it. The
    formula of 2016 (RealTimeWrites) also lets a read return what was written after it; here only writes that began
    before it ended count, as in Shao, Welch, Pierce and Lee 2011. Of their definitions for several writers this is the
    one in which all reads agree on the order of writes.
    """
    def key(same):
        every = writes(same)
        for order in orders(every, real_time):
            def before(a, b):
                return real_time(a, b) or a.f == b.f == "write" and order.index(a) < order.index(b)

            if all(serial([write for write in every if not real_time(read, write)] + [read], before)
                   for read in reads(same) if also(read, every)):
                return True
        return False

    return all(map(key, by_key(operations)))


def safe(operations):
    """As regular, but a read that overlaps a write returns anything. Lamport 1986; Viotti and Vukolić 2016."""
    return regular(operations, lambda read, every: all(real_time(w, read) or real_time(read, w) for w in every))


def eventual(operations):
    """Viotti and Vukolić 2016, where a finite history can show it: in the reads marked as final.

    There is one order of the writes of a key, and a final read returns the last in it. Of the writes with unknown
    outcome it sees any. Other reads return anything written, but nothing is its own cause.
    """
    def key(same):
        for order in itertools.permutations(writes(same)):
            known = [place for place, write in enumerate(order) if write.outcome == "ok"]
            values = {order[known[-1]].value if known else None}
            values |= {write.value for write in order[known[-1] + 1 if known else 0:]}
            if all(read.value in values for read in reads(same) if read.final):
                return True
        return False

    return any(True for _ in causal_orders(operations)) and all(map(key, by_key(operations)))


def versions_stale(history):
    """The least k for which the history is k-atomic: a read returns one of the last k values. None: there is none.

    Aiyer, Alvisi and Bazzi 2005; Golab, Li and Shah 2011. 1 is linearizability. The initial value counts as a write.
    """
    def within(k, operations):
        def run(rest, past):
            if not rest:
                return True
            for chosen in rest:
                if any(real_time(other, chosen) for other in rest if other is not chosen):
                    continue
                if chosen.f == "write":
                    if run(rest - {chosen}, past + ((chosen.key, chosen.value),)):
                        return True
                else:
                    values = (None,) + tuple(value for key, value in past if key == chosen.key)
                    if chosen.value in values[-k:] and run(rest - {chosen}, past):
                        return True
            return False

        return run(frozenset(operations), ())

    for k in range(1, len(writes(history)) + 2):
        if any(within(k, operations) for operations in outcomes(history)):
            return k
    return None


def time_stale(history):
    """The least delta for which the history is linearizable once each read begins that much earlier, or None.

    Delta-atomicity of Golab, Li and Shah 2011: a read returns a value that was right at most delta ago. The timed
    visibility of Viotti and Vukolić 2016 does not tie the order of writes to real time; this does.
    """
    def within(delta, operations):
        def before(a, b):
            return real_time(a, b) and (b.f != "read" or not delta or a.ended + delta < b.started)

        return serial(operations, before)

    known = [operation for operation in history if operation.outcome == "ok"]
    deltas = {0} | {b.started - a.ended for a in known for b in reads(known) if real_time(a, b)}
    for delta in sorted(deltas):
        if any(within(delta, operations) for operations in outcomes(history)):
            return delta
    return None


REGISTERS = {
    "linearizable": linearizable, "sequential": sequential, "causal-memory": causal_memory,
    "causal-convergence": causal_convergence, "causal": causal, "processor": processor, "pram": pram, "cache": cache,
    "regular": regular, "safe": safe, "eventual": eventual,
    **{name: lambda operations, name=name: session(operations, [name]) for name in GUARANTEES}}


# Transactions

class Transaction:
    """A transaction as others see it: what it reads of them, and the last it writes of each key."""

    def __init__(self, operation, lists):
        self.operation, self.reads, self.writes, self.possible = operation, [], {}, True
        self.intermediate, self.pinned = set(), set()  # a list with its own appends shows which version they follow
        for place, (f, key, value) in enumerate(operation.value):
            mine = self.writes.get(key, () if lists else None)
            if f == "append":
                self.writes[key] = mine + (value,)
                self.intermediate |= {(key, mine + (value,))}
            elif f == "w":
                self.writes[key] = value
                self.intermediate |= {(key, value)}
            elif operation.outcome == "ok":
                if lists:
                    value = value or ()
                    length = len(value) - len(mine)
                    self.possible &= length >= 0 and value[length:] == mine
                    self.reads.append((place, key, value[:max(length, 0)]))
                    self.pinned |= {(key, value[:max(length, 0)])} if mine else set()
                elif key in self.writes:
                    self.possible &= value == mine
                else:
                    self.reads.append((place, key, value))
        self.intermediate -= set(self.writes.items())


def unordered(a, b):
    return False


def committed(history):
    """The transactions that committed, for each possible outcome; with the others. Nothing if one contradicts itself.

    That a transaction reads what it wrote itself is part of what a history is: Adya 1999, chapter 3, and Biswas and
    Enea 2019, section 2. Elle lets read committed and what is weaker do without (its anomaly `internal`).
    """
    lists = kind_of(history) == "list-append"
    every = {operation: Transaction(operation, lists) for operation in history}
    known = [(key, value) for t in every.values() for f, key, value in t.operation.value if f != "r"]
    if len(known) > len(set(known)):
        raise ValueError("a value is written twice to a key: which one was read cannot be told")
    if all(transaction.possible for operation, transaction in every.items() if operation.outcome == "ok"):
        for chosen in outcomes(history):
            yield [every[o] for o in chosen], [every[o] for o in history if o not in chosen], lists


def sessions(a, b):
    return program(a.operation, b.operation)


def times(a, b):
    return real_time(a.operation, b.operation)


class Commits:
    """A total order of committed transactions, after the initial state, and which of them each read is from."""

    def __init__(self, order, lists):
        self.order, self.place = order, {transaction: place for place, transaction in enumerate(order)}
        self.place[None] = -1
        self.versions, last, self.possible = {}, {}, True
        for transaction in order:
            self.possible &= all(last.get(key, ()) == value for key, value in transaction.pinned)
            for key, value in transaction.writes.items():
                last[key] = last.get(key, ()) + value if lists else value
                self.versions[key, last[key]] = transaction
        self.reads = []
        for reader in order:
            for place, key, value in reader.reads:
                initial = value == (() if lists else None)
                self.possible &= initial or (key, value) in self.versions
                self.reads.append((reader, place, key, None if initial else self.versions.get((key, value))))
        self.possible = self.possible and all(
            self.place[writer] < self.place[reader] for reader, _, _, writer in self.reads)
        self.read = {(writer, reader) for reader, _, _, writer in self.reads}
        self.kept = {unordered: True}

    def keeps(self, before):
        """Whether the order contains `before`."""
        if before not in self.kept:
            self.kept[before] = not any(before(b, a) for a, b in itertools.combinations(self.order, 2))
        return self.kept[before]

    def overwritten(self):
        return {(a, b) for a, b in itertools.combinations(self.order, 2) if a.writes.keys() & b.writes}


class Again:
    """What an iterator yields, also for those who ask later."""

    def __init__(self, iterator):
        self.known, self.rest = [], iterator

    def __iter__(self):
        for place in itertools.count():
            if place == len(self.known):
                self.known.extend(itertools.islice(self.rest, 1))
            if place == len(self.known):
                return
            yield self.known[place]


@functools.lru_cache(1)
def commit_orders(history):
    """Each commit order in which transactions read from earlier ones, for each possible outcome."""
    def every():
        for some, _, lists in committed(history):
            def last(transaction, key):
                return transaction.writes[key][-1:] if lists else transaction.writes[key]

            needed = {
                (a, b) for a in some for b in some for _, key, value in b.reads
                if key in a.writes and last(a, key) == (value[-1:] if lists else value)}
            for order in orders(some, lambda a, b: (a, b) in needed):
                commits = Commits(order, lists)
                if commits.possible:
                    yield commits

    return Again(every())


def isolated(history, axiom, before=unordered):
    """Whether there is a commit order that contains `before` and which transaction reads from which, with this axiom.

    Biswas and Enea 2019, section 2: if a transaction reads x from T1, and the axiom says of another T2 that writes x
    that the read must see it, then T2 commits before T1. `before` is their session order, which all their levels have.
    Here levels have no order of sessions unless their name says so, as in Adya 1999.
    The initial state commits before all. Every read returns what one committed transaction left of a key.
    """
    for commits in commit_orders(tuple(history)):
        if commits.keeps(before):
            sees = axiom(commits, before)
            if all(commits.place[other] < commits.place[writer]
                   for reader, place, key, writer in commits.reads for other in commits.order
                   if other not in (reader, writer) and key in other.writes and sees(other, reader, place, key)):
                return True
    return False


def related(pairs):
    return lambda other, reader, place, key: (other, reader) in pairs


def no_axiom(commits, before):
    return related(())


def seen_before(commits, before):
    """Read Committed of Biswas and Enea: the reader has read something from T2 before."""
    return lambda other, reader, place, key: any(
        writer is other and same is reader and earlier < place for same, earlier, _, writer in commits.reads)


def directly(commits, before):
    return {(a, b) for a in commits.order for b in commits.order if before(a, b)} | commits.read


def atomic(commits, before):
    """Read Atomic: the reader reads something from T2, or T2 is earlier in its session."""
    return related(directly(commits, before))


def transitive(commits, before):
    """Causal: the same, transitively."""
    return related(closure(directly(commits, before)))


def parallel(commits, before):
    """The same, and who overwrites a transaction also sees it."""
    return related(closure(directly(commits, before) | commits.overwritten()))


def updated(commits, before):
    """Causal, and who overwrites what it has read sees all that it overwrites."""
    causes = closure(directly(commits, before))
    return lambda other, reader, place, key: (other, reader) in causes or (
        key in reader.writes and commits.place[other] < commits.place[reader])


def prefix(commits, before):
    """Prefix: T2 commits no later than one from which the reader reads, or one earlier in its session."""
    near = directly(commits, before)
    return lambda other, reader, place, key: any(
        b is reader and commits.place[other] <= commits.place[a] for a, b in near)


def conflict(commits, before):
    """Prefix and Conflict: T2 commits no later than one that the reader overwrites."""
    first, over = prefix(commits, before), commits.overwritten()
    return lambda other, reader, place, key: first(other, reader, place, key) or any(
        b is reader and commits.place[other] <= commits.place[a] for a, b in over)


def cursor(commits, before):
    """Cursor stability: who overwrites what it has read sees all that it overwrites."""
    return lambda other, reader, place, key: key in reader.writes and commits.place[other] < commits.place[reader]


def earlier(commits, before):
    """Serializability: T2 commits before the reader."""
    return lambda other, reader, place, key: commits.place[other] < commits.place[reader]


def read_uncommitted(history):
    """PL-1 of Adya 1999, chapter 3: no cycle of writes (G0). Reads return anything that was written before.

    Of registers nothing shows the order of writes, so only values that nobody wrote are too much. Of lists every read
    shows the first appends of committed transactions in their order; what others appended may be among them.
    """
    for some, others, lists in committed(history):
        written = {(key, value): t for t in some + others for f, key, value in t.operation.value if f != "r"}
        seen = [(t, key, value) for t in some for _, key, found in t.reads for value in (found if lists else [found])]
        if any(written.get((key, value), t) is t for t, key, value in seen if lists or value is not None):
            continue

        def shows(order, key, found):
            appended = [value for t in order for value in t.writes.get(key, ())]
            certain = [value for value in found if written[key, value] in some]
            return len(set(found)) == len(found) and appended[:len(certain)] == certain

        found = [(key, value or ()) for t in some if t.operation.outcome == "ok" and lists
                 for f, key, value in t.operation.value if f == "r"]
        if any(all(shows(order, *read) for read in found) for order in orders(some, unordered)):
            return True
    return False


def item_cut(history):
    """Item cut isolation of Bailis et al. 2013: who reads a key twice reads the same, but for what it writes itself."""
    return any(
        all(len({(key, value) for _, key, value in t.reads}) == len({key for _, key, _ in t.reads}) for t in some)
        for some, _, _ in committed(history))


def update_serializable(history):
    """PL-3U of Adya 1999, chapter 4: one order of versions, but a serial order for each transaction that only reads.

    In the serial order are that transaction and all that write, and the versions are written in their order.
    """
    def version_orders(some, lists):
        found = set()
        for order in orders(some, unordered):
            commits = Commits(order, lists)
            last = {}
            for transaction in order:
                commits.possible &= all(
                    last.get(key) is writer for reader, _, key, writer in commits.reads if reader is transaction)
                last.update(dict.fromkeys(transaction.writes, transaction))
            if commits.possible:
                keys = {key for transaction in order for key in transaction.writes}
                found.add(frozenset((key, tuple(t for t in order if key in t.writes)) for key in keys))
        return found

    for some, _, lists in committed(history):
        writers = [transaction for transaction in some if transaction.writes]
        readers = [transaction for transaction in some if not transaction.writes]
        if set.intersection(version_orders(writers, lists), *(version_orders(writers + [r], lists) for r in readers)):
            return True
    return False


TRANSACTIONS = {
    "read-uncommitted": read_uncommitted, "item-cut-isolation": item_cut, "update-serializable": update_serializable,
    **{name: lambda history, axiom=axiom, before=before: isolated(history, axiom, before) for name, axiom, before in (
        ("read-committed", no_axiom, unordered),
        ("monotonic-atomic-view", seen_before, unordered),
        ("read-atomic", atomic, unordered),
        ("non-monotonic-snapshot-isolation", updated, unordered),
        ("parallel-snapshot-isolation", parallel, unordered),
        ("prefix", prefix, unordered),
        ("snapshot-isolation", conflict, unordered),
        ("cursor-stability", cursor, unordered),
        ("repeatable-read", earlier, unordered),
        ("serializable", earlier, unordered),
        ("strong-session-read-committed", no_axiom, sessions),
        ("strong-session-monotonic-atomic-view", seen_before, sessions),
        ("strong-session-read-atomic", atomic, sessions),
        ("transactional-causal", transitive, sessions),
        ("strong-session-parallel-snapshot-isolation", parallel, sessions),
        ("strong-session-prefix", prefix, sessions),
        ("strong-session-snapshot-isolation", conflict, sessions),
        ("strong-session-serializable", earlier, sessions),
        ("strong-snapshot-isolation", conflict, times),
        ("strict-serializable", earlier, times))}}


# Anomalies

def anomalies(some, others, order, lists):
    """The names of what is wrong with the committed transactions, `some`, if each key's versions are in this order.

    G0 to G2-item and G-update are those of Adya 1999, G-nonadjacent is that of Elle: a cycle in which no two
    anti-dependencies follow each other. A cycle counts under each name that fits it: one of G-single is also one of
    G-nonadjacent and of G2-item. Lost update and write skew are P4 and A5B of Berenson et al. 1995, OTV and the
    non-repeatable read (IMP) are those of Bailis et al. 2013, the fractured read is that of Bailis et al. 2014, the
    long fork that of Sovran et al. 2011. An incompatible order, as Elle has it, is a list that is no beginning of the
    versions.
    """
    names, version, partly = set(), {}, set()
    for key, writers in order.items():
        before = ()
        for place, writer in enumerate(writers):
            partly |= {(key, before + value if lists else value) for same, value in writer.intermediate if same == key}
            if any(same == key and value != before for same, value in writer.pinned):
                names.add("incompatible-order")
            before = before + writer.writes[key] if lists else writer.writes[key]
            version[key, before] = place
    aborted = {(key, value) for t in others for f, key, value in t.operation.value if f != "r"}
    wr, ww, rw, found = set(), set(), set(), []
    for key, writers in order.items():
        ww |= {(writers[place], writers[place + 1], key) for place in range(len(writers) - 1)}
    for reader in some:
        for moment, key, value in reader.reads:
            writers = order.get(key, ())
            if value == (() if lists else None):
                place = -1
            elif (key, value) in version:
                place = version[key, value]
                wr.add((writers[place], reader, key))
            else:
                parts = value if lists else (value,)
                names.add(
                    "G1a" if any((key, part) in aborted for part in parts) else
                    "G1b" if (key, value) in partly else "incompatible-order" if lists else "unwritten")
                continue
            found.append((reader, moment, key, place))
            if place + 1 < len(writers) and writers[place + 1] is not reader:
                rw.add((reader, writers[place + 1], key))

    def plain(*relations):
        return {(a, b) for relation in relations for a, b, _ in relation}

    def with_rw(nodes):
        every = closure(pair for pair in plain(ww, wr, rw) if set(pair) <= nodes)
        return any((b, a) in every for a, b in plain(rw) if {a, b} <= nodes)

    depends = closure(plain(ww, wr))
    missed = plain(rw) | {(a, c) for a, b, key in rw for c in order[key][order[key].index(b) + 1:] if c is not a}
    updates = {transaction for transaction in some if transaction.writes}
    names |= {name for name, present in {
        "G0": cyclic(plain(ww)),
        "G1c": any(a is b for a, b in depends),
        "G-single": any((b, a) in depends for a, b in plain(rw)),
        "G-nonadjacent": cyclic({(a, c) for a, b in depends for d, c in plain(rw) if b is d}),
        "G2-item": with_rw(set(some)),
        "G-update": any(with_rw(updates | {reader}) for reader in some),
        "lost-update": any(
            key in reader.writes and order[key].index(reader) > place + 1 for reader, _, key, place in found),
        "write-skew": any((b, a) == (c, d) and x != y for a, b, x in rw for c, d, y in rw),
        "long-fork": any(
            (reader, b) in missed and (other, a) in missed and a is not b and reader is not other
            for a, reader in plain(wr) for b, other in plain(wr)),
        "fractured-read": any((reader, writer) in missed for writer, reader in plain(wr)),
        "non-repeatable-read": any(
            a is b and x == y and i != j for a, _, x, i in found for b, _, y, j in found),
        "observed-transaction-vanishes": any(
            a is b and early < late and i >= 0 and order[x][i] in order.get(y, ())[j + 1:]
            for a, early, x, i in found for b, late, y, j in found),
    }.items() if present}
    return names


def version_orders(history):
    """Each outcome and order of versions, with its anomalies."""
    for some, others, lists in committed(history):
        keys = sorted({key for transaction in some for key in transaction.writes}, key=str)
        for choice in itertools.product(*(
                itertools.permutations([t for t in some if key in t.writes]) for key in keys)):
            yield anomalies(some, others, dict(zip(keys, choice)), lists)


def certain(history):
    """The anomalies that there are whatever the order of versions was, of those orders that explain all lists read."""
    found = list(version_orders(history))
    explained = [names for names in found if "incompatible-order" not in names]
    return sorted(set.intersection(*(explained or found))) if found else ["internal"]


# Verdicts

def verdicts(history, kind=None):
    kind = kind or kind_of(history)
    if kind in ("rw-register", "list-append"):
        return {**{name: model(history) for name, model in TRANSACTIONS.items()}, "anomalies": certain(history)}
    if kind in ("register", "kv", "repeated"):
        possible = list(outcomes(history))
        return {
            **{name: any(map(model, possible)) for name, model in REGISTERS.items()},
            "session-guarantees-together": together(history), "versions-stale": versions_stale(history),
            "time-stale": time_stale(history)}
    return {
        name: any(model(operations, kind) for operations in outcomes(history))
        for name, model in (("linearizable", linearizable), ("sequential", sequential))}


# Random histories

FUNCTIONS = {
    **dict.fromkeys(("register", "kv", "repeated"), ("write", "read", "read")),
    "cas-register": ("write", "cas", "read"), "set": ("add", "remove", "contains", "read"),
    "queue": ("enqueue", "dequeue"), "stack": ("push", "pop"), "mutex": ("acquire", "release"),
    "counter": ("add", "read"), "text": ("append", "get")}


def random_history(generator, kind):
    """The lines of a history of up to 8 operations.

    Registers and lists are read from a log of versions of which each process knows a beginning, others have one copy.
    Some results are made up. Each history has its own luck: how late processes are, and how often a result is wrong.
    In some of them each read knows any part of the log, which tells weak models apart. In some transactions either read
    all keys or write one.
    """
    transactions, registers = kind in ("rw-register", "list-append"), kind in ("register", "kv", "repeated")
    keys = "xyz"[:generator.randint(1, 3)] if transactions or kind == "kv" else "x"
    late, wrong = generator.choice([0, 0.3, 0.7, 1]), generator.choice([0, 0, 0.2, 0.5])
    size, free = generator.choice([2, 3, 4, 5, 6, 7, 8, 8, 8]), list(range(generator.randint(1, 4)))
    lines, running, written, names = [], {}, {key: [] for key in keys}, itertools.count(len(free))
    log, known = {key: [[] if kind == "list-append" else None] for key in keys}, {}
    initial, step = OBJECTS[kind if kind in OBJECTS else "register"]
    copy, queries = [initial], transactions and generator.random() < 0.4

    def line(process, type, f, key, value, **more):
        lines.append({"process": process, "type": type, "f": f, **({"key": key} if kind == "kv" else {}),
                      "value": value, **more})

    def new(key):
        unique = transactions or kind in ("register", "kv", "queue", "stack")
        value = len(written[key]) + 1 if unique else generator.randint(1, 2)
        if kind == "repeated" and generator.random() < 0.2:
            return None
        written[key].append("ab"[value - 1] if kind == "text" else value)
        return written[key][-1]

    def from_log(process, steps):
        """What the steps return to this process, which may not know the last versions."""
        for key in keys if generator.random() >= late else ():
            known[process, key] = len(log[key]) - 1
        for key in keys if generator.random() < late else ():
            least = 0 if generator.random() < wrong else known.get((process, key), 0)
            known[process, key] = generator.randint(least, len(log[key]) - 1)
        results, mine = [], {}
        for f, key, value in steps:
            if f == "r":
                seen = log[key][known.get((process, key), 0)]
                value = seen + mine.get(key, []) if kind == "list-append" else mine.get(key, seen)
            else:
                mine[key] = mine.get(key, []) + [value] if f == "append" else value
            results.append([f, key, value])
        for key, value in mine.items():
            log[key].append(log[key][-1] + value if kind == "list-append" else value)
            known[process, key] = len(log[key]) - 1
        return results

    def from_copy(f, value):
        if f == "contains":
            value = [value, value in copy[0]]
        elif f in ("read", "get"):
            value = sorted(copy[0]) if kind == "set" else copy[0]
        elif f in ("dequeue", "pop"):
            value = (copy[0] or (None,))[0 if f == "dequeue" else -1]
        after = step(copy[0], f, frozen(value), f not in ("read", "get"))
        copy[0] = copy[0] if after is IMPOSSIBLE else after
        return after if after is IMPOSSIBLE else value

    def effect(process, f, key, value):
        if transactions:
            return from_log(process, value)
        if registers:
            return from_log(process, [["r" if f == "read" else "w", key, value]])[0][2]
        return from_copy(f, value)

    def made_up(f, key, value):
        if f == "txn":
            return [[f, key, made_up("read", key, found) if f == "r" and generator.random() < 0.5 else found]
                    for f, key, found in value]
        some = written[key]
        if f == "contains":
            return [value[0], not value[1]]
        if f == "get" or f == "read" and kind in ("set", "list-append"):
            some = generator.sample(some, generator.randint(0, len(some)))
            return "".join(some) if f == "get" else sorted(set(some)) if generator.random() < 0.9 else some
        if f == "read" and kind == "counter":
            return generator.randint(0, 4)
        return generator.choice([None] + some) if f in ("read", "dequeue", "pop") else value

    def anything():
        """Reads that succeeded return any version that the log has in the end."""
        for event in lines:
            if event["type"] == "ok" and event["f"] == "txn":
                seen = {key: generator.choice(log[key]) for key in keys}
                mine = {}
                for step in event["value"]:
                    f, key, value = step
                    if f != "r":
                        mine[key] = mine.get(key, []) + [value] if f == "append" else value
                    elif kind == "list-append":
                        step[2] = [one for one in seen[key] if one not in mine.get(key, [])] + mine.get(key, [])
                    else:
                        step[2] = mine.get(key, seen[key])
            elif event["type"] == "ok" and event["f"] == "read":
                event["value"] = generator.choice(log[event.get("key", "x")])

    while size > 0 or running:
        if size > 0 and free and (not running or generator.random() < 0.5):
            process, key, value = free.pop(generator.randrange(len(free))), generator.choice(keys), None
            if transactions:
                f, value, write = "txn", [], "append" if kind == "list-append" else "w"
                if queries and size > 1 and generator.random() < 0.6:
                    value = [["r", key, None] for key in generator.sample(keys, min(size, len(keys)))]
                for _ in range(0 if value else 1 if queries else min(size, generator.choice([1, 2, 2, 3]))):
                    key = generator.choice(keys)
                    reading = not queries and generator.random() < 0.5
                    value.append(["r", key, None] if reading else [write, key, new(key)])
            else:
                f = generator.choice(FUNCTIONS[kind])
                if f == "cas":
                    value = [generator.randint(1, 2), new(key)]
                elif f not in ("read", "get", "dequeue", "pop", "acquire", "release"):
                    value = new(key)
            size -= len(value) if transactions else 1
            line(process, "invoke", f, key, value)
            running[process] = f, key, value, generator.random() < 0.5 and [effect(process, f, key, value)]
        elif running:
            process = generator.choice(list(running))
            f, key, value, early = running.pop(process)
            luck = generator.random()
            if luck < 0.06:
                line(process, "info", f, key, value)
                free.append(next(names))
                continue
            free.append(process)
            if luck < 0.12:
                line(process, "fail", f, key, value)
                continue
            result = early[0] if early else effect(process, f, key, value)
            if result is IMPOSSIBLE and generator.random() >= wrong:
                line(process, "fail", f, key, value)
            else:
                result = value if result is IMPOSSIBLE else result
                line(process, "ok", f, key, made_up(f, key, result) if generator.random() < wrong else result)
    if registers and len(lines) < 14 and generator.random() < 0.3:
        for process in free[:2]:
            result = effect(process, "read", "x", None)
            line(process, "invoke", "read", "x", None, final=True)
            line(process, "ok", "read", "x", result, final=True)
    if (registers or transactions) and generator.random() < 0.5:
        anything()
    return lines


def random_histories(seed, count, kind):
    generator = random.Random(f"{kind} {seed}")
    for _ in range(count):
        lines = random_history(generator, kind)
        yield lines, read_history(map(json.dumps, lines))


# What is stronger than what

IMPLICATIONS = {
    "linearizable": ["sequential", "regular"],
    "sequential": ["causal-memory", "causal-convergence", "processor"],
    "causal-memory": ["causal", "pram"],
    "causal-convergence": ["causal", "cache"],
    "causal": ["read-your-writes", "monotonic-reads", "writes-follow-reads"],
    "processor": ["pram", "cache"],
    "pram": ["read-your-writes", "monotonic-reads"],
    "cache": ["read-your-writes", "monotonic-reads"],
    "regular": ["safe", "eventual", "read-your-writes"],
    "eventual": ["writes-follow-reads"],
    "read-your-writes": ["monotonic-writes"],
    "monotonic-reads": ["monotonic-writes"],
    "writes-follow-reads": ["monotonic-writes"],

    "strict-serializable": ["strong-session-serializable", "strong-snapshot-isolation"],
    "strong-session-serializable": ["serializable", "strong-session-snapshot-isolation"],
    "strong-snapshot-isolation": ["strong-session-snapshot-isolation"],
    "strong-session-snapshot-isolation": [
        "snapshot-isolation", "strong-session-parallel-snapshot-isolation", "strong-session-prefix"],
    "strong-session-parallel-snapshot-isolation": ["parallel-snapshot-isolation", "transactional-causal"],
    "strong-session-prefix": ["prefix", "transactional-causal"],
    "transactional-causal": ["strong-session-read-atomic"],
    "strong-session-read-atomic": ["read-atomic", "strong-session-monotonic-atomic-view"],
    "strong-session-monotonic-atomic-view": ["monotonic-atomic-view", "strong-session-read-committed"],
    "strong-session-read-committed": ["read-committed"],
    "serializable": ["snapshot-isolation", "update-serializable", "repeatable-read"],
    "repeatable-read": ["cursor-stability", "monotonic-atomic-view", "item-cut-isolation"],
    "cursor-stability": ["read-committed"],
    "update-serializable": ["parallel-snapshot-isolation"],
    "snapshot-isolation": ["parallel-snapshot-isolation", "prefix"],
    "parallel-snapshot-isolation": ["non-monotonic-snapshot-isolation"],
    "non-monotonic-snapshot-isolation": ["read-atomic", "cursor-stability"],
    "prefix": ["read-atomic"],
    "read-atomic": ["monotonic-atomic-view", "item-cut-isolation"],
    "monotonic-atomic-view": ["read-committed"],
    "read-committed": ["read-uncommitted"],
}


def small_histories(size):
    """All histories of a register or two of this size, but for names; of more than three operations in one order."""
    def timed(events, running, started, processes):
        if started == size and not running:
            yield events
        if started < size:
            for process in range(min(processes + 1, 3)):
                if process not in running:
                    yield from timed(events + [process], running | {process}, started + 1, max(processes, process + 1))
        for process in sorted(running):
            yield from timed(events + [process], running - {process}, started, processes)

    def untimed():
        for lengths in itertools.product(range(size + 1), repeat=3):
            if sum(lengths) == size and list(lengths) == sorted(lengths, reverse=True):
                yield [process for process, length in enumerate(lengths) for _ in range(2 * length)]

    for events in timed([], frozenset(), 0, 0) if size < 4 else untimed():
        for steps in itertools.product(*[[(f, key) for f in ("write", "read") for key in "xy"]] * size):
            if steps[0][1] == "y":
                continue
            values = {key: [place + 1 for place, step in enumerate(steps) if step == ("write", key)] for key in "xy"}
            unwritten = [0] if size < 3 else []
            for found in itertools.product(*([None] + values[key] + unwritten for f, key in steps if f == "read")):
                found, operations, running = list(found), [], {}
                for number, process in enumerate(events):
                    if process in running:
                        running.pop(process).end = number
                    else:
                        f, key = steps[len(operations)]
                        value = found.pop(0) if f == "read" else len(operations) + 1
                        running[process] = Operation(process, f, key, value, "ok", number, 0, number, 0)
                        operations.append(running[process])
                if size > 3:
                    after_their_writes(operations)
                yield operations
                over = max((write.end for write in writes(operations)), default=math.inf)
                if size < 4 and any(read.begin > over for read in reads(operations)):
                    yield [dataclasses.replace(o, final=o.f == "read" and o.begin > over) for o in operations]


def after_their_writes(operations):
    """Moves operations so that each read is after its write, if it can be; the order of each process stays."""
    left, order = list(operations), []
    while left:
        ready = [o for o in left if not any(program(other, o) for other in left) and not (
            o.f == "read" and any(w.f == "write" and (w.key, w.value) == (o.key, o.value) for w in left))]
        if not ready:
            return
        left.remove(ready[0])
        order.append(ready[0])
    for place, operation in enumerate(order):
        operation.begin, operation.end = 2 * place, 2 * place + 1


def small_transactions(size):
    """All histories of transactions of two registers with so many reads and writes, but for names.

    They are all at once if no process has two, and one after the other. Of more than four reads and writes only those
    all at once in which transactions read first, and use each key once for each.
    """
    few, steps = size < 5, [(f, key) for f in ("r", "w") for key in "xy"]
    for count in range(1, size + 1):
        for lengths in itertools.product(range(1, size + 1), repeat=count):
            if sum(lengths) != size or not few and list(lengths) != sorted(lengths, reverse=True):
                continue
            choices = [
                itertools.product(steps, repeat=length) if few else itertools.combinations(steps, length)
                for length in lengths]
            for transactions in itertools.product(*choices):
                if transactions[0][0][1] == "x" or not few:
                    yield from with_values(transactions, few)


def with_values(transactions, few):
    places = [step for steps in transactions for step in steps]
    values = {key: [place + 1 for place, step in enumerate(places) if step == ("w", key)] for key in "xy"}
    count = len(transactions)
    alone = tuple(range(count))
    processes = [alone] + [
        some for some in itertools.product(*(range(place + 1) for place in range(count))) if few and some != alone and
        all(process <= max(some[:place], default=-1) + 1 for place, process in enumerate(some))]
    for found in itertools.product(*([None] + values[key] for f, key in places if f == "r")):
        found, number, contents = list(found), 0, []
        for steps in transactions:
            contents.append([])
            for f, key in steps:
                number += 1
                contents[-1].append((f, key, found.pop(0) if f == "r" else number))
        for some in processes:
            for together in (True, False) if some == alone and few else (not few,):
                for outcome in ("ok", "fail") if len(places) < 3 else ("ok",):
                    yield [
                        Operation(process, "txn", None, tuple(content), "ok" if place else outcome,
                                  place if together else 2 * place, count + place if together else 2 * place + 1, 0, 0)
                        for place, (process, content) in enumerate(zip(some, contents))]


def from_the_future(history):
    """Whether a read was over before the write that it returns began. No clock is needed to see that it cannot be."""
    every = [
        (o, place, *step) for o in history
        for place, step in enumerate(o.value if o.f == "txn" else [(o.f[0], o.key, o.value)])]
    return any(
        f == "r" and g == "w" and (x, v) == (y, w) and (read.end < write.begin or read is write and place < later)
        for read, place, f, x, v in every for write, later, g, y, w in every)


def as_lines(operations):
    """The lines of a history, for read_history."""
    events = []
    for operation in operations:
        txn, key = operation.f == "txn", {} if operation.key is None else {"key": operation.key}
        begun = [[f, key, None if f == "r" else value] for f, key, value in operation.value] if txn else (
            None if operation.f == "read" else operation.value)
        final = {"final": True} if operation.final else {}
        event = {"process": operation.process, "type": "invoke", "f": operation.f, **key, "value": begun, **final}
        events.append((operation.begin, event))
        events.append((operation.end, {**event, "type": operation.outcome, "value": operation.value}))
    return [event for _, event in sorted(events, key=lambda pair: pair[0])]


def implied():
    return closure((strong, weak) for strong, weaker in IMPLICATIONS.items() for weak in weaker)


def witnesses(everything=False):
    """For each implication a smallest history that has the weaker model and not the stronger.

    If everything, for each two models of which the first does not imply the second. Where there is none of up to 4 or 6
    operations in which reads are after their writes, one in which they are not.
    """
    stronger = implied()
    for models, histories, most in (REGISTERS, small_histories, 5), (TRANSACTIONS, small_transactions, 6):
        left = [(a, b) for a in models for b in models if a != b and (a, b) not in stronger and (
            everything or a in IMPLICATIONS.get(b, ()))]
        for size, odd in [(size, False) for size in range(1, most + 1)] + [(size, True) for size in range(1, 5)]:
            for history in histories(size) if left else ():
                if from_the_future(history) != odd:
                    continue
                known = {}

                def holds(name):
                    if name not in known:
                        known[name] = models[name](history)
                    return known[name]

                for pair in [pair for pair in left if not holds(pair[1]) and holds(pair[0])]:
                    left.remove(pair)
                    yield *pair, size, as_lines(history)
        for holding, failing in left:
            yield holding, failing, None, None


# Definitions against others

def permutation(operations, before, kind):
    """The same as serial, by all permutations."""
    initial, step = OBJECTS[kind]

    def legal(order):
        states = {}
        for place, operation in enumerate(order):
            if any(before(later, operation) for later in order[place:]):
                return False
            state = states.get(operation.key, initial)
            after = step(state, operation.f, operation.value, operation.outcome == "ok")
            if after is IMPOSSIBLE:
                return False
            states[operation.key] = after
        return True

    return any(map(legal, itertools.permutations(operations)))


def bad_patterns(operations):
    """CC, CCv and CM of Bouajjani et al. 2017 by what must not be there, for values written once."""
    source = next(sources(operations), None)
    if source is None:
        return False, False, False
    order = closure([(a, b) for a in operations for b in operations if program(a, b)] + [
        (write, read) for read, write in source.items() if write])
    overwrites = [(w, r) for w in writes(operations) for r in source if w.key == r.key and w is not source[r]]
    cc = not any(a is b for a, b in order) and not any(
        (w, r) in order and (source[r] is None or (source[r], w) in order) for w, r in overwrites)
    conflicts = {(w, source[r]) for w, r in overwrites if (w, r) in order and source[r]}
    ccv = cc and not cyclic(order | conflicts)

    def happened_before(last):
        past = {a for a, b in order if b is last} | {last}
        before = {(a, b) for a, b in order if a in past and b in past}
        while True:
            more = closure(before | {
                (w, source[r]) for w, r in overwrites
                if (w, r) in before and source[r] and (r is last or program(r, last))})
            if more == before:
                return before
            before = more

    cm = cc
    for last in operations if cc else ():
        before = happened_before(last)
        cm &= not any(a is b for a, b in before) and not any(
            (w, r) in before and source[r] is None and (r is last or program(r, last)) for w, r in overwrites)
    return cc, ccv, cm


def snapshots(history, first_committer_wins, before):
    """Prefix and snapshot isolation of Crooks et al. 2017: each transaction reads one earlier state of the database.

    If the first committer wins, nobody has written what it writes since that state.
    """
    for some, _, lists in committed(history):
        for order in orders(some, before):
            states = [{}]
            for transaction in order:
                last = states[-1]
                states.append({**last, **{
                    key: last.get(key, ()) + value if lists else value for key, value in transaction.writes.items()}})

            def right(place, transaction):
                return any(
                    all(state.get(key, () if lists else None) == value for _, key, value in transaction.reads)
                    and not any(before(other, transaction) for other in order[number:])
                    and not (first_committer_wins and any(
                        other.writes.keys() & transaction.writes for other in order[number:place]))
                    for number, state in enumerate(states[:place + 1]))

            if all(right(place, transaction) and all(states[place].get(key, ()) == value for key, value in transaction.pinned)
                   for place, transaction in enumerate(order)):
                return True
    return False


DIRTY = {"G1a", "G1b", "G1c", "incompatible-order", "unwritten"}
PROSCRIBED = {  # what no order of versions may show
    "read-committed": DIRTY,
    "cursor-stability": DIRTY | {"lost-update"},
    "monotonic-atomic-view": DIRTY | {"observed-transaction-vanishes"},
    "read-atomic": DIRTY | {"fractured-read", "non-repeatable-read"},
    "parallel-snapshot-isolation": DIRTY | {"G-single"},
    "snapshot-isolation": DIRTY | {"G-nonadjacent"},
    "update-serializable": DIRTY | {"G-update"},
    "serializable": DIRTY | {"G2-item"},
}


def other_definitions(history, kind, found):
    """Pairs that must be equal, by name."""
    possible = list(outcomes(history))
    if kind in ("rw-register", "list-append"):
        graphs = list(version_orders(history))
        for name, anomalies in PROSCRIBED.items():
            yield f"{name} by anomalies", found[name], any(not names & anomalies for names in graphs)
        for name, before in ("", unordered), ("strong-session-", sessions), ("strong-", times):
            yield f"{name}snapshot-isolation by states", found[f"{name}snapshot-isolation"], snapshots(
                history, True, before)
            if name != "strong-":
                yield f"{name}prefix by states", found[f"{name}prefix"], snapshots(history, False, before)
        return
    if all(len(operations) < 7 for operations in possible):
        for name, before in ("linearizable", real_time), ("sequential", program):
            yield f"{name} by permutations", found[name], any(
                permutation(operations, before, kind if kind in OBJECTS else "register") for operations in possible)
    if kind in ("register", "kv", "repeated"):
        yield "linearizable by versions", found["linearizable"], found["versions-stale"] == 1
        yield "linearizable by time", found["linearizable"], found["time-stale"] == 0
        yield "causal by guarantees", found["causal"], list(GUARANTEES) in found["session-guarantees-together"]
        yield "linearizable by key", found["linearizable"], any(
            all(map(linearizable, by_key(operations))) for operations in possible)
        yield "three guarantees for PRAM", True, not found["pram"] or any(
            set(GUARANTEES[:3]) <= set(some) for some in found["session-guarantees-together"])
    if kind in ("register", "kv"):
        patterns = list(map(bad_patterns, possible))
        for place, name in enumerate(("causal", "causal-convergence", "causal-memory")):
            yield f"{name} by patterns", found[name], any(some[place] for some in patterns)


EXAMPLES = {  # of Bouajjani et al. 2017: processes; whether CC, CCv, CM and sequentially consistent
    ("wx1 rx2", "wx2 rx1"): (True, False, True, False),
    ("wz1 wx1 wy1", "wx2 rz0 ry1 rx2"): (True, True, False, False),
    ("wx1", "wx2 rx1 rx2"): (True, False, False, False),
    ("wx1 ry0 wy1 rx1", "wx2 ry0 wy2 rx2"): (True, True, True, False),
    ("wx1 wy1", "ry1 wx2", "rx2 rx1"): (False, False, False, False),
}


def check(seed, count):
    for processes, expected in EXAMPLES.items():
        words = [(process, word) for process, text in enumerate(processes) for word in text.split()]
        history = [
            Operation(process, {"r": "read", "w": "write"}[f], key, int(value) or None, "ok", place, place + 0.5, 0, 0)
            for place, (process, (f, key, value)) in enumerate(words)]
        found = tuple(model(history) for model in (causal, causal_convergence, causal_memory, sequential))
        if found != expected:
            sys.exit(f"{processes}: {found}, not {expected}")
    stronger = implied()
    for kind in (*FUNCTIONS, "rw-register", "list-append"):
        agreed, tested = {}, {}
        for lines, history in random_histories(seed, count, kind):
            found = verdicts(history, kind)
            for strong, weak in stronger:
                if strong in found and weak in found:
                    tested[strong, weak] = tested.get((strong, weak), 0) + found[strong]
                    if found[strong] and not found[weak]:
                        sys.exit(f"{strong} but not {weak}: {json.dumps(lines)}")
            for name, one, other in other_definitions(history, kind, found):
                agreed[name] = agreed.get(name, 0) + 1
                if one != other:
                    sys.exit(f"{name}: {one} and {other}: {json.dumps(lines)}")
        print(f"{kind}: {count} histories; {len(tested)} implications hold, each at least "
              f"{min(tested.values(), default=0)} times; {len(agreed)} definitions agree with others", flush=True)


# Command line

def main(arguments):
    if arguments[:1] == ["--random"] and len(arguments) == 5 and arguments[3] == "--kind":
        for lines, history in random_histories(arguments[1], int(arguments[2]), arguments[4]):
            print(json.dumps({
                "kind": arguments[4], "history": lines, "verdicts": verdicts(history, arguments[4])}))
    elif arguments[:1] == ["--check"] and len(arguments) == 3:
        check(arguments[1], int(arguments[2]))
    elif arguments == ["--witnesses"]:
        for holds, fails, size, lines in witnesses():
            print(json.dumps({"holds": holds, "fails": fails, "size": size, "history": lines}), flush=True)
    elif arguments == ["--lattice"]:
        print(json.dumps(IMPLICATIONS, indent=4))
    elif arguments and not arguments[0].startswith("-"):
        for name in arguments:
            with open(name) as file:
                try:
                    history = read_history(file)
                except (KeyError, ValueError) as error:
                    sys.exit(f"{name}: {error!r}")
            print(json.dumps({"file": name, "kind": kind_of(history), "verdicts": verdicts(history)}))
    else:
        sys.exit(__doc__)


if __name__ == "__main__":
    main(sys.argv[1:])
