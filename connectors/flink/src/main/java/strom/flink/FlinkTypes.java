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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Maps Flink's types to those of Strom's columns, and back. */
final class FlinkTypes {
    private FlinkTypes() {}

    /**
     * The type for a column. Flink's TIME ends at milliseconds, so finer times of day stay numbers.
     */
    static DataType of(Column column) {
        List<Column> parts = column.fields;
        switch (column.kind) {
            case BOOLEAN:
                return DataTypes.BOOLEAN();
            case INT:
                return DataTypes.INT();
            case LONG:
            case TIME_MICROS:
            case TIME_NANOS:
                return DataTypes.BIGINT();
            case FLOAT:
                return DataTypes.FLOAT();
            case DOUBLE:
                return DataTypes.DOUBLE();
            case DECIMAL:
                return DataTypes.DECIMAL(column.precision, column.scale);
            case STRING:
                return DataTypes.STRING();
            case BINARY:
                return DataTypes.BYTES();
            case DATE:
                return DataTypes.DATE();
            case TIME_MILLIS:
                return DataTypes.TIME(3);
            case TIMESTAMP:
                return DataTypes.TIMESTAMP(6);
            case TIMESTAMPTZ:
                return DataTypes.TIMESTAMP_LTZ(6);
            case LOCAL_NANOS:
                return DataTypes.TIMESTAMP(9);
            case TIMESTAMP_NANOS:
                return DataTypes.TIMESTAMP_LTZ(9);
            case VARIANT:
                return FlinkLine.RUNNING.variantType();
            case STRUCT:
                return DataTypes.ROW(
                        parts.stream()
                                .map(part -> DataTypes.FIELD(part.name, of(part)))
                                .collect(Collectors.toList()));
            case LIST:
                return DataTypes.ARRAY(of(parts.get(0)));
            case MAP:
                return DataTypes.MAP(of(parts.get(0)), of(parts.get(1)));
            default:
                throw new AssertionError(column.kind);
        }
    }

    /** The columns of a row as a new table gets them. */
    static List<Column> columns(RowType row) {
        return row.getFields().stream()
                .map(field -> column(field.getName(), field.getType()))
                .collect(Collectors.toList());
    }

    /** The column that a new table gets for a type. */
    static Column column(String name, LogicalType type) {
        if (type instanceof DecimalType) {
            DecimalType decimal = (DecimalType) type;
            return Column.decimal(name, decimal.getPrecision(), decimal.getScale());
        }
        // The constant is missing before Flink 2.1.
        if (type.getTypeRoot().name().equals("VARIANT")) {
            return Column.variant(name);
        }
        Stream<Column> parts =
                type instanceof RowType
                        ? columns((RowType) type).stream()
                        : type.getChildren().stream().map(part -> column(name, part));
        return Column.of(name, kind(name, type), parts.toArray(Column[]::new));
    }

    private static Column.Kind kind(String name, LogicalType type) {
        switch (type.getTypeRoot()) {
            case BOOLEAN:
                return Column.Kind.BOOLEAN;
            case TINYINT:
            case SMALLINT:
            case INTEGER:
                return Column.Kind.INT;
            case BIGINT:
                return Column.Kind.LONG;
            case FLOAT:
                return Column.Kind.FLOAT;
            case DOUBLE:
                return Column.Kind.DOUBLE;
            case CHAR:
            case VARCHAR:
                return Column.Kind.STRING;
            case BINARY:
            case VARBINARY:
                return Column.Kind.BINARY;
            case DATE:
                return Column.Kind.DATE;
            case TIME_WITHOUT_TIME_ZONE:
                return Column.Kind.TIME_MILLIS;
            case TIMESTAMP_WITHOUT_TIME_ZONE:
                return LogicalTypeChecks.getPrecision(type) > 6
                        ? Column.Kind.LOCAL_NANOS
                        : Column.Kind.TIMESTAMP;
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE:
                return LogicalTypeChecks.getPrecision(type) > 6
                        ? Column.Kind.TIMESTAMP_NANOS
                        : Column.Kind.TIMESTAMPTZ;
            case ROW:
                return Column.Kind.STRUCT;
            case ARRAY:
                return Column.Kind.LIST;
            case MAP:
                return Column.Kind.MAP;
            default:
                throw new ValidationException(
                        "The column "
                                + name
                                + " cannot be stored: Strom has no type for "
                                + type
                                + ".");
        }
    }

    /** Whether a column can be declared with a type; the parts of both are not compared. */
    static boolean fits(LogicalType type, Column column) {
        LogicalType own = of(column).getLogicalType();
        if (type instanceof DecimalType) {
            return column.kind == Column.Kind.DECIMAL
                    && ((DecimalType) type).getScale() == column.scale;
        }
        return type.is(own.getTypeRoot())
                || Stream.of(
                                LogicalTypeFamily.INTEGER_NUMERIC,
                                LogicalTypeFamily.CHARACTER_STRING,
                                LogicalTypeFamily.BINARY_STRING)
                        .anyMatch(family -> type.is(family) && own.is(family));
    }
}
