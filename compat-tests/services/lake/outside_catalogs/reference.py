"""A REST catalog of Iceberg's own Java code, in the JVM of a running Spark: CatalogHandlers before a HadoopCatalog."""

from typing import Any

from .mock import refusal

STATUSES = {"NoSuchNamespace": 404, "NoSuchTable": 404, "AlreadyExists": 409, "CommitFailed": 409}


class Reference:
    """Its tables lie under the URL `store`."""

    def __init__(self, jvm: Any, store: str) -> None:
        self.iceberg = jvm.org.apache.iceberg
        self.catalog = self.iceberg.hadoop.HadoopCatalog(jvm.org.apache.hadoop.conf.Configuration(), store)
        jackson = self.iceberg.shaded.com.fasterxml.jackson
        self.mapper = jackson.databind.ObjectMapper()
        self.mapper.setVisibility(jackson.annotation.PropertyAccessor.FIELD, jackson.annotation.JsonAutoDetect.Visibility.ANY)
        self.mapper.setPropertyNamingStrategy(jackson.databind.PropertyNamingStrategies.KEBAB_CASE)
        self.iceberg.rest.RESTSerializers.registerAll(self.mapper)

    def answer(self, method: str, path: str, body: bytes | None) -> tuple[int, bytes]:
        """The status and the bytes with which the catalog answers."""
        from py4j.protocol import Py4JJavaError

        def request(kind: str) -> Any:
            return self.mapper.readValue((body or b"").decode(), getattr(self.iceberg.rest.requests, f"{kind}Request")._java_lang_class)

        handlers, namespace, table = self.iceberg.rest.CatalogHandlers, self.iceberg.rest.RESTUtil.decodeNamespace, self.iceberg.catalog.TableIdentifier.parse
        try:
            match [method, *path.partition("?")[0].split("/")[2:]]:
                case ["GET", "config"]:
                    return 200, b'{"defaults": {}, "overrides": {"rest-metrics-reporting-enabled": "false"}}'
                case ["POST", "namespaces"]:
                    response = handlers.createNamespace(self.catalog, request("CreateNamespace"))
                case ["GET", "namespaces", space]:
                    response = handlers.loadNamespace(self.catalog, namespace(space))
                case ["POST", "namespaces", space, "tables"]:
                    response = handlers.createTable(self.catalog, namespace(space), request("CreateTable"))
                case ["GET", "namespaces", space, "tables", name]:
                    response = handlers.loadTable(self.catalog, table(f"{space}.{name}"))
                case ["POST", "namespaces", space, "tables", name]:
                    response = handlers.updateTable(self.catalog, table(f"{space}.{name}"), request("UpdateTable"))
                case _:
                    return refusal(404, "NotFound")
        except Py4JJavaError as error:
            kind = error.java_exception.getClass().getSimpleName().removesuffix("Exception")
            return refusal(STATUSES[kind], kind) if kind in STATUSES else refusal(400, error.java_exception.toString())
        return 200, self.mapper.writeValueAsString(response).encode()
