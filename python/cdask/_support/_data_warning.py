"""The class of what the library warns of: apart, as pandas takes a second to import, which many programs do not need."""
from pandas.errors import ParserWarning

from .._moved import keep_path


class DataWarning(ParserWarning, UserWarning):
    """Something that a user should know of data that was read. pandas has both of its bases for that."""


keep_path(DataWarning)
