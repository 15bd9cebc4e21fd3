package strom.spark;

import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.SpecializedGetters;
import org.apache.spark.sql.catalyst.util.ArrayBasedMapData;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.catalyst.util.GenericArrayData;
import org.apache.spark.sql.catalyst.util.MapData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.ByteType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.ShortType;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.VarcharType;
import org.apache.spark.unsafe.types.UTF8String;
import org.apache.spark.unsafe.types.VariantVal;

import strom.client.Column;
import strom.client.StromException;
import strom.client.TableField;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** Maps Spark's types and internal values to those of Strom's columns, and back. */
final class SparkTypes {
    private static final Map<Column.Kind, DataType> PLAIN =
            Map.of(
                    Column.Kind.BOOLEAN,
                    DataTypes.BooleanType,
                    Column.Kind.INT,
                    DataTypes.IntegerType,
                    Column.Kind.LONG,
                    DataTypes.LongType,
                    Column.Kind.FLOAT,
                    DataTypes.FloatType,
                    Column.Kind.DOUBLE,
                    DataTypes.DoubleType,
                    Column.Kind.STRING,
                    DataTypes.StringType,
                    Column.Kind.BINARY,
                    DataTypes.BinaryType,
                    Column.Kind.DATE,
                    DataTypes.DateType,
                    Column.Kind.TIMESTAMP,
                    DataTypes.TimestampNTZType,
                    Column.Kind.TIMESTAMPTZ,
                    DataTypes.TimestampType);

    /** Spark 3.5 lacks the classes, so nothing may touch them there. */
    private static final boolean HAS_VARIANTS =
            DataType.class.getResource("VariantType.class") != null;

    private SparkTypes() {}

    /** The type that Spark also has for the column in the topic's lake table. */
    static DataType of(Column column) {
        List<Column> parts = column.fields;
        switch (column.kind) {
            case DECIMAL:
                return DataTypes.createDecimalType(column.precision, column.scale);
            case VARIANT:
                if (!HAS_VARIANTS) {
                    throw new StromException(
                            "The Variant "
                                    + column.name
                                    + " needs Spark 4. Use format(\"strom\") with a schema without"
                                    + " that column.");
                }
                return DataTypes.VariantType;
            case STRUCT:
                return DataTypes.createStructType(
                        parts.stream()
                                .map(part -> DataTypes.createStructField(part.name, of(part), true))
                                .collect(Collectors.toList()));
            case LIST:
                return DataTypes.createArrayType(of(parts.get(0)));
            case MAP:
                return DataTypes.createMapType(of(parts.get(0)), of(parts.get(1)));
            default:
                return PLAIN.get(column.kind.stored());
        }
    }

    /** The struct of a row with these fields. */
    static Column row(List<TableField> fields) {
        return Column.of(
                "",
                Column.Kind.STRUCT,
                fields.stream().map(each -> each.column).toArray(Column[]::new));
    }

    static List<Column> columns(StructType row) {
        return Arrays.stream(row.fields())
                .map(each -> column(each.name(), each.dataType()))
                .collect(Collectors.toList());
    }

    /** The column that a new table gets for a type. */
    static Column column(String name, DataType type) {
        if (type instanceof DecimalType) {
            DecimalType decimal = (DecimalType) type;
            return Column.decimal(name, decimal.precision(), decimal.scale());
        }
        if (type instanceof StructType) {
            return Column.of(name, Column.Kind.STRUCT).with(columns((StructType) type));
        }
        if (type instanceof ArrayType) {
            return Column.of(
                    name, Column.Kind.LIST, column(name, ((ArrayType) type).elementType()));
        }
        if (type instanceof MapType) {
            MapType map = (MapType) type;
            return Column.of(
                    name,
                    Column.Kind.MAP,
                    column(name, map.keyType()),
                    column(name, map.valueType()));
        }
        if (HAS_VARIANTS && type.equals(DataTypes.VariantType)) {
            return Column.variant(name);
        }
        DataType wide =
                type instanceof ByteType || type instanceof ShortType
                        ? DataTypes.IntegerType
                        : type instanceof VarcharType ? DataTypes.StringType : type;
        return PLAIN.entrySet().stream()
                .filter(each -> each.getValue().equals(wide))
                .map(each -> Column.of(name, each.getKey()))
                .findFirst()
                .orElseThrow(
                        () ->
                                new StromException(
                                        "The column "
                                                + name
                                                + " cannot be stored: Strom has no type for "
                                                + type.sql()
                                                + "."));
    }

