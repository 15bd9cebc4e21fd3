package strom.client;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** Writes rows with Kafka's producer, at least once or in one transaction. */
public final class RowProducer implements AutoCloseable {
    private final String topic;
    private final Function<Object[], byte[]> keys;
    private final Function<Object[], byte[]> values;

    /** Null if the producer chooses the partitions. */
    private final KeyHash hash;

    private final KafkaProducer<byte[], byte[]> producer;
    private final AtomicReference<Exception> failure = new AtomicReference<>();

    /** Begins a transaction, unless its id is null. */
    public RowProducer(RecordEncoder encoder, String transactionalId) {
        TopicTable table = encoder.table();
        topic = table.topic();
        keys = encoder.keys();
        values = encoder.values();
        Map<String, Object> settings =
                table.connection().producerSettings(table.get("listeners").items());
        if (transactionalId != null) {
            settings.put("transactional.id", transactionalId);
            // It must last until the next checkpoint, and this is the most that brokers allow by
            // default.
            settings.putIfAbsent("transaction.timeout.ms", 900_000);
        }
        hash =
                encoder.hash() == KeyHash.MURMUR2 || settings.containsKey("partitioner.class")
                        ? null
                        : encoder.hash();
        producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        if (transactionalId != null) {
            try {
                producer.initTransactions();
                producer.beginTransaction();
            } catch (RuntimeException error) {
                close();
                throw error;
            }
        }
    }

    /** Sends a row, or a tombstone for its key. */
    public void send(Object[] row, boolean deletes) {
        byte[] key = keys.apply(row);
        Integer partition =
                hash == null || key == null
                        ? null
                        : hash.partition(key, producer.partitionsFor(topic).size());
        producer.send(
                new ProducerRecord<>(topic, partition, key, deletes ? null : values.apply(row)),
                (place, error) -> {
                    if (error != null) {
                        failure.compareAndSet(null, error);
                    }
                });
        check();
    }

    /** Waits until the brokers have all rows, and throws if they have refused one. */
    public void flush() {
        producer.flush();
        check();
    }

    private void check() {
        Exception error = failure.get();
        if (error != null) {
            throw new StromException("Cannot write to " + topic + ": " + error.getMessage(), error);
        }
    }

    /** Closes the producer, and leaves its transaction open. */
    public void detach() {
        producer.close(Duration.ZERO);
    }

    /** Gives the producer the time to abort its transaction. */
    @Override
    public void close() {
        producer.close(Duration.ofSeconds(5));
    }
}
