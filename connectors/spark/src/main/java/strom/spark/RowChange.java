package strom.spark;

import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.connector.write.DeltaWriteBuilder;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.SupportsDelta;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

import strom.client.Statement;
import strom.client.StromException;
import strom.client.TableField;
import strom.client.TopicTable;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans an UPDATE or a DELETE, which reads the current rows with their partitions and offsets. */
final class RowChange implements SupportsDelta {
    /** Spark requires that these are never null. */
    static final List<TableField> ROW_ID = List.of(TableField.PARTITION, TableField.OFFSET);

    final TopicTable table;
    private final Command command;

    RowChange(TopicTable table, Command command) {
        this.table = table;
        this.command = command;
        // The optimizer may still give a DELETE to the brokers, and then asks for no scan.
        if (command != Command.DELETE || table.isKeyed()) {
            statement(command).check(table);
        }
    }

    @Override
    public Command command() {
        return command;
    }

    private static Statement statement(Command command) {
        switch (command) {
            case UPDATE:
                return Statement.UPDATE;
            case DELETE:
                return Statement.DELETE;
            default:
                throw new StromException(
                        "Strom has no MERGE INTO. An INSERT replaces the row of its key.");
        }
    }

    /**
     * Copies of the table's columns, as metadata columns. Spark does not tell which columns an
     * UPDATE sets, so the writer compares each row with these.
     */
    static List<TableField> oldRow(TopicTable table) {
        return table.fields().stream()
                .map(each -> new TableField(each.path, each.column.named("__old_" + each.name())))
                .collect(Collectors.toList());
    }

    private static NamedReference[] references(Stream<TableField> fields) {
        return fields.map(each -> Expressions.column("`" + each.name().replace("`", "``") + "`"))
                .toArray(NamedReference[]::new);
    }

    @Override
    public NamedReference[] rowId() {
        return references(ROW_ID.stream());
    }

    @Override
    public NamedReference[] requiredMetadataAttributes() {
        return references(command == Command.UPDATE ? oldRow(table).stream() : Stream.empty());
    }

    @Override
    public ScanBuilder newScanBuilder(CaseInsensitiveStringMap options) {
        statement(command).check(table);
        statement(command).awaitEarlierWrites(table);
        return new StromScanBuilder(table, table.fields(), options);
    }

    @Override
    public DeltaWriteBuilder newWriteBuilder(LogicalWriteInfo info) {
        return new ChangeWrite(table, statement(command), info.schema());
    }
}
