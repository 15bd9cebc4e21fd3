package strom.client;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** Writes rows with Kafka's producer, at least once or in one transaction. */
public final class RowProducer implements AutoCloseable {
    /** Follows the work of a producer; it is called on any thread. */
    public interface Listener {
        default void sent(int byteCount) {}

        /** Tells of the first row that cannot be written. */
        default void failed(StromException error) {}
    }

    private final RecordEncoder encoder;
    private final String topic;
    private final String topicId;
    private final Function<Object[], byte[]> values;
    private final RecordWriter writer;
    private final Listener listener;
    private final AtomicReference<StromException> failure = new AtomicReference<>();
    private volatile Transactions.Witness witness;

    /** Null unless the broker is asked for the places of keys. */
    private final PlacingQueue queue;

    private final RecordWriter.Receipt receipt =
            new RecordWriter.Receipt() {
                @Override
                public void written(int partition, long offset) {
                    witness = new Transactions.Witness(topic, topicId, partition, offset);
                }

                @Override
                public void failed(Throwable cause) {
                    var error =
                            new StromException(
                                    "Cannot write to " + topic + ": " + cause.getMessage(), cause);
                    if (failure.compareAndSet(null, error)) {
                        listener.failed(error);
                    }
                }
            };

    public RowProducer(RecordEncoder encoder) {
        this(encoder, null, new Listener() {});
    }

    /** Begins a transaction, unless its id is null. The thread's class loader has the plug-ins. */
    public RowProducer(RecordEncoder encoder, String transactionalId, Listener listener) {
        TopicTable table = encoder.table();
        topic = encoder.topic();
        topicId = encoder.topicId();
        this.encoder = encoder;
        this.listener = listener;
        values = encoder.values();
        Map<String, Object> settings = settings(table, transactionalId);
        ClassLoader job = Thread.currentThread().getContextClassLoader();
        writer = EmbeddedKafka.call(job, kafka -> kafka.open(settings));
        boolean hasPartitioner = settings.containsKey("partitioner.class");
        queue =
                table.isKeyed()
                        ? new PlacingQueue(
                                new KeyPlaces(table),
                                (place, value) ->
                                        produce(
                                                (hasPartitioner ? place.anywhere() : place)
                                                        .record(value)),
                                receipt::failed)
                        : null;
    }

    private static Map<String, Object> settings(TopicTable table, String transactionalId) {
        Map<String, Object> settings =
                table.connection().producerSettings(table.get("listeners").items());
        if (transactionalId != null) {
            settings.put("transactional.id", transactionalId);
            // It must last until the next checkpoint, and this is the most that brokers allow by
            // default.
            settings.putIfAbsent("transaction.timeout.ms", 900_000);
        }
        return settings;
    }

    /** Refuses settings with which the tasks of a job could not write, while that is planned. */
    public static void check(TopicTable table, boolean isTransactional, ClassLoader job) {
        Map<String, Object> given = settings(table, null);
        if (given.containsKey("transactional.id") && !isTransactional) {
            throw new StromException(
                    "The option 'properties.transactional.id' has no use. Writing exactly once"
                        + " needs 'sink.delivery-guarantee' and 'sink.transactional-id-prefix'.");
        }
        for (String name :
                new String[] {"key.serializer", "value.serializer", "transactional.id"}) {
            if (given.containsKey(name)) {
                Warnings.show(
                        "The option 'properties." + name + "' is ignored: the connector sets it.");
            }
        }
        EmbeddedKafka.call(
                job,
                kafka -> {
                    kafka.check(settings(table, isTransactional ? "planned" : null));
                    return null;
                });
    }

    /** Sends a row, or a tombstone for its key. */
    public void send(Object[] row, boolean deletes) {
        byte[] value = deletes ? null : values.apply(row);
        if (queue == null) {
            produce(encoder.record(row, value));
        } else {
            queue.add(encoder.key(row), value);
        }
        throwFailure();
    }

    private void produce(RecordWriter.Outgoing record) {
        writer.send(topic, encoder.namingColumns(record), receipt);
        listener.sent(length(record.key) + length(record.value));
    }

    private static int length(byte[] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    /** Waits until the brokers have all rows, and throws if they have refused one. */
    public void flush() {
        if (queue != null) {
            queue.flush();
        }
        writer.flush();
        throwFailure();
    }

    /** Commits its transaction with all rows that it was given. */
    void commit() {
        flush();
        writer.commit();
    }

    private void throwFailure() {
        if (failure.get() != null) {
            throw failure.get();
        }
    }

    /** The record that was acknowledged last; null if there is none. */
    public Transactions.Witness witness() {
        return witness;
    }

    /** How many milliseconds a record lately took from its sending to the answer. */
    public long sendTime() {
        return writer.sendTime();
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
        // The records that closing drops are no failure to tell of.
        failure.compareAndSet(null, new StromException("The producer is closed."));
        if (queue != null) {
            queue.close();
        }
        writer.close(patience);
    }
}
