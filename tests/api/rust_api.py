"""Lists a workspace's public Rust API from rustdoc's JSON, one promise a line.

The promises are each public path with its signature, each trait implementation, and the sets that users rely on being
complete (the fields of an all-public struct, the variants of an exhaustive enum, the required items of a trait). Types
are compared by name, so an item may move behind a re-export.
"""

import json
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

RUSTDOC = Path(__file__).resolve().parent / "rustdoc-json"
# No part of these crates is an interface.
INTERNAL_CRATES = {"lamma-dispatch", "lamma-network", "lamma-schedule", "lamma-structure", "lamma-timeline", "lamma-traffic",
                   "lamma-checks", "lamma-http", "lamma-layout", "lamma-mcp", "lamma-roadmap", "lamma-roles", "lamma-vda5050",
                   "lamma-chat", "lamma-machine", "lamma-planning", "lamma-rolling", "lamma-site", "lamma-standing"}
# Of the traits that the compiler implements, users can be expected to rely on these.
AUTO_TRAITS = {"Send", "Sync"}
Json = dict[str, Any]


def render(node: Any) -> str:
    """A type or a bound as compact text, without ids and module paths."""
    if isinstance(node, list):
        return ", ".join(render(part) for part in node)
    if not isinstance(node, dict):
        return "" if node is None else str(node)
    if "path" in node:
        name, args = str(node["path"]).rsplit("::")[-1], render(node.get("args"))
        return f"{name}<{args}>" if args else name
    parts = []
    for key, value in sorted(node.items()):
        if key in ("borrowed_ref", "raw_pointer", "slice", "array", "tuple", "dyn_trait", "impl_trait"):
            parts.append(f"{key}({render(value)})")
        elif value and value != "none":
            parts.append(key if value is True else render(value))
    return " ".join(filter(None, parts))


class Crate:
    """Rustdoc's description of one library, beside those that it may re-export from."""

    def __init__(self, file: Path, workspace: dict[str, "Crate"]) -> None:
        self.doc: Json = json.loads(file.read_text(encoding="utf-8"))
        self.workspace = workspace
        self.with_hidden = False

    def items(self, ids: list[int | None]) -> list[Json]:
        return [self.doc["index"][str(n)] for n in ids if str(n) in self.doc["index"]]

    def resolve(self, target: int | None) -> "tuple[Crate, Json] | None":
        if local := self.items([target]):
            return self, local[0]
        wanted = self.doc["paths"].get(str(target))
        if wanted and (other := self.workspace.get(wanted["path"][0])):
            for key, known in other.doc["paths"].items():
                if (known["path"], known["kind"]) == (wanted["path"], wanted["kind"]) and key in other.doc["index"]:
                    return other, other.doc["index"][key]
        return None

    def members(self, path: str, ids: list[int | None]) -> Iterator[str]:
        for item in self.items(ids):
            if is_hidden(item) and (not self.with_hidden or item["name"] == "internal"):
                continue
            use = item["inner"].get("use")
            if use is None:
                yield from self.promises(f"{path}::{item['name']}", item)
            elif found := self.resolve(use["id"]):
                yield from found[0].promises(path if use["is_glob"] else f"{path}::{use['name']}", found[1])
            else:
                yield f"{path}::{use['name']} re-export"

    def fields(self, path: str, shape: Any, exhaustive: bool) -> Iterator[str]:
        body: Any = [] if isinstance(shape, str) else next(iter(shape.values()))
        ids, hidden = (body, None in body) if isinstance(body, list) else (body["fields"], body["has_stripped_fields"])
        yield from self.members(path, ids)
        hidden = hidden or (not self.with_hidden and any(map(is_hidden, self.items(ids))))
        if exhaustive and not hidden:
            yield f"{path} has exactly the fields {names(self.items(ids))}"

    def implementations(self, path: str, ids: list[int | None]) -> Iterator[str]:
        for block in (item["inner"]["impl"] for item in self.items(ids) if self.with_hidden or not is_hidden(item)):
            trait = render(block["trait"])
            if not trait:
                yield from self.members(path, block["items"])
            elif block["blanket_impl"] or block["is_negative"] or trait == "StructuralPartialEq":
                continue
            elif not block["is_synthetic"] or trait in AUTO_TRAITS:
                yield f"{path} implements {trait}"

    def promises(self, path: str, item: Json) -> Iterator[str]:
        ((kind, body),) = item["inner"].items()
        exhaustive = "non_exhaustive" not in str(item["attrs"])
        if kind == "function":
            inputs = render([of for _, of in body["sig"]["inputs"]])
            yield f"{path} fn<{render(body['generics'])}>({inputs}) -> {render(body['sig']['output'])}"
        elif kind == "struct_field":
            yield f"{path} field {render(body)}"
        elif kind in ("constant", "assoc_const", "static", "type_alias"):
            yield f"{path} {kind} {render(body['type'])}"
        else:
            yield f"{path} {kind}"
        if kind in ("module", "trait"):
            yield from self.members(path, body["items"])
        if kind in ("struct", "variant"):
            yield from self.fields(path, body["kind"], exhaustive)
        if kind in ("struct", "enum"):
            yield from self.implementations(path, body["impls"])
        if kind == "enum":
            yield from self.members(path, body["variants"])
            if exhaustive:
                yield f"{path} has exactly the variants {names(self.items(body['variants']))}"
        if kind == "trait":
            required = [i for i in self.items(body["items"]) if not i["inner"].get("function", {}).get("has_body")]
            yield f"{path} requires exactly {names(required)} and the bounds [{render(body['bounds'])}]"


def names(items: list[Json]) -> list[str]:
    return sorted(item["name"] for item in items)


def is_hidden(item: Json) -> bool:
    return "doc(hidden)" in str(item["attrs"])


def listing(root: Path) -> tuple[set[str], set[str]]:
    """The documented promises, and all promises: a released item that is hidden from the docs still holds."""
    command = ["cargo", "doc", "--workspace", "--lib", "--no-deps", "--quiet"]
    subprocess.run(command, check=True, cwd=root, env={**os.environ, "RUSTDOC": str(RUSTDOC)})
    command = ["cargo", "metadata", "--no-deps", "--format-version", "1"]
    metadata = json.loads(subprocess.check_output(command, cwd=root))
    workspace: dict[str, Crate] = {}
    offered = []
    for package in metadata["packages"]:
        if package["publish"] == [] and Path(package["manifest_path"]).is_relative_to(root / "tests"):
            continue
        for name in (target["name"] for target in package["targets"] if "lib" in target["kind"]):
            workspace[name] = Crate(Path(metadata["target_directory"], "doc", f"{name}.json"), workspace)
            if package["name"] not in INTERNAL_CRATES:
                offered.append(name)

    def promises(with_hidden: bool) -> set[str]:
        for crate in workspace.values():
            crate.with_hidden = with_hidden
        lines: set[str] = set()
        for name in offered:
            crate = workspace[name]
            lines.update(crate.promises(name, crate.items([crate.doc["root"]])[0]))
        return lines

    return promises(with_hidden=False), promises(with_hidden=True)
