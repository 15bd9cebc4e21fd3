package strom.flink;

import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

import strom.client.Column;

import java.util.List;
import java.util.stream.Stream;

/** Maps Flink's types to those of Strom's columns, and back. */
final class FlinkTypes {
    private FlinkTypes() {}

    /**
     * The type for a column. Flink's TIME ends at milliseconds, so finer times of day stay numbers.
     */
    static DataType of(Column column) {
        List<Column> parts = column.fields();
        return switch (column.kind()) {
            case BOOLEAN -> DataTypes.BOOLEAN();
            case INT -> DataTypes.INT();
            case LONG, TIME_MICROS, TIME_NANOS -> DataTypes.BIGINT();
            case FLOAT -> DataTypes.FLOAT();
            case DOUBLE -> DataTypes.DOUBLE();
            case DECIMAL -> DataTypes.DECIMAL(column.precision(), column.scale());
            case STRING -> DataTypes.STRING();
            case BINARY -> DataTypes.BYTES();
            case DATE -> DataTypes.DATE();
            case TIME_MILLIS -> DataTypes.TIME(3);
            case TIMESTAMP -> DataTypes.TIMESTAMP(6);
            case TIMESTAMPTZ -> DataTypes.TIMESTAMP_LTZ(6);
            case LOCAL_NANOS -> DataTypes.TIMESTAMP(9);
            case TIMESTAMP_NANOS -> DataTypes.TIMESTAMP_LTZ(9);
            case VARIANT -> FlinkLine.RUNNING.variantType();
            case STRUCT ->
                    DataTypes.ROW(
                            parts.stream()
                                    .map(part -> DataTypes.FIELD(part.name(), of(part)))
                                    .toList());
            case LIST -> DataTypes.ARRAY(of(parts.get(0)));
            case MAP -> DataTypes.MAP(of(parts.get(0)), of(parts.get(1)));
        };
    }

    /** The columns of a row as a new table gets them. */
    static List<Column> columns(RowType row) {
        return row.getFields().stream()
                .map(field -> column(field.getName(), field.getType()))
                .toList();
    }

    /** The column that a new table gets for a type. */
    static Column column(String name, LogicalType type) {
        if (type instanceof DecimalType decimal) {
            return Column.decimal(name, decimal.getPrecision(), decimal.getScale());
        }
        // The constant is missing before Flink 2.1.
        if (type.getTypeRoot().name().equals("VARIANT")) {
            return Column.of(name, Column.Kind.VARIANT);
        }
        Column.Kind kind =
                switch (type.getTypeRoot()) {
                    case BOOLEAN -> Column.Kind.BOOLEAN;
                    case TINYINT, SMALLINT, INTEGER -> Column.Kind.INT;
                    case BIGINT -> Column.Kind.LONG;
                    case FLOAT -> Column.Kind.FLOAT;
                    case DOUBLE -> Column.Kind.DOUBLE;
                    case CHAR, VARCHAR -> Column.Kind.STRING;
                    case BINARY, VARBINARY -> Column.Kind.BINARY;
                    case DATE -> Column.Kind.DATE;
                    case TIME_WITHOUT_TIME_ZONE -> Column.Kind.TIME_MILLIS;
                    case TIMESTAMP_WITHOUT_TIME_ZONE ->
                            LogicalTypeChecks.getPrecision(type) > 6
                                    ? Column.Kind.LOCAL_NANOS
                                    : Column.Kind.TIMESTAMP;
                    case TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                            LogicalTypeChecks.getPrecision(type) > 6
                                    ? Column.Kind.TIMESTAMP_NANOS
                                    : Column.Kind.TIMESTAMPTZ;
                    case ROW -> Column.Kind.STRUCT;
                    case ARRAY -> Column.Kind.LIST;
                    case MAP -> Column.Kind.MAP;
                    default ->
                            throw new ValidationException(
                                    "The column "
                                            + name
                                            + " cannot be stored: Strom has no type for "
                                            + type
                                            + ".");
                };
        Stream<Column> parts =
                type instanceof RowType row
                        ? columns(row).stream()
                        : type.getChildren().stream().map(part -> column(name, part));
        return Column.of(name, kind, parts.toArray(Column[]::new));
    }

    /** Whether a column can be declared with a type; the parts of both are not compared. */
    static boolean fits(LogicalType type, Column column) {
        LogicalType own = of(column).getLogicalType();
        if (type instanceof DecimalType decimal) {
            return column.kind() == Column.Kind.DECIMAL && decimal.getScale() == column.scale();
        }
        return type.is(own.getTypeRoot())
                || Stream.of(
                                LogicalTypeFamily.INTEGER_NUMERIC,
                                LogicalTypeFamily.CHARACTER_STRING,
                                LogicalTypeFamily.BINARY_STRING)
                        .anyMatch(family -> type.is(family) && own.is(family));
    }
}
