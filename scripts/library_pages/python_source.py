# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Reads a Python package without importing it: what its names mean, and what its classes have."""
import ast
import copy
import dataclasses
import importlib.util
import pathlib
from collections.abc import Iterator

Function = ast.FunctionDef | ast.AsyncFunctionDef
Assignment = ast.Assign | ast.AnnAssign
# For isinstance(), where Debian 12's mypy does not accept unions.
FUNCTION = (ast.FunctionDef, ast.AsyncFunctionDef)
FUNCTION_OR_CLASS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef)
ASSIGNMENT = (ast.Assign, ast.AnnAssign)


class Module:
    def __init__(self, path: pathlib.Path, modules: dict[str, "Module"], name: str) -> None:
        self.name, self.modules = name, modules
        self.package = name if path.stem == "__init__" else name.rpartition(".")[0]
        self.lines = path.read_text().splitlines()
        self.tree = ast.parse(path.read_text(), path)
        self.defined = definitions(self, self.tree.body)

    def find(self, dotted: str) -> "Definition | None":
        """What a name such as `cluster.Agent.join` means here; None if it is not ours."""
        first, _, rest = dotted.partition(".")
        if found := self.defined.get(first):
            return found.members().get(rest) if rest else found
        for node in self.tree.body:
            if not isinstance(node, ast.ImportFrom):
                continue
            origin = importlib.util.resolve_name("." * node.level + (node.module or ""),
                                                 self.package)
            for name in (one.name for one in node.names if (one.asname or one.name) == first):
                if rest and f"{origin}.{name}" in self.modules:
                    return self.modules[f"{origin}.{name}"].find(rest)
                if origin in self.modules and origin != self.name:
                    return self.modules[origin].find(f"{name}.{rest}".rstrip("."))
        return None

    def exports(self) -> dict[str, "Definition"]:
        """Without __all__: the public classes and functions, and values with a `#:` comment."""
        listed = self.defined.get("__all__")
        if not listed or not isinstance(listed.node, ASSIGNMENT) or not listed.node.value:
            return {name: one for name, one in self.defined.items() if not name.startswith("_")
                    and (one.doc() or not isinstance(one.node, ASSIGNMENT))}
        found = {name: self.find(name) for name in ast.literal_eval(listed.node.value)}
        if lost := [name for name, one in found.items()
                    if not one and f"{self.name}.{name}" not in self.modules]:
            raise ValueError(f"{self.name}.__all__: found no definition of {', '.join(lost)}")
        return {name: one for name, one in found.items() if one}


@dataclasses.dataclass(eq=False)
class Definition:
    module: Module
    node: ast.stmt
    overloads: list[Function] = dataclasses.field(default_factory=list)

    def doc(self, mark: str = "#:") -> str:
        if isinstance(self.node, FUNCTION_OR_CLASS):
            # Cleaning would also remove the indentation of an example that follows the summary.
            text = ast.get_docstring(self.node, clean=False) or ""
            return text.replace("\n" + " " * self.node.body[0].col_offset, "\n").strip()
        lines: list[str] = []
        for line in reversed(self.module.lines[:self.node.lineno - 1]):
            if not line.lstrip().startswith(mark):
                break
            lines.insert(0, line.lstrip().lstrip("#:").strip())
        return "\n".join(lines)

    def bases(self) -> list["Definition"]:
        """Those of this package."""
        bases = self.node.bases if isinstance(self.node, ast.ClassDef) else []
        found = [self.module.find(ast.unparse(base).partition("[")[0]) for base in bases]
        return [one for one in found if one]

    def lineage(self) -> Iterator["Definition"]:
        yield self
        for base in self.bases():
            yield from base.lineage()

    def members(self) -> dict[str, "Definition"]:
        """Without the inherited ones, and with the attributes that __init__ sets."""
        if not isinstance(self.node, ast.ClassDef):
            return {}
        found = definitions(self.module, self.node.body)
        if init := found.get("__init__"):
            statements = [one for one in ast.walk(init.node) if isinstance(one, ASSIGNMENT)]
            found = definitions(self.module, statements, "self.") | found
        return {name: one.unwrapped() for name, one in found.items()}

    def call(self) -> tuple["Definition", "Definition"] | None:
        """Of `name = wrapper(function)`: the wrapper and the function."""
        value = self.node.value if isinstance(self.node, ASSIGNMENT) else None
        if isinstance(value, ast.Call) and len(value.args) == 1:
            wrapper, inner = (self.module.find(ast.unparse(one))
                              for one in (value.func, value.args[0]))
            if wrapper and inner and isinstance(inner.node, FUNCTION):
                return wrapper, inner
        return None

    def unwrapped(self) -> "Definition":
        """A method as its callers see it.

        `name = wrapper(function)` is that function, and is async if the wrapper makes it so. A
        decorator that was made from a function gives the method that function's parameters.
        """
        if call := self.call():
            wrapper, inner = call
            if not any(isinstance(one, ast.AsyncFunctionDef) for one in ast.walk(wrapper.node)):
                return inner
            return Definition(inner.module, ast.AsyncFunctionDef(**vars(inner.node)), [
                ast.AsyncFunctionDef(**vars(one)) for one in inner.overloads])
        if isinstance(self.node, FUNCTION):
            for decorator in self.node.decorator_list:
                found = self.module.find(ast.unparse(decorator))
                if found and (call := found.call()) and isinstance(call[1].node, FUNCTION):
                    node = copy.copy(self.node)
                    node.args = copy.copy(call[1].node.args)
                    node.args.kwarg = self.node.args.kwarg
                    return Definition(call[1].module, node)
        return self


def decorators(node: Function | ast.ClassDef) -> set[str]:
    return {ast.unparse(one).partition("(")[0].rpartition(".")[2] for one in node.decorator_list}


def definitions(module: Module, body: list[ast.stmt] | list[Assignment],
                prefix: str = "") -> dict[str, Definition]:
    found: dict[str, Definition] = {}
    overloads: dict[str, list[Function]] = {}
    for node in body:
        if isinstance(node, FUNCTION) and "overload" in decorators(node):
            overloads.setdefault(node.name, []).append(node)
        elif isinstance(node, FUNCTION_OR_CLASS):  # the first, so not a property's setter
            found.setdefault(node.name, Definition(module, node, overloads.get(node.name, [])))
        elif isinstance(node, ASSIGNMENT):
            for target in node.targets if isinstance(node, ast.Assign) else [node.target]:
                for name in map(ast.unparse, getattr(target, "elts", [target])):
                    if name.startswith(prefix) and name.removeprefix(prefix).isidentifier():
                        found.setdefault(name.removeprefix(prefix), Definition(module, node))
    return found


def read(folder: pathlib.Path) -> dict[str, Module]:
    """The package's modules by their full names; the package itself comes first."""
    modules: dict[str, Module] = {}
    for path in folder.rglob("*.py"):
        name = ".".join(path.relative_to(folder.parent).with_suffix("").parts)
        name = name.removesuffix(".__init__")
        modules[name] = Module(path, modules, name)
    return dict(sorted(modules.items()))
