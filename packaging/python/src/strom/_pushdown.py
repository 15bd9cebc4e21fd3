"""Turns the WHERE of a query, as DuckDB has parsed it, into a filter for the broker.

DuckDB checks the whole condition again, so the filter only has to let all wanted rows pass.
"""

from __future__ import annotations

import json
import re
from datetime import datetime, timedelta
from typing import Any, Dict, List, Mapping, Optional, Sequence, Tuple, Union

from strom._api import require

Node = Dict[str, Any]
Parameters = Union[Sequence[Any], Mapping[str, Any]]

#: Each comparison's sign, and the sign after its sides were swapped.
_SIGNS = {"COMPARE_EQUAL": ("=", "="), "COMPARE_LESSTHAN": ("<", ">"), "COMPARE_LESSTHANOREQUALTO": ("<=", ">="),
          "COMPARE_GREATERTHAN": (">", "<"), "COMPARE_GREATERTHANOREQUALTO": (">=", "<=")}
#: DuckDB converts a constant to the type of a column only if that comes later here. Otherwise it converts the column.
_TYPES = {"string": "VARCHAR", "date": "DATE", "timestamp": "TIMESTAMP", "timestamptz": "TIMESTAMP WITH TIME ZONE"}
#: The types of columns that DuckDB and the broker compare with a whole number without rounding, and those of such constants.
_NUMBERS = ("int", "long", "decimal")
_INTEGERS = ("INTEGER", "BIGINT")


def pushed_filter(database: Any, nodes: Sequence[Node], table: Mapping[str, Any], parameters: Parameters) -> str:
    """The filter for a table that the query with these nodes reads once, without a join; otherwise an empty one."""
    uses = [node for node in nodes if node.get("type") == "BASE_TABLE" and node["table_name"].lower() == table["topic"].lower()]
    select = next((node for node in nodes if node.get("from_table") is uses[0]), None)
    # A function such as query_table can read the table too.
    if len(uses) > 1 or any(node.get("type") == "TABLE_FUNCTION" for node in nodes):
        return ""
    if not select or not select.get("where_clause") or select["sample"] or uses[0]["sample"] or uses[0]["column_name_alias"]:
        return ""
    # The broker would also compare the other columns of a split field.
    split = {column.get("splitFrom") for column in table["columns"]}
    shown: List[Node] = [column for column in table["columns"] if not column["masked"]]
    paths: Dict[Tuple[str, ...], str] = {(column["name"],): column["type"] for column in shown}
    paths.update({(column["name"], field["name"]): field["type"] for column in shown
                  if column["part"] == "key" and column["type"] == "struct" for field in column["fields"]})
    columns = {(*prefix, *map(str.lower, path)): (path, kind) for prefix in ([], [(uses[0]["alias"] or table["topic"]).lower()])
               for path, kind in paths.items() if ".".join(path) not in split}

    def compare(reference: Node, sign: str, constants: List[Node]) -> str:
        path, kind = columns.get(tuple(name.lower() for name in reference.get("column_names", ())), ((), ""))
        literals = _literals(database, constants, kind, parameters) if kind in _TYPES or kind.startswith(_NUMBERS) else None
        if not literals:
            return ""
        operand: str = f"({','.join(literals)})" if sign == "in" else " and ".join(literals)
        return ".".join(f'"{name}"' for name in path) + f" {sign} {operand}"

    def translate(node: Node) -> str:
        if node["type"] == "CONJUNCTION_AND":
            return " and ".join(filter(None, map(translate, node["children"])))
        if node["type"] == "CONJUNCTION_OR":
            parts: List[str] = list(map(translate, node["children"]))
            return f"({' or '.join(parts)})" if all(parts) else ""
        if node["type"] == "COMPARE_BETWEEN":
            return compare(node["input"], "between", [node["lower"], node["upper"]])
        if node["type"] == "COMPARE_IN":
            reference, *constants = node["children"]
            return compare(reference, "in", constants)
        if node["type"] not in _SIGNS:
            return ""
        sign, swapped = _SIGNS[node["type"]]
        return compare(node["left"], sign, [node["right"]]) or compare(node["right"], swapped, [node["left"]])

    return translate(select["where_clause"])


