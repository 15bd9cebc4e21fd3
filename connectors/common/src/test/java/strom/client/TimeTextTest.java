package strom.client;

import static org.junit.Assert.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.Test;

import java.io.IOException;
import java.io.InputStream;
import java.time.DateTimeException;
import java.time.Instant;

public class TimeTextTest {
    @Test
    public void readsTheSpellingsThatTheBrokerReads() throws IOException {
        try (InputStream file = TimeTextTest.class.getResourceAsStream("/time-spellings.tsv")) {
            new String(file.readAllBytes(), UTF_8)
                    .lines()
                    .skip(1)
                    .map(line -> line.split("\t"))
                    .forEach(cells -> assertEquals(cells[0], cells[1], microseconds(cells[0])));
        }
    }

    private static String microseconds(String text) {
        try {
            Instant time = TimeText.instant(text);
            return String.valueOf(time.getEpochSecond() * 1_000_000 + time.getNano() / 1000);
        } catch (DateTimeException error) {
            return "none";
        }
    }
}
