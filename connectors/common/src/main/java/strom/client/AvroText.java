package strom.client;

import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Period;
import java.util.UUID;
import java.util.function.Function;

/** Parses the logical types of Avro that are bytes in a record, and text in a table. */
final class AvroText {
    private AvroText() {}

    /**
     * The function that makes a byte[] or a BigDecimal of a text; null for another type. It throws
     * IllegalArgumentException or ArithmeticException for a text that is no such value.
     */
    static Function<String, Object> parser(String logicalType) {
        switch (logicalType) {
            case "decimal":
                return BigDecimal::new;
            case "big-decimal":
                return AvroText::bigDecimal;
            case "uuid":
                return AvroText::uuid;
            case "duration":
                return AvroText::duration;
            default:
                return null;
        }
    }

    private static byte[] bigDecimal(String text) {
        BigDecimal decimal = new BigDecimal(text);
        byte[] digits = decimal.unscaledValue().toByteArray();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        AvroEncoder.number(digits.length, out);
        out.writeBytes(digits);
        AvroEncoder.number(decimal.scale(), out);
        return out.toByteArray();
    }

    private static byte[] uuid(String text) {
        UUID id = UUID.fromString(text);
        // Java also takes groups of other lengths.
        if (!id.toString().equalsIgnoreCase(text)) {
            throw new IllegalArgumentException(text);
        }
        return ByteBuffer.allocate(16)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .array();
    }

    /** ISO 8601 becomes three unsigned numbers: months, days and milliseconds. */
    private static byte[] duration(String text) {
        String[] halves = text.split("T", 2);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            Period date =
                    halves.length == 2 && halves[0].equals("P")
                            ? Period.ZERO
                            : Period.parse(halves[0]);
            Duration time = halves.length == 2 ? Duration.parse("PT" + halves[1]) : Duration.ZERO;
            for (long part : new long[] {date.toTotalMonths(), date.getDays(), time.toMillis()}) {
                if (part >>> 32 != 0 || time.getNano() % 1_000_000 != 0) {
                    throw new IllegalArgumentException(text);
                }
                AvroEncoder.fixed(part, 4, out);
            }
        } catch (DateTimeException error) {
            throw new IllegalArgumentException(text, error);
        }
        return out.toByteArray();
    }
}
