package strom.flink;

import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.MapData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

import strom.client.Column;
import strom.client.StromException;
import strom.client.TableField;

import java.io.Serializable;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Converts the values of a column to Flink's internal form and back. A value that does not fit its
 * type is an error.
 */
final class Converter implements Serializable {
    private static final long serialVersionUID = 1L;

    private final LogicalType type;
    private final Column column;
    private final Converter[] parts;

    /**
     * For each field of a row, its position in the column's struct, and how to read it from Flink's
     * row.
     */
    private final int[] positions;

    private final RowData.FieldGetter[] getters;

    Converter(LogicalType type, Column column) {
        this(
                type,
                column,
                type instanceof RowType
                        ? ((RowType) type)
                                .getFieldNames().stream()
                                        .mapToInt(name -> Column.find(column.fields, name))
                        : IntStream.range(0, type.getChildren().size()));
    }

    private Converter(LogicalType type, Column column, IntStream order) {
        this.type = type;
        this.column = column;
        positions = order.toArray();
        if (Arrays.stream(positions).anyMatch(position -> position < 0)
                || !column.name.isEmpty() && !FlinkTypes.fits(type, column)) {
            throw new ValidationException(
                    "The column "
                            + column.name
                            + " is "
                            + FlinkTypes.of(column)
                            + " in its topic, and cannot be used as "
                            + type
                            + ".");
        }
        List<LogicalType> types = type.getChildren();
        parts = new Converter[positions.length];
        getters = new RowData.FieldGetter[positions.length];
        Arrays.setAll(
                parts,
                index -> new Converter(types.get(index), column.fields.get(positions[index])));
        Arrays.setAll(
                getters, index -> RowData.createFieldGetter(types.get(index).copy(true), index));
    }

    /** Whether a column can be declared with a type. */
    static boolean canConvert(LogicalType type, Column column) {
        try {
            new Converter(type, column);
            return true;
        } catch (ValidationException misfit) {
            return false;
        }
    }

    /** The converter of rows that begin with these fields, in this order. */
    static Converter ofRows(List<LogicalType> types, List<TableField> fields) {
        Column whole =
                Column.of(
                        "",
                        Column.Kind.STRUCT,
                        fields.stream().map(each -> each.column).toArray(Column[]::new));
        return new Converter(
                RowType.of(types.toArray(LogicalType[]::new)),
                whole,
                IntStream.range(0, types.size()));
    }

    /** The fields with only those members of structs that these types declare. */
    static List<TableField> declared(List<LogicalType> types, List<TableField> fields) {
        List<Column> columns = ofRows(types, fields).declared().fields;
        return IntStream.range(0, fields.size())
                .mapToObj(index -> new TableField(fields.get(index).path, columns.get(index)))
                .collect(Collectors.toList());
    }

    /** The column without the fields of structs that the type leaves out. */
    private Column declared() {
        return parts.length == 0
                ? column
                : column.with(
                        Arrays.stream(parts).map(Converter::declared).collect(Collectors.toList()));
    }

    /** Throws a bad row if a value does not fit. */
    GenericRowData row(Object[] values) {
        return row(values, false);
    }

    /** Only the key is known of a row that a tombstone deletes, so its other fields may be null. */
    GenericRowData row(Object[] values, boolean isBare) {
        GenericRowData row = new GenericRowData(parts.length);
        for (int index = 0; index < parts.length; index++) {
            Object value = values[positions[index]];
            row.setField(index, value == null && isBare ? null : parts[index].toFlink(value));
        }
        return row;
    }

    Object[] values(RowData row) {
        Object[] values = new Object[column.fields.size()];
        for (int index = 0; index < parts.length; index++) {
            values[positions[index]] = parts[index].toStrom(getters[index].getFieldOrNull(row));
        }
        return values;
    }

    private Object toFlink(Object value) {
        if (value instanceof StromException) {
            throw (StromException) value;
        }
        Object converted = value == null ? null : present(value);
        boolean isCut =
                value instanceof Long
                        && converted instanceof Number
                        && ((Number) converted).longValue() != (Long) value;
        if (isCut || converted == null && (value != null || !type.isNullable())) {
            throw StromException.badRow(
                    "The column "
                            + column.name
                            + " has the value "
                            + value
                            + ", which does not fit "
                            + type
                            + ".");
        }
        return converted;
    }

