"""Calls into the library, and the conversion of their arguments."""
from ..._support._deferred import deferred_modules

__getattr__ = deferred_modules(__name__)
