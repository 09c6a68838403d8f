"""The public symbols of a build, as lines of text that name no module.

A line is `Owner: declaration`, or the declaration alone at the top level. Attributes, inner names of parameters and the
values of default arguments are left out, because no caller depends on them.
"""

import functools
import json
import re
import shutil
import subprocess
import tempfile
from collections import defaultdict
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from generics import BITWISE, Constraint, Protocols, constraints, for_packets

Symbol = dict[str, Any]

CONFORMS = "conforms to "
# Begins the line for a conditional conformance to `BitwiseCopyable`, which the lists have since 994b3caf.
CONDITION = "is BitwiseCopyable if "
# Every generic parameter has these constraints, although no declaration shows them.
IMPLICIT: set[str] = {"Copyable", "Escapable"}
NOMINAL = re.compile(r"(?:struct|enum|class|actor|protocol) (\w+)")
CALLABLE = re.compile(r"(?:\w+ )*?(?:func |init\b|subscript\b)")


@dataclass
class Module:
    """What a module declares. `aliases` has the path of the type that each type alias stands for."""

    declarations: set[tuple[str, str]] = field(default_factory=set)
    aliases: dict[str, str] = field(default_factory=dict)
    # The aliases of the shells in Sources/Released. They also explain the signatures of modules that do not import a shell.
    renamed: dict[str, str] = field(default_factory=dict)
    # The conditions under which each type is `BitwiseCopyable`. Any one of the sets is enough.
    conditions: dict[str, list[set[Constraint]]] = field(default_factory=dict)
    # The protocols of all modules, since a constraint can name one that this module does not re-export.
    protocols: list[str] = field(default_factory=list)

    def add(self, other: "Module") -> None:
        self.declarations |= other.declarations
        self.aliases |= other.aliases
        self.conditions |= other.conditions


def split(text: str) -> tuple[str, list[str], str]:
    """What stands before the parameters of a function, the parameters, and what follows them."""
    start = text.index("(")
    parameters, first, depth = [], start + 1, 0
    for token in re.compile(r'"(?:\\.|[^"\\])*"|->|\.\.<| [<>]+=? |[][(){}<>,]').finditer(text, start):
        depth += (token[0] in "([{<") - (token[0] in ")]}>")
        if depth == 0 or (depth == 1 and token[0] == ","):
            parameters.append(text[first : token.start()].strip())
            first = token.end()
        if depth == 0:
            return text[:start], [parameter for parameter in parameters if parameter], text[first:]
    raise ValueError(f"the parameters do not end: {text}")


def declaration(symbol: Symbol) -> str:
    text = ""
    for fragment in symbol["declarationFragments"]:
        if fragment["kind"] != "internalParam":
            text += fragment["spelling"]
        elif not re.search(r"\w $", text):
            text += "_"
    text = re.sub(r"@[\w.]+(<[^>]*>)?(\([^)]*\))? ", "", " ".join(text.split()))
    text = re.sub(r"\b(final|indirect|convenience|nonisolated|lazy|public) |\bDistCheck\w*\.", "", text)
    text = re.sub(r" +:", ":", text)
    accessors = re.search(r" \{([\w ]*)\}$", text)
    if accessors:
        text = text[: accessors.start()]
    if CALLABLE.match(text):
        head, parameters, tail = split(text)
        text = f"{head}({', '.join(re.sub(' = .*', ' =', parameter) for parameter in parameters)}){tail}"
    is_settable = " set " in accessors[1] if accessors else re.match(r"(static )?var ", text)
    text = re.sub(r"^(static )?let ", r"\1var ", text)
    constraints = symbol.get("swiftExtension", {}).get("constraints", [])
    if constraints and not NOMINAL.match(text):
        text += " if " + ", ".join(sorted(f"{each['lhs']} is {each['rhs']}" for each in constraints))
    return text + (" { set }" if is_settable else "")


def module_folder(build: Path) -> Path:
    """Swift Build puts the modules beside the executable."""
    return build / "Modules" if (build / "Modules").exists() else build


@functools.cache
def extract(name: str, build: Path) -> list[Symbol]:
    """The symbol graphs of a module: its own, and one for each module whose types it extends."""
    compiler = shutil.which("swiftc")
    if compiler is None:
        raise FileNotFoundError("swiftc is not on PATH")
    tool = shutil.which("swift-symbolgraph-extract") or Path(compiler).resolve().with_name("swift-symbolgraph-extract")
    command = [str(tool), "-module-name", name, "-I", str(module_folder(build)), "-minimum-access-level", "public"]
    command += ["-I", str(Path(__file__).resolve().parents[3] / "Sources/Base/CEngine/include")]
    for module_map in build.glob("CDistCheck*.build/module.modulemap"):
        command += ["-Xcc", f"-fmodule-map-file={module_map}"]
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([*command, "-skip-synthesized-members", "-output-dir", folder], check=True)
        files = [Path(folder, f"{name}.symbols.json"), *Path(folder).glob("*@*.json")]
        return [json.loads(file.read_bytes()) for file in files]


