package strom.spark;

import org.apache.spark.sql.types.MetadataBuilder;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

import strom.client.Column;
import strom.client.Json;
import strom.client.RecordEncoder;
import strom.client.TableField;
import strom.client.TopicTable;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The table of an INSERT, which decides what becomes of the columns that the statement lacks.
 *
 * <p>Spark fills such a column with its default, and does not tell a connector that it has done so.
 * So a column gets the default of its field in Avro. If it has values to lose, or if that default
 * is no plain literal, it gets one that raises an error.
 */
final class InsertedTable extends StromTable {
    /** The types whose defaults have the same text in Avro and in SQL. */
    private static final Set<Column.Kind> LITERALS =
            Set.of(
                    Column.Kind.BOOLEAN,
                    Column.Kind.INT,
                    Column.Kind.LONG,
                    Column.Kind.FLOAT,
                    Column.Kind.DOUBLE,
                    Column.Kind.STRING);

    /** Expressions in SQL by the names of their columns. */
    private final Map<String, String> defaults = new HashMap<>();

    InsertedTable(TopicTable table) {
        super(table);
        Map<String, Json> declared = RecordEncoder.defaults(table);
        for (TableField field : table.fields()) {
            if (declared.containsKey(field.name())) {
                defaults.put(field.name(), expression(declared.get(field.name()), field));
            }
        }
        erasedColumns(table.key())
                .forEach(name -> defaults.put(name, raising(refusal(List.of(name)))));
    }

    @Override
    public StructType schema() {
        return new StructType(
                Arrays.stream(super.schema().fields())
                        .map(
                                field ->
                                        defaults.containsKey(field.name())
                                                ? withDefault(field)
                                                : field)
                        .toArray(StructField[]::new));
    }

    private static String expression(Json value, TableField field) {
        String type = SparkTypes.of(field.column).sql();
        if (LITERALS.contains(field.column.kind)) {
            return "CAST(" + quoted(String.valueOf(value.value)) + " AS " + type + ")";
        }
        if (field.column.kind == Column.Kind.LIST && value.items().isEmpty()) {
            return "CAST(array() AS " + type + ")";
        }
        if (field.column.kind == Column.Kind.MAP && value.textMembers().isEmpty()) {
            return "CAST(map() AS " + type + ")";
        }
        return raising(
                "The column "
                        + field.name()
                        + " has the default "
                        + value
                        + " in Avro, which Spark cannot fill in. Give the column a value.");
    }

    private static String raising(String message) {
        return "raise_error(" + quoted(message) + ")";
    }

    private static String quoted(String text) {
        return "'" + text.replaceAll("['\\\\]", "\\\\$0") + "'";
    }

    private StructField withDefault(StructField field) {
        MetadataBuilder metadata =
                new MetadataBuilder()
                        .withMetadata(field.metadata())
                        .putString("EXISTS_DEFAULT", "NULL")
                        .putString("CURRENT_DEFAULT", defaults.get(field.name()));
        return new StructField(field.name(), field.dataType(), field.nullable(), metadata.build());
    }
}
