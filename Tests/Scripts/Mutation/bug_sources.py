"""The sources of a program that has several known bugs of one file."""

import re
from pathlib import Path

from Scripts.Mutation.catalogue import SPECS, Failure, Table, edited_sources
from Scripts.Mutation.switching import DECLARATION, can_switch, merge, parse, project

MODEL = re.compile(r'\bModel\((\s*"(?P<name>[^"]*)",\s*(?P<type>\w+(<[^()]*>)?)\()')
UNSPECIALIZED_MODEL = """
extension Model {
  @inline(never) @_semantics("optimize.sil.specialize.generic.never")
  init<S: Specification>(unspecialized name: String, _ specification: S, file: String = #fileID, line: Int = #line) {
    self.init(name, specification, file: file, line: line)
  }
}
"""


def can_share(name: str, bug: Table) -> bool:
    """Whether a bug can stand behind the switch."""
    sources = edited_sources(name, bug).items()
    return not bug.get("alone") and all(
        can_switch(parse((SPECS / path).read_text()), parse(text)) for path, text in sources
    )


def merged_sources(name: str, bugs: list[Table]) -> dict[str, str]:
    """The changed files with all these bugs behind the switch. The bugs are numbered from 1, and 0 means none."""
    edited = [{}, *(edited_sources(name, bug) for bug in bugs)]
    merged = {}
    for path in {f"{name}.swift"}.union(*edited):
        texts = [sources.get(path, (SPECS / path).read_text()) for sources in edited]
        merged[path] = merge(parse(texts[0]), dict(enumerate(map(parse, texts))))
        tree = parse(merged[path])
        if any(project(tree, number) != text for number, text in enumerate(texts)):
            raise Failure(f"the switch in {path} does not give each bug its own source")
    merged[f"{name}.swift"] += DECLARATION
    return merged


def specialize_only(models: set[str], file: Path) -> None:
    """Keeps the optimiser from specialising for other sizes than those of these models, which takes it longest."""
    sources = {part: part.read_text() for part in file.parent.rglob("*.swift")}
    own = sources[file] + "".join(sources[part] for part in file.parent.glob(f"Companions/{file.stem}-*.swift"))
    types = {found["name"]: found["type"] for found in MODEL.finditer(own) if found["name"] in models}
    if set(types) != models:
        return

    def declaration(found: re.Match[str]) -> str:
        return found[0] if found["type"] in types.values() else f"Model(unspecialized: {found[1]}"

    for part, text in sources.items():
        part.write_text(MODEL.sub(declaration, text) + (UNSPECIALIZED_MODEL if part == file else ""))
