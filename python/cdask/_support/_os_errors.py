"""The subclasses of OSError for the library's messages."""

OS_ERRORS = {": Is a directory": IsADirectoryError, ": File exists": FileExistsError, ": Permission denied": PermissionError,
             ": Broken pipe": BrokenPipeError}


def os_error(message: str) -> OSError:
    """The subclass of OSError that the library's message names."""
    return next((kind for words, kind in OS_ERRORS.items() if words in message), OSError)(message)
