package strom.client;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Collects the changes of one UPDATE or DELETE in a temporary file, and writes all of them or none.
 *
 * <p>The broker patches the stored records, so the fields that a statement does not set keep their
 * bytes. It first checks every change. Then they are written in one transaction.
 */
public final class RowChanges implements AutoCloseable {
    /** The fields that say where the record of a row is, in the order of their names. */
    public static final List<TableField> POSITION =
            List.of(TableField.OFFSET, TableField.PARTITION);

    static final int MAX_BATCH_ROWS = 1000;
    static final int MAX_BATCH_CHARS = 256 << 10;

    /** A transaction gets this time, and ten times what the check has taken. */
    private static final long MIN_TIMEOUT_MS = 60_000;

    private final TopicTable table;
    private final Statement statement;

    /** Both are null until the first change. */
    private Path file;

    private BufferedWriter lines;

    /** The state of the open transaction, or null. */
    private String transaction;

    public RowChanges(TopicTable table, Statement statement) {
        this.table = table;
        this.statement = statement;
    }

    /** Takes the new values of the row that was read from this record; a DELETE has none. */
    public void add(long partition, long offset, Map<String, Object> values) {
        spool(Map.of(verb(), values, "partition", partition, "offset", offset));
    }

    private String verb() {
        return statement == Statement.UPDATE ? "update" : "delete";
    }

    private void spool(Map<String, Object> change) {
        try {
            if (file == null) {
                file = Files.createTempFile("strom-changes-", ".jsonl");
                lines = Files.newBufferedWriter(file);
            }
            lines.append(new Json(change).toString()).append('\n');
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    /**
     * Checks and writes all changes, and returns the transaction that the caller must {@link #end},
     * or null.
     */
    public String write() {
        if (file == null) {
            return null;
        }
        long start = System.nanoTime();
        forEachBatch(this::preview);
        long timeoutMs =
                Math.min(
                        MIN_TIMEOUT_MS + 10 * (System.nanoTime() - start) / 1_000_000,
                        Integer.MAX_VALUE);
        transaction = begin(String.valueOf(timeoutMs));
        forEachBatch(this::send);
        String open = transaction;
        transaction = null;
        return open;
    }

    private String begin(String timeoutMs) {
        try {
            return table.api()
                    .call("POST", "/api/v1/imports?timeoutMs=" + timeoutMs, Map.of())
                    .get("transaction")
                    .text();
        } catch (StromException error) {
            // The broker refuses a timeout above its limit with 400.
            if (error.status() == 400 && !timeoutMs.equals("max")) {
                return begin("max");
            }
            if (error.status() != 403) {
                throw error;
            }
            throw new StromException(
                    statement
                            + " needs a transaction, and so an HTTP API that is not read-only, and"
                            + " WRITE on the transactional ids that begin with strom-import-. "
                            + error.getMessage(),
                    error);
        }
    }

    /** Commits or aborts what {@link #write} has returned. */
    public static void end(TopicTable table, String transaction, boolean commits) {
        if (transaction != null) {
            Map<String, Object> body = Map.of("transaction", transaction, "commit", commits);
            Json warning = table.api().call("POST", "/api/v1/imports/end", body).get("warning");
            if (warning.value != null) {
                table.warn(warning.text());
            }
        }
    }

    private void preview(List<?> batch) {
        Json answer =
                table.api()
                        .call(
                                "POST",
                                Api.topicPath(table.topic())
                                        + "/rows/preview?topicId="
                                        + table.id(),
                                Map.of("rows", batch));
        if (answer.get("warning").value != null) {
            table.warn(answer.get("warning").text());
        }
    }

    private void send(List<?> batch) {
        Json answer = post(table, Map.of("rows", batch, "transaction", transaction));
        Optional<StromException> failure = failure(table, answer);
        if (failure.isPresent()) {
            throw failure.get();
        }
        transaction = answer.get("transaction").text();
    }

    static Json post(TopicTable table, Map<String, Object> body) {
        String path = Api.topicPath(table.topic()) + "/rows?topicId=" + table.id();
        return table.api().call("POST", path, body);
    }

    /** The error of the first record that an answer does not show as written. */
    static Optional<StromException> failure(TopicTable table, Json answer) {
        return answer.get("records").items().stream()
                .filter(outcome -> !outcome.get("written").isTrue())
                .map(outcome -> "Cannot write to " + table + ": " + outcome.get("error").text())
                .findFirst()
                .map(StromException::new);
    }

    private void forEachBatch(Consumer<List<?>> action) {
        try (BufferedReader reader = Files.newBufferedReader(file)) {
            lines.flush();
            // Json writes a StringBuilder as it is, while it would quote a String.
            List<StringBuilder> batch = new ArrayList<>();
            int size = 0;
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                if (batch.size() == MAX_BATCH_ROWS || size > MAX_BATCH_CHARS) {
                    inParts(batch, action);
                    batch.clear();
                    size = 0;
                }
                batch.add(new StringBuilder(line));
                size += line.length();
            }
            inParts(batch, action);
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    /** Halves a batch whose records need more memory than the broker gives to a call. */
    private static void inParts(List<?> batch, Consumer<List<?>> action) {
        try {
            action.accept(batch);
        } catch (StromException error) {
            if (error.status() != 413 || batch.size() == 1) {
                throw error;
            }
            inParts(batch.subList(0, batch.size() / 2), action);
            inParts(batch.subList(batch.size() / 2, batch.size()), action);
        }
    }

    private void abort() {
        String open = transaction;
        transaction = null;
        end(table, open, false);
    }

    /** Deletes the file, and aborts a transaction that a failure has left open. */
    @Override
    public void close() throws IOException {
        if (file != null) {
            Files.deleteIfExists(file);
            lines.close();
        }
        abort();
    }
}
