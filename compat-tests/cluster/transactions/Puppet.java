import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Scanner;

/** A transactional producer that obeys the lines of its input: see puppets.py. */
final class Puppet {
    private Puppet() {}

    public static void main(String[] arguments) {
        StringSerializer text = new StringSerializer();
        String topic = arguments[1];
        Map<String, Object> settings =
                Map.of("bootstrap.servers", arguments[0], "transactional.id", topic);
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(settings, text, text);
                Scanner input = new Scanner(System.in, StandardCharsets.UTF_8)) {
            producer.initTransactions();
            while (input.hasNextLine()) {
                try {
                    obey(producer, topic, input.nextLine().split(" "));
                    System.out.println("done");
                } catch (KafkaException problem) {
                    // If the error was fatal after all, the abort fails too.
                    System.out.println("abortable " + problem + ": " + problem.getCause());
                }
            }
        }
    }

    private static void obey(KafkaProducer<String, String> producer, String topic, String[] words) {
        switch (words[0]) {
            case "begin" -> producer.beginTransaction();
            case "flush" -> producer.flush();
            case "commit" -> producer.commitTransaction();
            case "abort" -> producer.abortTransaction();
            default -> {
                for (int index = 1; index < words.length; index++) {
                    producer.send(new ProducerRecord<>(topic, 0, null, words[index]));
                }
            }
        }
    }
}
