"""Compares Strom's Protobuf with protoc and Python's protobuf, on random files and messages."""

import base64
import json
import random

import pytest
from google.protobuf import descriptor_pb2, descriptor_pool, json_format
from lib.random_protobuf import UNKNOWN, RandomFile, compile_files, fill, new_message, same_json

from .probe import Probe


def fingerprint(descriptor, payload):
    """The same bytes for equal messages."""
    message = new_message(descriptor)
    message.MergeFromString(payload)
    return message.SerializePartialToString(deterministic=True)


def mutated(rng, data):
    at = rng.randrange(len(data) + 1)
    piece = rng.choice([b"", rng.randbytes(1), bytes([rng.randrange(32)]), data[rng.randrange(at + 1) : at][:30]])
    return data[:at] if rng.random() < 0.2 else data[:at] + piece + data[at + rng.randrange(2) :]


def results(answer, key, member):
    assert all(member in item for item in answer[key]), [item for item in answer[key] if member not in item]
    return [item[member] for item in answer[key]]


def check_texts(probe, text, serialized):
    answer = probe.ask(text)
    assert "error" not in answer, answer
    assert probe.ask(serialized) == answer, f"the descriptor is another schema: {probe.ask(serialized)}\n{answer}"
    assert probe.ask(answer["canonical"]) == answer, f"the canonical text is another schema: {answer}"
    again = probe.ask(answer["normalized"], writer={"schema": text})
    assert again.get("normalized") == answer["normalized"] and not again["incompatibilities"], again
    return answer["canonical"]


def check_descriptor(probe, text, file, imports):
    """What `format=serialized` answers must load in a pool, and be the same schema there."""
    serialized = base64.b64decode(probe.ask(text, describe=True)["descriptor"])
    written = descriptor_pb2.FileDescriptorProto.FromString(serialized)
    written.name = file.name
    pool = descriptor_pool.DescriptorPool()
    for each in [*imports, written]:
        pool.Add(each)
    loaded = base64.b64encode(pool.FindFileByName(file.name).serialized_pb).decode()
    assert probe.ask(loaded) == probe.ask(text), f"the written descriptor is another schema: {written}"


def check_data(rng, probe, schema, position, descriptor):
    def ask(**question):
        return probe.ask(schema, message=position, **question)

    pool, messages = descriptor.file.pool, [new_message(descriptor) for _ in range(4)]
    for message in messages:
        fill(rng, message, 3)
    payloads = [message.SerializeToString() for message in messages]
    camel_case = [json_format.MessageToJson(message, descriptor_pool=pool) for message in messages]
    odd = [payloads[0] + payloads[1], UNKNOWN + payloads[2] + payloads[3] + UNKNOWN]
    damaged = [mutated(rng, rng.choice(payloads)) for _ in range(12)]
    answer = ask(decode=payloads + odd + damaged)
    texts = results({"decoded": answer["decoded"][:6]}, "decoded", "json")
    for message, text in zip(messages, texts):
        expected = json_format.MessageToDict(message, preserving_proto_field_name=True, descriptor_pool=pool)
        assert same_json(json.loads(text), expected), f"decoded {text}\nexpected {expected}"
    readable = [item["json"] for item in answer["decoded"][6:] if "json" in item]
    encoded = results(ask(encode=texts + camel_case + readable), "encoded", "payload")
    for index, (text, ours, theirs) in enumerate(zip(texts + camel_case, encoded, payloads + odd + payloads)):
        assert fingerprint(descriptor, ours) == fingerprint(descriptor, theirs), f"{index}: {text}\n{ours}\n{theirs}"
    assert [len(payload) for payload in encoded[:4]] == [len(payload) for payload in payloads], "another size"
    again = results(ask(encode=results(ask(decode=encoded[10:]), "decoded", "json")), "encoded", "payload")
    assert again == encoded[10:], f"damaged payloads change on their way through JSON: {readable}"


def check_damaged_schemas(rng, probe, text, descriptor):
    for _ in range(4):
        for schema in [
            mutated(rng, text.encode()).decode(errors="replace"),
            base64.b64encode(mutated(rng, descriptor)).decode(),
        ]:
            answer = probe.ask(schema, decode=[rng.randbytes(4)], encode=["{}"])
            if "error" not in answer:
                again = probe.ask(answer["canonical"])
                assert "error" not in again, f"{again}\n{answer['canonical']}"


@pytest.mark.release
def test_random_files_agree_with_protoc_and_protobuf(seed):
    rng = random.Random(seed)
    texts = [RandomFile(rng, f"p{index}").text for index in range(20)]
    imports, files = compile_files(texts)
    pool = descriptor_pool.DescriptorPool()
    for file in [*imports, *files]:
        pool.Add(file)
    with Probe("PROTOBUF") as probe:
        for text, file in zip(texts, files, strict=True):
            serialized = base64.b64encode(file.SerializeToString()).decode()
            inner = [nested.name for nested in file.message_type[0].nested_type].index("Inner")
            try:
                canonical = check_texts(probe, text, serialized)
                check_descriptor(probe, text, file, imports)
                for schema, position, name in [
                    (text, [0], "M0"),
                    (serialized, [1], "M1"),
                    (canonical, [0, inner], "M0.Inner"),
                ]:
                    check_data(rng, probe, schema, position, pool.FindMessageTypeByName(f"{file.package}.{name}"))
                check_damaged_schemas(rng, probe, text, file.SerializeToString())
            except AssertionError:
                print(f"seed {seed}:\n{text}")
                raise
