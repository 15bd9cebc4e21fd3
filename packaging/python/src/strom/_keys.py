"""Refuses rows that repeat a primary key, since only the last of them would stay in the table."""

# pyarrow is optional and not typed.
# mypy: disable-error-code="import-not-found,import-untyped"
from __future__ import annotations

from typing import Any, Iterable, Iterator, List, Mapping, Sequence

import pyarrow
from pyarrow import compute

from strom._json import column_of, value_texts


def with_unique_keys(batches: Iterable[Any], names: Sequence[str], table: Mapping[str, Any]) -> Iterator[Any]:
    """Passes the batches on, and raises before the last one if a key is repeated. It keeps the texts of all keys."""
    own = [name.replace("__key_decoded.", "", 1) for name in table["key"]]
    key = [name for name in names if name in table["key"] or column_of(name, table["columns"])[0] in own]
    if table["merge"] or not key or len(key) < len(own):
        yield from batches
        return
    keys: List[Any] = []
    held: List[Any] = []
    for batch in batches:
        keys.append(value_texts(batch, key, table["columns"]))
        yield from held
        held = [batch]
    _refuse_repeats(pyarrow.chunked_array(keys, pyarrow.string()), key)
    yield from held


def _refuse_repeats(keys: Any, names: Sequence[str]) -> None:
    if len(keys) < 2:
        return
    # The sort is stable, so the rows of a key stay in their order.
    order = compute.sort_indices(keys)
    ordered = keys.take(order)
    if (at := compute.index(compute.equal(ordered[:-1], ordered[1:]), True).as_py()) >= 0:
        raise ValueError(f"row {order[at + 1]} repeats the primary key of row {order[at]}: {', '.join(names)} = {ordered[at]}; "
                         "a table has one row for each key, and last_row_wins=True keeps only the last")
