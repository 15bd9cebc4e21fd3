"""A schema registry for tests, on loopback. It parses no schema, and calls those with "BREAKING" incompatible."""

import base64
import hashlib
import http.server
import importlib.resources
import json
import pathlib
import ssl
import tempfile
import threading
import urllib.parse
import uuid

from google.protobuf import descriptor_pb2
from grpc_tools import protoc


class Refusal(Exception):
    """Its arguments are an error code and a message."""


def descriptors(files, name):
    """What protoc makes of one of the files and of those that it imports; that one is the last."""
    with tempfile.TemporaryDirectory() as home:
        for path, text in files.items():
            pathlib.Path(home, path).parent.mkdir(parents=True, exist_ok=True)
            pathlib.Path(home, path).write_text(text, encoding="utf-8")
        known = importlib.resources.files("grpc_tools") / "_proto"
        assert protoc.main(["protoc", f"-I{home}", f"-I{known}", "--include_imports", f"-o{home}/out", name]) == 0
        return descriptor_pb2.FileDescriptorSet.FromString(pathlib.Path(home, "out").read_bytes()).file


def is_descriptor(request):
    return request.get("schemaType") == "PROTOBUF" and " " not in request["schema"]


def context(subject):
    return subject[: subject.index(":", 1) + 1] if subject.startswith(":.") else ""


