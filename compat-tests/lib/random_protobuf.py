"""Random Protobuf files and messages."""

import math
import struct
import subprocess
import sys
import tempfile

from google.protobuf import descriptor_pb2, json_format, message_factory
from google.protobuf.descriptor import FieldDescriptor as Field

KEYS = "int32 int64 uint32 uint64 sint32 sint64 fixed32 fixed64 sfixed32 sfixed64 bool string".split()
SCALARS = [*KEYS, "float", "double", "bytes"]
WELL_KNOWN = "Timestamp Duration FieldMask Struct Value ListValue Any Empty Int64Value BytesValue BoolValue".split()
IMPORTS = "timestamp duration field_mask struct any empty wrappers descriptor".split()
HEADERS = ['syntax = "proto2";', 'syntax = "proto3";', 'edition = "2023";', 'edition = "2024";']
TEXTS = ["", "a", "\u00e9", "e\u0301", '"\\\n\0', "\U0001f600", "@type", "x" * 200]
DEFAULTS = {
    "int32": ["-0x10", "017"],
    "uint64": ["18446744073709551615"],
    "double": ["-inf", "1e100", ".5", "3"],
    "float": ["0.1", "nan"],
    "bool": ["true"],
    "string": [r'"a\n\u00e9" ' + "'\"'"],
    "bytes": [r'"\xff\0\'"'],
}
RANGES = {
    Field.CPPTYPE_INT32: (-(2**31), 2**31 - 1),
    Field.CPPTYPE_INT64: (-(2**63), 2**63 - 1),
    Field.CPPTYPE_UINT32: (0, 2**32 - 1),
    Field.CPPTYPE_UINT64: (0, 2**64 - 1),
}
# Fields 18000 to 18002, which no file has: a number, a string, and a group with a number in it.
UNKNOWN = bytes.fromhex("80e50807 8ae5080161 93e508 0801 94e508")