    static Object toSpark(Column column, Object value) {
        if (value == null) {
            return null;
        }
        if (value instanceof StromException) {
            throw (StromException) value;
        }
        List<Column> parts = column.fields;
        Object[] items = value instanceof Object[] ? (Object[]) value : null;
        switch (column.kind) {
            case INT:
            case DATE:
                return ((Long) value).intValue();
            case DECIMAL:
                return decimal(column, (BigDecimal) value);
            case STRING:
                return UTF8String.fromBytes((byte[]) value);
            case VARIANT:
                return new VariantVal((byte[]) items[1], (byte[]) items[0]);
            case STRUCT:
                return new GenericInternalRow(
                        array(parts.size(), index -> toSpark(parts.get(index), items[index])));
            case LIST:
                return new GenericArrayData(
                        array(items.length, index -> toSpark(parts.get(0), items[index])));
            case MAP:
                return new ArrayBasedMapData(half(column, items, 0), half(column, items, 1));
            default:
                return value;
        }
    }

    /** The column may have grown wider since the query was planned. */
    private static Decimal decimal(Column column, BigDecimal value) {
        if (value.precision() > column.precision) {
            throw StromException.badRow(
                    "The column "
                            + column.name
                            + " has the value "
                            + value
                            + ", which does not fit "
                            + of(column).sql()
                            + ". Submit the query again.");
        }
        return Decimal.apply(value, column.precision, column.scale);
    }

    private static ArrayData half(Column map, Object[] pairs, int side) {
        return new GenericArrayData(
                array(
                        pairs.length,
                        index -> toSpark(map.fields.get(side), ((Object[]) pairs[index])[side])));
    }

    static Object toStrom(DataType type, Object value) {
        if (value instanceof InternalRow && type instanceof StructType) {
            StructType struct = (StructType) type;
            return array(
                    struct.size(),
                    index ->
                            toStrom(struct.fields()[index].dataType(), (InternalRow) value, index));
        }
        if (value instanceof ArrayData && type instanceof ArrayType) {
            ArrayData items = (ArrayData) value;
            return array(
                    items.numElements(),
                    index -> toStrom(((ArrayType) type).elementType(), items, index));
        }
        if (value instanceof MapData && type instanceof MapType) {
            MapData pairs = (MapData) value;
            MapType map = (MapType) type;
            return array(
                    pairs.numElements(),
                    index ->
                            new Object[] {
                                toStrom(map.keyType(), pairs.keyArray(), index),
                                toStrom(map.valueType(), pairs.valueArray(), index)
                            });
        }
        if (value instanceof Decimal && type instanceof DecimalType) {
            return ((Decimal) value).toJavaBigDecimal().setScale(((DecimalType) type).scale());
        }
        if (HAS_VARIANTS && value instanceof VariantVal) {
            VariantVal variant = (VariantVal) value;
            return new Object[] {variant.getMetadata(), variant.getValue()};
        }
        if (value instanceof Integer) {
            return ((Integer) value).longValue();
        }
        return value instanceof UTF8String ? ((UTF8String) value).getBytes() : value;
    }

    private static Object toStrom(DataType type, SpecializedGetters holder, int index) {
        return holder.isNullAt(index) ? null : toStrom(type, holder.get(index, type));
    }

    private static Object[] array(int count, IntFunction<Object> item) {
        Object[] items = new Object[count];
        Arrays.setAll(items, item);
        return items;
    }
}
