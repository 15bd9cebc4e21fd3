import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.functions.ScalarFunction;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Partitioner;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.serialization.StringSerializer;

import java.util.Map;

/** A user's job that runs its arguments as statements, and uses Kafka's classes itself. */
public final class Job {
    /** Writes a record with the job's own producer, as Flink's Kafka connector would. */
    public static final class Echo extends ScalarFunction {
        private static final long serialVersionUID = 1L;

        public Long eval(Long value, String servers, String jaas) throws Exception {
            Map<String, Object> settings =
                    Map.of(
                            "bootstrap.servers",
                            servers,
                            "security.protocol",
                            "SASL_PLAINTEXT",
                            "sasl.mechanism",
                            "SCRAM-SHA-512",
                            "sasl.jaas.config",
                            jaas);
            var text = new StringSerializer();
            try (var producer = new KafkaProducer<>(settings, text, text)) {
                producer.send(new ProducerRecord<>("echoes", value.toString())).get();
            }
            return value;
        }
    }

    /** A plug-in that sends every record to the last partition. */
    public static final class Last implements Partitioner {
        @Override
        public int partition(
                String topic,
                Object key,
                byte[] keyBytes,
                Object value,
                byte[] bytes,
                Cluster all) {
            return all.partitionCountForTopic(topic) - 1;
        }

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }

    private Job() {}

    public static void main(String[] statements) throws Exception {
        TableEnvironment session = TableEnvironment.create(EnvironmentSettings.inBatchMode());
        session.createTemporarySystemFunction("echo", Echo.class);
        for (String statement : statements) {
            session.executeSql(statement).await();
        }
    }
}
