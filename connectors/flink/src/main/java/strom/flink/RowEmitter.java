package strom.flink;

import org.apache.flink.api.connector.source.SourceOutput;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.data.utils.JoinedRowData;
import org.apache.flink.types.RowKind;

import strom.client.StromException;
import strom.client.TableField;

import java.io.Serializable;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Emits the rows that one record has caused, in the shape of a view.
 *
 * @param kinds the kinds of change that the planner was promised
 */
record RowEmitter(TableView view, Converter converter, Set<RowKind> kinds, boolean isSnapshot)
        implements Serializable {
    /** These follow the converter's fields in each row. */
    static final List<TableField> FIELDS =
            List.of(TableField.CHANGE, TableField.CHANGE_TIMESTAMP, TableField.CHANGE_OFFSET);

    static long offset(Object[] row) {
        return (Long) row[row.length - 1];
    }

    static RowKind kind(Object[] row) {
        byte[] sign = (byte[]) row[row.length - 3];
        if (sign[1] == 'U') {
            return sign[0] == '+' ? RowKind.UPDATE_AFTER : RowKind.UPDATE_BEFORE;
        }
        return sign[1] == 'I' ? RowKind.INSERT : RowKind.DELETE;
    }

    /** Takes the record's old row and its new row, either of which may be null. */
    void emit(Object[] before, Object[] after, SourceOutput<RowData> output) {
        Object[] any = after == null ? before : after;
        if (view == TableView.BINLOG) {
            GenericRowData both =
                    GenericRowData.of(
                            before == null ? null : converter.row(before, RowKind.INSERT),
                            after == null ? null : converter.row(after, RowKind.INSERT));
            output.collect(history(kind(any).name().replaceFirst("_.*", ""), any, both));
        } else if (before != null && after != null) {
            emit(before, RowKind.UPDATE_BEFORE, output);
            emit(after, RowKind.UPDATE_AFTER, output);
        } else {
            emit(any, kind(any), output);
        }
    }

    private void emit(Object[] row, RowKind kind, SourceOutput<RowData> output) {
        if (view == TableView.CHANGELOG) {
            output.collect(history(kind.name(), row, converter.row(row, RowKind.INSERT)));
        } else if (isSnapshot || kinds.contains(kind)) {
            output.collect(converter.row(row, isSnapshot ? RowKind.INSERT : kind));
        } else {
            throw new StromException(
                    "The record at offset "
                            + offset(row)
                            + " is a change of the kind "
                            + kind
                            + ", which the topic's settings ruled out when the job was planned.");
        }
    }

    private static RowData history(String change, Object[] row, RowData rest) {
        TimestampData time =
                row[row.length - 2] instanceof Long micros
                        ? TimestampData.fromEpochMillis(micros / 1000)
                        : null;
        return new JoinedRowData(
                GenericRowData.of(
                        StringData.fromString(change.toLowerCase(Locale.ROOT)), offset(row), time),
                rest);
    }
}
