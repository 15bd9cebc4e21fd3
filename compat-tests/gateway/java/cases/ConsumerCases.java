import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** The consumer, with the classic protocol and with that of KIP-848. */
final class ConsumerCases {
    static void testClassicMembersShareAndHandOver(Brokers brokers) throws Exception {
        shareAndHandOver(brokers, "classic");
    }

    static void testNewMembersShareAndHandOver(Brokers brokers) throws Exception {
        shareAndHandOver(brokers, "consumer");
    }

    static void testAClassicMemberReadsThroughRestarts(Brokers brokers) throws Exception {
        readThroughRestarts(brokers, "classic");
    }

    static void testANewMemberReadsThroughRestarts(Brokers brokers) throws Exception {
        readThroughRestarts(brokers, "consumer");
    }

    static void testTheBrokerMatchesAPattern(Brokers brokers) throws Exception {
        Set<TopicPartition> matching = new HashSet<>(brokers.createTopic("orders-1", 2));
        brokers.createTopic("other", 1);
        try (var member = member(brokers, "consumer")) {
            member.subscribe(new SubscriptionPattern("orders-\\d+"));
            Expect.eventually(
                    "it gets the first topic",
                    () ->
                            member.poll(Expect.TURN).isEmpty()
                                    && member.assignment().equals(matching));
            matching.addAll(brokers.createTopic("orders-2", 1));
            Expect.eventually(
                    "it gets the new topic",
                    () ->
                            member.poll(Expect.TURN).isEmpty()
                                    && member.assignment().equals(matching));
        }
    }

    static void testAConsumerPassesTheChangesThatATableIgnores(Brokers brokers) throws Exception {
        NewTopic table = new NewTopic("firsts", 1, (short) 3);
        brokers.admin
                .createTopics(List.of(table.configs(Map.of("strom.merge", "first"))))
                .all()
                .get();
        List<TopicPartition> partitions = List.of(new TopicPartition("firsts", 0));
        for (String level : List.of("read_committed", "read_uncommitted")) {
            try (KafkaProducer<String, String> producer = brokers.producer();
                    KafkaConsumer<String, String> consumer =
                            brokers.consumer("isolation.level=" + level)) {
                consumer.assign(partitions);
                List<String> keys = new ArrayList<>();
                for (int change = 0; change < 3; change++) {
                    long offset =
                            producer.send(new ProducerRecord<>("firsts__in", "a", "{}"))
                                    .get()
                                    .offset();
                    Expect.eventually(
                            "it passes the change",
                            () -> {
                                consumer.poll(Expect.TURN).forEach(each -> keys.add(each.key()));
                                return consumer.position(partitions.get(0)) == offset + 1;
                            });
                }
                Expect.equal(List.of("a"), keys, "the rows");
            }
        }
    }

    static void testAnOlderEpochCommitsWhatItStillHas(Brokers brokers) throws Exception {
        TopicPartition kept = brokers.createTopic("kept", 1).get(0);
        TopicPartition later = brokers.createTopic("later", 1).get(0);
        try (var member = member(brokers, "consumer");
                var producer = brokers.producer("transactional.id=copier")) {
            member.subscribe(List.of("kept"));
            awaitPartitions(member, 1);
            var older = member.groupMetadata();
            member.subscribe(List.of("kept", "later"));
            awaitPartitions(member, 2);
            producer.initTransactions();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(kept, new OffsetAndMetadata(7)), older);
            producer.commitTransaction();
            Expect.equal(7L, member.committed(Set.of(kept)).get(kept).offset(), "the offset");
            producer.beginTransaction();
            var offsets = Map.of(later, new OffsetAndMetadata(7));
            Expect.failure(
                    CommitFailedException.class,
                    () -> producer.sendOffsetsToTransaction(offsets, older));
            producer.abortTransaction();
        }
    }

    private static void awaitPartitions(KafkaConsumer<String, String> member, int count)
            throws Exception {
        Expect.eventually(
                "it has " + count + " partitions",
                () -> member.poll(Expect.TURN).isEmpty() && member.assignment().size() == count);
    }

    private static void shareAndHandOver(Brokers brokers, String protocol) throws Exception {
        var partitions = brokers.createTopic("numbers", 6);
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var staying = member(brokers, protocol)) {
            try (var leaving = member(brokers, protocol)) {
                var members = List.of(staying, leaving);
                members.forEach(member -> member.subscribe(List.of("numbers")));
                Expect.eventually(
                        "each has three partitions",
                        () -> {
                            members.forEach(member -> member.poll(Expect.TURN));
                            return members.stream()
                                    .allMatch(member -> member.assignment().size() == 3);
                        });
                brokers.write(partitions, Expect.numbers(0, 600));
                readUntil(600, members, records);
                members.forEach(KafkaConsumer::commitSync);
                var group =
                        brokers.admin
                                .describeConsumerGroups(List.of("readers"))
                                .all()
                                .get()
                                .get("readers");
                Expect.equal(protocol, group.type().toString().toLowerCase(), "the group's type");
                var described =
                        group.members().stream()
                                .map(member -> member.assignment().topicPartitions());
                Expect.equal(
                        Set.of(staying.assignment(), leaving.assignment()),
                        described.collect(Collectors.toSet()),
                        "the assignments");
            }
            Expect.eventually(
                    "the other takes over",
                    () -> {
                        staying.poll(Expect.TURN).forEach(records::add);
                        return staying.assignment().size() == 6;
                    });
            brokers.write(partitions, Expect.numbers(600, 1200));
            readUntil(1200, List.of(staying), records);
        }
        Expect.eachOnce(Expect.numbers(0, 1200), records);
    }

    /**
     * The member commits after each poll. It would read records again if a restart cost it its
     * partitions and an offset.
     */
    private static void readThroughRestarts(Brokers brokers, String protocol) throws Exception {
        var partitions = brokers.createTopic("numbers", 6);
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        AtomicInteger written = new AtomicInteger(6);
        brokers.write(partitions, Expect.numbers(0, 6));
        try (var member = member(brokers, protocol);
                var producer = brokers.producer()) {
            member.subscribe(List.of("numbers"));
            readUntil(6, List.of(member), records);
            String id = member.groupMetadata().memberId();
            brokers.whileRestarting(
                    () -> {
                        producer.send(Brokers.record(partitions, written.getAndIncrement()));
                        member.poll(Expect.TURN).forEach(records::add);
                        member.commitSync();
                    });
            readUntil(written.get(), List.of(member), records);
            member.commitSync();
            Expect.equal(id, member.groupMetadata().memberId(), "the member's id");
            var offsets =
                    brokers.admin
                            .listConsumerGroupOffsets("readers")
                            .partitionsToOffsetAndMetadata()
                            .get();
            var committed =
                    offsets.entrySet().stream()
                            .collect(
                                    Collectors.toMap(
                                            Map.Entry::getKey, each -> each.getValue().offset()));
            Expect.equal(member.endOffsets(partitions), committed, "the committed offsets");
        }
        Expect.eachOnce(Expect.numbers(0, written.get()), records);
    }

    private static KafkaConsumer<String, String> member(Brokers brokers, String protocol) {
        return brokers.consumer("group.id=readers", "group.protocol=" + protocol);
    }

    private static void readUntil(
            int count,
            List<KafkaConsumer<String, String>> members,
            List<ConsumerRecord<String, String>> records)
            throws Exception {
        Expect.eventually(
                count + " records come",
                () -> {
                    members.forEach(member -> member.poll(Expect.TURN).forEach(records::add));
                    return records.size() >= count;
                });
    }
}
