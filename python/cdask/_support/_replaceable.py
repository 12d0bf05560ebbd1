"""Members that public classes have gained since programs have subclassed them, so that a subclass may be using their names."""
from __future__ import annotations

from typing import TYPE_CHECKING, Any


class Replaceable(property):
    """A property that gives way to an attribute of the object, or of a class that is mixed in behind its own."""

    def __set_name__(self, owner: type, name: str) -> None:
        self.owner: Any = owner
        self.name = name

    def __get__(self, instance: Any, owner: type | None = None) -> Any:
        if instance is None:
            return self
        if self.name in vars(instance):
            return vars(instance)[self.name]
        try:
            return getattr(super(self.owner, instance), self.name)
        except AttributeError:
            pass
        return super().__get__(instance, owner)

    def __set__(self, instance: Any, value: Any) -> None:
        vars(instance)[self.name] = value

    def __delete__(self, instance: Any) -> None:
        if vars(instance).pop(self.name, self) is self:
            raise AttributeError(self.name)


if TYPE_CHECKING:
    replaceable = property  # the only one whose getter's type the checkers follow
else:
    replaceable = Replaceable
