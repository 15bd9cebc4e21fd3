"""N: the metrics of clients (KIP-714). Kafka needs a plugin for them, and Strom a collector."""
import contextlib
import uuid

from cases.configs import DELETE, METRICS, SET, altered
from lib.broker import connect, eventually, expect
from lib.case import case, skip

NONE, INVALID, BAD_CODEC, THROTTLED, UNKNOWN_SUBSCRIPTION, TOO_LARGE = 0, 42, 76, 89, 117, 118


class Client(contextlib.ExitStack):
    """A connection with a client id of its own. Its subscriptions end with it."""

    def __init__(self):
        super().__init__()
        self.connection, self.name = self.enter_context(connect()), f"c-{uuid.uuid4().hex[:12]}"
        if "PushTelemetry" not in self.connection.versions():
            self.close()
            skip("the broker does not take the metrics of clients")

    def subscribe(self, metrics, interval, match=None):
        name = f"m-{uuid.uuid4().hex[:12]}"
        values = {"metrics": metrics, "interval.ms": str(interval), "match": match or f"client_id={self.name}"}
        altered(self.connection, METRICS, name, *((key, SET, value) for key, value in values.items()))
        self.callback(altered, self.connection, METRICS, name, *((key, DELETE, None) for key in values))

    def get(self, told=None):
        body = {"ClientInstanceId": told["ClientInstanceId"]} if told else {}
        return self.connection.call("GetTelemetrySubscriptions", 0, body, client=self.name)

    def told(self, metrics, interval):
        def check():
            told = self.get()
            assert (sorted(told["RequestedMetrics"]), told["PushIntervalMs"]) == (metrics, interval), told
            return told
        return eventually(check)

    def push(self, told, **fields):
        body = {name: told[name] for name in ("ClientInstanceId", "SubscriptionId")} | {"Metrics": b""} | fields
        return self.connection.call("PushTelemetry", 0, body, client=self.name)["ErrorCode"]


def undisturbed(check):
    """A change of any subscription, also by another case, makes the broker forget its clients."""
    def repeated():
        with Client() as client:
            eventually(lambda: check(client))
    return repeated


@case("N-12", "a client without a subscription gets an instance id, or keeps its own, and is asked for no metrics")
def without_subscription():
    with Client() as client:
        told, own = client.told([], 300000), uuid.uuid4()
        assert told["ClientInstanceId"] not in (uuid.UUID(int=0), client.get()["ClientInstanceId"])
        assert told["AcceptedCompressionTypes"] == [4, 3, 1, 2]
        assert told["TelemetryMaxBytes"] == 1 << 20 and told["DeltaTemporality"]
        assert client.get({"ClientInstanceId": own})["ClientInstanceId"] == own


@case("N-12", "the subscriptions that match wholly are joined, with the shortest interval and at most five minutes")
def joined():
    with Client() as client:
        client.subscribe("part.", 100, f"client_id={client.name[:-1]}")
        client.subscribe("half.", 100, f"client_id={client.name},client_source_port=1")
        client.subscribe("a.,b.", 600000)
        client.told(["a.", "b."], 300000)
        client.subscribe("b.,c.", 7000, f"client_id={client.name[:-1]}.,client_software_name=unknown")
        client.told(["a.", "b.", "c."], 7000)
        client.subscribe("*", 9000)
        client.told(["*"], 7000)


@case("N-12", "after a change of its subscription a push gets 117; the next is taken after the new interval")
def changed():
    with Client() as client:
        old = client.get()
        client.subscribe("a.", 200)
        client.told(["a."], 200)
        expect(client.push(old), UNKNOWN_SUBSCRIPTION)
        new = client.get(old)
        expect(new["ErrorCode"], NONE)
        assert new["SubscriptionId"] != old["SubscriptionId"]
        for _ in range(2):
            eventually(lambda: expect(client.push(new), NONE))


@case("N-12", "within the interval only the first and a terminating push are taken (89); nothing follows that (42)")
@undisturbed
def throttled(client):
    told = client.get()
    expect(client.get(told)["ErrorCode"], THROTTLED)
    codes = [client.push(told, Terminating=is_last) for is_last in (False, False, True, True)]
    assert codes == [NONE, THROTTLED, NONE, INVALID], codes


@case("N-12", "a push with a reserved id → 42, an unknown codec → 76, too many bytes → 118; 76 and 117 allow a new question")
@undisturbed
def refused(client):
    for fields, code, next_code in [
        ({"ClientInstanceId": uuid.UUID(int=0)}, INVALID, THROTTLED),
        ({"ClientInstanceId": uuid.UUID(int=1)}, INVALID, THROTTLED),
        ({"SubscriptionId": 1, "CompressionType": 5}, UNKNOWN_SUBSCRIPTION, NONE),
        ({"CompressionType": 5}, BAD_CODEC, NONE),
        ({"Metrics": bytes((1 << 20) + 1)}, TOO_LARGE, THROTTLED),
    ]:
        told = client.get()
        expect(client.push(told, **fields), code)
        expect(client.get(told)["ErrorCode"], next_code)


@case("N-12", "a subscription id holds on a new connection")
def reconnected():
    with Client() as first:
        told = first.get()
    with Client() as second:
        expect(second.push(told), NONE)
