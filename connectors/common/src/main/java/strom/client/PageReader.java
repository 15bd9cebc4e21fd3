package strom.client;

import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * Reads a range of a partition, page by page. One thread at a time may use it.
 *
 * <p>The broker finds the current rows only of a topic with strom.changes. Another keyed topic is
 * read twice: first its keys, to find the last offset of each, and then the rows at those offsets.
 */
public final class PageReader {
    /** Rows with the values of the scan's fields, and what is left to read behind them. */
    public record Page(List<Object[]> rows, RowRange rest, long skippedRows, int byteCount) {}

    private final RowScan scan;
    private final Api api;
    private RowRange range;
    private String leader = "";

    /** The sorted offsets of the current rows, after the first of two passes. */
    private long[] current;

    public PageReader(RowScan scan, RowRange range) {
        this.scan = scan;
        this.range = range;
        api = scan.table().api();
    }

    /**
     * Reads the next page, which may have no rows; the broker waits for new records for at most the
     * given time.
     */
    public Page next(int maxWaitMs) {
        boolean readsTwice = scan.mode() == RowScan.Mode.CURRENT && !scan.table().keepsChanges();
        Page page =
                readsTwice
                        ? nextCurrent()
                        : read(range, scan.fields(), scan.condition(), maxWaitMs);
        range = page.rest();
        return page;
    }

    private Page nextCurrent() {
        if (current == null) {
            current = currentOffsets();
        }
        Page page = read(range, scan.fieldsAnd(List.of(TableField.OFFSET)), scan.condition(), 500);
        if (page.rest().isDone()
                && scan.table().reload(0).partitions().get(range.partition()).compacted()
                        > range.to()) {
            throw new StromException(
                    "Compaction may have removed rows of "
                            + scan.table()
                            + " while they were read. Run the query again, or give the topic"
                            + " strom.changes=true.");
        }
        List<Object[]> rows =
                page.rows().stream()
                        .filter(
                                row ->
                                        Arrays.binarySearch(current, (Long) row[row.length - 1])
                                                >= 0)
                        .map(row -> Arrays.copyOf(row, row.length - 1))
                        .toList();
        return new Page(rows, page.rest(), page.skippedRows(), page.byteCount());
    }

    private long[] currentOffsets() {
        List<TableField> fields = new ArrayList<>(List.of(TableField.OFFSET, TableField.CHANGE));
        fields.addAll(scan.table().key());
        Map<Values, Long> offsets = new HashMap<>();
        for (RowRange rest = range; !rest.isDone(); ) {
            Page page = read(rest, fields, Condition.ALWAYS, 500);
            for (Object[] row : page.rows()) {
                Object[] key = Arrays.copyOfRange(row, 2, row.length);
                // Nothing replaces a record without a key.
                Values identity =
                        new Values(Arrays.stream(key).allMatch(Objects::isNull) ? row : key);
                offsets.compute(
                        identity,
                        (same, old) -> ((byte[]) row[1])[1] == 'D' ? null : (Long) row[0]);
            }
            rest = page.rest();
        }
        return offsets.values().stream().mapToLong(Long::longValue).sorted().toArray();
    }

    private Page read(
            RowRange wanted, List<TableField> fields, Condition condition, int maxWaitMs) {
        StringBuilder path = new StringBuilder(Api.topicPath(scan.table().topic()));
        path.append("/partitions/")
                .append(wanted.partition())
                .append("/rows")
                .append(scan.query(fields, condition));
        // A small limit needs only a few records, though some offsets are markers.
        boolean isLimited = !scan.table().isKeyed() && scan.limit() < Integer.MAX_VALUE;
        path.append("&to=")
                .append(
                        isLimited
                                ? Math.min(wanted.to(), wanted.from() + scan.limit() + 100)
                                : wanted.to());
        path.append("&maxWaitMs=")
                .append(maxWaitMs)
                .append(wanted.from() < 0 ? "" : "&from=" + wanted.from());
        path.append(wanted.logVersion().isEmpty() ? "" : "&logVersion=" + wanted.logVersion());
        if (scan.mode() != RowScan.Mode.RECORDS && scan.table().keepsChanges()) {
            path.append("&changes=true")
                    .append(wanted.snapshot() < 0 ? "" : "&snapshotOffset=" + wanted.snapshot());
        }
        HttpResponse<byte[]> answer = api.send("GET", path.toString(), null, leader);
        UnaryOperator<String> header =
                name ->
                        answer.headers()
                                .firstValue(name)
                                .orElseThrow(
                                        () ->
                                                new StromException(
                                                        "The answer lacks the header "
                                                                + name
                                                                + ". Does a proxy remove it?"));
        leader = header.apply("Strom-Leader");
        RowRange rest =
                wanted.at(
                        Long.parseLong(header.apply("Strom-Next-Offset")),
                        header.apply("Strom-Log-Version"));
        return new Page(
                new ArrowBatch(answer.body()).rows(fields),
                rest,
                Long.parseLong(header.apply("Strom-Skipped-Rows")),
                answer.body().length);
    }
}
