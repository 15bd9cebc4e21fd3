package strom.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Compiles an Avro schema into a function that writes the values of a column in Avro's binary form.
 */
final class AvroEncoder {
    /** Appends a value. */
    interface Writer extends BiConsumer<Object, ByteArrayOutputStream> {}

    final AvroNames names;

    private final Predicate<Column> takesDefault;

    /** The defaults that its writers give to columns, unless they are null. */
    final Map<Column, Json> defaults = new HashMap<>();

    /**
     * The columns for which `takesDefault` holds get their fields' defaults, whatever a row has.
     */
    AvroEncoder(AvroNames names, Predicate<Column> takesDefault) {
        this.names = names;
        this.takesDefault = takesDefault;
    }

    private static StromException misfit(Column column, String reason) {
        return new StromException("Cannot write the column " + column.name + ": " + reason + ".");
    }

    static String typeOf(Json schema) {
        return schema.has("type") ? schema.get("type").text() : schema.text();
    }

    /** The position of null among the branches of a union, or -1. */
    static int nullBranch(List<Json> branches) {
        return branches.stream()
                .map(AvroEncoder::typeOf)
                .collect(Collectors.toList())
                .indexOf("null");
    }

    Writer writer(Json schema, Column column) {
        boolean isUnion = schema.value instanceof List;
        List<Json> branches = isUnion ? schema.items() : List.of(schema);
        List<Json> others =
                branches.stream()
                        .filter(each -> !typeOf(each).equals("null"))
                        .collect(Collectors.toList());
        int nullBranch = nullBranch(branches);
        Writer present =
                others.size() == 1 ? plain(others.get(0), column) : union(branches, column);
        return (value, out) -> {
            if (value == null && nullBranch < 0) {
                throw misfit(column, "its field cannot be null");
            }
            if (isUnion && (value == null || others.size() == 1)) {
                number(value == null ? nullBranch : nullBranch == 0 ? 1 : 0, out);
            }
            if (value != null) {
                present.accept(value, out);
            }
        };
    }

    /**
     * The column of a union is a struct with a field for each branch, of which one has the value.
     */
    private Writer union(List<Json> branches, Column column) {
        if (column.kind != Column.Kind.STRUCT) {
            return refusal(column, "its type is a union of several");
        }
        Writer[] writers = new Writer[column.fields.size()];
        Arrays.fill(writers, refusal(column, "the schema has no such branch"));
        for (int index = 0; index < branches.size(); index++) {
            Json branch = names.resolve(branches.get(index));
            String label = branch.has("name") ? branch.get("name").text() : typeOf(branch);
            int position = source(column.fields, label).map(column.fields::indexOf).orElse(-1);
            if (position >= 0) {
                int number = index;
                Writer present = plain(branch, column.fields.get(position));
                writers[position] =
                        (value, out) -> {
                            number(number, out);
                            present.accept(value, out);
                        };
            }
        }
        return (value, out) -> {
            Object[] parts = (Object[]) value;
            int[] given =
                    IntStream.range(0, parts.length).filter(at -> parts[at] != null).toArray();
            if (given.length != 1) {
                throw misfit(column, "exactly one branch of a union must have a value");
            }
            writers[given[0]].accept(parts[given[0]], out);
        };
    }

    /**
     * A field or a branch whose type has changed has several columns, of which the newest comes
     * last.
     */
    private static Optional<Column> source(List<Column> columns, String name) {
        return columns.stream()
                .filter(each -> each.sourceNames.contains(name))
                .reduce((first, later) -> later);
    }

    /** A type that cannot be written is no obstacle as long as its values are null. */
    private static Writer refusal(Column column, String reason) {
        return (value, out) -> {
            throw misfit(column, reason);
        };
    }

    private Writer plain(Json given, Column column) {
        Json schema = names.resolve(given);
        String type = typeOf(schema);
        switch (type + " " + column.kind.stored()) {
            case "boolean BOOLEAN":
                return (value, out) -> out.write((Boolean) value ? 1 : 0);
            case "int INT":
            case "long INT":
            case "int LONG":
            case "long LONG":
            case "int DATE":
            case "long TIMESTAMP":
            case "long TIMESTAMPTZ":
                return integer(schema, type, column);
            case "float FLOAT":
                return (value, out) -> fixed(Float.floatToIntBits((Float) value), 4, out);
            case "double DOUBLE":
                return (value, out) -> fixed(Double.doubleToLongBits((Double) value), 8, out);
            case "string STRING":
            case "bytes BINARY":
            case "bytes DECIMAL":
            case "fixed BINARY":
            case "fixed DECIMAL":
                return bytes(schema, column);
            case "string TIMESTAMPTZ":
                return text(bytes(schema, column), column);
            case "bytes STRING":
            case "fixed STRING":
                return spelled(schema, column);
            case "record STRING":
                return schema.get("fields").items().isEmpty()
                        ? empty(column)
                        : refusal(column, "the connector cannot make a record of its text");
            case "enum STRING":
                return symbol(schema.get("symbols").texts(), column);
            case "record STRUCT":
            case "record VARIANT":
                return record(schema, column);
            case "array LIST":
                return block(writer(schema.get("items"), column.fields.get(0)));
            case "map MAP":
                return block(entry(writer(schema.get("values"), column.fields.get(1)), column));
            default:
                return refusal(
                        column,
                        "the connector has no mapping from " + column.kind + " to Avro's " + type);
        }
    }

