import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The cluster of one case, and clients for it. The program ../clients has started the brokers. */
final class Brokers {
    private static final BufferedReader DRIVER =
            new BufferedReader(new InputStreamReader(System.in));

    private final String bootstrap;
    final Admin admin;

    private Brokers(String bootstrap) {
        this.bootstrap = bootstrap;
        admin = Admin.create(settings());
    }

    /** Runs one case. The arguments are the brokers' addresses, a class and its method. */
    public static void main(String[] arguments) throws ReflectiveOperationException {
        try {
            Class.forName(arguments[1])
                    .getDeclaredMethod(arguments[2], Brokers.class)
                    .invoke(null, new Brokers(arguments[0]));
        } catch (InvocationTargetException failure) {
            failure.getCause().printStackTrace();
            System.exit(1);
        }
    }

    /**
     * Restarts the brokers one by one, first by SIGTERM and then by SIGKILL, and repeats a step
     * until that is over.
     */
    void whileRestarting(Expect.Step step) throws Exception {
        CompletableFuture<Void> restarts =
                CompletableFuture.runAsync(
                        () -> {
                            for (String signal : List.of("SIGTERM", "SIGKILL")) {
                                System.out.println("restart each by " + signal);
                                Expect.equal(
                                        "done",
                                        DRIVER.lines().findFirst().orElseThrow(),
                                        "the driver's answer");
                            }
                        });
        while (!restarts.isDone()) {
            step.run();
        }
        restarts.get();
    }

    /** Creates a topic with three replicas, and returns its partitions. */
    List<TopicPartition> createTopic(String name, int partitionCount) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, partitionCount, (short) 3))).all().get();
        return Expect.numbers(0, partitionCount).stream()
                .map(number -> new TopicPartition(name, number))
                .toList();
    }

    KafkaProducer<String, String> producer(String... settings) {
        return new KafkaProducer<>(
                settings(settings), new StringSerializer(), new StringSerializer());
    }

    KafkaConsumer<String, String> consumer(String... settings) {
        Map<String, Object> all = settings(settings);
        all.putIfAbsent("auto.offset.reset", "earliest");
        all.putIfAbsent("enable.auto.commit", "false");
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    KafkaShareConsumer<String, String> shareConsumer(String... settings) {
        return new KafkaShareConsumer<>(
                settings(settings), new StringDeserializer(), new StringDeserializer());
    }

    /** Writes the numbers as values, to one partition after the other. */
    void write(List<TopicPartition> partitions, List<Integer> numbers) throws Exception {
        try (KafkaProducer<String, String> producer = producer()) {
            for (var sent :
                    numbers.stream()
                            .map(number -> producer.send(record(partitions, number)))
                            .toList()) {
                sent.get();
            }
        }
    }

    static ProducerRecord<String, String> record(List<TopicPartition> partitions, int number) {
        TopicPartition partition = partitions.get(number % partitions.size());
        return new ProducerRecord<>(
                partition.topic(), partition.partition(), null, Integer.toString(number));
    }

    /** Reads to the ends of the logs, so with `read_committed` it waits for open transactions. */
    List<ConsumerRecord<String, String>> read(
            List<TopicPartition> partitions, String isolationLevel) throws Exception {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var uncommitted = consumer();
                var consumer = consumer("isolation.level=" + isolationLevel)) {
            Map<TopicPartition, Long> ends = uncommitted.endOffsets(partitions);
            consumer.assign(partitions);
            Expect.eventually(
                    "the consumer reaches " + ends,
                    () -> {
                        consumer.poll(Expect.TURN).forEach(records::add);
                        return partitions.stream()
                                .allMatch(
                                        partition ->
                                                consumer.position(partition)
                                                        >= ends.get(partition));
                    });
        }
        return records;
    }

    private Map<String, Object> settings(String... lines) {
        Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", bootstrap));
        for (String line : lines) {
            String[] pair = line.split("=", 2);
            settings.put(pair[0], pair[1]);
        }
        return settings;
    }
}
