import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/**
 * Writes with Java's producer in its default settings. A line of input has the brokers, the topic,
 * and records as KEY:VALUE in Base64, or as KEY for a tombstone. Its answer has the class of each
 * record's error, or a dash.
 */
public final class LineProducer {
    private LineProducer() {}

    public static void main(String[] arguments) throws InterruptedException {
        Scanner input = new Scanner(System.in);
        while (input.hasNextLine()) {
            System.out.println(String.join(" ", send(List.of(input.nextLine().split(" ")))));
        }
    }

    private static List<String> send(List<String> words) throws InterruptedException {
        Map<String, Object> settings = Map.of("bootstrap.servers", words.get(0));
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (var producer =
                new KafkaProducer<>(
                        settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (String record : words.subList(2, words.size())) {
                String[] parts = record.split(":", -1);
                byte[] value = parts.length > 1 ? Base64.getDecoder().decode(parts[1]) : null;
                sent.add(
                        producer.send(
                                new ProducerRecord<>(
                                        words.get(1),
                                        Base64.getDecoder().decode(parts[0]),
                                        value)));
            }
        }
        List<String> outcomes = new ArrayList<>();
        for (Future<RecordMetadata> each : sent) {
            try {
                each.get();
                outcomes.add("-");
            } catch (ExecutionException error) {
                outcomes.add(error.getCause().getClass().getSimpleName());
            }
        }
        return outcomes;
    }
}
