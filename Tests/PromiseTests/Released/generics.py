"""Which changes of generic constraints keep the uses of a released declaration valid."""

import re
from dataclasses import dataclass

# A type and the protocol that it conforms to. For any other kind of constraint, its text and an empty string.
Constraint = tuple[str, str]

BITWISE: str = "BitwiseCopyable"


def constraints(text: str) -> tuple[str, set[Constraint]]:
    """A declaration without its constraints, and those constraints, including the ones of its extension."""
    bare = text.removesuffix(" { set }")
    head, *clauses = re.split(r" (?:where|if) ", bare)
    found = set()
    for clause in clauses:
        for each in clause.split(", "):
            conformance = re.fullmatch(r"(?:Self\.)?([\w.]+)(?::| is) (\w+)", each)
            found.add((conformance[1], conformance[2]) if conformance else (each, ""))

    inheritance = re.fullmatch(r"((?:protocol|associatedtype) (\w+)): ([\w, ]+)", head)
    if inheritance:
        head = inheritance[1]
        found |= {
            ("Self" if head.startswith("protocol") else inheritance[2], each) for each in inheritance[3].split(", ")
        }
    return head + text[len(bare) :], found


def for_packets(text: str) -> str:
    """An `On` over any `AddressedMessage`, specialised for `Packet`. Other declarations are returned unchanged."""
    if not text.startswith("func On<") or "Message: AddressedMessage" not in text:
        return text
    text = text.replace("Message: AddressedMessage", "Node: Finite").replace("Message.Body", "Body")
    return re.sub(r"\bMessage\b", "Packet<Node, Body>", text.replace("Message", "Node, Body", 1))


@dataclass
class Protocols:
    """What each protocol requires of `Self` and of its associated types."""

    requirements: dict[str, set[Constraint]]

    @staticmethod
    def of(declarations: list[str]) -> "Protocols":
        parsed = [constraints(text) for text in declarations if text.startswith("protocol ")]
        return Protocols({head.removeprefix("protocol "): found for head, found in parsed})

    def implied(self, given: set[Constraint]) -> set[Constraint]:
        result = set(given)
        for subject, protocol in given:
            for part, other in self.requirements.get(protocol, set()):
                if part == "Self":
                    result |= self.implied({(subject, other)})
                else:
                    result.add((f"{subject}.{part}".removeprefix("Self."), other))
        return result

    def relaxes(self, today: set[Constraint], released: set[Constraint]) -> bool:
        """Whether today's constraints differ only by lacking `BitwiseCopyable`, or by naming inherited protocols."""
        return today <= self.implied(released) and all(
            each[1] == BITWISE or self.implied({each}) & today for each in released
        )
