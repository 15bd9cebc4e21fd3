import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

/** The producer with its defaults, which make it idempotent. */
final class ProducerCases {
    static void testRecordsOfEachCodecComeBackWhole(Brokers brokers) throws Exception {
        List<Header> headers =
                List.of(
                        new RecordHeader("trace", "é".getBytes(StandardCharsets.UTF_8)),
                        new RecordHeader("none", null));
        long now = System.currentTimeMillis();
        for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
            var partitions = brokers.createTopic(codec, 1);
            var written =
                    List.of(
                            new ProducerRecord<>(
                                    codec, 0, now, "key", "value ".repeat(50_000), headers),
                            new ProducerRecord<String, String>(codec, 0, now - 1, null, ""),
                            new ProducerRecord<String, String>(codec, 0, now + 1, "key", null));
            try (var producer = brokers.producer("compression.type=" + codec)) {
                written.forEach(producer::send);
            }
            var read =
                    brokers.read(partitions, "read_uncommitted").stream()
                            .map(
                                    each ->
                                            new ProducerRecord<>(
                                                    codec,
                                                    0,
                                                    each.timestamp(),
                                                    each.key(),
                                                    each.value(),
                                                    each.headers()));
            Expect.equal(written, read.toList(), codec);
        }
    }

    static void testRestartsNeitherLoseNorRepeatNorReorder(Brokers brokers) throws Exception {
        var partitions = brokers.createTopic("numbers", 6);
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (var producer = brokers.producer("linger.ms=0")) {
            brokers.whileRestarting(
                    () -> {
                        sent.add(producer.send(Brokers.record(partitions, sent.size())));
                        Thread.sleep(1);
                    });
        }
        var records = brokers.read(partitions, "read_uncommitted");
        Expect.eachOnce(Expect.numbers(0, sent.size()), records);
        for (ConsumerRecord<String, String> record : records) {
            int number = Expect.number(record);
            Expect.equal(
                    (long) number / partitions.size(), record.offset(), "the offset of " + number);
            Expect.equal(
                    record.offset(),
                    sent.get(number).get().offset(),
                    "the acknowledged offset of " + number);
        }
    }
}
