package strom.client;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertThrows;

import org.junit.Test;

import java.util.List;

public class JsonTest {
    @Test
    public void membersKeepTheirOrderAndNumbersTheirDigits() {
        String text = "{\"z\": [9007199254740993, 1.10, -0.00000001], \"a\": [true, null, {}]}";
        assertEquals(text.replace(" ", ""), Json.parse(text).toString());
    }

    @Test
    public void escapesAreReadAndWritten() {
        assertEquals("\"\\/\n\t😀", Json.parse("\"\\\"\\\\\\/\\n\\t\\ud83d\\ude00\"").text());
        assertEquals("\"\\\"\\\\\\u000aé\"", new Json("\"\\\né").toString());
    }

    @Test
    public void whatIsNoJsonIsRefused() {
        for (String text : List.of("", "<html>", "[1", "[1,]", "[1 2]", "{} {}", "\"\\x\"")) {
            assertThrows(text, StromException.class, () -> Json.parse(text));
        }
    }
}
