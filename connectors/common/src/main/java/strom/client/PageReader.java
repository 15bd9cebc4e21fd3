package strom.client;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Reads a range of a partition, page by page. One thread at a time may use it. */
public final class PageReader {
    /** Rows with the values of the scan's fields, and what is left to read behind them. */
    public static final class Page {
        public final List<Object[]> rows;
        public final RowRange rest;

        /** That of the partition. */
        public final long end;

        public final long skippedRows;

        /** How many it has passed over because they are gone. */
        public final long missedOffsets;

        public final int byteCount;

        /** The ranges to which keys have moved in a rescaling; the reader must take them. */
        public final List<RowRange> children;

        public Page(
                List<Object[]> rows,
                RowRange rest,
                long end,
                long skippedRows,
                long missedOffsets,
                int byteCount,
                List<RowRange> children) {
            this.rows = rows;
            this.rest = rest;
            this.end = end;
            this.skippedRows = skippedRows;
            this.missedOffsets = missedOffsets;
            this.byteCount = byteCount;
            this.children = children;
        }
    }

    /** The statuses with which a broker refuses a filter that is beyond its limits. */
    private static final Set<Integer> REFUSALS_OF_FILTERS = Set.of(400, 413);

    private final RowScan scan;
    private final Api api;
    private final SplitMembers splits;
    private final String origin;
    private RowRange range;
    private Condition filter;
    private String leader = "";

    public PageReader(RowScan scan, RowRange range) {
        this(scan, range, "");
    }

    /**
     * With the origin that the partition had when a stream began, the broker notices a missed
     * delete.
     */
    public PageReader(RowScan scan, RowRange range, String origin) {
        this.origin = origin;
        this.scan = scan;
        this.range = range;
        filter = scan.condition;
        api = scan.table.api();
        splits = new SplitMembers(scan.table);
    }

    /**
     * Reads the next page, which may have no rows; the broker waits for new records for at most the
     * given time.
     */
    public Page next(int maxWaitMs) {
        try {
            return read(maxWaitMs);
        } catch (StromException error) {
            List<RowRange> ranges = error.status() == 410 ? scan.follow(range) : List.of();
            if (ranges.size() < 2) {
                throw error;
            }
            range = ranges.get(0);
            return new Page(List.of(), range, 0, 0, 0, 0, ranges.subList(1, ranges.size()));
        }
    }

    private Page read(int maxWaitMs) {
        Api.Answer answer = ask(maxWaitMs);
        UnaryOperator<String> header =
                name ->
                        answer.headers
                                .firstValue(name)
                                .orElseThrow(
                                        () ->
                                                new StromException(
                                                        "The answer lacks the header "
                                                                + name
                                                                + ". Does a proxy remove it?"));
        leader = header.apply("Strom-Leader");
        answer.headers.allValues("Strom-Warning").forEach(scan.table::warn);
        range =
                range.at(
                        Long.parseLong(header.apply("Strom-Next-Offset")),
                        header.apply("Strom-Log-Version"));
        return new Page(
                new ArrowBatch(answer.body, splits).rows(scan.fields),
                range,
                Long.parseLong(header.apply("Strom-End-Offset")),
                Long.parseLong(header.apply("Strom-Skipped-Rows")),
                answer.headers.firstValueAsLong("Strom-Missed-Offsets").orElse(0),
                answer.body.length,
                List.of());
    }

    private Api.Answer ask(int maxWaitMs) {
        if (filter.fitsIntoUrl()) {
            String query = "&filter=" + Api.escape(filter.text);
            return api.send("GET", path(maxWaitMs) + query, null, leader);
        }
        try {
            return api.send("POST", path(maxWaitMs), Map.of("filter", filter.text), leader);
        } catch (StromException error) {
            if (!REFUSALS_OF_FILTERS.contains(error.status())) {
                throw error;
            }
            // The engine checks its filters again.
            filter = Condition.ALWAYS;
            return ask(maxWaitMs);
        }
    }

    private String path(int maxWaitMs) {
        // A small limit needs only a few records, though some offsets are markers.
        boolean isLimited = !scan.table.isKeyed() && scan.limit < Integer.MAX_VALUE;
        long to = isLimited ? Math.min(range.to, range.from + scan.limit + 100) : range.to;
        boolean wantsChanges = scan.mode != RowScan.Mode.RECORDS && scan.table.keepsChanges();
        return Api.topicPath(scan.table.topic())
                + "/partitions/"
                + range.partition
                + "/rows"
                + scan.query(scan.fields, range.planId)
                + "&to="
                + to
                + "&maxWaitMs="
                + maxWaitMs
                + (range.from < 0 ? "" : "&from=" + range.from)
                + (range.logVersion.isEmpty() ? "" : "&logVersion=" + Api.escape(range.logVersion))
                + (origin.isEmpty() ? "" : "&origin=" + Api.escape(origin))
                + (scan.options.skipsLostOffsets ? "&lostOffsets=skip" : "")
                + (range.revision < 0 ? "" : "&revision=" + range.revision)
                + (wantsChanges ? "&changes=true" : "")
                + (range.snapshot < 0 ? "" : "&snapshotOffset=" + range.snapshot);
    }
}
