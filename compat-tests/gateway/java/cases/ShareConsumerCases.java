import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** The consumer of a share group (KIP-932). */
final class ShareConsumerCases {
    private static final String GROUP = "workers";

    static void testOnlyAReleasedJobComesAgain(Brokers brokers) throws Exception {
        var partitions = createQueue(brokers, 1);
        brokers.write(partitions, Expect.numbers(0, 3));
        var answers =
                List.of(AcknowledgeType.ACCEPT, AcknowledgeType.REJECT, AcknowledgeType.RELEASE);
        List<String> deliveries = new ArrayList<>();
        try (var worker = worker(brokers, "share.acknowledgement.mode=explicit")) {
            Expect.eventually(
                    "the released job is given up",
                    () -> {
                        for (ConsumerRecord<String, String> job : worker.poll(Expect.TURN)) {
                            deliveries.add(job.value() + "#" + job.deliveryCount().orElseThrow());
                            worker.acknowledge(job, answers.get(Expect.number(job)));
                        }
                        worker.commitSync();
                        return deliveries.size() >= 7 && isFinished(brokers, partitions, 3);
                    });
        }
        Expect.equal(
                List.of("0#1", "1#1", "2#1", "2#2", "2#3", "2#4", "2#5"),
                deliveries,
                "the deliveries");
    }

    static void testWorkersShareOnePartition(Brokers brokers) throws Exception {
        var partitions = createQueue(brokers, 1);
        brokers.write(partitions, Expect.numbers(0, 100));
        List<ConsumerRecord<String, String>> jobs = new ArrayList<>();
        String[] fewAtATime = {"share.acquire.mode=record_limit", "max.poll.records=10"};
        try (var slow = worker(brokers, fewAtATime);
                var fast = worker(brokers, fewAtATime)) {
            Expect.eventually(
                    "the slow worker holds jobs",
                    () -> {
                        slow.poll(Expect.TURN).forEach(jobs::add);
                        return !jobs.isEmpty();
                    });
            Expect.equal(10, jobs.size(), "the jobs of one poll");
            Expect.eventually(
                    "the fast worker gets the others",
                    () -> {
                        fast.poll(Expect.TURN).forEach(jobs::add);
                        return jobs.size() >= 100;
                    });
        }
        Expect.eachOnce(Expect.numbers(0, 100), jobs);
    }

    /** A job may come again if its acknowledgement has failed. */
    static void testRestartsSkipNoJobAndRepeatNoneThatWasAccepted(Brokers brokers)
            throws Exception {
        var partitions = createQueue(brokers, 3);
        Set<Integer> delivered = new HashSet<>();
        Set<Integer> accepted = new HashSet<>();
        AtomicInteger written = new AtomicInteger();
        try (var worker = worker(brokers);
                var producer = brokers.producer()) {
            Expect.Step work =
                    () -> {
                        var jobs = worker.poll(Expect.TURN);
                        for (ConsumerRecord<String, String> job : jobs) {
                            Expect.equal(
                                    false,
                                    accepted.contains(Expect.number(job)),
                                    "job " + job.value() + " was accepted before");
                            delivered.add(Expect.number(job));
                        }
                        worker.commitSync()
                                .forEach(
                                        (partition, failure) -> {
                                            if (failure.isEmpty()) {
                                                jobs.records(partition.topicPartition())
                                                        .forEach(
                                                                job ->
                                                                        accepted.add(
                                                                                Expect.number(
                                                                                        job)));
                                            }
                                        });
                    };
            Expect.Step writeAndWork =
                    () -> {
                        producer.send(Brokers.record(partitions, written.getAndIncrement()));
                        work.run();
                    };
            Expect.eventually(
                    "the worker begins",
                    () -> {
                        writeAndWork.run();
                        return !accepted.isEmpty();
                    });
            brokers.whileRestarting(writeAndWork);
            Expect.eventually(
                    "all jobs are finished",
                    () -> {
                        work.run();
                        return isFinished(brokers, partitions, written.get());
                    });
        }
        Expect.equal(
                Expect.numbers(0, written.get()),
                delivered.stream().sorted().toList(),
                "the delivered jobs");
    }

    /** The group will begin at the first job. */
    private static List<TopicPartition> createQueue(Brokers brokers, int partitionCount)
            throws Exception {
        var earliest =
                new AlterConfigOp(
                        new ConfigEntry("share.auto.offset.reset", "earliest"),
                        AlterConfigOp.OpType.SET);
        brokers.admin
                .incrementalAlterConfigs(
                        Map.of(
                                new ConfigResource(ConfigResource.Type.GROUP, GROUP),
                                List.of(earliest)))
                .all()
                .get();
        return brokers.createTopic("jobs", partitionCount);
    }

    private static KafkaShareConsumer<String, String> worker(Brokers brokers, String... settings) {
        List<String> all = new ArrayList<>(List.of(settings));
        all.add("group.id=" + GROUP);
        var worker = brokers.shareConsumer(all.toArray(String[]::new));
        worker.subscribe(List.of("jobs"));
        return worker;
    }

    /** Whether the admin client sees no lag in partitions that together have so many jobs. */
    private static boolean isFinished(
            Brokers brokers, List<TopicPartition> partitions, long jobCount) throws Exception {
        var asked = Map.of(GROUP, new ListShareGroupOffsetsSpec().topicPartitions(partitions));
        var starts =
                brokers.admin
                        .listShareGroupOffsets(asked)
                        .partitionsToOffsetInfo(GROUP)
                        .get()
                        .values();
        return starts.stream().allMatch(start -> start != null && start.lag().orElse(-1L) == 0)
                && starts.stream().mapToLong(start -> start.startOffset()).sum() == jobCount;
    }
}
