package strom.kafka;

import org.apache.kafka.clients.producer.Partitioner;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;

import strom.client.RecordWriter;
import strom.client.StromException;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import javax.security.auth.spi.LoginModule;

/**
 * Checks the settings of producers, and opens them. Only the loader of the embedded kafka-clients
 * may load the classes of this package.
 */
public final class Producers implements RecordWriter.Factory {
    /** What the classes that a setting names must implement. */
    private static final Map<String, Class<?>> PLUG_INS =
            Map.of(
                    "partitioner.class", Partitioner.class,
                    "interceptor.classes", ProducerInterceptor.class,
                    "metric.reporters", MetricsReporter.class,
                    "sasl.login.callback.handler.class", AuthenticateCallbackHandler.class,
                    "sasl.client.callback.handler.class", AuthenticateCallbackHandler.class);

    /** For each compression that needs a library, the name of its jar and one of its classes. */
    private static final Map<String, List<String>> CODECS =
            Map.of(
                    "lz4", List.of("lz4-java", "net.jpountz.lz4.LZ4Factory"),
                    "snappy", List.of("snappy-java", "org.xerial.snappy.Snappy"),
                    "zstd", List.of("zstd-jni", "com.github.luben.zstd.Zstd"));

    @Override
    public RecordWriter open(Map<String, Object> settings) {
        return new KafkaWriter(withSerializers(settings));
    }

    private static Map<String, Object> withSerializers(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("key.serializer", ByteArraySerializer.class);
        all.put("value.serializer", ByteArraySerializer.class);
        return all;
    }

    @Override
    public void check(Map<String, Object> settings) {
        try {
            ProducerConfig config = new ProducerConfig(withSerializers(settings));
            Map<String, ?> values = config.values();
            PLUG_INS.forEach(
                    (name, type) -> {
                        Object given = values.get(name);
                        if (given instanceof List) {
                            ((List<?>) given)
                                    .forEach(each -> requirePlugIn(name, each.toString(), type));
                        } else if (given instanceof Class) {
                            requirePlugIn(name, ((Class<?>) given).getName(), type);
                        }
                    });
            requireCodec(config.getString("compression.type"));
            if (config.getString("security.protocol").startsWith("SASL")
                    && values.get("sasl.jaas.config") != null) {
                requirePlugIn("sasl.jaas.config", loginModule(values), LoginModule.class);
            }
            long shortest = config.getInt("request.timeout.ms") + config.getLong("linger.ms");
            if (settings.containsKey("delivery.timeout.ms")
                    && config.getInt("delivery.timeout.ms") < shortest) {
                throw refusal("delivery.timeout.ms is less than request.timeout.ms and linger.ms.");
            }
        } catch (KafkaException | LinkageError error) {
            throw refusal(error instanceof LinkageError ? error.toString() : error.getMessage());
        }
    }

    private static StromException refusal(String reason) {
        return new StromException("The options 'properties.*' give no producer. " + reason);
    }

    /** The parser's own messages quote the text, which has a password. */
    private static String loginModule(Map<String, ?> values) {
        try {
            return JaasContext.loadClientContext(values)
                    .configurationEntries()
                    .get(0)
                    .getLoginModuleName();
        } catch (IllegalArgumentException | KafkaException invalid) {
            throw refusal("sasl.jaas.config must be one login module that Kafka allows.");
        }
    }

    private static void requirePlugIn(String setting, String name, Class<?> type) {
        try {
            Class.forName(name, false, Utils.getContextOrKafkaClassLoader()).asSubclass(type);
        } catch (ClassNotFoundException | ClassCastException error) {
            throw refusal(
                    String.format(
                            "%s names %s, but the job's jars have no such %s.",
                            setting, name, type.getName()));
        }
    }

    private static void requireCodec(String compression) {
        List<String> library = CODECS.get(compression);
        try {
            if (library != null) {
                Class.forName(library.get(1), false, Producers.class.getClassLoader());
            }
        } catch (ClassNotFoundException error) {
            throw refusal(
                    String.format(
                            "compression.type=%s needs the jar of %s beside the connector's.",
                            compression, library.get(0)));
        }
    }
}
