"""Queries of topics, which DuckDB runs."""

from __future__ import annotations

import json
import re
import urllib.parse
from typing import Any, Dict, Iterator, List, Mapping, Optional, Sequence, Set, Union

from strom._access import access
from strom._api import ApiError, call, require
from strom._pushdown import pushed_filter
from strom._rows import read


def sql(url: Optional[str] = None, query: str = "", *, parameters: Union[None, Sequence[Any], Mapping[str, Any]] = None,
        bad_records: str = "fail", headers: Optional[Mapping[str, str]] = None, timeout: float = 60.0, user: Optional[str] = None,
        password: Optional[str] = None, profile: Optional[str] = None) -> Any:
    """The result of a SELECT in DuckDB's SQL, as a `pyarrow.Table`. `parameters` has the values of its `?` or `$name`.

    Each topic that the query names is read into memory with `strom.read`, whose other arguments this takes too. Its table has
    the columns of its rows. It has a column of the records, such as `__offset`, only if the query names that. A Variant is the
    text of its JSON, as in `payload ->> 'user'`.
    """
    if not query:
        raise TypeError("sql needs a query")
    require("pyarrow", "strom.sql")
    duckdb = require("duckdb", "strom.sql")
    broker = access(url, user, password, profile, headers or {})
    with duckdb.connect() as database:
        # Otherwise a name that is no topic could find a variable of this function.
        database.execute("SET python_enable_replacements = false")
        tree = json.loads(database.execute("SELECT json_serialize_sql(?::VARCHAR)", [query]).fetchall()[0][0])
        if tree["error"]:
            database.extract_statements(query)  # raises DuckDB's own error for bad syntax
            raise ValueError("strom.sql runs only a SELECT; strom.write changes a table")
        nodes = list(_nodes(tree))
        named = {name.lower() for node in nodes for name in node.get("column_names", ())}
        if any(node.get("class") == "STAR" for node in nodes):
            named.add("*")
        topics = {node["table_name"] for node in nodes if node.get("type") == "BASE_TABLE" and not node["schema_name"]}
        # Such a name may be that of a file or of a WITH clause.
        refusals: Dict[str, ApiError] = {}
        registered: Dict[str, str] = {}
        for topic in sorted(filter(re.compile(r"[\w.-]{1,249}", re.ASCII).fullmatch, topics)):
            try:
                path = f"{broker.url}/api/v1/topics/{urllib.parse.quote(topic)}/table"
                table = json.loads(call(path, {}, None, broker.headers, timeout, context=broker.context)[0])
            except ApiError as error:
                if error.status not in (403, 404):
                    raise
                refusals[topic] = error
                continue
            if registered.setdefault(topic.lower(), topic) != topic:
                raise ValueError(f"DuckDB cannot tell the topics {registered[topic.lower()]} and {topic} apart")
            condition = pushed_filter(database, nodes, table, parameters or ())
            options: Dict[str, Any] = {"columns": _columns(table, named), "bad_records": bad_records, "headers": headers, "timeout": timeout,
                                       "user": user, "password": password, "profile": profile,
                                       "variants": "json" if "variant" in table["columns"][0] else "binary"}
            try:
                _add(database, topic, read(url, topic, filter=condition, **options))
            except ApiError as error:
                # The filter is beyond a limit of the broker.
                if not condition or error.status not in (400, 413):
                    raise
                _add(database, topic, read(url, topic, **options))
        try:
            return database.sql(query, params=parameters).to_arrow_table()
        except duckdb.CatalogException as error:
            raise next((refusal for topic, refusal in refusals.items() if f"Table with name {topic} " in str(error)), error) from None


def _add(database: Any, topic: str, rows: Any) -> None:
    """Gives DuckDB the rows of a topic, without a copy.

    DuckDB lets pyarrow compare a column with constants and with the values of a join. But pyarrow loses rows with NaN or -0.0,
    and a time with a zone then needs pytz. So such columns, and structs that may have them, hide behind an expression.
    """
    database.register(f"{topic} rows", rows)
    columns: List[str] = []
    for field in rows.schema:
        name: str = '"' + field.name.replace('"', '""') + '"'
        is_hidden: bool = str(field.type).startswith(("float", "double", "struct")) or bool(getattr(field.type, "tz", None))
        columns.append(f"CASE WHEN {name} IS NOT NULL THEN {name} END AS {name}" if is_hidden else name)
    database.execute(f'CREATE VIEW "{topic}" AS SELECT {", ".join(columns)} FROM "{topic} rows"')


def _nodes(tree: Any) -> Iterator[Dict[str, Any]]:
    """All objects in the tree, except for constants, of which a list can have thousands."""
    rest: List[Any] = [tree]
    while rest:
        node = rest.pop()
        if isinstance(node, list):
            rest += node
        elif isinstance(node, dict) and node.get("class") != "CONSTANT":
            yield node
            rest += node.values()


def _columns(table: Mapping[str, Any], named: Set[str]) -> List[str]:
    """The columns of the value, the key unless the value repeats it, and those that the query names.

    The later columns of a split field come only by their names or a star. Without them, the broker converts their values or refuses.
    """
    columns = [column for column in table["columns"] if not column["masked"]
               and (not column.get("splitFrom") or not named.isdisjoint({"*", column["name"].lower()}))]
    wanted = named | set(table["key"])
    if not any(column["part"] == "value" for column in table["columns"]):
        wanted |= {"__key", "__value"}
    return [column["name"] for column in columns if column["name"] in wanted or column["part"] == "value"
            or (column["part"] == "key" and not (column["fields"] and all(field.get("twin") for field in column["fields"])))]
