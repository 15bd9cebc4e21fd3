package strom.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Reads an answer of the broker in Arrow's streaming format, which has one schema and one record
 * batch.
 *
 * <p>Arrow's own library would need its allocator, Netty and flags for the JVM, and would clash
 * with Spark's copy.
 */
final class ArrowBatch {
    /** An array with the positions of its buffers; that of a missing bitmap of validity is -1. */
    private static final class Vector {
        final Column.Kind kind;
        final int scale;
        final int validity;
        final int offsets;
        final int values;
        final Map<String, Vector> children;

        Vector(
                Column.Kind kind,
                int scale,
                int validity,
                int offsets,
                int values,
                Map<String, Vector> children) {
            this.kind = kind;
            this.scale = scale;
            this.validity = validity;
            this.offsets = offsets;
            this.values = values;
            this.children = children;
        }
    }

    private final ByteBuffer bytes;
    private final int body;
    private final int rowCount;
    private final Map<String, Vector> columns;
    private final SplitMembers splits;

    /** Where the next buffer is described. */
    private int nextBuffer;

    /** The value in JSON from which the declared columns of one row are read. */
    private Json parsed;

    private int parsedRow = -1;

    ArrowBatch(byte[] stream, SplitMembers splits) {
        this.splits = splits;
        bytes = ByteBuffer.wrap(stream).order(ByteOrder.LITTLE_ENDIAN);
        int message = 16 + bytes.getInt(4);
        int batch = follow(field(follow(message), 2));
        body = message + bytes.getInt(message - 4);
        rowCount = bytes.getInt(field(batch, 0));
        nextBuffer = follow(field(batch, 2)) + 4;
        columns = vectors(follow(field(follow(field(follow(8), 2)), 1)));
    }

    /**
     * The rows, each with the values of these fields. They are decoded when they are asked for.
     *
     * <p>In the place of a value that does not fit its field stands its {@link StromException}, so
     * that a reader who skips the row still learns its offset and its kind of change.
     */
    List<Object[]> rows(List<TableField> fields) {
        List<String> paths = fields.stream().map(each -> each.path).collect(Collectors.toList());
        if (paths.contains(TableField.VALUE.path) && !paths.containsAll(columns.keySet())) {
            throw new StromException(
                    "The topic's values now have a schema, so it has no column __value. Submit the"
                            + " query again, or give the topic strom.lake.value=bytes.");
        }
        IntFunction<Object[]> reader =
                struct(
                        fields.stream()
                                .map(this::reader)
                                .map(ArrowBatch::orError)
                                .collect(Collectors.toList()));
        return new AbstractList<>() {
            @Override
            public Object[] get(int row) {
                return reader.apply(Objects.checkIndex(row, rowCount));
            }

            @Override
            public int size() {
                return rowCount;
            }
        };
    }

    private IntFunction<Object> reader(TableField field) {
        if (!field.isDeclared()) {
            return reader(columns.get(field.path), field.column, field.path);
        }
        IntFunction<Object> values = reader(TableField.VALUE);
        return row -> {
            if (row != parsedRow) {
                byte[] value = (byte[]) values.apply(row);
                parsed = value == null ? new Json(null) : PlainJson.parse(value);
                parsedRow = row;
            }
            return PlainJson.read(field.column, parsed.get(field.name()));
        };
    }

    private static IntFunction<Object> orError(IntFunction<Object> reader) {
        return row -> {
            try {
                return reader.apply(row);
            } catch (StromException error) {
                return error;
            }
        };
    }

    /** The position of a field of a table of FlatBuffers, or 0 if it is left out. */
    private int field(int table, int number) {
        int vtable = table - bytes.getInt(table);
        int offset =
                4 + 2 * number < bytes.getShort(vtable)
                        ? bytes.getShort(vtable + 4 + 2 * number)
                        : 0;
        return offset == 0 ? 0 : table + offset;
    }

    private int follow(int reference) {
        return reference + bytes.getInt(reference);
    }

    private int takeBuffer() {
        nextBuffer += 16;
        return bytes.getLong(nextBuffer - 8) == 0 ? -1 : body + bytes.getInt(nextBuffer - 16);
    }

    private Map<String, Vector> vectors(int fields) {
        Map<String, Vector> vectors = new HashMap<>();
        for (int index = 1; index <= bytes.getInt(fields); index++) {
            int field = follow(fields + 4 * index);
            int name = follow(field(field, 0));
            int type = follow(field(field, 3));
            Column.Kind kind = kind(bytes.get(field(field, 2)), type);
            boolean isList = kind == Column.Kind.LIST || kind == Column.Kind.MAP;
            int scale = kind == Column.Kind.DECIMAL ? bytes.getInt(field(type, 1)) : 0;
            int validity = takeBuffer();
            int offsets =
                    isList || kind == Column.Kind.STRING || kind == Column.Kind.BINARY
                            ? takeBuffer()
                            : 0;
            int values = isList || kind == Column.Kind.STRUCT ? 0 : Math.max(0, takeBuffer());
            vectors.put(
                    new String(bytes.array(), name + 4, bytes.getInt(name), UTF_8),
                    new Vector(
                            kind,
                            scale,
                            validity,
                            offsets,
                            values,
                            vectors(follow(field(field, 5)))));
        }
        return vectors;
    }

