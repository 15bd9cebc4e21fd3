"""The lists of floats whose length a topic declares in `strom.lake.vectors`."""

from __future__ import annotations

import warnings
from typing import Any, Dict, Mapping

from strom.lake._catalog import LakeError, needed


def declared_vectors(table: Any) -> Dict[str, int]:
    """The length of each such column of an Iceberg table."""
    items = (item.partition(":") for item in table.properties.get("strom.vectors", "").split(",") if item)
    return {name.strip(): int(length) for name, _, length in items}


def with_vectors(rows: Any, vectors: Mapping[str, int]) -> Any:
    """The rows with lists of a fixed size. A list of another length becomes null, so that it stops no copy."""
    arrow, compute = needed("pyarrow"), needed("pyarrow.compute")
    for name, length in vectors.items():
        if name not in rows.schema.names:
            continue
        column, kind = rows[name], getattr(rows[name].type, "value_type", arrow.null())
        if not arrow.types.is_floating(kind):
            raise LakeError(f"strom.lake.vectors names the column {name}, which is no list of floats.")
        # A column that was a vector may get another length.
        column = column.cast(arrow.large_list(kind))
        fits = compute.equal(compute.list_value_length(column), length)
        misfits = rows.filter(compute.invert(fits))
        if misfits.num_rows:
            place = f"{misfits['__partition'][0]}:{misfits['__offset'][0]}"
            warnings.warn(f"{name} is null in {misfits.num_rows} rows whose lists do not have {length} numbers, such as {place}", stacklevel=2)
        lists = compute.if_else(fits, column, arrow.scalar(None, column.type))
        rows = rows.set_column(rows.schema.get_field_index(name), name, lists.cast(arrow.list_(kind, length)))
    return rows