def _literals(database: Any, nodes: Sequence[Node], kind: str, parameters: Parameters) -> Optional[List[str]]:
    """Spells constants as DuckDB reads them beside a column of this type; None if any of them is something else."""
    try:
        values: List[Any] = [_plain(node, parameters) for node in nodes]
        if kind.startswith(_NUMBERS):
            return list(map(str, values)) if all(type(value) is int for value in values) else None
        if kind != "string" or not all(type(value) is str for value in values):
            values = _converted(database, nodes, kind, parameters)
        if None in values:
            return None
        if kind == "string":
            return ["'" + value.replace("'", "''") + "'" for value in values] if "".join(values).isprintable() else None
        moments: List[datetime] = [datetime(1970, 1, 1) + timedelta(microseconds=value) for value in values]
        return [f"'{(moment.date() if kind == 'date' else moment).isoformat()}'" for moment in moments]
    except (require("duckdb", "strom.sql").Error, LookupError, OverflowError, ValueError):
        # If a constant is at fault, the query itself reports that.
        return None


def _plain(node: Node, parameters: Parameters) -> Any:
    """The value of a parameter, or of a constant that is a text or a whole number; None for all else."""
    if node["class"] == "PARAMETER":
        name: str = node["identifier"]
        return parameters[name] if isinstance(parameters, Mapping) else parameters[int(name) - 1]
    if node["class"] != "CONSTANT" or _kind(node) not in ("VARCHAR", "STRING", *_INTEGERS):
        return None
    if "literal" in node:
        return int(node["literal"]["text"]) if _kind(node) in _INTEGERS else node["literal"]["text"]
    return node["value"].get("value")


def _kind(constant: Node) -> str:
    """DuckDB 1 gives a constant a type and a value, and DuckDB 2 a kind and its text."""
    return str(constant["literal"]["kind"] if "literal" in constant else constant["value"]["type"]["id"])


def _converted(database: Any, nodes: Sequence[Node], kind: str, parameters: Parameters) -> List[Any]:
    """Has DuckDB convert constants to texts or to microseconds, which depends on its time zone; None stands for one that it would not.

    Those of one type share a query. A list of several types would convert some of them twice.
    """
    groups: Dict[str, List[int]] = {}
    for place, node in enumerate(nodes):
        inner: Node = node["child"] if node["class"] == "CAST" else node
        if node["class"] == "PARAMETER":
            value: Any = _plain(node, parameters)
            groups.setdefault(f"{type(value)} {getattr(value, 'tzinfo', None) is None}", []).append(place)
        elif inner["class"] == "CONSTANT":
            cast: str = re.sub(r"'query_location\w*': \d+", "", str(node.get("cast_type") or node.get("type_expr")))
            groups.setdefault(f"{cast} {_kind(inner)}", []).append(place)
    order: List[str] = list(_TYPES.values())
    wanted: str = "v::VARCHAR" if kind == "string" else f"epoch_us(v::{_TYPES[kind]})"
    values: List[Any] = [None] * len(nodes)
    for places in groups.values():
        own: List[Node] = [nodes[place] for place in places]
        source: str = "SELECT unnest(?)"
        arguments: List[Any] = [[_plain(node, parameters) for node in own]]
        if own[0]["class"] != "PARAMETER":
            tree = json.loads(database.execute("SELECT json_serialize_sql('SELECT 1')").fetchall()[0][0])
            tree["statements"][0]["node"]["select_list"] = own
            listed: str = database.execute("SELECT json_deserialize_sql(?::JSON)", [json.dumps(tree)]).fetchall()[0][0]
            source, arguments = f"SELECT unnest(list_value({listed[len('SELECT '):]}))", []
        for place, (given, value) in zip(places, database.execute(f"SELECT typeof(v), {wanted} FROM ({source}) t(v)", arguments).fetchall()):
            values[place] = value if given in order[:order.index(_TYPES[kind]) + 1] else None
    return values
