"""Functions, objects and exceptions on their way to other processes."""
