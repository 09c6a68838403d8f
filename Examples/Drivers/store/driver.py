"""The driver of store.py. It plays the clients, the network and the disks.

distcheck drive store.swift -- python3 driver.py
"""

import io
import json
import sys
import traceback
from typing import Any

from store import Ack, Append, Node, Refused, Write

# As in the models of store.swift.
CAPACITY = 2
# Promote is left out, because its guard also bounds the model.
REFUSES = ["Submit", "Replicate", "Deliver"]


class Cluster:
    def __init__(self, clients: int) -> None:
        self.nodes = [Node(identity, io.StringIO(), CAPACITY) for identity in range(2)]
        self.inbox: dict[int, Append | Ack] = {}
        self.confirmed = [0] * clients

    def take(self, action: str, args: list[int]) -> None:
        match action, args:
            case "Submit", [client, node]:
                if self.nodes[node].submit(Write(client, self.confirmed[client] + 1, amount=client + 1)):
                    self.confirmed[client] += 1
            case "Replicate", [node]:
                self.inbox[1 - node] = self.nodes[node].replicate()
            case "Deliver", [node]:
                if reply := self.nodes[node].receive(self.pop_message(node)):
                    self.inbox[1 - node] = reply
            case "Promote", [node]:
                self.nodes[node].promote()
            case "Lose", [node]:
                self.pop_message(node)
            case "Crash", [node]:
                self.nodes[node] = Node(node, self.nodes[node].journal, CAPACITY)
            case _:
                raise ValueError(f"unknown action {action}")

    def pop_message(self, node: int) -> Append | Ack:
        if node not in self.inbox:
            raise Refused("no message is in flight")
        return self.inbox.pop(node)

    def state(self) -> dict[str, Any]:
        """A part of the state: the messages and the numbers of applied entries are left out."""
        nodes = [
            {
                "epoch": node.epoch,
                "log": [{"client": write.client, "sequence": write.sequence} for write in node.log],
                "total": node.total,
            }
            for node in self.nodes
        ]
        return {"node": nodes, "confirmed": self.confirmed}


def main() -> None:
    reply: dict[str, Any]
    for request in map(json.loads, sys.stdin):
        try:
            if "reset" in request:
                cluster = Cluster(clients=len(request["reset"]["initial"]["confirmed"]))
                reply = {"state": cluster.state(), "refuses": REFUSES}
            else:
                cluster.take(request["action"], request["args"])
                reply = {"state": cluster.state()}
        except Refused as reason:
            reply = {"refused": str(reason)}
        except Exception as error:
            traceback.print_exc()
            reply = {"error": f"{type(error).__name__}: {error}"}
        print(json.dumps(reply), flush=True)


if __name__ == "__main__":
    main()
