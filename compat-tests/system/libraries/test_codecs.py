"""The broker refuses compressed records that a fast path of its libraries would accept, and that consumers cannot read."""

import random
import struct
import zlib

import pyarrow
from conformance.lib import wire
from conformance.lib.broker import connect
from lib.strom import Broker

GZIP, ZSTD, INVALID_RECORD = 1, 4, 87


def codes(codec, *blocks):
    with Broker() as broker, connect(to=broker.bootstrap) as client:
        topic = client.create_topic()
        return [client.produce(topic, wire.batch([b""], codec=codec, records=block))["ErrorCode"] for block in blocks]


def fixed_code(symbol):
    """The bits of a literal or a length in deflate's fixed code (RFC 1951, 3.2.6)."""
    start, first, width = next(row for row in [(280, 0xC0, 8), (256, 0, 7), (144, 0x190, 9), (0, 0x30, 8)] if symbol >= row[0])
    return f"{first + symbol - start:0{width}b}"


def test_gzip_with_a_reserved_symbol_is_refused():
    record = wire.record(None, b"a" * 300, (), 0, 0)
    start = record.index(b"aaa") + 1

    def packed(symbol):
        """The symbol stands for a match of 258 bytes at the distance 1."""
        bits = "".join(["110", *map(fixed_code, record[:start]), fixed_code(symbol), "00000", *map(fixed_code, record[start + 258:]), fixed_code(256)])
        block = int(bits[::-1], 2).to_bytes((len(bits) + 7) // 8, "little")
        return b"\x1f\x8b\x08\0\0\0\0\0\0\3" + block + struct.pack("<II", zlib.crc32(record), len(record))

    assert codes(GZIP, packed(285), packed(286)) == [0, INVALID_RECORD]


def test_zstd_that_reaches_behind_its_window_is_refused_also_after_a_larger_window():
    noise = random.Random(1).randbytes(450_000)
    sink = pyarrow.BufferOutputStream()
    with pyarrow.CompressedOutputStream(sink, "zstd") as stream:
        stream.write(wire.record(None, noise + noise[:50_000], (), 0, 0))
    frame = sink.getvalue().to_pybytes()
    small, usual = (frame[:5] + bytes([exponent - 10 << 3]) + frame[6:] for exponent in (17, 21))
    assert codes(ZSTD, small, usual, small, usual[:-1], usual) == [INVALID_RECORD, 0, INVALID_RECORD, INVALID_RECORD, 0]
