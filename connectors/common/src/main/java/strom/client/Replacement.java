package strom.client;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Carries out REPLACE TABLE so that a query which fails leaves the old rows.
 *
 * <p>A topic cannot be renamed. So the query writes to another one, the stage, and only then is the
 * table's topic made anew and filled from there.
 */
public final class Replacement implements Serializable {
    private static final long serialVersionUID = 1L;

    public final TopicTable old;
    public final NewTable table;
    public final TopicTable stage;

    public Replacement(TopicTable old, NewTable table, TopicTable stage) {
        this.old = old;
        this.table = table;
        this.stage = stage;
    }

    /** Creates the stage. */
    public static Replacement begin(TopicTable old, NewTable table) {
        old.checkReplaceable();
        String name =
                old.topic().substring(0, Math.min(old.topic().length(), 200))
                        + "__new_"
                        + String.format("%08x", ThreadLocalRandom.current().nextInt());
        Map<String, String> options = new HashMap<>(table.options);
        // The stage is deleted in the end, so it must neither have a lake table nor be protected.
        for (String setting : List.of(Tables.LAKE, TopicTable.PROTECTION)) {
            options.remove(setting);
            options.remove("topic." + setting);
        }
        // The copy would miss a row that only the leader has yet.
        Map<String, String> access = new HashMap<>(old.connection().options);
        access.remove(Connection.KAFKA_PREFIX + "acks");
        Connection connection = new Connection(access);
        Replacement replacement = null;
        try {
            new Tables(connection).create(name, table.with(options));
            replacement =
                    new Replacement(old, table, TopicTable.find(connection, name).orElseThrow());
            replacement.check();
            return replacement;
        } catch (StromException error) {
            if (replacement != null) {
                replacement.dropStage();
            }
            throw error.status() == 403
                    ? refusal(
                            old,
                            "it needs a topic " + name + " for the new rows. " + error.getMessage())
                    : error;
        }
    }

    /** The error for a statement that would have to delete the old rows before its query runs. */
    public static StromException refusal(TopicTable old, String reason) {
        return new StromException(
                String.format(
                        "REPLACE TABLE keeps the rows of %s until its query has succeeded, but %s"
                                + " To give them up at once, use DROP TABLE and CREATE TABLE.",
                        old, reason));
    }

    /** Throws now what would otherwise stop the commit when the old rows are gone. */
    private void check() {
        String lake = Tables.settings(table.options).get(Tables.LAKE);
        if (lake != null) {
            stage.api()
                    .call(
                            "POST",
                            Api.topicPath(stage.topic()) + "/configs/preview",
                            Map.of("configs", Map.of(Tables.LAKE, lake)));
        }
        new PageReader(scan(stage), new RowRange(0, 0, 0, -1, "", stage.planId())).next(0);
    }

    private static RowScan scan(TopicTable source) {
        List<TableField> fields = new ArrayList<>(source.fields());
        if (!source.isKeyed()) {
            RecordEncoder.OWN.stream().filter(each -> !fields.contains(each)).forEach(fields::add);
        }
        RowScan.Mode mode = source.isKeyed() ? RowScan.Mode.CURRENT : RowScan.Mode.RECORDS;
        return new RowScan(
                source, mode, fields, Condition.ALWAYS, Long.MAX_VALUE, ScanOptions.STRICT);
    }

    /** Makes the table anew with the rows of the stage. It can be repeated after a failure. */
    public void commit() {
        // The old rows stay until the new ones are committed and merged.
        Statement.awaitEarlierWrites(stage, "REPLACE TABLE");
        TopicTable source = stage.reload(0);
        RowScan scan = scan(source);
        try (var producer =
                new RowProducer(
                        new RecordEncoder(
                                new Tables(old.connection()).replace(old.topic(), table, true),
                                scan.fields))) {
            scan.forEachRow(
                    scan.plan(source, RowScan.EARLIEST, true), row -> producer.send(row, false));
            producer.flush();
        } catch (RuntimeException error) {
            throw new StromException(
                    String.format(
                            "Cannot fill %s, whose new rows stay in the topic %s: %s",
                            old, stage, error.getMessage()),
                    error);
        }
        dropStage();
    }

    public void dropStage() {
        try {
            new Tables(old.connection()).discard(stage);
        } catch (StromException error) {
            stage.warn("it is no longer needed, but cannot be deleted. " + error.getMessage());
        }
    }
}