    /** Reads the union Type of Arrow's Schema.fbs. */
    private Column.Kind kind(int tag, int type) {
        switch (tag) {
            case 2:
                return bytes.getInt(field(type, 0)) == 32 ? Column.Kind.INT : Column.Kind.LONG;
            case 3:
                return bytes.getShort(field(type, 0)) == 1 ? Column.Kind.FLOAT : Column.Kind.DOUBLE;
            case 4:
                return Column.Kind.BINARY;
            case 5:
                return Column.Kind.STRING;
            case 6:
                return Column.Kind.BOOLEAN;
            case 7:
                return Column.Kind.DECIMAL;
            case 8:
                return Column.Kind.DATE;
            case 10:
                return field(type, 1) == 0 ? Column.Kind.TIMESTAMP : Column.Kind.TIMESTAMPTZ;
            case 12:
                return Column.Kind.LIST;
            case 13:
                return Column.Kind.STRUCT;
            case 17:
                return Column.Kind.MAP;
            default:
                throw new StromException(
                        "This connector does not know Arrow's type " + tag + ". Upgrade it.");
        }
    }

    private boolean bit(int buffer, int index) {
        return (bytes.get(buffer + index / 8) >> index % 8 & 1) == 1;
    }

    /** A field of a struct that the answer lacks is in none of its records. */
    private IntFunction<Object> reader(Vector vector, Column column, String path) {
        if (vector == null) {
            return index -> null;
        }
        if (Conversion.areNumbers(vector.kind, column.kind)
                && (vector.kind != column.kind || vector.scale != column.scale)) {
            Column wider = Column.of(column.name, vector.kind);
            return converted(nullable(vector, values(vector, wider, path)), wider, column);
        }
        if (vector.kind == Column.Kind.LIST && column.equals(TableField.HEADER_MAP.column)) {
            return reader(vector, TableField.HEADERS.column, path);
        }
        if (vector.kind
                != (column.kind == Column.Kind.VARIANT
                        ? Column.Kind.STRUCT
                        : column.kind.stored())) {
            throw new StromException(
                    "The column "
                            + column.name
                            + " has changed from "
                            + column.kind
                            + " to "
                            + vector.kind
                            + ". Submit the query again.");
        }
        return nullable(vector, values(vector, column, path));
    }

    private IntFunction<Object> nullable(Vector vector, IntFunction<?> values) {
        return index ->
                vector.validity < 0 || bit(vector.validity, index) ? values.apply(index) : null;
    }

    private static IntFunction<Object> converted(
            IntFunction<Object> reader, Column from, Column to) {
        return index -> {
            Object value = reader.apply(index);
            return value == null ? null : Conversion.convert(value, from, to);
        };
    }

    private IntFunction<?> values(Vector vector, Column column, String path) {
        int at = vector.values;
        switch (column.kind) {
            case BOOLEAN:
                return index -> bit(at, index);
            case INT:
            case DATE:
                return index -> (long) bytes.getInt(at + 4 * index);
            case FLOAT:
                return index -> bytes.getFloat(at + 4 * index);
            case DOUBLE:
                return index -> bytes.getDouble(at + 8 * index);
            case DECIMAL:
                return index -> decimal(at + 16 * index, vector.scale);
            case STRING:
            case BINARY:
                return index ->
                        Arrays.copyOfRange(
                                bytes.array(),
                                at + start(vector, index),
                                at + start(vector, index + 1));
            case VARIANT:
            case STRUCT:
                return struct(vector, column.fields, path);
            case LIST:
                return list(
                        vector,
                        reader(
                                vector.children.get("element"),
                                column.fields.get(0),
                                path + ".element"));
            case MAP:
                return list(vector, struct(vector.children.get("entries"), column.fields, path));
            default:
                return index -> bytes.getLong(at + 8 * index);
        }
    }

    private BigDecimal decimal(int at, int scale) {
        return new BigDecimal(
                new BigInteger(
                        ByteBuffer.allocate(16)
                                .putLong(bytes.getLong(at + 8))
                                .putLong(bytes.getLong(at))
                                .array()),
                scale);
    }

    private int start(Vector vector, int index) {
        return bytes.getInt(vector.offsets + 4 * index);
    }

    private IntFunction<Object[]> list(Vector vector, IntFunction<?> elements) {
        return index ->
                IntStream.range(start(vector, index), start(vector, index + 1))
                        .mapToObj(elements)
                        .toArray();
    }

    private IntFunction<Object[]> struct(Vector vector, List<Column> fields, String path) {
        Map<String, List<Column>> others = splits.find(path, fields, vector.children.keySet());
        Function<Column, IntFunction<Object>> member =
                each -> reader(vector.children.get(each.name), each, path + "." + each.name);
        List<IntFunction<Object>> readers = new ArrayList<>();
        for (Column field : fields) {
            IntFunction<Object> reader = member.apply(field);
            for (Column other : others.getOrDefault(field.name, List.of())) {
                reader = either(reader, converted(member.apply(other), other, field));
            }
            readers.add(reader);
        }
        return struct(readers);
    }

    private static IntFunction<Object> either(
            IntFunction<Object> first, IntFunction<Object> second) {
        return index -> {
            Object value = first.apply(index);
            return value == null ? second.apply(index) : value;
        };
    }

    private static IntFunction<Object[]> struct(List<IntFunction<Object>> readers) {
        return index -> {
            Object[] values = new Object[readers.size()];
            for (int field = 0; field < values.length; field++) {
                values[field] = readers.get(field).apply(index);
            }
            return values;
        };
    }
}
