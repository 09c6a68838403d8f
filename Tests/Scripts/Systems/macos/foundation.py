"""Reduces the interface of Linux's Foundation to the declarations that distcheck needs and that compile for macOS."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

# Add a name here if the type checker cannot find a type of Foundation.
KEPT_NAMES: set[str] = set(
    """
    Array ArraySlice Bundle CharacterSet CocoaError CollectionOfOne ComparisonResult ContiguousBytes CustomNSError Data
    DataProtocol Date Decimal Error FileAttributeKey FileAttributeType FileHandle FileManager JSONDecoder JSONEncoder
    JSONSerialization Locale LocalizedError MutableDataProtocol NSEnumerator NSError NSLock NSLocking NSNull NSNumber
    NSObject NSObjectProtocol NSPOSIXErrorDomain NSString NSTemporaryDirectory NSUnderlyingErrorKey NSValue ObjCBool
    POSIXError Pipe Process ProcessInfo Slice String StringProtocol Substring Thread TimeInterval URL URLResourceKey
    URLResourceValues UUID UnsafeBufferPointer UnsafeRawBufferPointer _BridgedStoredNSError _ErrorCodeProtocol
    _ObjectiveCBridgeableError
    """.split()
)

# With Objective-C interoperation, the compiler expects the last two functions.
HEADER: str = """\
// swift-interface-format-version: 1.0
// swift-module-flags: -target {target} -module-name Foundation -swift-version 5 -enable-library-evolution
@_exported import Darwin
import Swift
import _Concurrency
import _StringProcessing
public func _convertErrorToNSError(_ error: any Swift.Error) -> Foundation.NSError
public func _convertNSErrorToError(_ error: Foundation.NSError?) -> any Swift.Error
"""

IGNORED_ATTRIBUTES: re.Pattern[str] = re.compile(
    r"@(available|backDeployed|_semantics|_specialize|inline|_effects|_lifetime|_spi)\((?:[^()]|\([^()]*\))*\) ?"
    r"|@(inlinable|_alwaysEmitIntoClient|_transparent|frozen|_fixed_layout|_hasMissing\w+|_addressable\w+)\b ?"
)
ONLY_ATTRIBUTES: re.Pattern[str] = re.compile(r"(@\w+(\(.*\))? ?)*")
TYPE_HEAD: re.Pattern[str] = re.compile(
    r"(@\S+ )*((public|open|final|internal|indirect) )*(struct|class|enum|protocol|extension) (?!func|var|let).*\{$"
)
HIDDEN: re.Pattern[str] = re.compile(r"\b(internal|private|fileprivate) |@usableFromInline|deinit")
NAME: re.Pattern[str] = re.compile(
    r"(?P<kind>struct|class|enum|protocol|typealias|func|let|var|extension) (?:Foundation\.|Swift\.)?(?P<name>\w+)"
)
INHERITANCE: re.Pattern[str] = re.compile(r"(?P<start>.*? [\w.<>]+) : (?P<parents>.*?)(?P<end>( where .*)? \{)$")


@dataclass
class Declaration:
    head: str
    # None unless the declaration is a type or an extension.
    members: "list[Declaration] | None" = None
    is_dropped: bool = False

    def drop_cause(self, message: str) -> None:
        """Drops only a conformance if that is what the error is about, and otherwise the whole declaration."""
        inheritance = INHERITANCE.match(self.head) if self.members is not None else None
        missing = re.search(r"(?:no type named|protocol) '(\w+)'", message)
        if not inheritance or not missing:
            self.is_dropped = True
            return

        parents = inheritance["parents"].split(", ")
        rest = [parent for parent in parents if not parent.endswith(f".{missing[1]}")]
        if rest == parents and missing[1] in self.head:
            self.is_dropped = True
        else:
            self.head = inheritance["start"] + (" : " if rest else "") + ", ".join(rest) + inheritance["end"]


def opened_braces(line: str) -> int:
    code = re.sub(r'"(\\.|[^"\\])*"', "", line)
    return code.count("{") - code.count("}")


def without_body(head: str, lines: Iterator[str]) -> str:
    """Skips the body of a function or a property. A property keeps the names of its accessors."""
    depth = opened_braces(head)
    if depth <= 0:
        return head

    accessors = ""
    while depth > 0:
        line = next(lines)
        if depth == 1:
            accessors += line + " "
        depth += opened_braces(line)

    signature = head[: head.rindex("{")]
    if not re.search(r"\b(var|subscript)\b", signature.split("(")[0]):
        return signature
    return signature + ("{ get set }" if re.search(r"\b(set|_modify)\b", accessors) else "{ get }")


def parse(lines: Iterator[str]) -> list[Declaration]:
    """Reads the public declarations up to the next closing brace."""
    declarations: list[Declaration] = []
    attributes = ""
    for raw in lines:
        line = IGNORED_ATTRIBUTES.sub("", raw).strip()
        if line == "}":
            break
        if ONLY_ATTRIBUTES.fullmatch(line):
            attributes += f"{line} " if line else ""
            continue

        head = attributes + line
        attributes = ""
        declaration = (
            Declaration(head, parse(lines)) if TYPE_HEAD.match(head) else Declaration(without_body(head, lines))
        )
        if not HIDDEN.search(declaration.head):
            declarations.append(declaration)
    return declarations


def rows(declarations: list[Declaration]) -> Iterator[tuple[str, Declaration]]:
    """The lines of the declarations that are left, each with its declaration."""
    for declaration in declarations:
        if declaration.is_dropped:
            continue
        yield declaration.head, declaration
        if declaration.members is not None:
            yield from rows(declaration.members)
            yield "}", declaration


class Interface:
    def __init__(self, linux_text: str, target: str) -> None:
        text = re.sub(r"(?m)^\s*(//|import |@_exported import|#).*\n", "", linux_text)
        text = re.sub(r"\b(Swift)?Glibc\.", "Darwin.", text.replace("FoundationEssentials.", "Foundation."))
        text = text.replace("@_hasInitialValue public var NS", "public let NS")

        self.header = HEADER.format(target=target)
        self.declarations: list[Declaration] = []
        # Linux's Foundation consists of two modules, which can declare the same struct.
        structs: set[str] = set()
        for declaration in parse(iter(text.splitlines())):
            found = NAME.search(declaration.head)
            if found and found["name"] in KEPT_NAMES and found[0] not in structs:
                self.declarations.append(declaration)
                if found["kind"] == "struct":
                    structs.add(found[0])

    def text(self) -> str:
        return self.header + "".join(f"{line}\n" for line, _ in rows(self.declarations))

    def drop_causes(self, errors: str) -> bool:
        """Drops what the compiler has rejected in the latest text. Returns whether that has changed anything."""
        before = self.text()
        owners = [declaration for _, declaration in rows(self.declarations)]
        for row, message in sorted(set(re.findall(r"Foundation.swiftinterface:(\d+):\d+: error: (.*)", errors))):
            index = int(row) - 1 - self.header.count("\n")
            if index >= 0:
                owners[index].drop_cause(message)
        return self.text() != before
