package strom.spark;

import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.connector.write.DeltaWriteBuilder;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.SupportsDelta;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

import strom.client.RecordEncoder;
import strom.client.RowProducer;
import strom.client.Statement;
import strom.client.StromException;
import strom.client.TableField;
import strom.client.TopicTable;

import java.util.List;
import java.util.stream.Stream;

/**
 * Plans an UPDATE or a DELETE, which reads the current rows with their places, and writes to those.
 */
record RowChange(TopicTable table, Command command) implements SupportsDelta {
    /** Spark requires that these are never null. */
    static final List<TableField> ROW_ID = List.of(TableField.PARTITION, TableField.OFFSET);

    RowChange {
        statement(command).check(table);
    }

    private static Statement statement(Command command) {
        return switch (command) {
            case UPDATE -> Statement.UPDATE;
            case DELETE -> Statement.DELETE;
            default ->
                    throw new StromException(
                            "Strom has no MERGE INTO. An INSERT replaces the row of its key.");
        };
    }

    /**
     * Copies of the key's fields, as metadata columns. Spark does not tell which columns an UPDATE
     * sets, so the writer compares the key with these.
     */
    static List<TableField> oldKey(TopicTable table) {
        return table.key().stream()
                .map(
                        each ->
                                new TableField(
                                        each.path(), each.column().named("__old_" + each.name())))
                .toList();
    }

    private static NamedReference[] references(Stream<TableField> fields) {
        return fields.map(each -> Expressions.column("`" + each.name() + "`"))
                .toArray(NamedReference[]::new);
    }

    @Override
    public NamedReference[] rowId() {
        return references(ROW_ID.stream());
    }

    @Override
    public NamedReference[] requiredMetadataAttributes() {
        List<TableField> compared = command == Command.UPDATE ? oldKey(table) : List.of();
        return references(
                Stream.concat(Stream.of(TableField.HEADERS, TableField.KEY), compared.stream()));
    }

    @Override
    public ScanBuilder newScanBuilder(CaseInsensitiveStringMap options) {
        return new StromScanBuilder(table, table.fields(), options);
    }

    @Override
    public DeltaWriteBuilder newWriteBuilder(LogicalWriteInfo info) {
        List<TableField> fields = table.fields(List.of(info.schema().fieldNames()));
        RowProducer.check(table, false, Thread.currentThread().getContextClassLoader());
        return new ChangeWrite(
                new RecordEncoder(
                                table,
                                Stream.concat(fields.stream(), RecordEncoder.PLACE.stream())
                                        .toList(),
                                statement(command))
                        .changing(fields, false),
                info.schema(),
                info.metadataSchema().orElseThrow(),
                table.key().stream().map(TableField::name).toList());
    }
}
