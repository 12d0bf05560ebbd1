"""How texts and lazy objects show themselves: as they are, in terminals and in notebooks."""
from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    import pandas as pd

SHOWN = 5  # labels of partitions
FORBIDDEN = "[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]"  # in HTML and XML


class Text(str):
    """A text of several lines. Python and notebooks show it as it is, not as a literal."""

    __slots__ = ()

    def __repr__(self) -> str:
        return str(self)

    def _repr_html_(self) -> str:
        return page_of(self)


def well_formed(markup: str) -> str:
    """`markup` with U+FFFD for control characters, and for the surrogates that stand for invalid UTF-8."""
    return re.sub(FORBIDDEN, "\ufffd", markup)


def escaped(text: str) -> str:
    """Any string as HTML."""
    import html
    return well_formed(html.escape(text))


def page_of(text: str) -> str:
    """Text of a terminal for notebooks."""
    return f"<pre>{escaped(text)}</pre>"


def structure_of(lazy: Any) -> pd.DataFrame:
    """What Dask shows of a lazy dataframe or column instead of its data: names, types and the bounds of partitions."""
    import pandas as pd
    divisions = lazy.divisions
    labels = ["" if label is None else str(label) for label in divisions]
    if len(labels) > SHOWN:
        labels = [*labels[:2], "...", *labels[-2:]]
    types = [str(dtype) for dtype in lazy._types()]
    cells = [types, *[["..."] * len(types)] * (len(labels) - 1)]
    return pd.DataFrame(cells, pd.Index(labels, name=f"npartitions={lazy.npartitions}"),
                        ["" if name is None else name for name in lazy._names()])


def text_of(lazy: Any) -> str:
    """The same for terminals, if the bounds are known."""
    shown = structure_of(lazy)
    if hasattr(lazy, "columns"):
        return f"Dask DataFrame Structure:\n{shown}"
    name = "" if lazy.name is None else f"Name: {lazy.name}, "
    return f"Dask Series Structure:\n{shown.iloc[:, 0].to_string()}\n{name}dtype: {lazy.dtype}"


def frame_page_of(lazy: Any) -> str:
    """The same for notebooks. pandas escapes names and labels."""
    kind = "DataFrame" if hasattr(lazy, "columns") else "Series"
    return f"<div><strong>Dask {kind} Structure:</strong></div>\n{well_formed(structure_of(lazy).to_html(notebook=True))}"
