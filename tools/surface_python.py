"""The signatures of the Python package, and the rule by which one signature accepts all calls of another."""
from __future__ import annotations

import ast
import dis
import importlib
import inspect
import pkgutil
import re
from collections.abc import Iterator
from inspect import Parameter
from types import ModuleType
from typing import Any, NamedTuple

import pandas as pd
from surface_entries import Entries

# Objects whose classes users never import, under the expressions that make them. `df` has a column of each kind.
REACHED = {
    "DataFrame.loc": "df.loc", "DataFrame.iloc": "df.iloc", "DataFrame.partitions": "df.partitions", "DataFrame.plot": "df.plot",
    "DataFrame.rolling()": "df[['x']].rolling(2)", "DataFrame.expanding()": "df[['x']].expanding()",
    "DataFrame.ewm()": "df[['x']].ewm(1)", "DataFrame.resample()": "df.set_index('t', sorted=True)[['x']].resample('D')",
    "GroupBy.rolling()": "df.groupby('s').x.rolling(2)", "Series.dt": "df.t.dt", "Series.str": "df.s.str",
    "Series.cat": "df.s.astype('category').cat", "Series.values": "df.x.values",
    "MultiIndex": "df.groupby(['s', 't']).x.sum().index"}
# These make names in __getattr__, so they are asked for each name that pandas' accessor has.
ACCESSORS = ("dt", "str", "cat")
# Modules of the implementation. Those of cdask.distributed are public through the package, which exports their names.
PRIVATE = re.compile(r".*\._.*|cdask\.(preloads|spec)|cdask\.distributed\.(?!client$).*")
PROTOCOLS = re.compile(r"__(r?(add|sub|mul|truediv|floordiv|mod|divmod|pow|matmul|and|or|xor)|neg|pos|abs|invert|round|eq|ne|lt"
                       r"|le|gt|ge|(get|set|del)item|len|a?iter|a?next|contains|call|a?enter|a?exit|await|int|float|array"
                       r"|arrow_c_stream)__")
POSITIONAL = (Parameter.POSITIONAL_ONLY, Parameter.POSITIONAL_OR_KEYWORD)
UNKNOWN = "(...)"  # describes a method that __getattr__ makes, or a function of Dask's
ASSIGNED = " = ..."  # describes a property with a setter


class Source(str):
    """A default as the baseline spells it."""

    def __repr__(self) -> str:
        return str(self)


def spelled(default: Any) -> Any:
    """A literal as itself. Other defaults are markers or functions, whose repr may hold an address."""
    if default is Parameter.empty:
        return default
    try:
        return Source(repr(ast.literal_eval(repr(default))))
    except (ValueError, SyntaxError):
        return Source("...")


def text_of(signature: inspect.Signature) -> str:
    return str(inspect.Signature([Parameter(one.name, one.kind, default=spelled(one.default))
                                  for one in signature.parameters.values()]))


def signature_of(function: Any, is_method: bool) -> str:
    """Includes the keywords that decorators add, such as `inplace`."""
    parameters = list(inspect.signature(function).parameters.values())
    if is_method and parameters and parameters[0].kind in POSITIONAL:
        del parameters[0]
    while inspect.isfunction(function) and hasattr(function, "__wrapped__"):
        parameters += [one for one in inspect.signature(function, follow_wrapped=False).parameters.values()
                       if one.kind is Parameter.KEYWORD_ONLY and one.name not in (known.name for known in parameters)]
        function = function.__wrapped__
    return text_of(inspect.Signature(sorted(parameters, key=lambda one: one.kind)))


def is_ours(thing: Any) -> bool:
    return (getattr(thing, "__module__", None) or "").partition(".")[0] == "cdask"


def described(thing: Any, is_method: bool = False) -> set[str]:
    """The signatures that `thing` can be called with; "" for what is only read."""
    if isinstance(thing, (staticmethod, classmethod)):
        return described(thing.__func__, isinstance(thing, classmethod))
    if isinstance(thing, property):
        return {"", ASSIGNED} if thing.fset else {""}
    if inspect.isclass(thing):
        makers = [maker for maker in (thing.__init__, thing.__new__) if inspect.isfunction(maker)]
        signature = signature_of(makers[0], True) if makers and is_ours(thing) else ""
        return {"" if signature.startswith("(frame") else signature}  # only the package has a dk_frame to pass
    if not inspect.isfunction(inspect.unwrap(thing) if inspect.isroutine(thing) else thing):
        return {""}
    if getattr(thing, "__globals__", {}).get("__name__", "").startswith("dask."):  # its parameters are the installed Dask's
        return {UNKNOWN}
    return {signature_of(thing, is_method), *map(text_of, getattr(thing, "earlier_signatures", ()))}


def members(of: type) -> Iterator[tuple[str, set[str]]]:
    """What our classes among the bases of `of` define, and the attributes that their constructors set."""
    for base in filter(is_ours, of.__mro__):
        for name in vars(base):
            if PROTOCOLS.fullmatch(name):
                yield name, {""}
            elif not name.startswith("_"):
                yield name, described(inspect.getattr_static(of, name), True)
        if inspect.isfunction(vars(base).get("__init__")):
            steps = list(dis.get_instructions(vars(base)["__init__"]))
            yield from ((step.argval, {""}) for before, step in zip(steps, steps[1:])
                        if step.opname == "STORE_ATTR" and last_loaded(before) == "self" and not step.argval.startswith("_"))


