# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The page for Python, from the package in python/rollcall."""
import ast
import pathlib
import re

from .markdown import Entry, code, inline, prose, render, table
from .python_source import ASSIGNMENT, FUNCTION, Assignment, Definition, Function, decorators, read

INTRODUCTION = """Every public name of the package. Start with [`Client`](#client) and the methods
of [`Cluster`](#cluster). [Python and C](../python.md) explains how to use them.

"""
FIRST_NAMES = {"Client": 0, "Agent": 1, "Cluster": 2, "Error": 3}
STATEMENTS = {"__enter__": "with", "__aenter__": "async with", "__iter__": "for",
              "__aiter__": "async for", "__contains__": "in", "__len__": "len()"}
TYPE_NAME = re.compile(r"(?:[:|>=,] |[`\[])(\w+)")
COLUMNS = 88


def source(node: ast.expr) -> str:
    return re.sub(r"'([^'\"]*)'", r'"\1"', ast.unparse(node))


def annotation(node: ast.expr | None) -> str:
    if isinstance(node, ast.Constant) and isinstance(node.value, str):
        return node.value
    return source(node) if node else ""


def wrapped(start: str, items: list[str], end: str) -> str:
    if len(line := f"{start}{', '.join(items)}{end}") <= COLUMNS:
        return line
    lines = [start]
    for item in items:
        if len(lines) == 1 or len(lines[-1]) + len(item) + 2 > COLUMNS:
            lines.append("   ")
        lines[-1] += f" {item},"
    return "\n".join([*lines, end])


def parameters(arguments: ast.arguments) -> list[str]:
    def one(argument: ast.arg, default: ast.expr | None = None, stars: str = "") -> str:
        kind = f": {annotation(argument.annotation)}" if argument.annotation else ""
        return stars + argument.arg + kind + (f" = {source(default)}" if default else "")

    positional = arguments.posonlyargs + arguments.args
    defaults = [None] * (len(positional) - len(arguments.defaults)) + arguments.defaults
    items = list(map(one, positional, defaults))
    if arguments.posonlyargs:
        items.insert(len(arguments.posonlyargs), "/")
    if positional and positional[0].arg in ("self", "cls"):
        items = items[2:] if items[1:2] == ["/"] else items[1:]
    if arguments.vararg or arguments.kwonlyargs:
        items.append(one(arguments.vararg, stars="*") if arguments.vararg else "*")
    items += map(one, arguments.kwonlyargs, arguments.kw_defaults)
    return items + ([one(arguments.kwarg, stars="**")] if arguments.kwarg else [])


def signature(name: str, node: Function) -> str:
    marks = decorators(node) & {"classmethod", "staticmethod", "contextmanager",
                                "asynccontextmanager"}
    start = "async def" if isinstance(node, ast.AsyncFunctionDef) else "def"
    result = f" -> {annotation(node.returns)}" if node.returns else ""
    return "".join(f"@{mark}\n" for mark in sorted(marks)) + wrapped(
        f"{start} {name}(", parameters(node.args), f"){result}")


def assignment(name: str, node: Assignment) -> str:
    kind = f": {annotation(node.annotation)}" if isinstance(node, ast.AnnAssign) else ""
    if isinstance(node.value, ast.Subscript) and isinstance(node.value.slice, ast.Tuple):
        return wrapped(f"{name}{kind} = {source(node.value.value)}[",
                       list(map(source, node.value.slice.elts)), "]")
    return name + kind + (f" = {source(node.value)}" if node.value else "")


def attribute(name: str, node: ast.stmt) -> list[str] | None:
    """The name, type and default of a field, attribute or property; None for anything else."""
    kind = default = ""
    if isinstance(node, FUNCTION) and decorators(node) & {"property", "cached_property"}:
        kind = annotation(node.returns)
    elif isinstance(node, ast.AnnAssign):
        kind = annotation(node.annotation)
        if node.value and isinstance(node.target, ast.Name):
            default = source(node.value)
        if isinstance(node.value, ast.Call) and re.match(r"(dataclasses\.)?field\(", default):
            given = {one.arg: source(one.value) for one in node.value.keywords}
            made = f"{given['default_factory']}()" if "default_factory" in given else ""
            default = given.get("default", {"list()": "[]", "dict()": "{}"}.get(made, made))
    elif not isinstance(node, ast.Assign):
        return None
    elif isinstance(node.value, ast.Constant) and node.value.value is not None:
        kind = type(node.value.value).__name__
    return [f"`{text}`" if text else "" for text in (name, kind, default)]


def foreign_bases(one: Definition) -> list[str]:
    return [source(base) for ancestor in one.lineage() if isinstance(ancestor.node, ast.ClassDef)
            for base in ancestor.node.bases
            if not ancestor.module.find(source(base).partition("[")[0])]


def section_of(one: Definition) -> str:
    bases = foreign_bases(one)
    if any(base.endswith(("Exception", "Error", "Warning")) for base in bases):
        return "Exceptions"
    if isinstance(one.node, ast.ClassDef) and ("dataclass" in decorators(one.node) or any(
            base.endswith(("TypedDict", "NamedTuple")) or "list[" in base for base in bases)):
        return "Records"
    return ""


