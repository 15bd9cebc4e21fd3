package strom.spark;

import org.apache.spark.sql.types.MetadataBuilder;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

import strom.client.TopicTable;

import java.util.Arrays;
import java.util.List;

/**
 * The table of an INSERT, which refuses a statement that would erase the columns that it lacks.
 *
 * <p>Spark fills such a column with its default, and does not tell a connector that it has done so.
 * So each column that has values to lose gets a default that raises an error.
 */
final class InsertedTable extends StromTable {
    private final List<String> kept;

    InsertedTable(TopicTable table) {
        super(table);
        kept = erasedColumns(table.key());
    }

    @Override
    public StructType schema() {
        return new StructType(
                Arrays.stream(super.schema().fields())
                        .map(field -> kept.contains(field.name()) ? refusing(field) : field)
                        .toArray(StructField[]::new));
    }

    private StructField refusing(StructField field) {
        String message = refusal(List.of(field.name())).replaceAll("['\\\\]", "\\\\$0");
        MetadataBuilder defaults =
                new MetadataBuilder()
                        .withMetadata(field.metadata())
                        .putString("EXISTS_DEFAULT", "NULL")
                        .putString("CURRENT_DEFAULT", "raise_error('" + message + "')");
        return new StructField(field.name(), field.dataType(), field.nullable(), defaults.build());
    }
}
