package strom.client;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.Test;

import java.util.List;
import java.util.Map;

public class PlainJsonTest {
    private static Column column(Column.Kind kind, Column... parts) {
        return Column.of("c", kind, parts);
    }

    private static String again(Column column, String json) {
        return new Json(PlainJson.write(column, PlainJson.read(column, Json.parse(json))))
                .toString();
    }

    @Test
    public void aValueIsWrittenAsItWasRead() {
        Column number = column(Column.Kind.LONG);
        Map.of(
                        "9007199254740993", number,
                        "\"1969-12-31\"", column(Column.Kind.DATE),
                        "\"13:05:00.25\"", column(Column.Kind.TIME_MILLIS),
                        "\"1969-12-31T23:59:59.999999\"", column(Column.Kind.TIMESTAMP),
                        "\"2026-12-01T10:00:00.000000001Z\"", column(Column.Kind.TIMESTAMP_NANOS),
                        "\"AP8=\"", column(Column.Kind.BINARY),
                        "\"NaN\"", column(Column.Kind.DOUBLE),
                        "[1,null]", column(Column.Kind.LIST, number),
                        "{\"7\":null}", column(Column.Kind.MAP, number, number),
                        "{\"c\":null}", column(Column.Kind.STRUCT, number))
                .forEach((json, column) -> assertEquals(json, again(column, json)));
    }

    @Test
    public void otherSpellingsAreRead() {
        assertEquals("12", again(column(Column.Kind.INT), "\"12\""));
        assertEquals("1.01", again(Column.decimal("c", 3, 2), "1.005"));
        assertEquals(
                "\"2026-12-01T09:00:00Z\"",
                again(column(Column.Kind.TIMESTAMPTZ), "\"2026-12-01 10:00+01:00\""));
    }

    @Test
    public void whatDoesNotFitIsABadRow() {
        Map.of(
                        "2147483648", column(Column.Kind.INT),
                        "1.5", column(Column.Kind.LONG),
                        "10", Column.decimal("c", 3, 2),
                        "\"yes\"", column(Column.Kind.BOOLEAN),
                        "1790000000", column(Column.Kind.TIMESTAMP),
                        "\"2026-02-30\"", column(Column.Kind.DATE),
                        "{}", column(Column.Kind.LIST, column(Column.Kind.LONG)))
                .forEach(
                        (json, column) ->
                                assertTrue(
                                        assertThrows(
                                                        StromException.class,
                                                        () -> again(column, json))
                                                .isBadRow()));
        for (String text :
                List.of("", "[]", "{\"a\":1e999999999}", "{\"a\":" + "[".repeat(99_999))) {
            assertTrue(
                    assertThrows(StromException.class, () -> PlainJson.parse(text.getBytes(UTF_8)))
                            .isBadRow());
        }
    }
}
