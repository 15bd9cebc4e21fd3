import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import strom.junit.Strom;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Kafka's clients for the first partition of `orders`. Settings are NAME=VALUE. */
class Clients {
    static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    static final ProducerRecord<String, String> TEA = new ProducerRecord<>("orders", 0, "", "tea");

    static KafkaProducer<String, String> producer(Strom strom, String... settings) {
        return new KafkaProducer<>(
                map(strom, settings), new StringSerializer(), new StringSerializer());
    }

    static KafkaConsumer<String, String> consumer(Strom strom, String... settings) {
        return new KafkaConsumer<>(
                map(strom, settings), new StringDeserializer(), new StringDeserializer());
    }

    /** Writes a record, and returns its offset. */
    static long send(Strom strom, String... settings) throws Exception {
        try (var producer = producer(strom, settings)) {
            return producer.send(TEA).get().offset();
        }
    }

    /** The first offset and the end. */
    static List<Long> offsets(Strom strom) {
        try (var consumer = consumer(strom)) {
            return List.of(
                    consumer.beginningOffsets(List.of(ORDERS)).get(ORDERS),
                    consumer.endOffsets(List.of(ORDERS)).get(ORDERS));
        }
    }

    private static Map<String, Object> map(Strom strom, String... settings) {
        var map = new HashMap<String, Object>(Map.of("bootstrap.servers", strom.bootstrap()));
        for (String setting : settings) {
            map.put(setting.split("=")[0], setting.split("=", 2)[1]);
        }
        return map;
    }
}
