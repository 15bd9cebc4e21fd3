"""Random schemas, their later versions, records, and what a field of a record means.

A field is known by its number, which stays through every change. A struct's value maps numbers to values, and has exactly
the fields of the writer's schema. So the model needs neither names nor bytes, which are what Strom has to get right.
"""

import itertools
import random
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any, NamedTuple

from .kinds import KINDS, Kind


@dataclass(frozen=True)
class Field:
    number: int
    #: Its names so far, the oldest first.
    names: tuple[str, ...]
    #: None for a struct, which has `fields`.
    kind: Kind | None
    fields: tuple["Field", ...]
    is_list: bool
    is_nullable: bool
    #: The version that introduced it. Versions count from 0.
    since: int
    #: The default that this version declares, and that of the version `since`.
    default: Any = None
    first_default: Any = None

    def __str__(self) -> str:
        words = ["nullable"] * self.is_nullable + ["list of"] * self.is_list + [self.kind.name if self.kind else "struct"]
        return f"{self.names[-1]}: {' '.join(words)}" + ("" if self.default is None else f" = {self.default!r}")


Struct = tuple[Field, ...]
#: The fields from the top of a schema down to one of them.
Path = tuple[Field, ...]


class Record(NamedTuple):
    offset: int
    key: str
    version: int
    value: dict[int, Any]


def paths(fields: Struct) -> Iterator[Path]:
    for field in fields:
        yield (field,)
        yield from ((field, *rest) for rest in paths(field.fields))


def meaning(record: Record, path: Path, only_first: bool = False) -> list[Any]:
    """The values at a path that are not null, from all elements of the lists on the way or from only their first."""
    values = [record.value]
    for field in path:
        absent = field.first_default if record.version < field.since else None
        values = [struct.get(field.number, absent) for struct in values]
        if field.is_list:
            values = [item for items in values for item in (items or [])[: 1 if only_first else None]]
        values = [value for value in values if value is not None]
    return values


class Lineage:
    """The versions of one schema in a format, which is the name of an attribute of `Kind`."""

    def __init__(self, chance: random.Random, format: str, count: int) -> None:
        self.chance, self.format, self.numbers = chance, format, itertools.count(1)
        self.versions: list[Struct] = []
        self.versions.append(tuple(self.new_field(0) for _ in range(5)))
        while len(self.versions) < count:
            self.versions.append((*self.evolved(self.versions[-1], 0), self.added_field(0)))

    def paths(self, count: int) -> list[Path]:
        """Each field of the first `count` versions, as the last of them that has it declares it."""
        return list({path[-1].number: path for version in self.versions[:count] for path in paths(version)}.values())

    def history(self, path: Path) -> Iterator[str]:
        for number, version in enumerate(self.versions):
            declared = {each[-1].number: each[-1] for each in paths(version)}
            yield f"version {number}: " + " > ".join(str(declared.get(field.number, "absent")) for field in path)

    def new_field(self, depth: int) -> Field:
        number, kind, fields = next(self.numbers), None, ()
        if depth < 2 and self.chance.random() < 0.25:
            fields = tuple(self.new_field(depth + 1) for _ in range(2))
        else:
            kind = self.chance.choice([kind for kind in KINDS if getattr(kind, self.format)])
        is_list, is_nullable = self.chance.random() < 0.25, self.chance.random() < 0.4
        if self.format == "protobuf":
            is_message = not kind or kind.protobuf.startswith(".")
            is_nullable = not is_list and (is_nullable or is_message)
        return Field(number, (f"f{number}",), kind, fields, is_list, is_nullable, len(self.versions))

    def added_field(self, depth: int) -> Field:
        """JSON Schema declares a default too, but no record gets that."""
        field = self.new_field(depth)
        default = self.value(field, is_default=True) if self.format in ("avro", "json") else None
        return replace(field, default=default, first_default=default if self.format == "avro" else None)

    def evolved(self, fields: Struct, depth: int) -> Struct:
        kept = [self.changed(field, depth) for field in fields if self.chance.random() > 0.1]
        if not kept or self.chance.random() < 0.5:
            kept.append(self.added_field(depth))
        self.chance.shuffle(kept)
        return tuple(kept)

    def changed(self, field: Field, depth: int) -> Field:
        if self.format in ("avro", "protobuf") and self.chance.random() < 0.25:
            field = replace(field, names=(*field.names, f"f{field.number}_v{len(self.versions)}"))
        if self.format != "protobuf" and self.chance.random() < 0.1:
            field = replace(field, is_nullable=True)
        if not field.kind:
            field = replace(field, fields=self.evolved(field.fields, depth + 1))
        elif field.kind.wider and self.chance.random() < 0.5:
            field = replace(field, kind=field.kind.wider)
        return field if field.default is None else replace(field, default=self.value(field, is_default=True))

    def struct(self, fields: Struct, is_default: bool = False) -> dict[int, Any]:
        """In a default of Avro, a union has its first branch: null, unless the field's own default is another value."""
        if not is_default:
            return {field.number: self.value(field) for field in fields}
        return {field.number: field.default if field.is_nullable else self.value(field, True) for field in fields}

    def value(self, field: Field, is_default: bool = False) -> Any:
        def item() -> Any:
            if not field.kind:
                return self.struct(field.fields, is_default)
            return self.chance.choice(field.kind.values[:1] + field.kind.values)

        if field.is_nullable and self.chance.random() < 0.3:
            return None
        return [item() for _ in range(self.chance.randrange(3))] if field.is_list else item()
