"""Lists a Python package's public API from its source, one promise a line: what `__all__` names, with the members
and parameters of each."""

import ast
from collections.abc import Iterator
from pathlib import Path

# The decorators that change how a function is called.
KINDS = ("property", "classmethod", "staticmethod")


def is_public(name: str) -> bool:
    return not name.startswith("_") or name.endswith("__")


def function(path: str, node: ast.FunctionDef) -> Iterator[str]:
    kinds = [kind for kind in map(ast.unparse, node.decorator_list) if kind in KINDS]
    yield f"{path} {kinds[0] if kinds else 'function'}"
    args = node.args
    positional = args.posonlyargs + args.args
    required = [arg.arg for arg in positional[: len(positional) - len(args.defaults)]]
    required += [arg.arg for arg, default in zip(args.kwonlyargs, args.kw_defaults, strict=True) if default is None]
    yield f"{path} requires exactly {required}"
    yield from (f"{path} takes {arg.arg} at position {position}" for position, arg in enumerate(positional))
    yield from (f"{path} takes {arg.arg} by name" for arg in args.args + args.kwonlyargs)
    if args.vararg:
        yield f"{path} takes further positional arguments"


def members(path: str, node: ast.ClassDef) -> Iterator[str]:
    yield f"{path} class"
    yield from (f"{path} is a {ast.unparse(base)}" for base in node.bases)
    for item in node.body:
        if isinstance(item, ast.FunctionDef) and is_public(item.name):
            yield from function(f"{path}.{item.name}", item)
        elif isinstance(item, ast.AnnAssign) and is_public(name := ast.unparse(item.target)):
            yield f"{path}.{name} attribute"
    for part in ast.walk(node):
        if not isinstance(part, ast.Attribute) or not isinstance(part.ctx, ast.Store):
            continue
        if ast.unparse(part.value) == "self" and is_public(part.attr):
            yield f"{path}.{part.attr} attribute"


def listing(package: Path) -> set[str]:
    statements = [node for file in package.glob("*.py") for node in ast.parse(file.read_text(encoding="utf-8")).body]
    assignments = [node for node in statements if isinstance(node, ast.Assign)]
    lists = [node.value for node in assignments if ast.unparse(node.targets[0]) == "__all__"]
    exported = {name for names in lists for name in ast.literal_eval(names)}
    lines = {f"python {package.name}.{name} is exported" for name in exported}
    for node in statements:
        if isinstance(node, ast.ClassDef) and node.name in exported:
            lines.update(members(f"python {package.name}.{node.name}", node))
        elif isinstance(node, ast.FunctionDef) and node.name in exported:
            lines.update(function(f"python {package.name}.{node.name}", node))
    return lines
