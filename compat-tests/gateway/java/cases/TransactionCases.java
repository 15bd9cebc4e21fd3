import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** The producer with a transactional id. */
final class TransactionCases {
    static void testASuccessorFencesAndAborts(Brokers brokers) throws Exception {
        var partitions = brokers.createTopic("numbers", 3);
        try (var first = brokers.producer("transactional.id=one");
                var second = brokers.producer("transactional.id=one")) {
            first.initTransactions();
            begin(first, partitions, Expect.numbers(0, 10));
            second.initTransactions();
            Expect.failure(ProducerFencedException.class, first::commitTransaction);
            begin(second, partitions, Expect.numbers(10, 20));
            second.commitTransaction();
        }
        Expect.eachOnce(Expect.numbers(10, 20), brokers.read(partitions, "read_committed"));
        Expect.eachOnce(Expect.numbers(0, 20), brokers.read(partitions, "read_uncommitted"));
    }

    static void testOnlyCommitsShowAfterRestarts(Brokers brokers) throws Exception {
        var partitions = brokers.createTopic("numbers", 6);
        List<Integer> committed = new ArrayList<>();
        try (var producer = brokers.producer("transactional.id=one")) {
            producer.initTransactions();
            brokers.whileRestarting(
                    () -> {
                        begin(producer, partitions, Expect.numbers(1_000_000, 1_000_006));
                        producer.abortTransaction();
                        var numbers = Expect.numbers(committed.size(), committed.size() + 10);
                        begin(producer, partitions, numbers);
                        producer.commitTransaction();
                        committed.addAll(numbers);
                    });
        }
        Expect.eachOnce(committed, brokers.read(partitions, "read_committed"));
    }

    /**
     * Each copier aborts its last transaction, so its successor must begin at the offsets of the
     * one before.
     */
    static void testOffsetsCommitWithTheCopiedRecords(Brokers brokers) throws Exception {
        var input = brokers.createTopic("input", 3);
        var output = brokers.createTopic("output", 3);
        brokers.write(input, Expect.numbers(0, 90));
        AtomicInteger copied = new AtomicInteger();
        for (String protocol : List.of("classic", "consumer", "classic")) {
            try (var consumer =
                            brokers.consumer(
                                    "group.id=copiers",
                                    "group.protocol=" + protocol,
                                    "max.poll.records=1");
                    var producer = brokers.producer("transactional.id=copier")) {
                producer.initTransactions();
                consumer.subscribe(List.of("input"));
                int goal = copied.get() + 20;
                Expect.eventually(
                        "a copier of " + protocol + " does its part",
                        () -> {
                            ConsumerRecords<String, String> records = consumer.poll(Expect.TURN);
                            if (records.isEmpty()) {
                                return false;
                            }
                            begin(
                                    producer,
                                    output,
                                    List.of(Expect.number(records.iterator().next())));
                            producer.sendOffsetsToTransaction(
                                    records.nextOffsets(), consumer.groupMetadata());
                            if (copied.get() == goal) {
                                producer.abortTransaction();
                                return true;
                            }
                            producer.commitTransaction();
                            copied.incrementAndGet();
                            return false;
                        });
            }
        }
        var copies = brokers.read(output, "read_committed");
        var offsets =
                brokers.admin
                        .listConsumerGroupOffsets("copiers")
                        .partitionsToOffsetAndMetadata()
                        .get();
        var consumed =
                brokers.read(input, "read_committed").stream()
                        .filter(
                                record -> {
                                    var next = offsets.get(input.get(record.partition()));
                                    return next != null && record.offset() < next.offset();
                                });
        Expect.equal(60, copies.size(), "the number of copies");
        Expect.eachOnce(consumed.map(Expect::number).sorted().toList(), copies);
    }

    /** Begins a transaction, and returns when the brokers have its records. */
    private static void begin(
            KafkaProducer<String, String> producer,
            List<TopicPartition> partitions,
            List<Integer> numbers) {
        producer.beginTransaction();
        numbers.forEach(number -> producer.send(Brokers.record(partitions, number)));
        producer.flush();
    }
}
