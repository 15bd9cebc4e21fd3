import io.confluent.kafka.serializers.KafkaAvroDeserializer;
import io.confluent.kafka.serializers.KafkaAvroSerializer;

import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecordBuilder;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

final class AvroCases {
    private AvroCases() {}

    static void testAnySpellingIsFound(Registry registry) throws Exception {
        try (var serializer = new KafkaAvroSerializer();
                var deserializer = new KafkaAvroDeserializer()) {
            serializer.configure(registry.settings(true), false);
            deserializer.configure(registry.settings(true), false);
            for (int round = 0; round < 100; round++) {
                String topic = "t" + round;
                String text = record(registry, "R" + round, 1).replace('\'', '"');
                registry.expectReprintsFound(topic + "-value", "AVRO", text, List.of());
                var value = new GenericRecordBuilder(new Schema.Parser().parse(text)).build();
                Expect.equal(
                        value.toString(),
                        deserializer
                                .deserialize(topic, serializer.serialize(topic, value))
                                .toString(),
                        "the record");
                Expect.equal(
                        List.of(1),
                        registry.client().getAllVersions(topic + "-value"),
                        "the versions");
            }
        }
    }

    /** A record whose fields all have defaults; `#` stands for a name of their own. */
    private static String record(Registry registry, String name, int depth) {
        List<String> fields = new ArrayList<>();
        for (int number = 0; number < 5; number++) {
            String own = name + "_" + number;
            String type =
                    registry.any(
                            "'double','default':"
                                    + registry.any("0", "1.50", "1e7", "0.00001", "-0.0"),
                            "'float','default':" + registry.any("1", "0.1", "3.4028235e38"),
                            "{'type':'long','doc':'lost','logicalType':'timestamp-millis'},'default':0",
                            "{'avro.java.string':'String','type':'string'},'default':'\\u00e4\\/\\u001f'",
                            "{'type':'bytes','scale':2,'precision':9,'logicalType':'decimal'},'default':'\\u00ff'",
                            "{'type':'array','name':'lost','items':{'type':'int'},'default':[]},'default':[1]",
                            "{'type':'map','values':'double'},'default':{'a':1.0}",
                            "{'type':'enum','name':'other.#','default':'B','aliases':['Z','a.Y'],'symbols':['B','A']},'default':'A'",
                            "{'type':'fixed','size':1,'name':'#','namespace':'','doc':''},'default':'a'",
                            "['null',"
                                    + (depth == 0 ? "'int'" : record(registry, own, depth - 1))
                                    + "],'default':null");
            String more =
                    registry.any(
                            "'doc':null",
                            "'order':'ascending'",
                            "'order':'ignore'",
                            "'aliases':['z#','a#']",
                            "'aliases':[]");
            fields.add(object(registry, "'name':'#'", "'type':" + type, more).replace("#", own));
        }
        return object(
                registry,
                "'type':'record'",
                "'name':'" + name + "'",
                "'fields':" + fields,
                registry.any(
                        "'namespace':'shop'", "'namespace':'shop.eu'", "'doc':'\\ud83d\\ude00'"));
    }

    private static String object(Registry registry, String... members) {
        List<String> all = new ArrayList<>(List.of(members));
        all.add(
                registry.any(
                        "'x':null",
                        "'x':{'b':1.10,'a':[1E2]}",
                        "'connect.version':1",
                        "'x':12345678901234567890"));
        Collections.shuffle(all, registry.random());
        return "{" + String.join(", ", all) + "}";
    }
}
