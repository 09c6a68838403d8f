"""Changes a field of a line in a trace log of etcd's Raft, and looks whether distcheck rejects the log at that very line.

It tells whether Specs/Logs/etcd-raft-go.swift reads every field, and compares it with the right state. Each mutation is a
run of distcheck of its own, over the whole log, or with --last up to some lines behind that one. Kinds of mutations, which
are a field of an event and a message, take turns, so that a few hundred reach every field of every event. As the tests run it:

    python3 Tests/Oracles/etcd-mutations.py .build/release/distcheck Specs/etcd-raft.swift Specs/Logs/etcd-raft-go.swift \
        example.ndjson --count 388 -D entries=136 -D messages=176 -D outbox=24 -D acks=8 -D runs=16 -D terms=16 -D indices=137

Some changed lines are a step that is possible there, too. These are counted by field, with what becomes of the log later.
"""

import argparse
import collections
import copy
import json
import pathlib
import random
import re
import subprocess
import sys
import tempfile

ROLES = ['StateFollower', 'StateCandidate', 'StateLeader']
TYPES = ['MsgApp', 'MsgAppResp', 'MsgHeartbeat', 'MsgHeartbeatResp', 'MsgVote', 'MsgVoteResp']
EVENTS = ['InitState', 'BecomeFollower', 'BecomeCandidate', 'BecomeLeader', 'Replicate', 'Commit', 'Ready']

# Fields of an event whose change can make a step of it that is possible.
POSSIBLE = {
    # Another server can do the same.
    ('InitState', 'nid'), ('ApplyConfChange', 'nid'), ('BecomeFollower', 'nid'), ('Ready', 'nid'),
    # A leader that can do the one can do the other.
    ('Ready', 'name'), ('Replicate', 'name'),
    # Any member can be removed.
    ('ChangeConf', 'prop.cc.changes.0.nid'),
}


def is_on_its_way(event, earlier):
    """Whether a line receives a message from another server that the earlier lines have sent and not yet received."""
    message = event.get('msg')
    if not event['name'].startswith('Receive') or not message or message['from'] == message['to']:
        return False
    waiting = on_its_way = 0
    for other in earlier:
        if other['name'] == 'Ready' and other['nid'] == message['from']:
            waiting, on_its_way = 0, on_its_way + waiting
        elif other.get('msg') == message and other['name'].startswith('Send'):
            waiting += 1
        elif other.get('msg') == message:
            on_its_way -= 1
    return on_its_way > 0


def near(number):
    return [n for n in (number - 1, number + 1, number + 2) if n >= 0]


def other_sets(names, servers):
    """Sets with one server less, or one more."""
    return [[n for n in names if n != name] for name in names] + [names + [s] for s in servers if s not in names]


def mutations(event, servers):
    """Pairs of a path and another value, for every field that the mapping reads."""
    yield from ((['nid'], s) for s in servers)
    for field in 'term', 'commit':
        yield from ((['state', field], n) for n in near(event['state'][field]))
    yield from ((['state', 'vote'], s) for s in ['0'] + servers)
    yield from ((['role'], role) for role in ROLES)
    yield from ((['log'], n) for n in near(event['log']))
    for half in 0, 1:
        yield from ((['conf', half], names) for names in other_sets(event['conf'][half], servers))
    message, prop = event.get('msg'), event.get('prop', {})
    if message:
        for field in 'term', 'index', 'logTerm', 'entries', 'commit', 'rejectHint':
            yield from ((['msg', field], n) for n in near(message[field]))
        for field in 'from', 'to':
            yield from ((['msg', field], s) for s in servers)
        yield from ((['msg', 'type'], type) for type in TYPES)
        yield ['msg', 'reject'], not message['reject']
        yield from ((['msg', 'vote'], s) for s in servers)
    for field in 'match', 'next':
        if field in prop:
            yield from ((['prop', field], n) for n in near(prop[field]))
    if event['name'] == 'ApplyConfChange':
        new = prop['cc'].get('newconf', [])
        yield from ((['prop', 'cc', 'newconf'], names) for names in other_sets(new, servers))
    elif event['name'] == 'ChangeConf':
        yield from ((['prop', 'cc', 'changes', 0, 'nid'], s) for s in servers)
        yield from ((['prop', 'cc', 'changes', 0, 'action'], a) for a in ('AddNewServer', 'RemoveServer'))
    elif not message:
        yield from ((['name'], name) for name in EVENTS)