class RandomFile:
    """The text of a file that protoc accepts."""

    def __init__(self, rng, package):
        self.rng, self.count = rng, 0
        header = rng.choice(HEADERS)
        self.proto2, self.proto3, self.edition = "proto2" in header, "proto3" in header, "edition" in header
        self.types = ["M0", f".{package}.M1", f"{package}.M2", "M0.Inner"]
        label = "optional " if self.proto2 else ""
        lines = [header, f"package {package}; // a comment"]
        lines += [f'import "google/protobuf/{name}.proto";' for name in IMPORTS]
        lines += self.some('option java_package = "a.b";', "option optimize_for = CODE_SIZE;")
        if self.edition:
            lines += self.some(
                "option features = { repeated_field_encoding: EXPANDED };",
                "option features.message_encoding = DELIMITED;",
            )
        if "2024" in header:
            lines.append("option features.enforce_naming_style = STYLE_LEGACY;")
        lines += [self.message(f"M{index}", 0) for index in range(3)]
        closed = "option features.enum_type = CLOSED;" if self.edition and rng.random() < 0.5 else ""
        lines.append(f"enum E {{ {closed} ZERO = 0; MINUS = -1; BIG = 2147483647 [deprecated = true]; reserved 5; }}")
        lines.append(f"message Note {{ {label}string text = 1; repeated sint32 marks = 2; {label}E kind = 3; }}")
        lines.append(f"extend google.protobuf.FieldOptions {{ {label}Note note = {50000 + int(package[1:])}; }}")
        if not self.proto3:
            lines.append(f"extend M0 {{ repeated sint64 more = 5000; {label}M1 other = 5001; }}")
        lines += self.some("service S { rpc Call (stream M0) returns (M1) { option deprecated = true; } }")
        self.text = "\n".join(lines)

    def some(self, *choices):
        return [choice for choice in choices if self.rng.random() < 0.4]

    def name(self, start):
        self.count += 1
        return f"{start}{self.count}"

    def message(self, name, depth):
        return f"message {name} {self.body(name, depth)}"

    def body(self, name, depth):
        rng = self.rng
        numbers = rng.sample([*range(1, 40), 2047, 2048, 536870911], 30)
        parts = [self.member(numbers, depth) for _ in range(rng.randrange(8 if depth == 0 else 3))]
        parts += self.some("reserved 100 to 110, 50;", "option deprecated = true;", "/* a\ncomment */;")
        if name == "M0":
            parts.append(self.message("Inner", 1))
            parts += [] if self.proto3 else ["extensions 5000 to 5999;"]
        if depth < 2 and rng.random() < 0.3:
            parts.append(self.message(self.name("N"), depth + 1))
        rng.shuffle(parts)
        return "{\n" + "\n".join(parts) + "\n}"

    def member(self, numbers, depth):
        rng = self.rng
        kind = rng.random()
        if kind < 0.15:
            return f"map<{rng.choice(KEYS)}, {self.type()}> {self.name('a_map')} = {numbers.pop()};"
        if kind < 0.3:
            fields = " ".join(self.field("", numbers, depth, True) for _ in range(rng.randint(1, 3)))
            return f"oneof {self.name('choice')} {{ {fields} }}"
        labels = ["optional"] * 2 if self.proto2 else ["", "optional"] if self.proto3 else ["", ""]
        return self.field(rng.choice([*labels, "repeated"]), numbers, depth, False)

    def type(self):
        rng = self.rng
        return rng.choice(
            [*rng.sample(SCALARS, 4), "E", rng.choice(self.types), "google.protobuf." + rng.choice(WELL_KNOWN)]
        )

    def field(self, label, numbers, depth, in_oneof):
        rng = self.rng
        if self.proto2 and depth < 2 and rng.random() < 0.15:
            return f"{label} group {self.name('G')} = {numbers.pop()} {self.body('', depth + 1)}"
        kind, name = self.type(), self.name("a_field")
        options = self.some(
            rng.choice(["(note) = { marks: [1, -2] text: 'x' }", "(note).kind = BIG, (note).marks = 3"]),
            rng.choice(["deprecated = true", f'json_name = "json {name}"']),
        )
        if kind in SCALARS and rng.random() < 0.5:
            if label == "repeated":
                if kind not in ("string", "bytes") and not self.edition:
                    options.append(f"packed = {rng.choice(['true', 'false'])}")
            elif self.edition and not in_oneof and rng.random() < 0.7:
                options.append(f"features.field_presence = {rng.choice(['IMPLICIT', 'LEGACY_REQUIRED'])}")
            elif self.proto2 and not in_oneof and rng.random() < 0.3:
                label = "required"
            elif kind in DEFAULTS and not self.proto3:
                options.append(f"default = {rng.choice(DEFAULTS[kind])}")
        return f"{label} {kind} {name} = {numbers.pop()} {'[' + ', '.join(options) + ']' if options else ''};"


def random_scalar(rng, field):
    if field.cpp_type in RANGES:
        low, high = RANGES[field.cpp_type]
        return rng.choice([0, 1, low, high, rng.randint(low, high), rng.randint(max(low, -200), 200)])
    if field.cpp_type == Field.CPPTYPE_ENUM:
        return rng.choice([value.number for value in field.enum_type.values] + [7] * (not field.enum_type.is_closed))
    if field.cpp_type == Field.CPPTYPE_BOOL:
        return rng.random() < 0.5
    if field.cpp_type == Field.CPPTYPE_STRING:
        return rng.choice(TEXTS) if field.type == Field.TYPE_STRING else rng.randbytes(rng.randrange(5))
    return rng.choice([0.0, -0.0, 0.1, 1e30, math.inf, -math.inf, math.nan, rng.uniform(-1e6, 1e6)])


def random_json(rng, depth):
    if depth > 0 and rng.random() < 0.3:
        return [random_json(rng, depth - 1) for _ in range(rng.randrange(3))]
    if depth > 0 and rng.random() < 0.3:
        return {rng.choice(TEXTS): random_json(rng, depth - 1) for _ in range(rng.randrange(3))}
    return rng.choice([None, True, False, 0, -1.5, 1e300, "", "NaN"])


