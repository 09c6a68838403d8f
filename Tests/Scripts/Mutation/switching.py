"""Merges versions of a Swift source into one, in which the global `knownBug` chooses between them."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

VARIABLE = "KNOWN_BUG"
DECLARATION = f"""
#if canImport(Darwin)
  import func Darwin.getenv
#else
  import func Glibc.getenv
#endif
let knownBug = Int(String(cString: getenv("{VARIABLE}")!))!
"""

COMMENT = r"//[^\n]*|/\*.*?\*/"
STRING = r'""".*?"""|#".*?"#|"(?:\\\((?:[^()\n]|\([^()\n]*\))*\)|\\.|[^"\\\n])*"'
NO_CODE = re.compile(f"{COMMENT}|{STRING}", re.DOTALL)
SIGNATURE = re.compile(r"(?:(?!\bfor\b)[\w\s,:.?<>()\[\]@=-])*?\bin\s")
# These match the code before a brace.
NO_STATEMENTS = re.compile(r"\b(struct|class|enum|extension|protocol|switch)\s[^\n]*(\n\s*(where\b.*)?)?\Z")
MODELS = re.compile(r"\bModels\s*\Z")


@dataclass
class Block:
    """A file, or what stands between two braces. `texts` has the text before, between and after the inner blocks."""

    signature: str
    texts: list[str]
    blocks: list["Block"]
    has_statements: bool
    lists_models: bool

    def body(self, blocks: Iterator[str]) -> str:
        return self.texts[0] + "".join(f"{{{block}}}{text}" for block, text in zip(blocks, self.texts[1:], strict=True))

    def __str__(self) -> str:
        return self.signature + self.body(map(str, self.blocks))


def code_of(source: str) -> str:
    """The source with spaces in place of comments, and quotation marks in place of strings."""
    return NO_CODE.sub(lambda found: (" " if found[0][0] == "/" else '"') * len(found[0]), source)


def parse(source: str) -> Block:
    code = code_of(source)
    braces = re.finditer(r"[{}]", code)

    def block(start: int, before: str) -> tuple[Block, int]:
        has_accessors = re.match(r"\s*(get|set|willSet|didSet)\s*{", code[start:])
        has_statements = start > 0 and not has_accessors and not NO_STATEMENTS.search(before)
        signature = SIGNATURE.match(code, start) if has_statements else None
        offset = signature.end() if signature else start
        result = Block(source[start:offset], [], [], has_statements, bool(MODELS.search(before)))
        for brace in braces:
            if brace[0] == "{":
                result.texts.append(source[offset : brace.start()])
                inner, offset = block(brace.end(), code[offset : brace.start()])
                result.blocks.append(inner)
            elif start > 0:
                result.texts.append(source[offset : brace.start()])
                return result, brace.end()
        result.texts.append(source[offset:])
        return result, len(source)

    return block(0, "")[0]


def can_switch(original: Block, version: Block) -> bool:
    """Whether the two differ only in statements. The models may not differ, since the command caches their list."""
    if original.lists_models or original.signature != version.signature:
        return original == version
    return original.has_statements or can_switch_inside(original, version)


def can_switch_inside(original: Block, version: Block) -> bool:
    return original.texts == version.texts and all(map(can_switch, original.blocks, version.blocks))


def merge(original: Block, versions: dict[int, Block]) -> str:
    """Puts a switch into the innermost bodies in which a version differs. Every version must pass `can_switch`."""
    inside = {number: version for number, version in versions.items() if can_switch_inside(original, version)}
    here = {number: version for number, version in versions.items() if number not in inside}
    rest = original.body(
        merge(block, {number: version.blocks[index] for number, version in inside.items()})
        for index, block in enumerate(original.blocks)
    )
    if not here:
        return original.signature + rest
    cases = "".join(
        f" if knownBug == {number} {{{version.body(map(str, version.blocks))}}} else"
        for number, version in here.items()
    )
    return f"{original.signature}{cases} {{{rest}}}"


def project(merged: Block, number: int) -> str:
    """The source that is left of a merged one if `knownBug` has this value."""
    if not merged.texts[0].startswith(" if knownBug == "):
        return merged.signature + merged.body(project(block, number) for block in merged.blocks)
    taken = next(index for index, text in enumerate(merged.texts) if text.endswith((f" == {number} ", " else ")))
    return merged.signature + project(merged.blocks[taken], number)