def value(event, path):
    for step in path:
        event = event.get(step, []) if isinstance(event, dict) else event[step]
    return event


def changed(event, path, new):
    event = copy.deepcopy(event)
    target = value(event, path[:-1])
    target[path[-1]] = new
    return event


def plan(events, servers, only, seed):
    """Mutations without end: a random one of each kind, in a random order of kinds, and again."""
    kinds = collections.defaultdict(list)
    for number, event in enumerate(events):
        if only and event['name'] != only:
            continue
        message = event.get('msg', {})
        about = (event['name'], message.get('type'), message.get('from') == message.get('to'))
        for path, new in mutations(event, servers):
            if new != value(event, path):
                kinds[about, '.'.join(map(str, path))].append((number, path, new))
    choice = random.Random(seed)
    order = sorted(kinds, key=repr)
    print(f'{len(order)} kinds of mutations')
    while True:
        choice.shuffle(order)
        for kind in order:
            yield choice.choice(kinds[kind])


def verdict(command, lines):
    """What distcheck says of a log, and of which line; None where it is accepted."""
    with tempfile.NamedTemporaryFile('w', suffix='.ndjson') as log:
        log.writelines(line + '\n' for line in lines)
        log.flush()
        # Not --json: that prints every state up to the rejected line, which takes minutes for a long log.
        output = subprocess.run(command + [log.name], capture_output=True, text=True)
    if output.returncode == 0:
        return 'accepted', None
    if found := re.match(rf'{re.escape(log.name)}: rejected at line (\d+)\n', output.stdout):
        return 'rejected', int(found[1])
    if output.returncode == 65 and (found := re.search(rf'{re.escape(log.name)}:(\d+):', output.stderr)):
        return 'unreadable', int(found[1])
    return (output.stderr or output.stdout).strip(), None


def main():
    parser = argparse.ArgumentParser(description=__doc__.split('\n')[0])
    for name in 'distcheck', 'specification', 'mapping', 'log':
        parser.add_argument(name, type=pathlib.Path)
    parser.add_argument('--count', type=int, default=300, help='how many mutations; 300')
    parser.add_argument('--seed', type=int, default=1)
    parser.add_argument('--event', help='change lines of this name alone')
    parser.add_argument('--last', type=int, help='the last line to change; that of the log')
    parser.add_argument('--behind', type=int, default=10, help='how many lines are kept behind that one; 10')
    parser.add_argument('-D', action='append', default=[], help='handed to distcheck')
    options = parser.parse_args()
    command = [options.distcheck, 'verify', options.specification, '--log', options.mapping]
    command += [argument for size in options.D for argument in ('-D', size)]

    lines = options.log.read_text().splitlines()
    records = [json.loads(line) for line in lines]
    events = [record['event'] for record in records]
    servers = sorted({event['nid'] for event in events}, key=int)
    # All mutants have the same length. Otherwise each length would have sizes of its own, and be compiled again.
    lines = lines[:(options.last or len(lines)) + options.behind]
    found = verdict(command, lines)
    if found != ('accepted', None):
        sys.exit(f'the log as it is: {found}')

    counts, wrong = collections.Counter(), 0
    mutants = plan(events[:options.last], servers, options.event, options.seed)
    for _ in range(options.count):
        number, path, new = next(mutants)
        event = changed(events[number], path, new)
        mutant = list(lines)
        mutant[number] = json.dumps(records[number] | {'event': event})
        kind, line = verdict(command, mutant)
        field = '.'.join(map(str, path))
        name = events[number]['name']
        is_possible = (name, field) in POSSIBLE or path[0] == 'msg' and is_on_its_way(event, events[:number])
        if line == number + 1:
            counts[f'{kind} at the changed line'] += 1
        elif is_possible and (kind == 'accepted' or kind == 'rejected' and line > number + 1):
            counts[f'possible as changed: {name} {field}, {"rejected later" if line else kind}'] += 1
        else:
            wrong += 1
            old = value(events[number], path)
            print(f'line {number + 1}: {name} {field}: {old} -> {new}: {kind}, line {line}')
    for kind, count in sorted(counts.items()):
        print(f'{count} {kind}')
    print(f'{wrong} wrong')
    sys.exit(1 if wrong else 0)


if __name__ == '__main__':
    main()