def fill_well_known(rng, message):
    """Returns false for a message that any values of its fields suit."""
    name, nanos = message.DESCRIPTOR.name, rng.choice([0, 5_000_000, 5000, rng.randrange(10**9)])
    if name == "Timestamp":
        message.seconds, message.nanos = (
            rng.choice([-62135596800, 253402300799, rng.randint(-6 * 10**10, 10**11)]),
            nanos,
        )
    elif name == "Duration":
        sign = rng.choice([1, -1])
        message.seconds, message.nanos = sign * rng.choice([0, rng.randrange(315576000000)]), sign * nanos
    elif name == "FieldMask":
        message.paths.extend(rng.sample(["a", "b_c.d", "e1"], rng.randrange(3)))
    elif name in ("Struct", "Value", "ListValue"):
        value = random_json(rng, 2)
        json_format.ParseDict({"Struct": {"k": value}, "Value": value, "ListValue": [value]}[name], message)
    elif name == "Any":
        # Always one type: a merge could otherwise join the name of one with the bytes of another.
        inner = new_message(message.DESCRIPTOR.file.pool.FindMessageTypeByName("google.protobuf.Duration"))
        fill(rng, inner, 1)
        message.Pack(inner)
    else:
        return False
    return True


def fill(rng, message, depth):
    message.SetInParent()
    descriptor = message.DESCRIPTOR
    if fill_well_known(rng, message):
        return
    for field in [*descriptor.fields, *descriptor.file.pool.FindAllExtensions(descriptor)]:
        if not field.is_required and (depth == 0 or rng.random() < 0.3):
            continue
        if not field.is_repeated and not field.message_type:
            setattr(message, field.name, random_scalar(rng, field))
            continue
        target = message.Extensions[field] if field.is_extension else getattr(message, field.name)
        if not field.is_repeated:
            fill(rng, target, depth - 1)
            continue
        for _ in range(rng.randrange(4)):
            if not field.message_type:
                target.append(random_scalar(rng, field))
            elif not field.message_type.GetOptions().map_entry:
                fill(rng, target.add(), depth - 1)
            else:
                key, value = field.message_type.fields
                if value.message_type:
                    fill(rng, target[random_scalar(rng, key)], depth - 1)
                else:
                    target[random_scalar(rng, key)] = random_scalar(rng, value)


def new_message(descriptor):
    return message_factory.GetMessageClass(descriptor)()


def same_json(ours, theirs):
    """Floats of 32 bits may differ in digits that they do not have."""
    if isinstance(ours, dict) and isinstance(theirs, dict):
        return ours.keys() == theirs.keys() and all(same_json(ours[key], theirs[key]) for key in ours)
    if isinstance(ours, list) and isinstance(theirs, list):
        return len(ours) == len(theirs) and all(map(same_json, ours, theirs))
    if isinstance(ours, float) and isinstance(theirs, float) and ours != theirs:
        return struct.pack("f", ours) == struct.pack("f", theirs)
    return ours == theirs and isinstance(ours, bool) == isinstance(theirs, bool)


def compile_files(texts):
    """The descriptors of the imports, and those of the texts."""
    with tempfile.TemporaryDirectory() as folder:
        names = [f"{index}.proto" for index in range(len(texts))]
        for name, text in zip(names, texts):
            with open(f"{folder}/{name}", "w", encoding="utf-8") as file:
                file.write(text)
        imports = [f"google/protobuf/{name}.proto" for name in IMPORTS]
        command = [sys.executable, "-m", "grpc_tools.protoc", f"-I{folder}", "--retain_options", f"-o{folder}/all"]
        run = subprocess.run([*command, *imports, *names], capture_output=True, text=True, timeout=120, check=False)
        assert run.returncode == 0, run.stderr[-2000:]
        with open(f"{folder}/all", "rb") as file:
            files = descriptor_pb2.FileDescriptorSet.FromString(file.read()).file
    return files[: len(imports)], files[len(imports) :]