def last_loaded(step: dis.Instruction) -> object:
    """Since Python 3.13, one instruction can load two variables."""
    return step.argval[-1] if "FAST" in step.opname and isinstance(step.argval, tuple) else step.argval


def public_modules(package: ModuleType) -> Iterator[ModuleType]:
    yield package
    for found in pkgutil.iter_modules(package.__path__, f"{package.__name__}."):
        if not PRIVATE.fullmatch(found.name):
            module = importlib.import_module(found.name)
            yield from public_modules(module) if found.ispkg else [module]


def public_names(module: ModuleType) -> list[str]:
    return getattr(module, "__all__", None) or [
        name for name, thing in vars(module).items()
        if not name.startswith("_") and getattr(thing, "__module__", None) == module.__name__]


def reached_objects() -> dict[str, Any]:
    """One that cannot be made any more is left out, so that the comparison reports its members as gone."""
    from cdask.dataframe import from_pandas
    df = from_pandas(pd.DataFrame({"x": [1.0, 2.0], "s": ["a", "b"], "t": pd.to_datetime(["2024-01-01", "2024-01-02"])}))
    found = {}
    for name, expression in REACHED.items():
        try:
            found[f"cdask.dataframe.{name}"] = eval(expression, {"df": df})
        except (AttributeError, NotImplementedError):
            continue
    return found


def entries_of(modules: list[ModuleType], classes: dict[str, type]) -> Entries:
    """The public names of `modules`, and the members of the classes among them and of `classes`."""
    found: Entries = {}
    classes = dict(classes)
    for module in modules:
        for name in public_names(module):
            thing = getattr(module, name)
            found[module.__name__, name] = described(thing)
            if inspect.isclass(thing) and thing not in classes.values():
                classes[f"{module.__name__}.{name}"] = thing
    for owner, of in classes.items():
        for name, signatures in members(of):
            found.setdefault((owner, name), set()).update(signatures)
    return found


def entries() -> Entries:
    objects = reached_objects()
    found = entries_of(list(public_modules(importlib.import_module("cdask"))), {name: type(one) for name, one in objects.items()})
    for accessor in ACCESSORS:
        owner = f"cdask.dataframe.Series.{accessor}"
        for name in dir(getattr(pd.Series, accessor)):
            if not name.startswith("_") and (owner, name) not in found and hasattr(objects.get(owner), name):
                found[owner, name] = {UNKNOWN if inspect.isfunction(getattr(objects[owner], name)) else ""}
    return found


# The comparison


class Parameters(NamedTuple):
    positional: list[str]
    keywords: list[str]  # the parameters that can be passed by name
    defaults: dict[str, str]
    has_args: bool
    has_kwargs: bool


def parsed(signature: str) -> Parameters:
    found = ast.parse(f"def f{signature}: pass").body[0].args  # type: ignore[attr-defined]
    positional = [one.arg for one in found.posonlyargs + found.args]
    defaults = [*zip(reversed(positional), reversed(found.defaults)),
                *((one.arg, default) for one, default in zip(found.kwonlyargs, found.kw_defaults) if default)]
    return Parameters(positional, [one.arg for one in found.args + found.kwonlyargs],
                      {name: ast.unparse(default) for name, default in defaults}, bool(found.vararg), bool(found.kwarg))


def forwards_to_pandas(method: Parameters) -> bool:
    """Whether it is `(*args, meta=None, **kwargs)`, which passes all else to pandas' method of its name."""
    return not method.positional and method.has_args and method.has_kwargs and "meta" in method.keywords


def differences(old: Parameters, new: Parameters) -> Iterator[str]:
    """Each way in which a call that `old` accepts fails with `new`, or means something else."""
    today = dict(zip(old.positional, new.positional)) | {name: name for name in old.keywords}
    for position, name in enumerate(old.positional):
        if position >= len(new.positional):
            yield f"{name} cannot be passed at position {position + 1} any more"
        elif name in old.keywords and new.positional[position] != name:
            yield f"position {position + 1} was {name} and is {new.positional[position]}"
    for name in old.keywords:
        if name not in new.keywords:
            yield f"{name}= is gone"
    for name, default in old.defaults.items():
        if today.get(name) in new.positional + new.keywords and new.defaults.get(today[name]) != default:
            yield f"the default of {name} was {default} and is {new.defaults.get(today[name], 'gone')}"
    if forwards_to_pandas(old) and (new.positional or not new.has_args):
        return  # it took pandas' parameters, and names them now: test_spellings.py compares them with pandas'
    for name in dict.fromkeys(new.positional + new.keywords):
        if name not in new.defaults and name not in today.values():
            yield f"the new parameter {name} has no default"
    if old.has_args and (not new.has_args or len(new.positional) > len(old.positional)):
        yield "*args does not get the same arguments"
    if old.has_kwargs and not new.has_kwargs:
        yield "**kwargs is gone"


def broken(recorded: str, today: str) -> str:
    """Why `today` does not serve a program that was written for `recorded`; "" if it does."""
    if recorded.startswith("(") and today.startswith("("):
        return "" if UNKNOWN in (recorded, today) else "; ".join(differences(parsed(recorded), parsed(today)))
    if recorded == today:
        return ""
    return {"": "it was an attribute", ASSIGNED: "it cannot be assigned"}.get(recorded, "it cannot be called")
