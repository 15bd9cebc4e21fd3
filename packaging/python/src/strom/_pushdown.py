"""Turns the WHERE of a query, as DuckDB has parsed it, into a filter for the broker.

DuckDB checks the whole condition again, so the filter only has to let all wanted rows pass.
"""

from __future__ import annotations

import json
from datetime import datetime, timedelta
from typing import Any, Dict, List, Mapping, Optional, Sequence, Union

from strom._api import require

Node = Dict[str, Any]
Parameters = Union[Sequence[Any], Mapping[str, Any]]

#: Each comparison's sign, and the sign after its sides were swapped.
_SIGNS = {"COMPARE_EQUAL": ("=", "="), "COMPARE_LESSTHAN": ("<", ">"), "COMPARE_LESSTHANOREQUALTO": ("<=", ">="),
          "COMPARE_GREATERTHAN": (">", "<"), "COMPARE_GREATERTHANOREQUALTO": (">=", "<=")}
#: DuckDB converts a constant to the type of a column only if that comes later here. Otherwise it converts the column.
_TYPES = {"string": "VARCHAR", "date": "DATE", "timestamp": "TIMESTAMP", "timestamptz": "TIMESTAMP WITH TIME ZONE"}
#: The broker takes 4,096 bytes, and the filter must fit into a URL.
_MAX_BYTES = 2000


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
    columns = {(*prefix, column["name"].lower()): column for prefix in ([], [(uses[0]["alias"] or table["topic"]).lower()])
               for column in table["columns"] if column["type"] in _TYPES and not column["masked"] and column["name"] not in split}

    def compare(reference: Node, form: str, constants: List[Node]) -> str:
        column = columns.get(tuple(name.lower() for name in reference.get("column_names", ())))
        literals = [column and _literal(database, each, column["type"], parameters) for each in constants]
        return f'"{column["name"]}" {form.format(*literals)}' if column and all(literals) else ""

    def translate(node: Node) -> str:
        if node["type"] == "CONJUNCTION_AND":
            return " and ".join(filter(None, map(translate, node["children"])))
        if node["type"] == "COMPARE_BETWEEN":
            return compare(node["input"], "between {} and {}", [node["lower"], node["upper"]])
        if node["type"] == "COMPARE_IN":
            reference, *constants = node["children"]
            return compare(reference, f"in ({', '.join(['{}'] * len(constants))})", constants)
        if node["type"] not in _SIGNS:
            return ""
        sign, swapped = _SIGNS[node["type"]]
        return compare(node["left"], sign + " {}", [node["right"]]) or compare(node["right"], swapped + " {}", [node["left"]])

    text = translate(select["where_clause"])
    return text if len(text.encode()) <= _MAX_BYTES else ""


def _literal(database: Any, node: Node, kind: str, parameters: Parameters) -> Optional[str]:
    """Spells a constant as DuckDB reads it beside a column of this type, which depends on its time zone; None for all else."""
    try:
        if node["class"] == "PARAMETER":
            name = node["identifier"]
            source, values = "SELECT ?", [parameters[name] if isinstance(parameters, Mapping) else parameters[int(name) - 1]]
        elif (node["child"] if node["class"] == "CAST" else node)["class"] == "CONSTANT":
            tree = json.loads(database.execute("SELECT json_serialize_sql('SELECT 1')").fetchall()[0][0])
            tree["statements"][0]["node"]["select_list"] = [node]
            source, values = database.execute("SELECT json_deserialize_sql(?::JSON)", [json.dumps(tree)]).fetchall()[0][0], []
        else:
            return None
        wanted = "v::VARCHAR" if kind == "string" else f"epoch_us(v::{_TYPES[kind]})"
        given, value = database.execute(f"SELECT typeof(v), {wanted} FROM ({source}) t(v)", values).fetchall()[0]
        order = list(_TYPES.values())
        if value is None or given not in order[:order.index(_TYPES[kind]) + 1]:
            return None
        if kind == "string":
            return "'" + value.replace("'", "''") + "'" if value.isprintable() else None
        moment = datetime(1970, 1, 1) + timedelta(microseconds=value)
        return f"'{(moment.date() if kind == 'date' else moment).isoformat()}'"
    except (require("duckdb", "strom.sql").Error, LookupError, OverflowError):
        # If the constant is at fault, the query itself reports that.
        return None
