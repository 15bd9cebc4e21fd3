import io.confluent.kafka.schemaregistry.ParsedSchema;
import io.confluent.kafka.schemaregistry.avro.AvroSchemaProvider;
import io.confluent.kafka.schemaregistry.client.CachedSchemaRegistryClient;
import io.confluent.kafka.schemaregistry.client.SchemaRegistryClient;
import io.confluent.kafka.schemaregistry.client.rest.RestService;
import io.confluent.kafka.schemaregistry.client.rest.entities.SchemaReference;
import io.confluent.kafka.schemaregistry.protobuf.ProtobufSchemaProvider;

import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * The registry and the random numbers of one case. The arguments are its URL, the seed, a class and
 * a method.
 */
record Registry(String url, RestService rest, SchemaRegistryClient client, Random random) {
    public static void main(String[] arguments) throws Exception {
        RestService rest = new RestService(arguments[0]);
        var client =
                new CachedSchemaRegistryClient(
                        arguments[0],
                        10_000,
                        List.of(new AvroSchemaProvider(), new ProtobufSchemaProvider()),
                        Map.of());
        var registry =
                new Registry(arguments[0], rest, client, new Random(Long.parseLong(arguments[1])));
        Class.forName(arguments[2])
                .getDeclaredMethod(arguments[3], Registry.class)
                .invoke(null, registry);
    }

    /** The settings of a serializer that registers its schema, or else uses the latest version. */
    Map<String, Object> settings(boolean registers) {
        return Map.of(
                "schema.registry.url",
                url,
                "auto.register.schemas",
                registers,
                "use.latest.version",
                !registers);
    }

    String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /**
     * Registers a text as it is written, and expects that Java's prints of it and of the served
     * text are that version.
     */
    void expectReprintsFound(
            String subject, String type, String text, List<SchemaReference> references)
            throws Exception {
        for (boolean normalize : new boolean[] {false, true}) {
            String name = normalize ? subject + "-normalized" : subject;
            int id = rest.registerSchema(text, type, references, name, normalize);
            ParsedSchema written = client.parseSchema(type, text, references).orElseThrow();
            ParsedSchema served = client.getSchemaById(id);
            Expect.equal(
                    id,
                    client.register(name, written, normalize),
                    name + " as Java prints\n" + text);
            Expect.equal(id, client.register(name, served), name + " as it is served\n" + served);
            Expect.equal(1, client.getVersion(name, served), "the version of " + name);
        }
    }
}