    private static String simple(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    private static Writer integer(Json schema, String type, Column column) {
        String connect = simple(schema.get("connect.name").text());
        long divisor =
                schema.get("logicalType").text().endsWith("timestamp-millis")
                                || connect.equals("Timestamp")
                        ? column.kind.nanos()
                        : 1;
        long factor = connect.equals("NanoTimestamp") ? column.kind.nanos() : 1;
        boolean isShort = type.equals("int");
        return (value, out) -> {
            long number = Math.multiplyExact((Long) value / divisor, factor);
            if ((Long) value % divisor != 0 || isShort && number != (int) number) {
                throw misfit(column, column.json(value) + " does not fit its field, " + schema);
            }
            number(number, out);
        };
    }

    private static Writer bytes(Json schema, Column column) {
        int size = schema.has("size") ? (int) schema.get("size").number() : -1;
        int scale = (int) schema.get("scale").number();
        boolean hasScale = schema.has("scale") || schema.has("precision");
        long precision =
                schema.has("precision") ? schema.get("precision").number() : column.precision;
        return (value, out) -> {
            BigDecimal decimal = value instanceof BigDecimal ? (BigDecimal) value : null;
            // The column has the greatest scale that a version of its field has had.
            if (decimal != null && hasScale && decimal.scale() != scale) {
                if (decimal.stripTrailingZeros().scale() > scale) {
                    throw misfit(column, decimal + " does not fit its field, " + schema);
                }
                decimal = decimal.setScale(scale);
            }
            byte[] bytes = decimal == null ? (byte[]) value : decimal.unscaledValue().toByteArray();
            if (decimal == null
                    ? size >= 0 && bytes.length != size
                    : decimal.precision() > precision) {
                throw misfit(column, "a value does not have the size of its field, " + schema);
            }
            if (size < 0) {
                number(bytes.length, out);
            }
            for (int count = bytes.length; count < size; count++) {
                out.write(bytes[0] >> 7);
            }
            out.writeBytes(bytes);
        };
    }

    /** A record without fields is JSON text in a table. */
    private static Writer empty(Column column) {
        return (value, out) -> {
            if (!Map.of().equals(column.json(value))) {
                throw misfit(column, "its record has no fields, so its value is {}");
            }
        };
    }

    /** A column has text for the logical types that tables lack. */
    private static Writer spelled(Json schema, Column column) {
        Writer bytes = bytes(schema, column);
        Function<String, Object> parser = AvroText.parser(schema.get("logicalType").text());
        if (parser == null) {
            return refusal(column, "the connector cannot make bytes of its text");
        }
        return (value, out) -> {
            String text = new String((byte[]) value, UTF_8);
            try {
                bytes.accept(parser.apply(text), out);
            } catch (IllegalArgumentException | ArithmeticException error) {
                throw misfit(column, text + " does not fit its field, " + schema);
            }
        };
    }

    /** Debezium's ZonedTimestamp is text in the form of ISO 8601. */
    private static Writer text(Writer bytes, Column column) {
        return (value, out) -> bytes.accept(column.json(value).toString().getBytes(UTF_8), out);
    }

    private static Writer symbol(List<String> symbols, Column column) {
        return (value, out) -> {
            int index = symbols.indexOf(new String((byte[]) value, UTF_8));
            if (index < 0) {
                throw misfit(column, "a value is none of " + symbols);
            }
            number(index, out);
        };
    }

    private Writer record(Json schema, Column column) {
        List<Writer> writers = new ArrayList<>();
        List<Column> unused = new ArrayList<>(column.fields);
        for (Json field : schema.get("fields").items()) {
            String name = field.get("name").text();
            Column source =
                    source(unused, name)
                            .orElseThrow(
                                    () ->
                                            misfit(
                                                    column,
                                                    "its schema has the new field "
                                                            + name
                                                            + ", so submit the query again"));
            unused.remove(source);
            int position = column.fields.indexOf(source);
            Writer writer = writer(field.get("type"), source);
            Json fallback = field.get("default");
            if (fallback.value != null && takesDefault.test(source)) {
                defaults.put(source, fallback);
                ByteArrayOutputStream constant = new ByteArrayOutputStream();
                AvroDefault.write(fallback, field.get("type"), names, constant);
                byte[] bytes = constant.toByteArray();
                writers.add((value, out) -> out.writeBytes(bytes));
            } else {
                writers.add((value, out) -> writer.accept(((Object[]) value)[position], out));
            }
        }
        int[] dropped = unused.stream().mapToInt(column.fields::indexOf).toArray();
        return (value, out) -> {
            for (int position : dropped) {
                if (((Object[]) value)[position] != null) {
                    throw misfit(column.fields.get(position), "the schema has no field for it");
                }
            }
            writers.forEach(writer -> writer.accept(value, out));
        };
    }

    private static Writer entry(Writer values, Column column) {
        Writer keys = bytes(new Json("string"), column);
        return (pair, out) -> {
            keys.accept(column.mapKey((Object[]) pair), out);
            values.accept(((Object[]) pair)[1], out);
        };
    }

    private static Writer block(Writer items) {
        return (value, out) -> {
            Object[] all = (Object[]) value;
            if (all.length > 0) {
                number(all.length, out);
            }
            for (Object item : all) {
                items.accept(item, out);
            }
            out.write(0);
        };
    }

    static void number(long number, ByteArrayOutputStream out) {
        long folded = number << 1 ^ number >> 63;
        for (; folded >>> 7 != 0; folded >>>= 7) {
            out.write((int) folded | 0x80);
        }
        out.write((int) folded);
    }

    static void fixed(long bits, int count, ByteArrayOutputStream out) {
        for (int index = 0; index < count; index++) {
            out.write((int) (bits >> 8 * index));
        }
    }
}
