import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Scanner;

/**
 * A producer with default settings, whose arguments are the brokers and the topic. It sends each
 * line "INDEX PARTITION VALUE" of its input, and answers with "INDEX OFFSET" or "INDEX ERROR".
 */
final class Relay {
    private Relay() {}

    public static void main(String[] arguments) {
        StringSerializer text = new StringSerializer();
        Map<String, Object> settings = Map.of("bootstrap.servers", arguments[0]);
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(settings, text, text);
                Scanner input = new Scanner(System.in, StandardCharsets.UTF_8)) {
            while (input.hasNext()) {
                String index = input.next();
                producer.send(
                        new ProducerRecord<>(arguments[1], input.nextInt(), null, input.next()),
                        (stored, error) ->
                                System.out.println(
                                        index + " " + (error == null ? stored.offset() : error)));
            }
        }
    }
}
