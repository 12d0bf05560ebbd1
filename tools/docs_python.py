"""The Python API reference: reStructuredText pages from the docstrings of the imported package.

autodoc would list accessors under their private classes, not as Series.str.lower.
"""
from __future__ import annotations

import ast
import importlib
import inspect
import re
import textwrap
from typing import Any

import pandas as pd
import pyarrow as pa
from sphinx.ext.napoleon import Config, NumpyDocstring

import cdask
import cdask.dataframe as dd

MODULES = ["cdask", "cdask.config", "cdask.dataframe", "cdask.distributed", "cdask.diagnostics", "cdask.local", "cdask.threaded",
           "cdask.base", "cdask.datasets", "cdask.dataframe.demo", "cdask.sizeof", "cdask.utils",
           "cdask.multiprocessing"]
STYLE = Config(napoleon_use_param=False, napoleon_use_rtype=False, napoleon_use_ivar=True)
OWN_PAGE_FROM = 25  # members of a class


class Source(str):
    """A default value as it is shown."""

    def __repr__(self) -> str:
        return str(self)


def unexported_classes() -> dict[str, dict[str, type]]:
    """Classes that users reach through other objects, by module and by the name under which they know them."""
    df = dd.from_pandas(pd.DataFrame({"x": [1], "s": ["a"], "c": pd.Categorical(["a"])}, index=pd.to_datetime(["2024-01-01"])),
                        npartitions=1)
    found = {"Series.str": df.s.str, "Series.dt": df.index.to_series().dt, "Series.cat": df.c.cat, "Rolling": df.x.rolling(1),
             "Resampler": df.x.resample("D"), "Series.list": df.s.str.split().list,
             "Series.struct": dd.from_arrow(pa.table({"s": [{"a": 1}]})).s.struct}
    return {"cdask": {"Delayed": type(cdask.delayed(abs)(1))},
            "cdask.dataframe": {name: type(thing) for name, thing in found.items()}}


def signature(thing: Any) -> str:
    """Without self, annotations, and the addresses of sentinels."""
    try:
        found = inspect.signature(thing)
    except (TypeError, ValueError):
        return ""
    parameters = [one.replace(annotation=one.empty, default=Source("...") if re.match("<", repr(one.default))
                              and one.default is not one.empty else one.default)
                  for one in found.parameters.values() if one.name not in ("self", "cls")]
    return str(found.replace(parameters=parameters, return_annotation=found.empty))


def docstring(thing: Any) -> str:
    """An indented paragraph before the first section is an example."""
    # The compiler and getdoc() would dedent a module's example.
    whole = ast.get_docstring(ast.parse(inspect.getsource(thing)), False) if inspect.ismodule(thing) else inspect.getdoc(thing)
    text, *sections = re.split(r"(?=^\w[\w ]*\n-+$)", whole or "", maxsplit=1, flags=re.MULTILINE)
    text = re.sub(r"(^\S.*\n\n)(?=    )", r"\1::\n\n", text, flags=re.MULTILINE)
    return str(NumpyDocstring(text + "".join(sections), STYLE))


def entry(kind: str, name: str, thing: Any, more: str = "") -> str:
    """An accessor is in the index as a property of Series, not as a class."""
    rest = "\n    :no-index:" if "." in name else "" if kind == "property" else signature(thing)
    return f".. py:{kind}:: {name}{rest}\n\n" + textwrap.indent(f"{docstring(thing)}\n\n{more}", "    ") + "\n"


def member_entries(made: type) -> list[str]:
    """Index refers to Series for the members that it inherits."""
    base = dd.Series if made is dd.Index else object
    entries = [] if base is object else ["It also has the members of :class:`Series`.\n\n"]
    for name in dir(made):
        thing = inspect.getattr_static(made, name)
        if thing is inspect.getattr_static(base, name, None):
            continue
        thing = getattr(thing, "__func__", thing)
        if not name.startswith("_") and (inspect.isfunction(thing) or isinstance(thing, property)):
            entries.append(entry("property" if isinstance(thing, property) else "method", name, thing))
    return entries


def public_names(module: Any) -> dict[str, Any]:
    names = getattr(module, "__all__", None) or [
        name for name, thing in vars(module).items() if name[0] != "_" and getattr(thing, "__module__", "") == module.__name__]
    return {name: thing for name in names if callable(thing := getattr(module, name)) and thing.__module__.startswith("cdask")}


def heading(title: str) -> str:
    return f"{title}\n{'=' * len(title)}\n\n"


def pages() -> dict[str, str]:
    """By name: one for each module, followed by those of its large classes."""
    found = {}
    unexported = unexported_classes()
    for path in MODULES:
        module = importlib.import_module(path)
        found[path] = f"{heading(path)}.. py:module:: {path}\n\n{docstring(module)}\n\n"
        for name, thing in (public_names(module) | unexported.get(path, {})).items():
            members = member_entries(thing) if inspect.isclass(thing) else []
            text = entry("class" if inspect.isclass(thing) else "function", name, thing, "".join(members))
            if len(members) < OWN_PAGE_FROM:
                found[path] += text
            else:
                found[f"{path}.{name}"] = f"{heading(name)}.. py:currentmodule:: {path}\n\n{text}"
    return found
