"""Fails if the workspace no longer offers the public Rust API of the last release.

The API is listed from rustdoc's JSON, one promise a line: each public path with its signature, each trait
implementation, and the sets that users rely on being complete (the fields of an all-public struct, the variants
of an exhaustive enum, the required items of a trait). Additions pass. Types are compared by name, so an item may
move behind a re-export. `--write` stores the present API as the released one.
"""

import argparse
import gzip
import json
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
RELEASED = HERE / "released.txt.gz"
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
        if exhaustive and not hidden:
            yield f"{path} has exactly the fields {names(self.items(ids))}"

    def implementations(self, path: str, ids: list[int | None]) -> Iterator[str]:
        for block in (item["inner"]["impl"] for item in self.items(ids)):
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


def present_api() -> set[str]:
    command = ["cargo", "doc", "--workspace", "--lib", "--no-deps", "--quiet"]
    subprocess.run(command, check=True, env={**os.environ, "RUSTDOC": str(HERE / "rustdoc-json")})
    metadata = json.loads(subprocess.check_output(["cargo", "metadata", "--no-deps", "--format-version", "1"]))
    workspace: dict[str, Crate] = {}
    for package in metadata["packages"]:
        for target in package["targets"]:
            if "lib" in target["kind"] and package["publish"] != []:
                file = Path(metadata["target_directory"], "doc", target["name"] + ".json")
                workspace[target["name"]] = Crate(file, workspace)
    return {line for name, c in workspace.items() for line in c.promises(name, c.items([c.doc["root"]])[0])}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--write", action="store_true", help="store the present API as the released one")
    write = parser.parse_args().write
    present = present_api()
    if write:
        RELEASED.write_bytes(gzip.compress("\n".join(sorted(present)).encode(), mtime=0))
    released = set(gzip.decompress(RELEASED.read_bytes()).decode().splitlines())
    broken = sorted(released - present)
    for line in broken:
        print("no longer holds:", line)
    print(f"public API: {len(released) - len(broken)} of {len(released)} released promises hold")
    return 1 if broken else 0


if __name__ == "__main__":
    sys.exit(main())
