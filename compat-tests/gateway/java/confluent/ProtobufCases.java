import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;

import io.confluent.connect.protobuf.ProtobufConverter;
import io.confluent.kafka.schemaregistry.client.rest.entities.SchemaReference;
import io.confluent.kafka.schemaregistry.protobuf.ProtobufSchema;
import io.confluent.kafka.serializers.protobuf.KafkaProtobufDeserializer;
import io.confluent.kafka.serializers.protobuf.KafkaProtobufSerializer;

import org.apache.kafka.connect.data.Struct;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.ZipFile;

final class ProtobufCases {
    private ProtobufCases() {}

    static void testFilesOfGoogleCloudAreFound(Registry registry) throws Exception {
        Map<String, String> files = new TreeMap<>();
        for (String path : System.getProperty("java.class.path").split(":")) {
            if (path.contains("/proto-google-")) {
                try (ZipFile jar = new ZipFile(path)) {
                    for (var entry :
                            jar.stream()
                                    .filter(each -> each.getName().endsWith(".proto"))
                                    .toList()) {
                        files.put(
                                entry.getName(),
                                new String(
                                        jar.getInputStream(entry).readAllBytes(),
                                        StandardCharsets.UTF_8));
                    }
                }
            }
        }
        // It is older than the files that import it, and lacks values of their options.
        files.remove("google/api/field_behavior.proto");
        Set<String> done = new HashSet<>();
        for (String name : files.keySet()) {
            register(registry, name, files, done);
        }
        Expect.equal(85, done.size(), "the files");
    }

    static void testAnyLayoutIsFound(Registry registry) throws Exception {
        for (int round = 0; round < 100; round++) {
            boolean isProto2 = round % 2 == 0;
            registry.expectReprintsFound(
                    "s" + round, "PROTOBUF", file(registry, round, isProto2), List.of());
        }
    }

    static void testSinksReadWhatSerializersWrite(Registry registry) throws Exception {
        try (var registering = new KafkaProtobufSerializer<DynamicMessage>();
                var latest = new KafkaProtobufSerializer<DynamicMessage>();
                var deserializer = new KafkaProtobufDeserializer<DynamicMessage>();
                var converter = new ProtobufConverter()) {
            registering.configure(registry.settings(true), false);
            latest.configure(registry.settings(false), false);
            deserializer.configure(registry.settings(true), false);
            converter.configure(registry.settings(true), false);
            for (int round = 0; round < 50; round++) {
                String topic = "t" + round;
                Descriptor outer = new ProtobufSchema(file(registry, round, false)).toDescriptor();
                List<Descriptor> types = new ArrayList<>(List.of(outer));
                outer.getNestedTypes().stream()
                        .filter(type -> !type.getOptions().getMapEntry())
                        .forEach(types::add);
                for (Descriptor type : types) {
                    var message =
                            DynamicMessage.newBuilder(type)
                                    .setField(type.findFieldByName("id"), topic)
                                    .build();
                    for (var serializer : List.of(registering, latest)) {
                        byte[] bytes = serializer.serialize(topic, message);
                        Expect.equal(
                                type.getFullName(),
                                deserializer
                                        .deserialize(topic, bytes)
                                        .getDescriptorForType()
                                        .getFullName(),
                                "the message");
                        Expect.equal(
                                topic,
                                ((Struct) converter.toConnectData(topic, bytes).value()).get("id"),
                                "the field");
                    }
                }
                Expect.equal(
                        List.of(1),
                        registry.client().getAllVersions(topic + "-value"),
                        "the versions");
            }
        }
    }

    private static void register(
            Registry registry, String name, Map<String, String> files, Set<String> done)
            throws Exception {
        if (!done.add(name)) {
            return;
        }
        List<SchemaReference> references = new ArrayList<>();
        var file = new ProtobufSchema(files.get(name)).rawSchema();
        List<String> imports = new ArrayList<>(file.getImports());
        imports.addAll(file.getPublicImports());
        for (String imported : imports) {
            if (files.containsKey(imported)) {
                register(registry, imported, files, done);
                references.add(new SchemaReference(imported, imported, 1));
            }
        }
        registry.expectReprintsFound(name, "PROTOBUF", files.get(name), references);
    }

    private static String file(Registry registry, int round, boolean isProto2) {
        return "syntax = \"proto%d\"; package p%d; message M %s"
                .formatted(isProto2 ? 2 : 3, round, body(registry, isProto2, 2));
    }

    /** The members of a message in a random order; `#` stands for a number of their own. */
    private static String body(Registry registry, boolean isProto2, int depth) {
        String label = isProto2 ? "optional " : "";
        List<String> members = new ArrayList<>(List.of(label + "string id = 1;"));
        for (int number = 2; number < 7; number++) {
            String member =
                    registry.any(
                            "map<string, int64> m# = #;",
                            depth == 0
                                    ? "reserved #, #00 to #09;"
                                    : "message N# " + body(registry, isProto2, depth - 1),
                            "enum E# { A# = 0; C# = 2; B# = 1; } " + label + "E# e# = #;",
                            "oneof o# { string b# = #0; int32 a# = #; }",
                            "repeated int32 r# = # [packed = false, json_name = \"it's#\","
                                    + " deprecated = true];",
                            !isProto2
                                    ? "optional double d# = #;"
                                    : registry.any(
                                            "optional group G# = # { optional int32 a = 1; }",
                                            "oneof o# { group G# = # { optional int32 a = 1; } bool"
                                                    + " a# = #0; }",
                                            "optional double d# = # [default = 1e3];",
                                            "optional string s# = # [default = \"\u00e4\\n"
                                                    + "\\001\"];"));
            members.add(member.replace("#", String.valueOf(number)));
        }
        Collections.shuffle(members, registry.random());
        return "{\n" + String.join("\n", members) + "\n}";
    }
}
