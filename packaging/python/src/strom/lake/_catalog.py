"""A table in a broker's catalog, as pyiceberg reads it."""

from __future__ import annotations

import contextlib
import functools
import importlib
import warnings
from typing import TYPE_CHECKING, Any, Iterator, Mapping, Optional, Sequence

from strom._api import is_loopback

if TYPE_CHECKING:
    import pyarrow  # type: ignore[import-not-found, import-untyped, unused-ignore]

# How long the catalog may be silent. A broker answers for `live` within 20 seconds.
TIMEOUT_SECONDS = 60.0


class LakeError(Exception):
    """A table cannot be read or copied. `may_pass` says whether a later attempt can succeed as it is."""

    def __init__(self, message: str, *, may_pass: bool = False) -> None:
        super().__init__(message)
        self.may_pass = may_pass


def needed(module: str, package: Optional[str] = None) -> Any:
    """Imports an optional dependency; `package` is its name for pip, if that differs."""
    try:
        return importlib.import_module(module)
    except ImportError as error:
        package = package or module.partition(".")[0]
        raise ImportError(f"strom.lake needs {package} ({error}). Install it: pip install {package}") from error


class Source:
    """The table of a topic. Nothing is asked before the first load. A stream does not wait for open transactions."""

    def __init__(self, url: str, topic: str, properties: Optional[Mapping[str, str]], is_stream: bool = False) -> None:
        self.arrow, self._rest = needed("pyarrow"), needed("pyiceberg.catalog.rest")
        self._io, self._errors = needed("pyiceberg.io.pyarrow"), needed("pyiceberg.exceptions")
        url = url.rstrip("/")
        self.topic, self._uri = topic, url if url.endswith("/iceberg") else f"{url}/iceberg"
        self._properties = {"uri": self._uri, "header.Strom-Ends": "stable" if is_stream else "written", **(properties or {})}
        self._catalog: Any = None

    def load(self, live: bool) -> Any:
        """pyiceberg's table; with `live`, after a commit of the newest records."""
        if self._catalog is None:
            self._catalog = self._connect()
        try:
            table = self._catalog.load_table(("live" if live else "strom", self.topic))
        except ValueError as error:
            if "'variant'" not in str(error):
                raise
            raise LakeError(f"pyiceberg cannot load {self.topic}, which has a Variant. DuckDB reads such tables.") from error
        if "strom.missing.defaults" in table.properties:
            warnings.warn(f"Older rows of {self.topic} may still have null in the place of a new field's default.", stacklevel=2)
        return table

    def _connect(self) -> Any:
        """pyiceberg has no setting for a time-out, and would wait for ever for a machine that has lost its power."""
        base = self._rest.RestCatalog

        def prepare(catalog: Any, session: Any) -> None:
            base._config_headers(catalog, session)
            session.request = functools.partial(session.request, timeout=TIMEOUT_SECONDS)
            find_settings: Any = session.merge_environment_settings
            session.merge_environment_settings = lambda url, *rest: {**find_settings(url, *rest), **({"proxies": {}} if is_loopback(url) else {})}

        return type("Catalog", (base,), {"_config_headers": prepare})("strom", **self._properties)

    def post(self, path: str, body: Any) -> Any:
        """The answer of the same broker's HTTP API. After a load, the catalog's session has the login and the certificates."""
        return self._catalog._session.post(self._uri[:-len("/iceberg")] + path, json=body)

    def rows(self, table: Any, files: Sequence[Any], where: Any, columns: Sequence[str] = ()) -> pyarrow.Table:
        """The rows of some files that fit an expression. Their types are the same for any files."""
        schema = table.schema().select(*columns) if columns else table.schema()
        rows = self._io.ArrowScan(table.metadata, table.io, schema, where).to_table(files)
        return rows.cast(self._io.schema_to_pyarrow(schema, include_field_ids=False))

    @contextlib.contextmanager
    def explained(self) -> Iterator[None]:
        """Turns the errors of the catalog and the store into a LakeError."""
        errors = self._errors
        try:
            yield
        except errors.NoSuchTableError as error:
            raise LakeError(f"There is no table {self.topic} at {self._uri} ({error}). Set strom.lake=iceberg on its topic.") from error
        except (errors.UnauthorizedError, errors.OAuthError) as error:
            raise LakeError(f"{self._uri} needs a login ({error}). Give it the property credential=NAME:PASSWORD.") from error
        except (OSError, errors.RESTError) as error:
            may_pass = isinstance(error, (OSError, errors.ServiceUnavailableError, errors.ServerError, errors.TooManyRequestsError))
            raise LakeError(f"Cannot read the table {self.topic} at {self._uri}: {error}", may_pass=may_pass) from error


def read(
    url: str, topic: str, *, columns: Optional[Sequence[str]] = None, where: str = "true", live: bool = True,
    properties: Optional[Mapping[str, str]] = None,
) -> pyarrow.Table:
    """All rows of a topic's table, in no order, with every write that was acknowledged before the call.

    `url` is the broker's HTTP address, such as http://localhost:9644. `where` is a filter of pyiceberg, such as
    "price > 10". Without `live`, the rows end at the table's last commit. `properties` are those of pyiceberg's catalog:
    a login such as {"credential": "ann:secret"}, or the keys of a bucket.
    """
    source = Source(url, topic, properties)
    with source.explained():
        table = source.load(live)
        columns = [columns] if isinstance(columns, str) else columns
        known = [field.name for field in table.schema().fields]
        for name in columns or ():
            if name not in known:
                raise LakeError(f"The table {topic} has no column {name}. It has {', '.join(known)}.")
        try:
            scan = table.scan(row_filter=where)
            needed("pyiceberg.expressions.visitors").bind(table.schema(), scan.row_filter, True)
        except (ValueError, TypeError, needed("pyparsing").ParseBaseException) as error:
            raise LakeError(f"The filter {where!r} does not fit the table {topic}: {error}") from error
        rows = source.rows(table, list(scan.plan_files()), scan.row_filter, columns or ())
    return rows.select(list(columns)) if columns else rows
