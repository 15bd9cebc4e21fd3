package strom.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Turns a Variant into JSON, for a topic whose values the broker reads as Variants. It follows
 * Parquet's Variant binary encoding, which Flink and Spark use too.
 *
 * <p>The engines' own conversions would silently make strings of dates, times and bytes.
 */
final class VariantJson {
    private final byte[] metadata;
    private final byte[] value;

    private VariantJson(byte[] metadata, byte[] value) {
        this.metadata = metadata;
        this.value = value;
    }

    /** Takes the two parts of a Variant, and throws if JSON cannot hold it. */
    static Json of(Object[] parts) {
        return new Json(new VariantJson((byte[]) parts[0], (byte[]) parts[1]).read(0));
    }

    private Object read(int at) {
        int header = (value[at] & 0xff) >> 2;
        switch (value[at] & 3) {
            case 0:
                return primitive(header, at + 1);
            case 1:
                return new String(value, at + 1, header, UTF_8);
            case 2:
                return object(header, at + 1);
            default:
                return array(header, at + 1);
        }
    }

    private Object primitive(int type, int at) {
        switch (type) {
            case 0:
                return null;
            case 1:
            case 2:
                return type == 1;
            case 3:
            case 4:
            case 5:
            case 6:
                return signed(at, 1 << type - 3);
            case 7:
                return finite(Double.longBitsToDouble(signed(at, 8).longValue()));
            case 8:
            case 9:
            case 10:
                return new BigDecimal(signed(at + 1, 4 << type - 8), value[at]);
            case 14:
                return finite(Float.intBitsToFloat(signed(at, 4).intValue()));
            case 16:
                return new String(value, at + 4, unsigned(value, at, 4), UTF_8);
            default:
                throw misfit("a date, a time, a UUID or bytes");
        }
    }

    private Map<String, Object> object(int header, int at) {
        int countSize = (header & 16) == 0 ? 1 : 4;
        int idSize = (header >> 2 & 3) + 1;
        int count = unsigned(value, at, countSize);
        int ids = at + countSize;
        List<Object> items = items(count, ids + count * idSize, (header & 3) + 1);
        Map<String, Object> members = new LinkedHashMap<>();
        for (int index = 0; index < count; index++) {
            members.put(name(unsigned(value, ids + index * idSize, idSize)), items.get(index));
        }
        return members;
    }

    private List<Object> array(int header, int at) {
        int countSize = (header & 4) == 0 ? 1 : 4;
        return items(unsigned(value, at, countSize), at + countSize, (header & 3) + 1);
    }

    /** The values follow their offsets, of which there is one more for the end. */
    private List<Object> items(int count, int offsets, int size) {
        List<Object> items = new ArrayList<>();
        for (int index = 0; index < count; index++) {
            items.add(
                    read(
                            offsets
                                    + (count + 1) * size
                                    + unsigned(value, offsets + index * size, size)));
        }
        return items;
    }

    private String name(int id) {
        int size = (metadata[0] >> 6 & 3) + 1;
        int names = 1 + (unsigned(metadata, 1, size) + 2) * size;
        int start = unsigned(metadata, 1 + (id + 1) * size, size);
        int end = unsigned(metadata, 1 + (id + 2) * size, size);
        return new String(metadata, names + start, end - start, UTF_8);
    }

    private static int unsigned(byte[] bytes, int at, int size) {
        int number = 0;
        for (int index = 0; index < size; index++) {
            number |= (bytes[at + index] & 0xff) << 8 * index;
        }
        return number;
    }

    private BigInteger signed(int at, int size) {
        byte[] bigEndian = new byte[size];
        for (int index = 0; index < size; index++) {
            bigEndian[index] = value[at + size - 1 - index];
        }
        return new BigInteger(bigEndian);
    }

    private static double finite(double number) {
        if (!Double.isFinite(number)) {
            throw misfit(String.valueOf(number));
        }
        return number;
    }

    private static StromException misfit(String what) {
        return new StromException(
                "A Variant has "
                        + what
                        + ", which the topic's JSON cannot hold. Cast that to a string.");
    }
}
