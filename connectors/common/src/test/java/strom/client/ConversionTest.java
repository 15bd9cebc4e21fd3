package strom.client;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import org.junit.Test;

import java.math.BigDecimal;

public class ConversionTest {
    private static final Column LONG = Column.of("a", Column.Kind.LONG);
    private static final Column FLOAT = Column.of("b", Column.Kind.FLOAT);
    private static final Column DOUBLE = Column.of("c", Column.Kind.DOUBLE);
    private static final Column CENTS = Column.decimal("d", 4, 2);
    private static final Column STRING = Column.of("e", Column.Kind.STRING);
    private static final Column BINARY = Column.of("f", Column.Kind.BINARY);

    private static void assertRefused(Object value, Column from, Column to) {
        String message =
                assertThrows(StromException.class, () -> Conversion.convert(value, from, to))
                        .getMessage();
        assertTrue(message, message.contains("the column " + from.name));
    }

    @Test
    public void aValueThatFitsExactlyIsConverted() {
        assertEquals(20L, Conversion.convert(20.0, DOUBLE, LONG));
        assertEquals(0.5f, Conversion.convert(0.5, DOUBLE, FLOAT));
        assertEquals(Float.NaN, Conversion.convert(Double.NaN, DOUBLE, FLOAT));
        assertEquals(new BigDecimal("12.00"), Conversion.convert(12L, LONG, CENTS));
        assertEquals(1.25, Conversion.convert(new BigDecimal("1.25"), CENTS, DOUBLE));
        assertArrayEquals(
                new byte[] {'a'}, (byte[]) Conversion.convert(new byte[] {'a'}, BINARY, STRING));
    }

    @Test
    public void anyOtherIsRefusedWithTheNameOfItsColumn() {
        assertRefused(20.5, DOUBLE, LONG);
        assertRefused(0x1p63, DOUBLE, LONG);
        assertRefused(Double.NaN, DOUBLE, LONG);
        assertRefused(0.1, DOUBLE, FLOAT);
        assertRefused(1e300, DOUBLE, FLOAT);
        assertRefused((1L << 53) + 1, LONG, DOUBLE);
        assertRefused(100L, LONG, CENTS);
        assertRefused(0.125, DOUBLE, CENTS);
        assertRefused(Double.POSITIVE_INFINITY, DOUBLE, CENTS);
        assertRefused(new byte[] {-1}, BINARY, STRING);
        assertRefused(1L, LONG, STRING);
    }
}
