import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A client of the topic t, whose records are those of clients.py. Its arguments are the brokers,
 * the client id, a job, a name and the job's numbers.
 */
final class Load {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int PARTITIONS = 6;

    private final Map<String, Object> settings = new HashMap<>();
    private final String name;

    private Load(String[] arguments) {
        settings.put("bootstrap.servers", arguments[0]);
        settings.put("client.id", arguments[1]);
        name = arguments[3];
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Load load = new Load(arguments);
        switch (arguments[2]) {
            case "write" ->
                    load.write(Integer.parseInt(arguments[4]), Integer.parseInt(arguments[5]));
            case "read" -> load.read(Integer.parseInt(arguments[4]));
            case "share" -> load.share(Integer.parseInt(arguments[4]));
            default -> load.transact();
        }
    }

    private KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private ProducerRecord<String, String> record(int number, int partition) {
        String start = name + " " + number + " crossing-marker java ";
        return new ProducerRecord<>(
                "t", partition, null, start + "x".repeat(1024 - start.length()));
    }

    /** Sends so many records in batches of 64 KiB, at most rate in a second. */
    private void write(int count, int rate) throws InterruptedException {
        settings.putAll(Map.of("batch.size", 65536, "linger.ms", 100));
        try (KafkaProducer<String, String> producer = producer()) {
            long begun = System.nanoTime();
            for (int number = 0; number < count; number++) {
                while (number > (System.nanoTime() - begun) / 1e9 * rate) {
                    Thread.sleep(10);
                }
                producer.send(
                        record(number, number / 60 % PARTITIONS),
                        (place, error) -> {
                            if (error != null) {
                                error.printStackTrace();
                                Runtime.getRuntime().halt(1);
                            }
                        });
            }
        }
    }

    /** Commits a record to each partition until there is input, and prints each new total. */
    private void transact() throws IOException {
        settings.put("transactional.id", name);
        try (KafkaProducer<String, String> producer = producer()) {
            producer.initTransactions();
            for (int count = 0; System.in.available() == 0; count += PARTITIONS) {
                producer.beginTransaction();
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    producer.send(record(count + partition, partition));
                }
                producer.commitTransaction();
                System.out.println(count + PARTITIONS);
            }
        }
    }

    private void read(int count) {
        settings.putAll(Map.of("group.id", name, "auto.offset.reset", "earliest"));
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("t"));
            if (take(() -> consumer.poll(POLL), count) != count) {
                throw new AssertionError("a record has come twice");
            }
        }
    }

    private void share(int count) {
        settings.put("group.id", name);
        try (KafkaShareConsumer<String, String> consumer =
                new KafkaShareConsumer<>(
                        settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("t"));
            take(() -> consumer.poll(POLL), count);
        }
    }

    /** Polls until it has so many different records, and returns how many have come. */
    private static int take(Supplier<ConsumerRecords<String, String>> poll, int count) {
        Set<String> found = new HashSet<>();
        int total = 0;
        while (found.size() < count) {
            for (var record : poll.get()) {
                found.add(record.value().substring(0, record.value().indexOf(" crossing")));
                total++;
            }
        }
        return total;
    }
}
