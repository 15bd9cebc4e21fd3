"""Readers and writers outlive the leader of their partition, in a cluster that librdkafka simulates."""
import contextlib
import ctypes
import os
import subprocess

from lib.command_line import lines, strom
from lib.strom import binary


class Mocks:
    """Three brokers that speak Kafka's protocol; each can be taken down."""

    def __init__(self):
        self.library = ctypes.CDLL("librdkafka.so.1")
        for name in ("rd_kafka_conf_new", "rd_kafka_new", "rd_kafka_mock_cluster_new"):
            getattr(self.library, name).restype = ctypes.c_void_p
        self.library.rd_kafka_mock_cluster_bootstraps.restype = ctypes.c_char_p
        quiet = ctypes.c_void_p(self.library.rd_kafka_conf_new())
        self.library.rd_kafka_conf_set(quiet, b"log_level", b"0", None, 0)
        self.client = ctypes.c_void_p(self.library.rd_kafka_new(0, quiet, None, 0))
        self.cluster = ctypes.c_void_p(self.library.rd_kafka_mock_cluster_new(self.client, 3))
        bootstraps = self.library.rd_kafka_mock_cluster_bootstraps(self.cluster).decode()
        self.addresses = bootstraps.split(",")

    def create(self, topic, leader):
        self.library.rd_kafka_mock_topic_create(self.cluster, topic.encode(), 1, 3)
        self.lead(topic, leader)

    def lead(self, topic, broker):
        self.library.rd_kafka_mock_partition_set_leader(self.cluster, topic.encode(), 0, broker)

    def stop(self, broker):
        self.library.rd_kafka_mock_broker_set_down(self.cluster, broker)

    def close(self):
        self.library.rd_kafka_mock_cluster_destroy(self.cluster)
        self.library.rd_kafka_destroy(self.client)


def test_a_dead_leader_ends_neither_reader_nor_writer():
    with contextlib.closing(Mocks()) as mocks:
        mocks.create("t", 1)
        first = mocks.addresses[0]
        reader = subprocess.Popen([binary(), "consume", "t", "-f", "-c", "3", "-b", first], stdout=subprocess.PIPE)
        writer = subprocess.Popen([binary(), "produce", "t", "-b", first], stdin=subprocess.PIPE)
        os.write(writer.stdin.fileno(), b"1\n2\n")
        assert reader.stdout.readline() == b"1\n"
        mocks.stop(1)
        os.write(writer.stdin.fileno(), b"3\n")
        writer.stdin.close()
        mocks.lead("t", 2)
        assert writer.wait(30) == 0 and reader.stdout.read() == b"2\n3\n" and reader.wait(30) == 0
        assert lines(strom("consume", "t", "-b", ",".join(mocks.addresses))) == ["1", "2", "3"]
