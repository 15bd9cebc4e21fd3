package strom.kafka;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

import strom.client.RecordWriter;

import java.time.Duration;
import java.util.Map;
import java.util.Set;

/** Writes records with Kafka's producer. */
final class KafkaWriter implements RecordWriter {
    /** The producer's metrics that together are the time of a record. */
    private static final Set<String> DELAYS =
            Set.of("record-queue-time-avg", "request-latency-avg");

    private final KafkaProducer<byte[], byte[]> producer;
    private boolean isClosed;

    KafkaWriter(Map<String, Object> settings) {
        SaslProvider.acquire();
        try {
            producer = new KafkaProducer<>(settings);
        } catch (RuntimeException error) {
            SaslProvider.release();
            throw error;
        }
        try {
            if (settings.containsKey("transactional.id")) {
                producer.initTransactions();
                producer.beginTransaction();
            }
        } catch (RuntimeException error) {
            close(Duration.ZERO);
            throw error;
        }
    }

    @Override
    public void send(String topic, Outgoing given, Receipt receipt) {
        var record =
                new ProducerRecord<>(
                        topic, given.partition, given.timestamp, given.key, given.value);
        given.headers.forEach(each -> record.headers().add(each.getKey(), each.getValue()));
        producer.send(
                record,
                (place, error) -> {
                    if (error == null) {
                        receipt.written(place.partition(), place.offset());
                    } else {
                        receipt.failed(error);
                    }
                });
    }

    @Override
    public void flush() {
        producer.flush();
    }

    @Override
    public void commit() {
        producer.commitTransaction();
    }

    @Override
    public long sendTime() {
        return producer.metrics().values().stream()
                .filter(each -> each.metricName().group().equals("producer-metrics"))
                .filter(each -> DELAYS.contains(each.metricName().name()))
                .mapToLong(each -> ((Number) each.metricValue()).longValue())
                .sum();
    }

    @Override
    public void close(Duration patience) {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try {
            producer.close(patience);
        } finally {
            SaslProvider.release();
        }
    }
}
