"""Helpers that do not call the library."""
