package strom.flink;

import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.types.AbstractDataType;
import org.apache.flink.table.types.logical.RowType;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a table shows of its topic; a suffix of its name chooses. The columns of the histories are
 * named as in Fluss.
 */
enum TableView {
    /** The topic's rows. */
    ROWS(""),
    /** An insert for each new and each old row. */
    CHANGELOG("$changelog"),
    /** An insert for each change, with the row before it and after it. */
    BINLOG("$binlog");

    /** The histories begin with so many columns of their own. */
    static final int OWN_COLUMNS = 3;

    private final String suffix;

    TableView(String suffix) {
        this.suffix = suffix;
    }

    static TableView of(String name) {
        return Stream.of(CHANGELOG, BINLOG)
                .filter(view -> name.endsWith(view.suffix))
                .findFirst()
                .orElse(ROWS);
    }

    String topic(String name) {
        return name.substring(0, name.length() - suffix.length());
    }

    /** The schema of a history of a table with this schema. */
    Schema schema(Schema table) {
        Schema.Builder schema =
                Schema.newBuilder()
                        .column("_change_type", DataTypes.STRING().notNull())
                        .column("_log_offset", DataTypes.BIGINT().notNull())
                        .column("_commit_timestamp", DataTypes.TIMESTAMP_LTZ(3));
        List<Schema.UnresolvedColumn> stored =
                table.getColumns().stream()
                        .filter(Schema.UnresolvedPhysicalColumn.class::isInstance)
                        .collect(Collectors.toList());
        if (this == CHANGELOG) {
            return schema.fromColumns(stored).build();
        }
        AbstractDataType<?> row =
                DataTypes.ROW(
                        stored.stream()
                                .map(
                                        each ->
                                                DataTypes.FIELD(
                                                        each.getName(),
                                                        ((Schema.UnresolvedPhysicalColumn) each)
                                                                .getDataType()))
                                .toArray(DataTypes.AbstractField[]::new));
        return schema.column("before", row).column("after", row).build();
    }

    /** The type of the topic's rows within the physical type of this view. */
    RowType rowType(RowType whole) {
        switch (this) {
            case ROWS:
                return whole;
            case CHANGELOG:
                return new RowType(whole.getFields().subList(OWN_COLUMNS, whole.getFieldCount()));
            default:
                return (RowType) whole.getTypeAt(OWN_COLUMNS);
        }
    }
}
