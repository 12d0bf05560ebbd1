"""Compiles Dask's tasks to programs (_dask_programs.py)."""
from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from .._binding._table_versions import Versioned
from ._dask_api import CALLS, EXECUTE_SUBGRAPH, Alias, DataNode, GraphNode, TaskRef
from ._dask_programs import Program, Step, call_node

Compiled = tuple[Program, tuple[Any, ...]]  # with its constants
LAZY = (GraphNode, TaskRef)


def ordered(keys: Any) -> Any:
    """Dependencies are sets. Neighbouring chunks should run one after the other, and in the same order every time."""
    if len(keys) < 2:
        return keys
    try:
        return sorted(keys)
    except TypeError:
        return sorted(keys, key=str)


class Compiler:
    """For the tasks of one graph."""

    def __init__(self) -> None:
        self.programs: dict[Any, Program] = {}  # they keep the functions alive, whose ids are in the keys
        self.subgraphs: dict[Any, tuple[Compiled, Any]] = {}  # the tasks of a blockwise layer have the same
        self.versions: set[str] = set()  # that the constants of the last task carry

    def compile(self, task: Any, keys: Sequence[Any]) -> Compiled:
        """The results of `keys` are the program's inputs."""
        self.versions.clear()
        draft = Draft(self, keys)
        return draft.finish(draft.operand(task))

    def subgraph(self, tasks: Mapping[Any, Any], wanted: Any, keys: Sequence[Any]) -> Compiled:
        """Depth first, without recursion: fused chains may be long."""
        if found := self.subgraphs.get(identity := (id(tasks), wanted, *keys)):
            return found[0]
        draft, stack = Draft(self, keys), [(wanted, False)]
        known, begun = draft.registers, set()
        while stack:
            key, is_ready = stack.pop()
            if is_ready:
                known[key] = draft.operand(tasks[key])
            elif key not in known:
                if key in begun:
                    raise RuntimeError(f"Cycle detected in Dask: {key!r} depends on itself")
                begun.add(key)
                stack.append((key, True))
                stack += [(one, False) for one in ordered(tasks[key].dependencies)][::-1]
        compiled = draft.finish(known[wanted])
        self.subgraphs[identity] = compiled, tasks
        return compiled


class Draft:
    """A program while it is written."""

    __slots__ = ("compiler", "ninputs", "registers", "steps", "shape", "constants")

    def __init__(self, compiler: Compiler, keys: Sequence[Any]) -> None:
        self.compiler, self.ninputs = compiler, len(keys)
        self.registers = {key: i for i, key in enumerate(keys)}
        self.steps: list[Step] = []
        self.shape: list[Any] = []
        self.constants: list[Any] = []

    def constant(self, value: Any) -> int:
        if type(value) is Versioned:
            self.compiler.versions.add(value.versions)
        self.constants.append(value)
        return -len(self.constants)

    def step(self, function: Callable[..., Any], operands: tuple[int, ...], keywords: tuple[str, ...] = ()) -> int:
        self.steps.append((function, operands, keywords))
        self.shape += id(function), operands, keywords
        return self.ninputs + len(self.steps) - 1

    def operand(self, node: Any) -> int:
        """The register that has the value of an argument."""
        kind = type(node)
        if kind in CALLS:
            if node.func is EXECUTE_SUBGRAPH:
                program, constants = self.compiler.subgraph(*node.args[:3])
                return self.step(program, (self.constant(constants), *map(self.operand, node.args[3:])))
            operands = tuple(map(self.operand, (*node.args, *node.kwargs.values())))
            return self.step(node.func, operands, tuple(node.kwargs))
        if kind is Alias:
            return self.registers[node.target]
        if kind is DataNode:
            return self.constant(node.value)
        if not isinstance(node, LAZY):
            return self.constant(node)
        if isinstance(node, TaskRef):
            return self.registers[node.key]
        keys = tuple(node.dependencies)
        return self.step(call_node, (self.constant(node), self.constant(keys), *map(self.registers.__getitem__, keys)))

    def finish(self, result: int) -> Compiled:
        programs, shape = self.compiler.programs, (self.ninputs, result, *self.shape)
        if (program := programs.get(shape)) is None:
            program = programs[shape] = Program(self.ninputs, self.steps, result)
        return program, tuple(self.constants[::-1])
