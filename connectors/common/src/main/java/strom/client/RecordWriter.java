package strom.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Kafka's producer, without any of its types, which only {@link EmbeddedKafka} can see. A writer
 * with a transactional id has begun its transaction.
 */
public interface RecordWriter {
    /** Makes writers from the settings of a producer. */
    interface Factory {
        /** Throws if no writer could work with them; it connects to nothing. */
        void check(Map<String, Object> settings);

        RecordWriter open(Map<String, Object> settings);
    }

    /** A record; the producer chooses a partition or a timestamp that is null. */
    final class Outgoing {
        public final Integer partition;
        public final Long timestamp;
        public final byte[] key;
        public final byte[] value;
        public final List<Map.Entry<String, byte[]>> headers;

        public Outgoing(
                Integer partition,
                Long timestamp,
                byte[] key,
                byte[] value,
                List<Map.Entry<String, byte[]>> headers) {
            this.partition = partition;
            this.timestamp = timestamp;
            this.key = key;
            this.value = value;
            this.headers = headers;
        }
    }

    /** Learns on any thread what has become of a record. */
    interface Receipt {
        void written(int partition, long offset);

        void failed(Throwable error);
    }

    void send(String topic, Outgoing record, Receipt receipt);

    void flush();

    void commit();

    /** How many milliseconds a record lately took from its sending to the answer. */
    long sendTime();

    void close(Duration patience);
}
