package strom.flink;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import org.junit.Test;

import java.util.HashMap;
import java.util.Map;

public class DefinitionTextTest {
    @Test
    public void aShortDefinitionIsPlainAsReleasedJarsReadIt() {
        assertEquals(
                "{\"schema.0.name\":\"a\"}", DefinitionText.write(Map.of("schema.0.name", "a")));
    }

    @Test
    public void aWideDefinitionFitsIntoASettingAndComesBackWhole() {
        Map<String, String> properties =
                new HashMap<>(
                        Map.of(
                                "comment",
                                "\"é",
                                "schema.7.comment",
                                "",
                                "schema.index.0.name",
                                "i"));
        for (int position = 0; position < 2000; position++) {
            properties.put("schema." + position + ".name", "feature_" + position * 7919);
            properties.put("schema." + position + ".data-type", "DECIMAL(9, " + position % 7 + ")");
        }
        properties.put("schema.9.expr", "`feature_0` * 2");
        String text = DefinitionText.write(properties);
        assertTrue(text.contains("\"schema.9.expr\":\"`feature_0` * 2\""));
        assertTrue(text.length() < 32_000);
        assertEquals(properties, DefinitionText.read(text));
    }
}
