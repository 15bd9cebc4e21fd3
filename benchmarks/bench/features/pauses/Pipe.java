import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Properties;

/**
 * Java's clients with the arguments and the output of kcat: -P or -C, the topic, and then settings
 * as KEY=VALUE.
 */
final class Pipe {
    private Pipe() {}

    public static void main(String[] arguments) {
        Properties settings = new Properties();
        for (int i = 2; i < arguments.length; i++) {
            String[] pair = arguments[i].split("=", 2);
            settings.put(pair[0], pair[1]);
        }
        if (arguments[0].equals("-P")) {
            produce(arguments[1], settings);
        } else {
            consume(arguments[1], settings);
        }
    }

    private static void produce(String topic, Properties settings) {
        StringSerializer text = new StringSerializer();
        BufferedReader input =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(settings, text, text)) {
            input.lines()
                    .map(line -> line.split("\t"))
                    .map(pair -> new ProducerRecord<>(topic, pair[0], pair[1]))
                    .forEach(record -> producer.send(record, Pipe::delivered));
        }
    }

    private static void delivered(RecordMetadata record, Exception error) {
        if (error == null) {
            tell(record.partition(), record.offset());
        } else {
            System.out.println("Delivery failed: " + error);
        }
    }

    private static void consume(String topic, Properties settings) {
        StringDeserializer text = new StringDeserializer();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(settings, text, text)) {
            consumer.assign(
                    consumer.partitionsFor(topic).stream()
                            .map(each -> new TopicPartition(topic, each.partition()))
                            .toList());
            consumer.seekToBeginning(consumer.assignment());
            while (true) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(1))) {
                    tell(record.partition(), record.offset());
                }
            }
        }
    }

    private static void tell(int partition, long offset) {
        System.out.println("partition " + partition + " (offset " + offset + ")");
    }
}
