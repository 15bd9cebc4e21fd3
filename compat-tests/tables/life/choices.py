"""Random tables, columns and rows."""

from .kinds import DATE, DOUBLE, HUGE, INT, LONG, MONEY, STRING, TIME, decimal
from .model import USED, Batch, Table, Where
from .readers import IDS

#: Few names, so that they come again with other types.
NAMES = ["price", "email", "city", "score", "weight", "born", "stock"]


def new_table(dice, is_json):
    is_keyed, has_lake, settings = dice.random() < 0.6, dice.random() < 0.5, {}
    if has_lake:
        settings["strom.lake"] = "iceberg"
    if is_keyed and dice.random() < 0.45:
        settings["strom.merge"] = dice.choice(["last", "partial", f"aggregate:sum({USED})", f"aggregate:sum({USED})"])
    if is_keyed and dice.random() < 0.2:
        settings["strom.index"] = f"key,value.{USED}"
    if is_keyed and is_json and dice.random() < 0.3:
        settings["strom.lake.key"] = "auto"
    # The log must keep the records of a lake table until a step removes them.
    if not is_keyed and (has_lake or dice.random() < 0.2):
        settings["retention.ms"] = str(30 * 86400_000)
    # The column changes, so the rows of an upsert table move between partitions.
    if has_lake and dice.random() < 0.5:
        settings["strom.lake.partition.by"] = dice.choice([f"bucket(2,{USED})", USED])
    return Table(is_json, is_keyed, dice.choice([1, 2]), settings)


def kind(dice, table, is_declared=True):
    """A load infers no int, and plain JSON has no decimals."""
    return dice.choice([LONG, LONG, DOUBLE, STRING, DATE] + [INT] * is_declared + [MONEY, MONEY] * (not table.is_json))


def columns(dice, table, is_declared):
    return {"id": dice.choice([LONG, STRING, TIME]), USED: LONG} | {name: kind(dice, table, is_declared) for name in dice.sample(NAMES, 2)}


def wider(dice, table, old):
    """A type that holds the old one, and more."""
    finer = decimal(old.whole_digits + old.scale + 1, old.scale + 1)
    if old.name == "decimal":
        return dice.choice([finer, finer, DOUBLE]) if old.scale < 4 else DOUBLE
    return dice.choice([DOUBLE] * 2 + [LONG] * 2 * (old == INT) + [decimal(21, 2)] * (not table.is_json)) if old in (INT, LONG) else None


def unused_name(dice, table):
    """A name that no field has, or None."""
    return dice.choice([name for name in NAMES if name not in table.columns | table.hidden] or [None])


def batch(dice, table, columns, has_nulls=True):
    """Rows with different ids. The first one has no nulls, so that it shows the types."""
    def value(name, is_first):
        if not is_first and has_nulls and dice.random() < 0.2:
            return None
        is_long = columns[name] == table.columns.get(name, LONG) == LONG and name != USED and name not in table.hidden
        return HUGE if is_long and dice.random() < 0.1 else columns[name].sample(dice, name == USED)

    numbers = dice.sample(IDS, dice.randint(1, 3))
    return Batch(columns, [{name: columns[name].id(number) if name == "id" else value(name, number == numbers[0]) for name in columns} for number in numbers])


def some(dice, columns):
    """The key and most other columns."""
    kept = dice.choice([name for name in columns if name != "id"])
    return {name: kind for name, kind in columns.items() if name in ("id", kept) or dice.random() < 0.75}


def where(dice, table):
    """A condition with constants from the table's rows."""
    name = dice.choice(["id", *table.columns])
    values = [row[name] for row in table.visible if row[name] is not None]
    sign = dice.choice(["in", "in", "not in", "<", ">=", "is null"]) if values else "is null"
    return Where(name, table.columns[name], sign, dice.choices(values, k={"is null": 0, "<": 1, ">=": 1}.get(sign, 2)))


def replacement(dice, table):
    """New rows, and a condition that they meet, or None for all rows."""
    rows, kind = batch(dice, table, dict(table.columns)), table.columns["id"]
    return rows, Where("id", kind, "in", [*rows.values("id"), kind.id(dice.choice(IDS))]) if dice.random() < 0.8 else None