class Reference:
    def __init__(self, folder: pathlib.Path) -> None:
        self.modules = read(folder)
        self.package = self.modules[folder.name]
        self.exports = self.package.exports()
        #: The heading of each name on the page.
        self.titles = {one: name for name, one in self.exports.items()}
        # A module is public unless the package offers its names.
        offered = {self.package} | {one.module for one in self.titles}
        self.public = [module for name, module in self.modules.items()
                       if "._" not in name and module not in offered]
        for module in self.public:
            for name, one in module.exports().items():
                self.titles.setdefault(one, f"{module.name.partition('.')[2]}.{name}")
        functions = [one.node for owner in self.titles for one in [owner, *owner.members().values()]
                     if isinstance(one.node, FUNCTION)]
        #: The names of what functions return, or pass to a callback.
        self.results = {name for one in functions for text in [
            annotation(one.returns), *re.findall(r"Callable\[\[(.*?)\]", ast.unparse(one.args))]
            for name in re.findall(r"\w+", text)}

    def members(self, owner: Definition) -> tuple[dict[str, Definition], list[str]]:
        """Those to describe here, and the titles of those that a public base describes."""
        own: dict[str, Definition] = {}
        inherited: dict[str, str] = {}
        home = owner
        for ancestor in owner.lineage():
            home = ancestor if ancestor in self.titles else home
            for name, one in ancestor.members().items():
                if name in own or name in inherited:
                    continue
                if home is owner or name.startswith("_") or attribute(name, one.node):
                    own[name] = one
                else:
                    inherited[name] = f"{self.titles[home]}.{name}"
        return own, list(inherited.values())

    def is_made_by_users(self, owner: Definition, init: Function) -> bool:
        """False for a record, and for a base or a method's result that needs arguments."""
        is_base = any(owner in one.bases() for one in self.titles)
        is_result = self.titles.get(owner, "").rpartition(".")[2] in self.results
        needs_arguments = len(init.args.posonlyargs + init.args.args) > len(init.args.defaults) + 1
        return not section_of(owner) and not (needs_arguments and (is_base or is_result))

    def head(self, owner: Definition, node: ast.ClassDef, init: Definition | None) -> str:
        """The class with its public bases, and its constructor if users call that."""
        bases = [self.titles[one] for one in owner.bases() if one in self.titles]
        bases += [source(one) for one in node.bases
                  if not owner.module.find(source(one).partition("[")[0])]
        bases += [f"{one.arg}={source(one.value)}" for one in node.keywords]
        lines = [f"class {node.name}" + (f"({', '.join(bases)})" if bases else "")]
        if init and isinstance(init.node, FUNCTION) and self.is_made_by_users(owner, init.node):
            lines += ["", wrapped(f"{node.name}(", parameters(init.node.args), ")")]
            return code("python", lines) + prose(owner.doc() + "\n\n" + init.doc(), "python")
        return code("python", lines) + prose(owner.doc(), "python")

    def entry(self, title: str, one: Definition, doc: str) -> Entry:
        name, node = title.rpartition(".")[2], one.node
        if not isinstance(node, ast.ClassDef):
            lines = ([signature(name, form) for form in one.overloads or [node]]
                     if isinstance(node, FUNCTION) else
                     [assignment(name, node)] if isinstance(node, ASSIGNMENT) else [])
            return Entry(title, code("python", lines) + prose(doc, "python"))
        members, inherited = self.members(one)
        entry = Entry(title, self.head(one, node, members.get("__init__")), inherited=inherited)
        if statements := [f"`{text}`" for key, text in STATEMENTS.items() if key in members]:
            entry.text += f"**Works with:** {', '.join(statements)}\n\n"
        # A member of aio.Watch without a docstring has that of Watch.
        twins = self.members(self.exports[name])[0] if name in self.exports else {}
        rows, is_exception = [], section_of(one) == "Exceptions"
        for key, member in members.items():
            doc = member.doc() or twins.get(key, member).doc()
            if key.startswith("_") or (is_exception and key not in one.members()):
                continue
            if cells := attribute(key, member.node):
                rows.append([*cells, inline(doc)])
            else:
                entry.children.append(self.entry(f"{title}.{key}", member, doc))
        entry.text += table(["attribute", "type", "default", ""], rows)
        return entry

    def aliases(self, text: str) -> list[Entry]:
        """The type aliases that the text uses, and those that they use."""
        known = {name: one for module in self.modules.values()
                 for name, one in module.defined.items()
                 if re.fullmatch(r"([A-Z][a-z]+)+", name) and one not in self.titles
                 and isinstance(one.node, ASSIGNMENT) and not isinstance(one.node.value, ast.Call)}
        found: dict[str, Entry] = {}
        while used := set(TYPE_NAME.findall(text)) & known.keys() - found.keys():
            found |= {name: self.entry(name, known[name], known[name].doc("#")) for name in used}
            text = "".join(entry.text for entry in found.values())
        return [found[name] for name in sorted(found)]


def page(root: pathlib.Path) -> str:
    reference = Reference(root / "python/rollcall")
    sections = {"": Entry("rollcall"), "Records": Entry("Records"),
                "Exceptions": Entry("Exceptions")}
    sections |= {module.name: Entry(module.name) for module in reference.public}
    for key, module in [("", reference.package), *((one.name, one) for one in reference.public)]:
        sections[key].text = prose(ast.get_docstring(module.tree) or "", "python")
    for one, title in reference.titles.items():
        key = f"rollcall.{title.rpartition('.')[0]}" if "." in title else section_of(one)
        sections[key].children.append(reference.entry(title, one, one.doc()))
    for section in sections.values():
        section.children.sort(key=lambda entry: (
            FIRST_NAMES.get(entry.title.rpartition(".")[2], len(FIRST_NAMES)), entry.title))
    used = [section for section in sections.values() if section.children]
    if aliases := reference.aliases(render("", "", used)):
        used.append(Entry("Types in signatures", "The package does not export these names.\n\n",
                          aliases))
    return render("Python reference", INTRODUCTION, used)
