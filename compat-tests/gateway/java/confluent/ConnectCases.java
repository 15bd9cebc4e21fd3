import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.confluent.connect.avro.AvroConverter;
import io.confluent.connect.protobuf.ProtobufConverter;

import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.storage.Converter;

import java.math.BigDecimal;
import java.util.Date;
import java.util.List;
import java.util.Map;

final class ConnectCases {
    private ConnectCases() {}

    static void testConvertersFollowAWiderColumn(Registry registry) throws Exception {
        registry.rest().updateCompatibility("FULL_TRANSITIVE", null);
        for (Converter converter : List.of(new AvroConverter(), new ProtobufConverter())) {
            converter.configure(registry.settings(true), false);
            String topic = converter.getClass().getSimpleName();
            for (int version = 1; version <= 3; version++) {
                Struct change = change(8 + 2 * version);
                var read =
                        converter.toConnectData(
                                topic, converter.fromConnectData(topic, change.schema(), change));
                Expect.equal(
                        change.toString(), read.value().toString(), "the change through " + topic);
                Expect.equal(
                        version, read.schema().version(), "the version that " + topic + " finds");
            }
        }
    }

    /** The jars lack Confluent's JSON Schema provider, so this sets Jackson up as that does. */
    static void testJsonSchemaIsFoundAsJacksonPrintsIt(Registry registry) throws Exception {
        var mapper =
                new ObjectMapper()
                        .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                        .setNodeFactory(new JsonNodeFactory(true));
        for (int round = 0; round < 100; round++) {
            String number =
                    registry.any("", "-")
                            + registry.any("0", "1", "120")
                            + registry.any("", ".0", ".50", ".00000012")
                            + registry.any("", "e0", "e1", "E+3", "e-2", "e-07", "e308");
            String text =
                    "{\"title\": \"\\u001f\\/\\u00e4%d\", \"maximum\": %s}"
                            .formatted(round, number);
            int id = registry.rest().registerSchema(text, "JSON", List.of(), "s" + round);
            String reprint =
                    mapper.writeValueAsString(
                            mapper.readTree(registry.rest().getId(id).getSchemaString()));
            for (String subject : List.of("s" + round, "other" + round)) {
                Expect.equal(
                        id,
                        registry.rest().registerSchema(reprint, "JSON", List.of(), subject),
                        text + " as " + reprint);
            }
        }
    }

    /** An event in the shape of Debezium's. */
    private static Struct change(int precision) {
        Schema row =
                SchemaBuilder.struct()
                        .name("shop.Value")
                        .optional()
                        .field("count", Schema.INT16_SCHEMA)
                        .field(
                                "price",
                                Decimal.builder(2)
                                        .parameter(
                                                "connect.decimal.precision",
                                                String.valueOf(precision))
                                        .build())
                        .field("placed", Timestamp.SCHEMA)
                        .field(
                                "tags",
                                SchemaBuilder.map(Schema.STRING_SCHEMA, Schema.STRING_SCHEMA)
                                        .build())
                        .build();
        Schema envelope =
                SchemaBuilder.struct()
                        .name("shop.Envelope")
                        .field("before", row)
                        .field("after", row)
                        .field("op", Schema.STRING_SCHEMA)
                        .build();
        Struct after =
                new Struct(row)
                        .put("count", (short) 3)
                        .put("price", new BigDecimal("19.99"))
                        .put("placed", new Date(86_400_000))
                        .put("tags", Map.of("a", "b"));
        return new Struct(envelope).put("after", after).put("op", "c");
    }
}
