package strom.client;

import java.io.Serializable;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Carries out REPLACE TABLE so that a query which fails leaves the old rows.
 *
 * <p>A topic cannot be renamed. So the query writes to another one, the stage, and only then is the
 * table's topic made anew and filled from there.
 */
public record Replacement(TopicTable old, NewTable table, TopicTable stage)
        implements Serializable {
    /**
     * Creates the stage. It returns nothing if the topic has no rows to keep, or the user may not
     * create another one; the caller then drops and creates the table.
     */
    public static Optional<Replacement> begin(TopicTable old, NewTable table) {
        if (old.partitions().stream().allMatch(each -> each.start() == each.end())) {
            return Optional.empty();
        }
        String name =
                old.topic().substring(0, Math.min(old.topic().length(), 200))
                        + "__new_"
                        + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
        Map<String, String> options = new HashMap<>(table.options());
        options.keySet().removeAll(List.of("strom.lake", "topic.strom.lake"));
        try {
            new Tables(old.connection()).create(name, table.with(options));
        } catch (StromException error) {
            if (error.status() != 403) {
                throw error;
            }
            old.warn("REPLACE TABLE deletes it before its query runs. " + error.getMessage());
            return Optional.empty();
        }
        TopicTable stage = TopicTable.find(old.connection(), name).orElseThrow();
        return Optional.of(new Replacement(old, table, stage));
    }

    /** Makes the table anew with the rows of the stage. It can be repeated after a failure. */
    public void commit() {
        TopicTable source = stage.reload(0);
        try {
            TopicTable target = recreate();
            RowScan.Mode mode = source.isKeyed() ? RowScan.Mode.CURRENT : RowScan.Mode.RECORDS;
            List<TableField> fields = source.fields();
            RowScan scan =
                    new RowScan(
                            source,
                            mode,
                            fields,
                            Condition.ALWAYS,
                            Long.MAX_VALUE,
                            ScanOptions.STRICT);
            try (var producer =
                    new RowProducer(new RecordEncoder(target, fields, Statement.INSERT))) {
                for (RowRange range : scan.plan(source, RowScan.EARLIEST, true)) {
                    PageReader reader = new PageReader(scan, range);
                    for (RowRange rest = range; !rest.isDone(); ) {
                        PageReader.Page page = reader.next(500);
                        page.rows().forEach(row -> producer.send(row, false));
                        rest = page.rest();
                    }
                }
                producer.flush();
            }
        } catch (RuntimeException error) {
            throw new StromException(
                    "Cannot fill %s, whose new rows stay in the topic %s: %s"
                            .formatted(old, stage, error.getMessage()),
                    error);
        }
        dropStage();
    }

    /** Deletes the old rows, and returns the new and empty table. */
    public TopicTable recreate() {
        Tables tables = new Tables(old.connection());
        tables.drop(old.topic());
        tables.create(old.topic(), table);
        return TopicTable.find(old.connection(), old.topic()).orElseThrow();
    }

    public void dropStage() {
        new Tables(old.connection()).drop(stage.topic());
    }
}
