import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends records of 1 KiB to the topic t, and prints the MB/s that were acknowledged. Its arguments
 * are the seconds, and then the producer's settings as KEY=VALUE.
 */
final class Flood {
    private Flood() {}

    public static void main(String[] arguments) {
        double seconds = Double.parseDouble(arguments[0]);
        Properties settings = new Properties();
        for (int i = 1; i < arguments.length; i++) {
            String[] pair = arguments[i].split("=", 2);
            settings.put(pair[0], pair[1]);
        }
        ByteArraySerializer bytes = new ByteArraySerializer();
        KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(settings, bytes, bytes);
        AtomicLong acknowledged = new AtomicLong();
        byte[] value = new byte[1024];
        long begun = System.nanoTime();
        while (System.nanoTime() - begun < seconds * 1e9) {
            producer.send(
                    new ProducerRecord<>("t", value),
                    (metadata, error) -> acknowledged.addAndGet(error == null ? value.length : 0));
        }
        System.out.println(acknowledged.get() * 1e3 / (System.nanoTime() - begun));
        // Closing would wait for all that is still in the producer's buffer.
        System.exit(0);
    }
}
