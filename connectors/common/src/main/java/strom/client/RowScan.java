package strom.client;

import java.io.Serializable;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a query reads of a table. */
public final class RowScan extends Value implements Serializable {
    private static final long serialVersionUID = 1L;

    /** Which rows a scan gives. */
    public enum Mode {
        /** One for each record. */
        RECORDS,
        /** That of each key, as of the scan's end. */
        CURRENT,
        /** That of each key, and then the changes with their old rows. */
        CHANGES,
        /** All changes that compaction has left. */
        HISTORY
    }

    /**
     * The start of a scan that reads all rows, and of one that reads only new ones; any other is a
     * time.
     */
    public static final long EARLIEST = 0;

    public static final long LATEST = -1;

    /** The start at the offsets of the scan's group, or where it has none at the earliest. */
    public static final long GROUP = -2;

    /** If the names of columns take more of a URL, all columns of the value are asked for. */
    private static final int MAX_NAMES = 6000;

    public final TopicTable table;
    public final Mode mode;
    public final List<TableField> fields;
    public final Condition condition;

    /** A reader may end after so many rows. */
    public final long limit;

    public final ScanOptions options;

    public RowScan(
            TopicTable table,
            Mode mode,
            List<TableField> fields,
            Condition condition,
            long limit,
            ScanOptions options) {
        this.table = table;
        this.mode = mode;
        this.fields = fields;
        this.condition = condition;
        this.limit = limit;
        this.options = options;
    }

    @Override
    protected List<?> parts() {
        return Arrays.asList(table, mode, fields, condition, limit, options);
    }

    /** Reads the option scan.start. */
    public static long start(String text, String group) {
        try {
            switch (text.strip().toLowerCase(Locale.ROOT)) {
                case "earliest":
                    return EARLIEST;
                case "latest":
                    return LATEST;
                case "group-offsets":
                    if (group.isEmpty()) {
                        throw new StromException("A start at group-offsets needs a group.id.");
                    }
                    return GROUP;
                default:
                    return Math.max(
                            EARLIEST,
                            text.matches("\\d{1,18}")
                                    ? Long.parseLong(text)
                                    : OffsetDateTime.parse(text.strip().replace(' ', 'T'))
                                            .toInstant()
                                            .toEpochMilli());
            }
        } catch (DateTimeParseException error) {
            throw new StromException(
                    "The option scan.start must be earliest, latest, group-offsets, milliseconds"
                            + " since 1970, or a time with a zone, such as 2026-12-01T10:00Z.",
                    error);
        }
    }

    /**
     * Asks for the offsets, and returns a range for every partition; those that the condition
     * excludes are done.
     */
    public List<RowRange> plan(long start, boolean isBounded) {
        long time = Math.max(start, bounds().minTime);
        return plan(isBounded ? table.reloadWithAllWrites(time) : locate(start), start, isBounded);
    }

    /**
     * Describes the table as it is now, with the offsets at which a scan from this start begins.
     */
    public TopicTable locate(long start) {
        return table.reload(Math.max(start, bounds().minTime));
    }

    /**
     * The place and the time of a keyed row change with its updates, so only the partition says
     * something.
     */
    private Condition bounds() {
        return table.isKeyed() ? Condition.ALWAYS : condition;
    }

    /** Returns the ranges for a description from {@link #locate}. */
    public List<RowRange> plan(TopicTable located, long start, boolean isBounded) {
        Condition bounds = bounds();
        Map<Integer, Long> committed = start == GROUP ? committedOffsets() : Map.of();
        List<RowRange> ranges = new ArrayList<>();
        for (TopicTable.Partition each : located.partitions()) {
            boolean isWhole =
                    start == EARLIEST || start == GROUP && !committed.containsKey(each.index);
            long begin = start == LATEST ? each.end : each.start;
            long first = Math.max(committed.getOrDefault(each.index, begin), each.atTime);
            long from =
                    mode == Mode.HISTORY && isWhole
                            ? -1
                            : Math.max(first, Math.min(bounds.minOffset, each.end));
            long to = isBounded ? Math.min(each.end - 1, bounds.maxOffset) + 1 : Long.MAX_VALUE;
            long snapshot = mode == Mode.CURRENT ? each.end : -1;
            if (mode == Mode.CHANGES && isWhole) {
                snapshot = options.needsVersions ? each.compacted : each.end;
            }
            ranges.add(
                    new RowRange(
                            each.index,
                            from,
                            condition.admits(each.index) ? to : from,
                            snapshot,
                            // A group goes on at the end, and would never get the open
                            // transactions.
                            options.group.isEmpty() ? each.logVersion : "",
                            located.planId(),
                            isBounded ? located.deletionsRevision() : -1));
        }
        return ranges;
    }

