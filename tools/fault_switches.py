"""Compile a module with a switch for each fault that `plant_faults.py` can plant in it.

    source                      fault
    a and b                     `a` or `b` becomes True
    a or b                      `a` or `b` becomes False
    if guard: return            `guard` becomes False; also before `continue` and `raise`
    all(...), any(...)          one becomes the other

While no fault is active, each switch records whether its fault would have changed the value.
A test in which it would not cannot notice that fault.
"""

import ast
from dataclasses import dataclass, field
from types import CodeType
from typing import NamedTuple

SWITCHES = "__fault_switches__"
"""The global name under which a compiled module expects its `Switches`."""
_OPPOSITE = {"all": "any", "any": "all"}


class Fault(NamedTuple):
    """An expression, and what replaces it."""

    path: str
    line: int
    function: str
    old: str
    new: str

    def __str__(self) -> str:
        return f"{self.path}:{self.line}: {self.function}: {self.old} -> {self.new}"


@dataclass
class Switches:
    """All faults, the index of the active one, and those of the ones that would have mattered."""

    faults: list[Fault] = field(default_factory=list)
    active: int | None = None
    reached: set[int] = field(default_factory=set)

    def watch_truth(self, index: int, value: object, replacement: bool) -> object:
        """Pass on a value of which only the truth counts."""
        if bool(value) is not replacement:
            self.reached.add(index)
        return value

    def watch_value(self, index: int, value: object, replacement: object) -> object:
        """Pass on a value that may be stored, returned or called."""
        if value is not replacement:
            self.reached.add(index)
        return value

    def compile(self, source: str, path: str) -> CodeType:
        """Compile a module with its switches, and add its faults to `faults`."""
        tree = _AddSwitches(source, path, self.faults).visit(ast.parse(source))
        return compile(ast.fix_missing_locations(tree), path, "exec", dont_inherit=True)


class _AddSwitches(ast.NodeTransformer):
    def __init__(self, source: str, path: str, faults: list[Fault]) -> None:
        self._source = source
        self._path = path
        self._faults = faults
        self._function = "module"

    def visit_FunctionDef(self, node: ast.FunctionDef) -> ast.AST:
        outer, self._function = self._function, node.name
        self.generic_visit(node)
        self._function = outer
        return node

    def visit_BoolOp(self, node: ast.BoolOp) -> ast.AST:
        neutral = str(isinstance(node.op, ast.And))
        *leading, last = node.values
        node.values = [self._switch(operand, neutral, "watch_truth") for operand in leading]
        node.values.append(self._switch(last, neutral, "watch_value"))
        return node

    def visit_If(self, node: ast.If) -> ast.AST:
        is_guard = isinstance(node.body[-1], ast.Return | ast.Continue | ast.Raise)
        if not is_guard or _assigns(node.test):
            return self.generic_visit(node)
        test = self._switch(node.test, "False", "watch_truth")
        node.test = ast.Constant(None)  # so that its operands get no second switch
        self.generic_visit(node)
        node.test = test
        return node

    def visit_Call(self, node: ast.Call) -> ast.AST:
        self.generic_visit(node)
        if isinstance(node.func, ast.Name) and node.func.id in _OPPOSITE:
            node.func = self._switch(node.func, _OPPOSITE[node.func.id], "watch_value")
        return node

    def _switch(self, node: ast.expr, new: str, watch: str) -> ast.expr:
        index = len(self._faults)
        old = " ".join((ast.get_source_segment(self._source, node) or "").split())
        self._faults.append(Fault(self._path, node.lineno, self._function, old, new))
        watched = f"{SWITCHES}.{watch}({index}, ..., {new})"
        if _assigns(node):  # the fault also leaves a name unbound, whatever the value
            watched = f"{SWITCHES}.watch_value({index}, ..., NotImplemented)"
        switch = ast.parse(f"{new} if {SWITCHES}.active == {index} else {watched}", mode="eval")
        for part in ast.walk(switch.body):
            ast.copy_location(part, node)
        switch.body.orelse.args[1] = self.visit(node)
        return switch.body


def _assigns(node: ast.expr) -> bool:
    return any(isinstance(part, ast.NamedExpr) for part in ast.walk(node))