class Registry:
    """`schemas` has the schemas by context and id, and `subjects` has the ids by subject and version."""

    def __init__(self, prefix="", certificate=None, clients=None):
        """With `certificate` it uses TLS, and with `clients` it wants a certificate of that authority."""
        self.schemas, self.subjects, self.deleted, self.requests, self.prefix = {}, {}, set(), [], prefix
        self.settings = {("config", None): "BACKWARD", ("mode", None): "READWRITE"}
        # Gets the path and the headers of each request, and may raise a refusal.
        self.guard = lambda path, headers: None
        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.server.registry, self.server.handle_error = self, lambda *_: None
        if certificate:
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            tls.load_cert_chain(certificate)
            if clients:
                tls.verify_mode = ssl.CERT_REQUIRED
                tls.load_verify_locations(clients)
            self.server.socket = tls.wrap_socket(self.server.socket, server_side=True)
        self.url = f"{'https' if certificate else 'http'}://127.0.0.1:{self.server.server_port}{prefix}"

    def __enter__(self):
        threading.Thread(target=self.server.serve_forever, args=(0.01,), daemon=True).start()
        return self

    def __exit__(self, *_):
        self.server.shutdown()
        self.server.server_close()

    def add(self, subject, schema, kind="AVRO", references=()):
        """Returns the id."""
        entry = {"schema": schema} | ({"schemaType": kind} if kind != "AVRO" else {})
        entry |= {"references": list(references)} if references else {}
        entry["guid"] = str(uuid.UUID(bytes=hashlib.md5(json.dumps(entry).encode()).digest()))
        own = {number: known for (place, number), known in self.schemas.items() if place == context(subject)}
        number = next((number for number, known in own.items() if known == entry), len(own) + 1)
        self.schemas[context(subject), number] = entry
        versions = self.subjects.setdefault(subject, {})
        if number not in versions.values():
            versions[max(versions, default=0) + 1] = number
        return number

    def versions(self, subject, query):
        found = [n for n in self.subjects.get(subject, {}) if "deleted" in query or (subject, n) not in self.deleted]
        if not found:
            raise Refusal(40401, f"Subject '{subject}' not found.")
        return found

    def version(self, subject, name, query):
        known = self.versions(subject, query)
        version = known[-1] if name in ("latest", "-1") else int(name)
        if version not in known:
            raise Refusal(40402, f"Version {name} not found.")
        number = self.subjects[subject][version]
        schema = self.shown(self.schemas[context(subject), number], query)
        return {"subject": subject, "version": version, "id": number, **schema}

    def shown(self, entry, query):
        if query.get("format") != "serialized" or "syntax" not in entry["schema"]:
            return entry
        files = {name: self.schemas["", versions[1]]["schema"] for name, versions in self.subjects.items()}
        files = {name: text for name, text in files.items() if name.endswith(".proto")} | {"own": entry["schema"]}
        return entry | {"schema": base64.b64encode(descriptors(files, "own")[-1].SerializeToString()).decode()}

    def delete(self, subject, name, query):
        versions = self.versions(subject, {"deleted"})
        if name:
            versions = [self.version(subject, name, {"deleted": "true"})["version"]]
        places = {(subject, version) for version in versions}
        if ("permanent" in query) != (places <= self.deleted):
            raise Refusal(40404 + 2 * bool(name) + ("permanent" in query), "It is deleted already, or not yet.")
        self.deleted |= places
        if "permanent" in query:
            self.deleted -= places
            for version in versions:
                del self.subjects[subject][version]
        return versions[0] if name else versions

    def setting(self, method, kind, subject, query, body):
        name = "compatibility" if kind == "config" else "mode"
        if kind == "config" and method != "GET" and self.settings.get(("mode", subject)) == "READONLY":
            raise Refusal(42205, "Subject is in read-only mode")
        if method == "PUT":
            self.settings[kind, subject] = body[name]
            return body
        if (kind, subject) not in self.settings and "defaultToGlobal" not in query:
            raise Refusal(40408 + (kind == "mode"), "The subject has no such setting")
        value = self.settings.get((kind, subject), self.settings[kind, None])
        if method == "DELETE":
            del self.settings[kind, subject]
        return {"compatibilityLevel" if kind == "config" else "mode": value}

    def answer(self, method, path, query, body):
        match method, *path:
            case "GET", "subjects":
                return [name for name, versions in self.subjects.items()
                        if any("deleted" in query or (name, version) not in self.deleted for version in versions)]
            case "GET", "subjects", subject, "versions":
                return self.versions(subject, query)
            case "GET", "subjects", subject, "versions", name:
                return self.version(subject, name, query)
            case "POST", "subjects", subject, *_ if is_descriptor(body):
                # A real registry would find out that the descriptor is that of this text.
                return self.version(subject, "latest", {})
            case "POST", "subjects", subject, "versions":
                if "BREAKING" in body["schema"]:
                    raise Refusal(409, "Schema being registered is incompatible with an earlier schema" + '"' * 9000)
                number = self.add(subject, body["schema"], body.get("schemaType", "AVRO"), body.get("references"))
                return {"id": number, "guid": self.schemas[context(subject), number]["guid"]}
            case "POST", "subjects", subject:
                for version in self.versions(subject, query):
                    if (found := self.version(subject, version, {}))["schema"] == body["schema"]:
                        return found
            case "DELETE", "subjects", subject, *rest:
                return self.delete(subject, rest[1] if rest else None, query)
            case "GET", "schemas", "ids", number:
                if found := self.schemas.get((context(query.get("subject", "")), int(number))):
                    return self.shown(found, query)
            case "GET", "schemas", "guids", guid:
                for found in self.schemas.values():
                    if found["guid"] == guid:
                        return self.shown(found, query)
            case "POST", "compatibility", "subjects", subject, "versions", *rest:
                self.version(subject, rest[0] if rest else "latest", {})
                reasons = ["a field is gone\x1b[2J"] if "BREAKING" in body["schema"] else []
                return {"is_compatible": not reasons} | ({"messages": reasons} if "verbose" in query else {})
            case _, "config" | "mode" as kind, *rest:
                return self.setting(method, kind, rest[0] if rest else None, query, body)
            case "GET", "associations", *_:
                return []
            case _:
                raise Refusal(404, "HTTP 404 Not Found")
        raise Refusal(40403, "Schema not found")


class Handler(http.server.BaseHTTPRequestHandler):
    def serve(self):
        registry, url = self.server.registry, urllib.parse.urlsplit(self.path)
        registry.requests.append(f"{self.command} {self.path}")
        body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "null")
        query = {name: value for name, value in urllib.parse.parse_qsl(url.query) if value.lower() != "false"}
        path = [urllib.parse.unquote(part) for part in url.path.removeprefix(registry.prefix).split("/")[1:]]
        try:
            registry.guard(url.path, self.headers)
            if not url.path.startswith(registry.prefix):
                raise Refusal(404, "HTTP 404 Not Found")
            status, answer = 200, registry.answer(self.command, path, query, body)
        except Refusal as refusal:
            code, message = refusal.args
            status, answer = int(str(code)[:3]), {"error_code": code, "message": message}
        data = json.dumps(answer).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    do_GET = do_POST = do_PUT = do_DELETE = serve

    def log_message(self, *_):
        pass
