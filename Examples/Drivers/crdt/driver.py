"""Drives replicas of a text for text.swift: `driver.py pycrdt` or `driver.py loro`.

Each edit sends an update to all other replicas. Updates arrive in any order, and any number of times.
"""

import json
import sys
from importlib import import_module
from itertools import permutations
from typing import Any

# Places in a text or among pending updates. Unlike an index, a place still exists when shrinking removes other steps.
PLACES = ["first", "middle", "last"]


def index_of(place: str, count: int) -> int:
    return PLACES.index(place) * (count - 1) // 2


class Pycrdt:
    def __init__(self, number: int) -> None:
        package = import_module("pycrdt")
        self.document = package.Doc(client_id=number + 1)
        self.document["text"] = self.text = package.Text()
        updates: list[bytes] = []
        self.subscription = self.document.observe(lambda event: updates.append(event.update))
        self.updates = updates

    def insert(self, index: int, character: str) -> bytes:
        self.text.insert(index, character)
        return self.updates[-1]

    def delete(self, index: int) -> bytes:
        del self.text[index]
        return self.updates[-1]

    def receive(self, update: bytes) -> None:
        self.document.apply_update(update)

    def read(self) -> str:
        return str(self.text)


class Loro:
    def __init__(self, number: int) -> None:
        self.package = import_module("loro")
        self.document = self.package.LoroDoc()
        self.document.peer_id = number + 1
        self.text = self.document.get_text("text")

    def splice(self, index: int, count: int, characters: str) -> bytes:
        before = self.document.oplog_vv
        self.text.splice(index, count, characters)
        self.document.commit()
        return bytes(self.document.export(self.package.ExportMode.Updates(before)))

    def insert(self, index: int, character: str) -> bytes:
        return self.splice(index, 0, character)

    def delete(self, index: int) -> bytes:
        return self.splice(index, 1, "")

    def receive(self, update: bytes) -> None:
        self.document.import_(update)

    def read(self) -> str:
        return str(self.text.to_string())


PACKAGES: dict[str, type[Pycrdt | Loro]] = {"pycrdt": Pycrdt, "loro": Loro}


class Replicas:
    def __init__(self, package: str, size: int, most_edits: int) -> None:
        self.most_edits = most_edits
        self.documents = [PACKAGES[package](number) for number in range(size)]
        self.texts: list[list[int]] = [[] for _ in range(size)]
        self.received: list[set[int]] = [set() for _ in range(size)]
        self.updates: list[bytes] = []
        self.links: dict[tuple[int, int], list[int]] = {(a, b): [] for a, b in permutations(range(size), 2)}

    def observe(self, number: int) -> dict[int, object]:
        self.texts[number] = [ord(character) - ord("a") for character in self.documents[number].read()]
        return {number: {"text": self.texts[number], "received": sorted(self.received[number])}}

    def edit(self, action: str, author: int, place: str) -> dict[str, object]:
        edit, document, text = len(self.updates), self.documents[author], self.texts[author]
        change: dict[str, object] = {"follows": sorted(self.received[author])}
        if action == "Insert":
            self.updates.append(document.insert(index_of(place, len(text) + 1), chr(ord("a") + edit)))
        else:
            index = index_of(place, len(text))
            change["deletes"] = text[index]
            self.updates.append(document.delete(index))
        self.received[author].add(edit)
        for (sender, _), link in self.links.items():
            if sender == author:
                link.append(edit)
        return {"replica": self.observe(author), "edit": {edit: change}}

    def deliver(self, action: str, sender: int, receiver: int, place: str) -> dict[str, object]:
        link = self.links[sender, receiver]
        edit = link[index_of(place, len(link))]
        if action != "DeliverCopy":
            link.remove(edit)
        self.documents[receiver].receive(self.updates[edit])
        self.received[receiver].add(edit)
        return {"replica": self.observe(receiver)}

    def take(self, action: str, args: list[Any]) -> dict[str, object]:
        return self.edit(action, *args) if action in ("Insert", "Delete") else self.deliver(action, *args)

    def steps(self) -> list[dict[str, object]]:
        steps: list[tuple[str, tuple[int, ...]]] = []
        if len(self.updates) < self.most_edits:
            steps += [("Insert", (number,)) for number in range(len(self.texts))]
            steps += [("Delete", (number,)) for number, text in enumerate(self.texts) if text]
        steps += [(action, pair) for pair, link in self.links.items() if link for action in ("Deliver", "DeliverCopy")]
        return [{"action": action, "args": [*args, place]} for action, args in steps for place in PLACES]


def main() -> None:
    for line in sys.stdin:
        request = json.loads(line)
        reply: dict[str, object]
        try:
            if reset := request.get("reset"):
                replicas = Replicas(sys.argv[1], len(reset["initial"]["replica"]), len(reset["initial"]["edit"]))
                reply = {"steps": replicas.steps()}
            else:
                reply = {"state": replicas.take(request["action"], request["args"]), "steps": replicas.steps()}
                reply["partial"] = True
        except Exception as error:
            reply = {"error": repr(error)}
        print(json.dumps(reply), flush=True)


if __name__ == "__main__":
    main()
