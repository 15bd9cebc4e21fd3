package strom.flink;

import org.apache.flink.api.connector.source.SourceOutput;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.data.utils.JoinedRowData;
import org.apache.flink.types.RowKind;

import strom.client.RowScan;
import strom.client.StromException;
import strom.client.TableField;

import java.io.Serializable;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/** Emits the rows that one record has caused, in the shape of a view. */
final class RowEmitter implements Serializable {
    private static final long serialVersionUID = 1L;

    static final List<TableField> FIELDS =
            List.of(TableField.CHANGE, TableField.CHANGE_TIMESTAMP, TableField.CHANGE_OFFSET);

    /** Its fields are those of the converter, followed by {@link #FIELDS}. */
    final RowScan scan;

    final TableView view;
    final Converter converter;

    /** The kinds of change that the planner was promised. */
    final Set<RowKind> kinds;

    /** The positions of the fields that it was promised to stay the same. */
    final List<Integer> immutable;

    RowEmitter(
            RowScan scan,
            TableView view,
            Converter converter,
            Set<RowKind> kinds,
            List<Integer> immutable) {
        this.scan = scan;
        this.view = view;
        this.converter = converter;
        this.kinds = kinds;
        this.immutable = immutable;
    }

    static long offset(Object[] row) {
        return (Long) row[row.length - 1];
    }

    /** The milliseconds of the record's timestamp, or null. */
    static Long time(Object[] row) {
        Object micros = row[row.length - 2];
        return micros instanceof Long ? (Long) micros / 1000 : null;
    }

    static RowKind kind(Object[] row) {
        byte[] sign = (byte[]) row[row.length - 3];
        if (sign[1] == 'U') {
            return sign[0] == '+' ? RowKind.UPDATE_AFTER : RowKind.UPDATE_BEFORE;
        }
        return sign[1] == 'I' ? RowKind.INSERT : RowKind.DELETE;
    }

    /**
     * Takes the record's old row and its new row, either of which may be null. If one of the two is
     * skipped, the other becomes an insert or a delete, as it does in the broker.
     */
    void emit(
            Object[] before, Object[] after, SourceOutput<RowData> output, SourceMetrics metrics) {
        Object[] any = after == null ? before : after;
        RowData old = convert(before, metrics);
        RowData next = convert(after, metrics);
        if (old == null && next == null) {
            return;
        }
        boolean isUpdate = old != null && next != null;
        RowKind kind =
                next == null ? RowKind.DELETE : before == null ? kind(after) : RowKind.INSERT;
        if (isUpdate) {
            checkImmutable(before, after, metrics);
        }
        if (view == TableView.BINLOG) {
            String change = isUpdate ? "update" : kind.name().replaceFirst("_.*", "");
            output.collect(history(change, any, GenericRowData.of(old, next)));
        } else if (isUpdate) {
            emit(old, RowKind.UPDATE_BEFORE, any, output);
            emit(next, RowKind.UPDATE_AFTER, any, output);
        } else {
            emit(next == null ? old : next, kind, any, output);
        }
    }

    /** Returns null for a row that is skipped. */
    private RowData convert(Object[] row, SourceMetrics metrics) {
        try {
            return row == null
                    ? null
                    : converter.row(
                            row, scan.mode == RowScan.Mode.RECORDS && kind(row) == RowKind.DELETE);
        } catch (StromException error) {
            if (!error.isBadRow()) {
                throw error;
            }
            if (!scan.options.skipsBadRecords) {
                throw new StromException(
                        String.format(
                                "A record at offset %d of %s does not fit the table. %s With the"
                                    + " option scan.bad-records=skip, such records are left out and"
                                    + " counted.",
                                offset(row), scan.table, error.getMessage()));
            }
            metrics.skippedRows.inc();
            return null;
        }
    }

    private void checkImmutable(Object[] before, Object[] after, SourceMetrics metrics) {
        for (int position : immutable) {
            if (!Objects.deepEquals(before[position], after[position])) {
                metrics.immutableChanges.inc();
                scan.table.warn(
                        String.format(
                                "the column %s has changed, although the table calls it immutable."
                                        + " Joins that rely on that keep rows of its old values.",
                                scan.fields.get(position).name()));
            }
        }
    }

    private void emit(RowData data, RowKind kind, Object[] row, SourceOutput<RowData> output) {
        if (view == TableView.CHANGELOG) {
            output.collect(history(kind.name(), row, data));
        } else if (scan.mode == RowScan.Mode.CURRENT) {
            output.collect(data);
        } else if (kinds.contains(kind)) {
            data.setRowKind(kind);
            output.collect(data);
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
        TimestampData time = time(row) == null ? null : TimestampData.fromEpochMillis(time(row));
        return new JoinedRowData(
                GenericRowData.of(
                        StringData.fromString(change.toLowerCase(Locale.ROOT)), offset(row), time),
                rest);
    }
}