    private Object present(Object value) {
        if (column.kind == Column.Kind.VARIANT) {
            Object[] both = (Object[]) value;
            return FlinkLine.RUNNING.variant((byte[]) both[0], (byte[]) both[1]);
        }
        switch (type.getTypeRoot()) {
            case TINYINT:
                return ((Long) value).byteValue();
            case SMALLINT:
                return ((Long) value).shortValue();
            case INTEGER:
            case DATE:
            case TIME_WITHOUT_TIME_ZONE:
                return ((Long) value).intValue();
            case DECIMAL:
                return DecimalData.fromBigDecimal(
                        (BigDecimal) value, ((DecimalType) type).getPrecision(), column.scale);
            case CHAR:
            case VARCHAR:
                return StringData.fromBytes((byte[]) value);
            case TIMESTAMP_WITHOUT_TIME_ZONE:
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE:
                return timestamp((Long) value);
            case ROW:
                return row((Object[]) value);
            case ARRAY:
                return new GenericArrayData(
                        Arrays.stream((Object[]) value).map(parts[0]::toFlink).toArray());
            case MAP:
                return map((Object[]) value);
            default:
                return value;
        }
    }

    private long unitsInMillisecond() {
        return 1_000_000 / column.kind.nanos();
    }

    /** Flink's timestamps of up to three digits must be whole milliseconds. */
    private TimestampData timestamp(long count) {
        boolean isCompact = TimestampData.isCompact(LogicalTypeChecks.getPrecision(type));
        long nanos =
                isCompact ? 0 : Math.floorMod(count, unitsInMillisecond()) * column.kind.nanos();
        return TimestampData.fromEpochMillis(
                Math.floorDiv(count, unitsInMillisecond()), (int) nanos);
    }

    private GenericMapData map(Object[] pairs) {
        Map<Object, Object> map = new LinkedHashMap<>();
        for (Object pair : pairs) {
            map.put(parts[0].toFlink(((Object[]) pair)[0]), parts[1].toFlink(((Object[]) pair)[1]));
        }
        return new GenericMapData(map);
    }

    private Object toStrom(Object value) {
        if (value == null) {
            return null;
        }
        if (column.kind == Column.Kind.VARIANT) {
            return FlinkLine.RUNNING.partsOfVariant(value);
        }
        switch (type.getTypeRoot()) {
            case TINYINT:
            case SMALLINT:
            case INTEGER:
            case DATE:
            case TIME_WITHOUT_TIME_ZONE:
                return ((Number) value).longValue();
            case DECIMAL:
                return ((DecimalData) value).toBigDecimal();
            case CHAR:
            case VARCHAR:
                return ((StringData) value).toBytes();
            case TIMESTAMP_WITHOUT_TIME_ZONE:
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE:
                return count((TimestampData) value);
            case ROW:
                return values((RowData) value);
            case ARRAY:
                return parts[0].elements((ArrayData) value);
            case MAP:
                return pairs(
                        parts[0].elements(((MapData) value).keyArray()),
                        parts[1].elements(((MapData) value).valueArray()));
            default:
                return value;
        }
    }

    private long count(TimestampData time) {
        if (Math.abs(time.getMillisecond()) >= Long.MAX_VALUE / unitsInMillisecond()) {
            throw new StromException(
                    "The column "
                            + column.name
                            + " cannot hold "
                            + time
                            + "; nanoseconds reach from 1678 to 2261.");
        }
        return time.getMillisecond() * unitsInMillisecond()
                + time.getNanoOfMillisecond() / column.kind.nanos();
    }

    private Object[] elements(ArrayData array) {
        ArrayData.ElementGetter getter = ArrayData.createElementGetter(type.copy(true));
        return IntStream.range(0, array.size())
                .mapToObj(index -> toStrom(getter.getElementOrNull(array, index)))
                .toArray();
    }

    private static Object[] pairs(Object[] keys, Object[] values) {
        return IntStream.range(0, keys.length)
                .mapToObj(index -> new Object[] {keys[index], values[index]})
                .toArray();
    }
}
