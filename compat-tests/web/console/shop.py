"""The made-up data of a shop, and a tour through every page that shows it."""
import io
import json
import random
import time

import fastavro
from confluent_kafka import Producer


def record(name, **fields):
    return {"type": "record", "name": name, "fields": [{"name": key, "type": kind} for key, kind in fields.items()]}


FIRST_ORDER = record(
    "Order", id="long", status="string", amount="double", customer=record("Customer", id="string", country="string"),
    items={"type": "array", "items": record("Item", sku="string", quantity="int")})
ORDER = FIRST_ORDER | {"fields": [*FIRST_ORDER["fields"], {"name": "currency", "type": "string", "default": "EUR"}]}
SHIPMENT = 'syntax = "proto3";\nmessage Shipment {\n  string parcel = 1;\n  int32 weight_kg = 2;\n}\n'

#: A name, a route, a text that the page shows, and the buttons to press before.
TOUR = [
    ("overview", "overview", "The cluster is healthy"),
    ("topics", "topics", "inventory.levels"),
    ("create-topic", "topics", "Retention", "Create topic"),
    ("records", "topics/orders", '"currency":"EUR"'),
    ("record", "topics/orders/records?filter=amount > 100 and customer.country = 'DE'&from=0&options=0&record=0:0",
     "Download value"),
    ("resend", "topics/orders/records?record=0:0", "Subject or id", "Edit and resend"),
    ("fields", "topics/shipments/records?fields=key, parcel", "PX-00007"),
    ("mistake", "topics/payments/records?filter=amount >> 5", "amount >> 5"),
    ("empty-topic", "topics/orders.dead-letters", "No records yet"),
    ("rows", "topics/orders/table?filter=amount > 100", '"country":"DE"'),
    ("load", "topics", "Lines to skip", "Load a file"),
    ("keys", "topics/orders/keys", "current record"),
    ("query", "topics/orders/query", "Query with Flink"),
    ("topic-schema", "topics/orders/schema", "Avro, version"),
    ("partitions", "topics/orders/partitions", "Partition 5"),
    ("delete-topic", "topics/orders/groups", "for good", "Delete topic"),
    ("settings", "topics/orders/settings", "4 weeks"),
    ("groups", "groups", "fraud-detection"),
    ("group", "groups/billing", "Unread records"),
    ("reset", "groups/warehouse-export", "so that it skips", "Reset offsets", "Preview"),
    ("queue", "groups/label-printers", "are delivered again", "Reset offsets"),
    ("clients", "clients", "Requests/s"),
    ("schemas", "schemas", "Protobuf"),
    ("schema", "schemas/orders-value", "Compared with"),
    ("transactions", "transactions", "checkout-1"),
    ("transaction", "transactions/all/checkout-1", "payments"),
    ("prepared", "transactions/all/invoices-0-1", "waits for the commit"),
    ("hanging", "transactions/hanging", "No transaction hangs"),
    ("tables", "tables", "iceberg"),
    ("table", "tables/orders", 'lake.live."orders"'),
    ("nodes", "cluster", "metadata.version"),
    ("node", "cluster/nodes/1?q=retention", "log.retention"),
    ("quorum", "cluster/quorum", "High watermark"),
    ("moves", "cluster/moves", "Nothing is moving"),
    ("tier", "cluster/tier", "page-views"),
    ("defaults", "cluster/defaults", "Defaults"),
    ("rights", "access/rights?principal=billing", "may do"),
    ("users", "access", "SCRAM-SHA"),
    ("acls", "access/acls", "ACLs"),
    ("quotas", "access/quotas", "10 MiB"),
]


def tour(tab, names=()):
    """Yields the name of each stop while the tab shows it."""
    for name, route, text, *buttons in TOUR:
        if name in names or not names:
            tab.open(route)
            tab.click(*buttons)
            tab.sees(text)
            assert tab.page.get_by_role("alert").count() == (name == "mistake"), name
            yield name
            if buttons:
                tab.click("Cancel")


class Shop:
    def __init__(self, site, count):
        self.site, self.chance, self.sold = site, random.Random(1), 0
        site.register("orders-value", FIRST_ORDER)
        self.prefix = site.register("orders-value", ORDER)
        site.create("orders", [], 6, {"retention.ms": "2419200000", "strom.lake": "iceberg", "strom.index": "key"})
        site.create("payments", [], 3)
        site.create("page-views", [], 4, {"remote.storage.enable": "true", "segment.bytes": "1048576"})
        site.create("orders.dead-letters")
        levels = [{"key": f"TEA-{n}", "value": str(n * 7 % 90)} for n in range(240)]
        site.create("inventory.levels", levels, 2, {"cleanup.policy": "compact"})
        prefix = site.register("shipments-value", SHIPMENT, "PROTOBUF") + b"\0"
        site.create("shipments", [{"key": f"order-{n}", "value": prefix + b"\n\x08PX-%05d\x10\x02" % n} for n in range(12)])
        self.sell(count, seconds=3600)
        for group, topic, offsets in ("billing", "orders", [1] * 6), ("warehouse-export", "orders", [2] * 6), \
                ("fraud-detection", "payments", [1] * 3), ("tracking", "shipments", [12]):
            site.commit(group, topic, offsets)
        site.queue("label-printers", "shipments")
        self.add_access()
        for name in "checkout-1", "invoices-0-1":
            producer = Producer(site.client | {"transactional.id": name, "transaction.timeout.ms": 900_000})
            producer.init_transactions(120)
            producer.begin_transaction()
            producer.produce("payments", '{"amount":12.50}')
            producer.flush(120)
        site.prepare("invoices-0-1")

    def add_access(self):
        for name, operation in ("billing", "READ"), ("checkout", "WRITE"):
            self.site.call("POST", "users", {"name": name, "password": f"{name}-secret"})
            acl = {"resource_type": "TOPIC", "pattern_type": "PREFIXED", "principal": f"User:{name}", "operation": operation}
            if self.site.user:
                self.site.call("POST", "acls", {"acls": [acl | {"name": topic} for topic in ("orders", "payments")]})
        self.site.call("PATCH", "quotas", {"entity": {"user": "checkout"}, "quotas": {"producer_byte_rate": 10 << 20}})

    def order(self, number, timestamp):
        pick, between = self.chance.choice, self.chance.randrange
        value = io.BytesIO()
        fastavro.schemaless_writer(value, ORDER, {
            "id": 9007199254740993 + number, "status": pick(["placed", "paid", "shipped"]), "amount": between(1100, 40000) / 100,
            "customer": {"id": f"c-{between(10000, 99999)}", "country": ["DE", "FR", "NL", "SE", "PL"][number % 5]},
            "items": [{"sku": f"TEA-{between(240)}", "quantity": between(1, 5)}]})
        return {"key": f"order-{48000 + number}", "value": self.prefix + value.getvalue(), "timestamp": timestamp,
                "partition": number % 6, "headers": {"source": pick(["web", "app"]), "trace-id": f"{between(1 << 64):016x}"}}

    def sell(self, count, seconds=1):
        """Writes the records of the last seconds."""
        numbers, now = range(self.sold, self.sold + count), time.time()
        self.sold += count
        self.site.produce("orders", [self.order(n, int(1000 * (now - (self.sold - n) * seconds / count))) for n in numbers])
        self.site.produce("payments", [{"value": json.dumps({"order": n, "amount": n % 400}), "partition": n % 3} for n in numbers])
        self.site.produce("page-views", [json.dumps({"path": f"/products/TEA-{n % 240}"}) for n in numbers] * 8)
