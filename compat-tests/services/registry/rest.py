"""What the cases share: brokers that serve the registry, and its REST API."""

import base64
import http.client
import json

from confluent_kafka.admin import AdminClient

SERVED = ["strom.admin.listener=HTTP://127.0.0.1:0", "strom.admin.services=all"]


def address(broker):
    return broker.admin.split(",")[0].removeprefix("http://")


def ask(broker, method, path, body=None, user=None):
    """The status and the JSON of the answer."""
    headers = {"Content-Type": "application/json"}
    if user:
        headers["Authorization"] = "Basic " + base64.b64encode(f"{user}:secret".encode()).decode()
    connection = http.client.HTTPConnection(address(broker), timeout=30)
    try:
        connection.request(method, path, None if body is None else json.dumps(body), headers)
        answer = connection.getresponse()
        return answer.status, json.loads(answer.read())
    finally:
        connection.close()


def done(broker, method, path, body=None, user=None):
    status, answer = ask(broker, method, path, body, user)
    assert status == 200, (method, path, status, answer)
    return answer


def schema(name):
    """The body that registers a schema of its own for each name."""
    return {"schema": json.dumps({"type": "fixed", "name": name, "size": 1})}


def register(broker, name, user=None):
    """Registers `schema(name)` in the subject of that name, and returns its id."""
    return done(broker, "POST", f"/subjects/{name}/versions", schema(name), user)["id"]


def name_of(broker, number):
    return json.loads(done(broker, "GET", f"/schemas/ids/{number}")["schema"])["name"]


def refusal(broker, name):
    """Why the registry cannot store `schema(name)`."""
    status, answer = ask(broker, "POST", f"/subjects/{name}/versions", schema(name))
    assert (status, answer.get("error_code")) == (500, 50001), answer
    return answer["message"]


def partition(broker):
    """The partition of `_schemas`, if there is one."""
    admin = AdminClient({"bootstrap.servers": broker.bootstrap, "log_level": 0})
    topic = admin.list_topics(timeout=10).topics.get("_schemas")
    return topic and topic.partitions[0]
