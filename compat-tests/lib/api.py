"""A client of the HTTP API. It checks the status of each answer, and its body against the OpenAPI description."""

import base64
import functools
import http.client
import json
import re
import urllib.parse

import jsonschema

#: The settings of a broker that serves the API on a free port.
SERVED = ["strom.admin.listener=HTTP://127.0.0.1:0", "strom.admin.services=all"]


def quoted(name):
    """A name as one part of a path."""
    return urllib.parse.quote(name, safe="")


class Api:
    """`api.get("/topics", limit=5)`, `api.post("/topics", {"topic": "a"}, status=201)`; `login` is `user:password`."""

    def __init__(self, broker, login=None):
        self.broker, self.login = broker, login
        self.headers = {"Authorization": "Basic " + base64.b64encode(login.encode()).decode()} if login else {}

    @property
    def url(self):
        """The broker's address with the login, as `--registry` takes it."""
        return f"http://{urllib.parse.quote(self.login, safe=':') + '@' if self.login else ''}{self.broker.admin}"

    def connect(self):
        return http.client.HTTPConnection(self.broker.admin, timeout=120)

    def send(self, method, path, body=None, **query):
        """The status and the JSON of an answer, unchecked. A body of bytes is sent as it is."""
        words = {name: value if isinstance(value, str) else json.dumps(value) for name, value in query.items()}
        target = f"/api/v1{path}" + ("?" + urllib.parse.urlencode(words, quote_via=urllib.parse.quote) if words else "")
        data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        connection = self.connect()
        try:
            connection.request(method, target, data, self.headers | {"Content-Type": "application/json"})
            answer = connection.getresponse()
            return answer.status, json.loads(answer.read() or "null")
        finally:
            connection.close()

    def call(self, method, path, body=None, status=200, **query):
        """The JSON of an answer with this status; of an error, its member `error`."""
        found, answer = self.send(method, path, body, **query)
        assert found == status, f"{method} {path[:200]}: {found}, not {status}: {answer}"
        if status >= 400:
            return answer["error"]
        jsonschema.Draft202012Validator(self.schema(method, path, status)).validate(answer)
        return answer

    get = functools.partialmethod(call, "GET")
    post = functools.partialmethod(call, "POST")
    put = functools.partialmethod(call, "PUT")
    patch = functools.partialmethod(call, "PATCH")
    delete = functools.partialmethod(call, "DELETE")

    @functools.cached_property
    def description(self):
        return self.send("GET", "/openapi.json")[1]

    def schema(self, method, path, status):
        for pattern, item in self.description["paths"].items():
            if method.lower() in item and re.fullmatch(re.sub(r"{\w+}", "[^/]+", pattern), f"/api/v1{path}"):
                content = item[method.lower()]["responses"][str(status)].get("content", {})
                schema = content.get("application/json", {}).get("schema", {})
                return schema | {"components": self.description["components"]}
        raise AssertionError(f"{method} {path} is not described")
