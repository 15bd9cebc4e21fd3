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
    private final RecordEncoder encoder;
    private final Function<Object[], byte[]> values;
    private final KafkaProducer<byte[], byte[]> producer;
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    /** Null unless the broker is asked for the places of keys. */
    private final PlacingQueue queue;

    /** Begins a transaction, unless its id is null. */
    public RowProducer(RecordEncoder encoder, String transactionalId) {
        TopicTable table = encoder.table();
        topic = table.topic();
        this.encoder = encoder;
        values = encoder.values();
        Map<String, Object> settings =
                table.connection().producerSettings(table.get("listeners").items());
        if (transactionalId != null) {
            settings.put("transactional.id", transactionalId);
            // It must last until the next checkpoint, and this is the most that brokers allow by
            // default.
            settings.putIfAbsent("transaction.timeout.ms", 900_000);
        }
        producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        boolean hasPartitioner = settings.containsKey("partitioner.class");
        queue =
                encoder.asksForPlaces()
                        ? new PlacingQueue(
                                new KeyPlaces(table),
                                (place, value) ->
                                        produce(hasPartitioner ? place.anywhere() : place, value),
                                this::fail)
                        : null;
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
        byte[] value = deletes ? null : values.apply(row);
        if (queue == null) {
            produce(encoder.place(row), value);
        } else {
            queue.add(encoder.key(row), value);
        }
        check();
    }

    private void produce(Place place, byte[] value) {
        var record = new ProducerRecord<>(topic, place.partition(), place.key(), value);
        if (place.schemaId() != null) {
            record.headers().add(Place.SCHEMA_HEADER, place.schemaId());
        }
        producer.send(record, (metadata, error) -> fail(error));
    }

    /** Keeps the first error; null is none. */
    private void fail(Throwable error) {
        failure.compareAndSet(null, error);
    }

    /** Waits until the brokers have all rows, and throws if they have refused one. */
    public void flush() {
        if (queue != null) {
            queue.flush();
        }
        producer.flush();
        check();
    }

    private void check() {
        Throwable error = failure.get();
        if (error != null) {
            throw new StromException("Cannot write to " + topic + ": " + error.getMessage(), error);
        }
    }

    /** Closes the producer, and leaves its transaction open. */
    public void detach() {
        close(Duration.ZERO);
    }

    /** Gives the producer the time to abort its transaction. */
    @Override
    public void close() {
        close(Duration.ofSeconds(5));
    }

    private void close(Duration patience) {
        if (queue != null) {
            queue.close();
        }
        producer.close(patience);
    }
}
