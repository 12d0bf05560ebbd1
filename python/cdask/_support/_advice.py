"""The library's advice in Python's words: C programs and the command line read the same messages."""
import re

_OPTION = (r"\b([Ss])et (sep|infer_all|dayfirst|skipinitialspace|overwrite|append|ignore_divisions) to "
           r"(true|false|'.*?'(?=[\s.,;:]|$))")
_WORDS = r"\b([Ss])et ((?:na|true|false)_values) to (?=')"
_CLOSING = r"'(?=[\s.,;:]|$)"
_COLUMN = r"(?s)\bcolumn '(.*?)'(?=: | failed | is read )"
_REFUSED = r"^(column .*: dtype '.*' does not support operation '\w+')$"
_PHRASES = {
    "save its data to a file first":
        "save its data to a file first, or give it to read_csv() as open(path, 'rb'), which is read into memory",
    ", with spaces: include them":
        ", with spaces: include them, or take them off all names by df.rename(columns=str.strip)",
    "is not a valid Merge type: left, right, inner, outer, ": "is not a valid Merge type: left, right, inner, outer, cross, ",
    "Dates of other forms are read from files: read_csv(parse_dates=..., date_format=...)":
        "Dates of other forms are read by dd.to_datetime(column, format='%d.%m.%Y') or the like, and from files by "
        "read_csv(parse_dates=..., date_format=...)",
    'each line has to hold an object: {"name": value, ...}':
        'each line has to hold an object: {"name": value, ...}. Pass lines=False if the file is one list of them',
    "and meta has none: pass a meta with such a value":
        "and meta has none: pass a meta with such a value, as in meta=pd.Series([pd.Timestamp('9999-12-31')])",
    "to datetime64[ns]: it is outside of 1677-09-21 to 2262-04-11":
        "to datetime64[ns]: it is outside of 1677-09-21 to 2262-04-11. For a coarser unit, pass wide_times=True "
        "to astype(), or use dd.to_datetime(column, meta=pd.Series([pd.Timestamp('9999-12-31')]))",
    "cannot aggregate non-numeric type: decimal":
        "convert the column with astype(float) first, as windows cannot aggregate decimal",
    "convert the operands to wide times first":
        "pass wide_times=True to the reader, or to astype() with a unit coarser than nanoseconds",
    "_delta() of the Python package": "_delta()",
    "_iceberg() of the Python package": "_iceberg()",
    "choose a wide date_type": "pass wide_times=True, and no dtype in nanoseconds",
    "give an empty extension to read them": "pass parquet_file_extension=None to read them",
    "cannot be read yet: choose other columns": 'cannot be read yet: choose others, as in df[["a", "b"]]',
}


def _pass(begin: str, name: str, value: str) -> str:
    return f"{'P' if begin == 'S' else 'p'}ass {name}={value}"


def _passed(option: re.Match[str]) -> str:
    begin, name, value = option.groups()
    if value in ("true", "false"):
        value = value.capitalize()
    return _pass(begin, name, value)


def _with_words(message: str) -> str:
    """``message`` with the cells that it advises as words in lists. The library quotes cells as they are, with their own
    quotes: where one ends is seen by its standing in the message before."""
    done = ""
    while found := re.search(_WORDS, message):
        done, rest = done + message[:found.start()], message[found.end():]
        ends = [closing.end() for closing in re.compile(_CLOSING).finditer(rest, 1)]
        if not ends:  # the message was cut
            return done + message[found.start():]
        end = max((end for end in ends if rest[:end] in done), default=ends[0])
        done, message = done + _pass(found[1], found[2], repr([rest[1:end - 1]])), rest[end:]
    return done + message


def _with_column(message: str) -> str:
    """``message`` with the name of the column that it is about as a literal, where it stands in code."""
    found = re.search(_COLUMN, message)
    if not found:
        return message
    for code in ("dtype={{{}:", "df[{}]"):
        message = message.replace(code.format(f"'{found[1]}'"), code.format(repr(found[1])))
    return message


def _with_other_columns(refused: re.Match[str]) -> str:
    """The refusal of a column's type, with what to do."""
    if "dtype 'decimal'" in refused[1]:
        return f"{refused[1]}: convert the column with astype(float) first"
    if "dtype 'wide " in refused[1]:
        return f"{refused[1]}: filter out timestamps outside 1677 to 2262, and convert the others to nanoseconds with astype()"
    if "dtype 'bool'" in refused[1]:
        return f"{refused[1]}: convert the column with astype(int) first, or leave it out"
    said = f"{refused[1]}: pass numeric_only=True to leave the non-numeric columns of a dataframe out"
    if "dtype 'str'" not in refused[1]:
        return said
    return f"{said}. If these are numbers, read them with decimal=, thousands= or na_values=, or convert them by dd.to_numeric()"


def in_python(message: str) -> str:
    """``message`` with options and operations as somebody writes them who calls the library from Python."""
    for phrase, ours in _PHRASES.items():
        message = message.replace(phrase, ours)
    message = re.sub(_REFUSED, _with_other_columns, message)
    return re.sub(_OPTION, _passed, _with_words(_with_column(message)))
