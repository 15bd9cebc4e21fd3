"""Random conditions, each as a filter, as SQL, and as a function of the model's records."""

import operator
import random
from collections.abc import Callable
from datetime import date, datetime, timedelta, timezone
from typing import Any, NamedTuple

from .formats import as_number
from .kinds import Kind
from .model import Path, Record, meaning

ORDERS = {"<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge}


class Condition(NamedTuple):
    filter: str
    #: NULL counts as false. It is left so where that is possible, because DuckDB then skips files by their bounds.
    sql: str
    holds: Callable[[Record], bool]
    paths: tuple[Path, ...]
    parts: tuple["Condition", ...] = ()


def literal(value: Any) -> str:
    if isinstance(value, date):
        value = value.isoformat()
    return "'" + value.replace("'", "''") + "'" if isinstance(value, str) else str(value).lower()


def filter_literal(chance: random.Random, kind: Kind, value: Any) -> str:
    """A time may be in another zone, and one of Debezium may be the number that was written."""
    if kind.name.startswith("io.debezium") and chance.random() < 0.3:
        return literal(as_number(kind, value))
    if isinstance(value, datetime) and value.tzinfo:
        value = value.astimezone(timezone(timedelta(hours=chance.choice((0, 2)))))
    return literal(value)


def sql_at(path: Path, only_first: bool, test: str, prefix: str = "") -> str:
    """A column has the first name of its field."""
    if not path:
        return f"{prefix.removesuffix('.')} {test}"
    field, column = path[0], prefix + path[0].names[0]
    if field.is_list and not only_first:
        item = f"item{field.number}"
        return f"len(list_filter({column}, lambda {item}: {sql_at(path[1:], False, test, f'{item}.')})) > 0"
    return sql_at(path[1:], only_first, test, column + ("[1]." if field.is_list else "."))


def negated(condition: Condition, filter: str) -> Condition:
    return Condition(filter, f"({condition.sql}) IS NOT TRUE", lambda record: not condition.holds(record),
                     condition.paths, (condition,))


def simple(chance: random.Random, path: Path) -> Condition:
    """A condition on one field, which it calls by any of its names."""
    kind, only_first = path[-1].kind, chance.random() < 0.3
    name = ".".join(chance.choice(field.names) + ("[0]" if only_first else "[*]") * field.is_list for field in path)

    def condition(filter: str, sql: str, test: Callable[[Any], bool], opposite: str = "") -> Condition:
        result = Condition(f"{name} {filter}", sql_at(path, only_first, sql),
                           lambda record: any(map(test, meaning(record, path, only_first))), (path,))
        return negated(result, f"{name} {opposite}") if opposite and chance.random() < 0.3 else result

    if not kind or chance.random() < 0.15:
        return condition("is not null", "IS NOT NULL", lambda _: True, "is null")
    one, other = chance.sample(kind.values, 2)
    text, form = filter_literal(chance, kind, one), chance.random()
    if form < 0.2 and isinstance(one, str):
        like = f"like {literal(one[:1] + '%')}"
        return condition(like, like, lambda value: value.startswith(one[:1]), f"not {like}")
    if form < 0.5 and not isinstance(one, bool):
        sign = chance.choice(list(ORDERS))
        return condition(f"{sign} {text}", f"{sign} {literal(one)}", lambda value: ORDERS[sign](value, one))
    if form < 0.85:
        return condition(f"= {text}", f"= {literal(one)}", lambda value: value == one, f"!= {text}")
    among = f"in ({text}, {filter_literal(chance, kind, other)})"
    return condition(among, f"IN ({literal(one)}, {literal(other)})", lambda value: value in (one, other), f"not {among}")


def compound(chance: random.Random, paths: list[Path], depth: int = 2) -> Condition:
    if depth == 0:
        return simple(chance, chance.choice(paths))
    left, right = (compound(chance, paths, chance.randrange(depth)) for _ in range(2))
    word, join = chance.choice((("and", operator.and_), ("or", operator.or_)))
    both = Condition(f"({left.filter} {word} {right.filter})", f"({left.sql} {word} {right.sql})",
                     lambda record: join(left.holds(record), right.holds(record)), left.paths + right.paths, (left, right))
    return negated(both, f"not {both.filter}") if chance.random() < 0.3 else both