    /**
     * Returns the ranges of a stream for the partitions that were added behind the known ones. The
     * children of a rescaling are not among them, because the readers of their parents take them.
     */
    public List<RowRange> planAdded(int knownCount) {
        TopicTable now = locate(EARLIEST);
        List<Rescaling> steps = now.rescalingsSince(now.id());
        return plan(now, EARLIEST, false).stream()
                .limit(steps.isEmpty() ? Integer.MAX_VALUE : steps.get(0).from)
                .skip(knownCount)
                .map(
                        each ->
                                new RowRange(
                                        each.partition,
                                        each.from,
                                        each.to,
                                        each.snapshot,
                                        "",
                                        now.id()))
                .collect(Collectors.toList());
    }

    /** Reads bounded ranges in the calling thread, with those to which their keys have moved. */
    void forEachRow(List<RowRange> ranges, Consumer<Object[]> action) {
        for (RowRange range : ranges) {
            PageReader reader = new PageReader(this, range);
            for (RowRange rest = range; !rest.isDone(); ) {
                PageReader.Page page = reader.next(500);
                page.rows.forEach(action);
                forEachRow(page.children, action);
                rest = page.rest;
            }
        }
    }

    /** Returns what has become of a range in the rescalings since its plan; itself comes first. */
    List<RowRange> follow(RowRange range) {
        List<RowRange> ranges = List.of(range);
        for (Rescaling step : table.reload(0).rescalingsSince(range.planId)) {
            ranges =
                    ranges.stream()
                            .flatMap(each -> each.split(step).stream())
                            .collect(Collectors.toList());
        }
        return ranges;
    }

    private Map<Integer, Long> committedOffsets() {
        return new GroupOffsets(table.api(), options.group)
                .read().stream()
                        .filter(each -> each.topic.equals(table.topic()))
                        .collect(Collectors.toMap(entry -> entry.partition, entry -> entry.offset));
    }

    /**
     * The parameters of a call that returns these columns. Engines check their filters again, so
     * the columns include those of the filter.
     */
    String query(List<TableField> columns) {
        return query(columns, table.id());
    }

    String query(List<TableField> columns, String planId) {
        String names =
                columns.stream()
                        .map(field -> field.path)
                        .distinct()
                        .collect(Collectors.joining(","));
        if (Api.escape(names).length() > MAX_NAMES) {
            Set<String> ofValue =
                    table.columns("value").stream()
                            .map(column -> column.name)
                            .collect(Collectors.toSet());
            names =
                    columns.stream()
                            .map(each -> ofValue.contains(each.path) ? "*" : each.path)
                            .distinct()
                            .collect(Collectors.joining(","));
        }
        // A value that is decoded has no bytes, so the reader must notice when the topic gets
        // columns.
        names +=
                columns.stream().anyMatch(each -> each.path.equals(TableField.VALUE.path))
                        ? ",*"
                        : "";
        String twins = new TableKey(table).twinsAmong(columns);
        return "?topicId="
                + planId
                + "&badRecords="
                + (options.skipsBadRecords ? "skip" : "fail")
                + (twins.isEmpty() ? "" : "&twins=" + Api.escape(twins))
                + "&columns="
                + Api.escape(names).replace("%2C", ",");
    }

    /** The same scan with one more field at the end. */
    public RowScan and(TableField field) {
        return new RowScan(table, mode, fieldsAnd(List.of(field)), condition, limit, options);
    }

    /** The scan's fields, followed by others. */
    List<TableField> fieldsAnd(List<TableField> more) {
        return Stream.concat(fields.stream(), more.stream()).collect(Collectors.toList());
    }
}
