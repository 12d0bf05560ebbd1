"""Translates pure Python functions into native expressions. README.md explains how."""