@functools.cache
def declarations(name: str, build: Path) -> frozenset[tuple[str, str]]:
    """The owner and the declaration of each symbol of a module."""
    symbols = (symbol for graph in extract(name, build) for symbol in graph["symbols"])
    return frozenset((".".join(symbol["pathComponents"][:-1]), declaration(symbol)) for symbol in symbols)


def read(names: set[str], build: Path) -> dict[str, Module]:
    graphs = {name: extract(name, build) for name in names}
    paths = {
        symbol["identifier"]["precise"]: ".".join(symbol["pathComponents"])
        for parts in graphs.values()
        for graph in parts
        for symbol in graph["symbols"]
    }
    modules = {name: Module(set(declarations(name, build))) for name in names}
    for name, module in modules.items():
        for graph in graphs[name]:
            for symbol in graph["symbols"]:
                if symbol["kind"]["identifier"] == "swift.typealias":
                    module.aliases |= alias(symbol, paths)
            for relation in graph["relationships"]:
                if relation["kind"] == "conformsTo" and relation["source"] in paths:
                    protocol = paths.get(relation["target"]) or relation["targetFallback"]
                    module.declarations.add((paths[relation["source"]], CONFORMS + protocol.split(".")[-1]))
                    if protocol.endswith(BITWISE):
                        conditions = {(each["lhs"], each["rhs"]) for each in relation.get("swiftConstraints", [])}
                        explicit = {each for each in conditions if each[1] not in IMPLICIT}
                        module.conditions.setdefault(paths[relation["source"]], []).append(explicit)
    return modules


def alias(symbol: Symbol, paths: dict[str, str]) -> dict[str, str]:
    """The path of a type alias with that of its type, if the package declares that type."""
    target = None
    fragments = symbol["declarationFragments"]
    for fragment in fragments[next(k for k, each in enumerate(fragments) if "=" in each["spelling"]) :]:
        if "<" in fragment["spelling"]:
            break
        target = paths.get(fragment.get("preciseIdentifier"), target)
    return {".".join(symbol["pathComponents"]): target} if target else {}


def folders(root: Path, build: Path) -> dict[str, Path]:
    """The library modules of a checkout, each with its folder."""
    # Up to commit 4f62dfaa, modules were not grouped into folders.
    paths = root.glob("Sources/*/*" if (root / "Sources/Released").exists() else "Sources/*")
    names = {"DistCheck" + path.name.removeprefix("DistCheck"): path for path in paths}
    return {name: path for name, path in names.items() if (module_folder(build) / f"{name}.swiftmodule").exists()}


@functools.cache
def exported_directly(folder: Path) -> list[str]:
    pattern = re.compile(r"^[ \t]*@_exported (?:public )?import (DistCheck\w*)$", re.MULTILINE)
    return [name for file in folder.rglob("*.swift") for name in pattern.findall(file.read_text())]


def exported(name: str, sources: dict[str, Path]) -> set[str]:
    """A module and all that it re-exports."""
    return {name}.union(*(exported(other, sources) for other in exported_directly(sources[name])))


def visible(names: set[str], root: Path, build: Path) -> dict[str, Module]:
    """What a program sees that imports one of these modules."""
    sources = folders(root, build)
    parts = {name: exported(name, sources) for name in names & sources.keys()}
    modules = read({part for each in parts.values() for part in each}, build)
    shells = [module for name, module in modules.items() if sources[name].parent.name == "Released"]
    seen = {name: Module(renamed={old: new for each in shells for old, new in each.aliases.items()}) for name in names}
    for name, each in parts.items():
        for part in each:
            seen[name].add(modules[part])
        # A type alias brings the members of its type along, whichever module declares them.
        targets = tuple(target + "." for target in seen[name].aliases.values())
        for module in modules.values():
            seen[name].declarations |= {each for each in module.declarations if (each[0] + ".").startswith(targets)}
            seen[name].protocols += [text for _, text in module.declarations if text.startswith("protocol ")]
    return seen


def lines(module: Module) -> list[str]:
    """The list of a module; the conformances of a type share a line."""
    protocols = defaultdict(list)
    result = []
    for owner, text in module.declarations:
        if text.startswith(CONFORMS):
            protocols[owner].append(text.removeprefix(CONFORMS))
        else:
            result.append(f"{owner}: {text}" if owner else text)
    for owner in protocols:
        for condition in filter(None, module.conditions.get(owner, [])):
            result.append(f"{owner}: {CONDITION}" + ", ".join(f"{name} is {kind}" for name, kind in sorted(condition)))
    result += [f"{owner}: {CONFORMS}{', '.join(sorted(each))}" for owner, each in protocols.items()]
    return sorted(set(result))


