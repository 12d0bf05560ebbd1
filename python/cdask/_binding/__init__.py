"""The library's errors, warnings, signals, handles and callbacks in Python."""