def parse(released: list[str]) -> list[tuple[str, str]]:
    result = []
    for line in released:
        owned = re.match(r"([\w.]+): (.*)", line)
        owner, text = (owned[1], owned[2]) if owned else ("", line)
        if text.startswith(CONFORMS):
            result += [(owner, CONFORMS + protocol) for protocol in text.removeprefix(CONFORMS).split(", ")]
        else:
            result.append((owner, text))
    return result


def accepts(today: str, released: str) -> bool:
    """Whether today's declaration serves every use of the released one."""
    if not released.endswith(" { set }"):
        today = today.removesuffix(" { set }")
    if not (CALLABLE.match(today) and CALLABLE.match(released)):
        return today == released
    head, parameters, tail = split(today)
    released_head, wanted, released_tail = split(released)
    for parameter in parameters:
        if wanted and parameter in (wanted[0], wanted[0] + " ="):
            wanted.pop(0)
        elif not parameter.endswith(" ="):
            return False
    return not wanted and (head, tail) == (released_head, released_tail)


def missing(released: list[str], today: Module) -> list[str]:
    """The released declarations that a program can no longer use."""
    wanted = [(owner, text) for owner, text in parse(released) if not text.startswith(CONDITION)]
    premises = [(owner, constraints(text)[1]) for owner, text in parse(released) if text.startswith(CONDITION)]
    types = {
        (owner, text): f"{owner}.{nominal[1]}".lstrip(".") for owner, text in wanted if (nominal := NOMINAL.match(text))
    }
    # DistCheckSwift shadows some types with aliases. Those types have not moved.
    shadowed = {match[1] for owner, text in wanted if not owner and (match := re.match(r"typealias (\w+)", text))}
    moved = {path: today.aliases[path] for path in types.values() if path in today.aliases and path not in shadowed}
    earlier_names = {new.split(".")[-1]: old.split(".")[-1] for old, new in (today.renamed | moved).items()}

    def plain(text: str, owner: str) -> str:
        """The text with one spelling for each type: unqualified, by its released name, and `Self` for the owner."""
        text = re.sub(r"\b(?:[A-Z]\w*(?:<[^<>]*>)?\.)+(?!Type\b)(?=[A-Z])", "", text)
        text = re.sub(r"\w+", lambda name: earlier_names.get(name[0], name[0]), text)
        return re.sub(rf"\b{owner.split('.')[-1]}\b(<[^<>]*>)?", "Self", text) if owner else text

    members = defaultdict(list)
    for owner, text in today.declarations:
        members[owner].append(text)

    hierarchy = Protocols.of(today.protocols + members[""])
    earlier = Protocols.of([text for _, text in wanted])
    required = {path: earlier.implied(constraints(text)[1]) for (_, text), path in types.items()}

    def is_relaxed(new: str, old: str, owner: str) -> bool:
        """Whether a declaration differs from a released one only in constraints on which no caller depends."""
        if CONFORMS + "AddressedMessage" in members["Packet"]:
            new = for_packets(new)
        head, current = constraints(new)
        old_head, previous = constraints(old)
        if not accepts(plain(head, owner), plain(old_head, owner)):
            return False

        # Swift infers the constraints of a type in its extensions and in generic functions, so no type may lose one.
        if NOMINAL.match(head) or head.startswith("typealias "):
            return False
        if head.startswith("associatedtype "):
            guaranteed = hierarchy.implied(current | hierarchy.requirements.get(owner, set()))
            return current <= hierarchy.implied(previous) and previous <= guaranteed
        return hierarchy.relaxes(current, previous)

    def keeps_conformance(owner: str, conditions: list[set[Constraint]]) -> bool:
        """Whether a type is still `BitwiseCopyable` in each case in which the release had that conformance."""
        cases = [given for name, given in premises if name == owner] or [set()]
        return all(
            any(each <= hierarchy.implied(required.get(owner, each) | given) for each in conditions) for given in cases
        )

    def is_there(owner: str, text: str) -> bool:
        if types.get((owner, text)) in moved:
            return True
        conditions = today.conditions.get(owner) if text == CONFORMS + BITWISE else None
        if conditions and not keeps_conformance(owner, conditions):
            return False
        prefix = max((path for path in moved if f"{owner}.".startswith(f"{path}.")), key=len, default="")
        own = members[moved.get(prefix, "") + owner.removeprefix(prefix)]
        protocols = [each.removeprefix(CONFORMS) for each in own if each.startswith(CONFORMS)]
        candidates = own + [each for protocol in protocols for each in members[protocol]]
        if text in own or any(accepts(plain(each, owner), plain(text, owner)) for each in candidates):
            return True
        name = re.split(r"[<(:]| where ", text)[0]
        return any(is_relaxed(each, text, owner) for each in candidates if each.startswith(name))

    return [f"{owner}: {text}" if owner else text for owner, text in wanted if not is_there(owner, text)]
