import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.TableResult;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;
import org.apache.flink.table.catalog.CatalogMaterializedTable;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ObjectPath;
import org.apache.flink.table.catalog.TableChange;
import org.apache.flink.table.functions.ScalarFunction;
import org.apache.flink.types.Row;

import strom.client.Json;

import java.io.File;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Runs statements as a client of a Flink cluster. Each line of input is a request in JSON, and gets
 * one line as its answer.
 */
public final class FlinkShell {
    private final Map<String, JobClient> jobs = new HashMap<>();
    private final Map<JobClient, CompletableFuture<?>> results = new HashMap<>();

    /** Returns its argument, but fails its task once for each time that the named file is made. */
    public static final class Fragile extends ScalarFunction {
        private static final long serialVersionUID = 1L;

        public Long eval(Long value, String file) {
            if (new File(file).delete()) {
                throw new IllegalStateException("The test has killed this task.");
            }
            return value;
        }
    }

    /** Returns its argument, but not while the named file exists. */
    public static final class Held extends ScalarFunction {
        private static final long serialVersionUID = 1L;

        public Long eval(Long value, String file) throws InterruptedException {
            while (new File(file).exists()) {
                Thread.sleep(20);
            }
            return value;
        }
    }

    public static void main(String[] arguments) {
        Shell.serve(new FlinkShell()::answer);
    }

    private Object answer(Json request) throws Exception {
        JobClient job = jobs.get(request.get("job").text());
        switch (request.get("verb").text()) {
            case "check":
                return isRunning(job);
            case "cancel":
                return job.cancel()
                        .thenCompose(done -> results.get(job))
                        .handle((result, error) -> null)
                        .get();
            case "save":
                return job.triggerSavepoint(
                                request.get("folder").text(), SavepointFormatType.CANONICAL)
                        .get();
            case "stop":
                return job.stopWithSavepoint(
                                false, request.get("folder").text(), SavepointFormatType.CANONICAL)
                        .get();
            default:
                return run(request);
        }
    }

    /** Throws the cause if the job has failed. */
    private boolean isRunning(JobClient job) {
        return results.get(job).getNow(null) == null;
    }

    private Object run(Json request) throws Exception {
        TableEnvironment session =
                TableEnvironment.create(
                        Configuration.fromMap(request.get("settings").textMembers()));
        session.createTemporarySystemFunction("fragile", Fragile.class);
        session.createTemporarySystemFunction("held", Held.class);
        List<String> statements = request.get("statements").texts();
        statements.subList(0, statements.size() - 1).forEach(session::executeSql);
        String last = statements.get(statements.size() - 1);
        if (request.get("verb").text().equals("activate")) {
            return activate((TableEnvironmentInternal) session, last);
        }
        TableResult result = session.executeSql(last);
        if (request.get("verb").text().equals("start")) {
            JobClient job = result.getJobClient().orElseThrow();
            jobs.put(job.getJobID().toString(), job);
            results.put(job, job.getJobExecutionResult());
            return job.getJobID().toString();
        }
        List<Object> rows = new ArrayList<>();
        result.collect().forEachRemaining(row -> rows.add(plain(row)));
        return rows;
    }

    /**
     * Does to a materialized table what the SQL gateway does after it has started the job, and
     * returns its former state.
     */
    @SuppressWarnings("deprecation")
    private static Object activate(TableEnvironmentInternal session, String name) throws Exception {
        var table =
                (CatalogMaterializedTable)
                        session.getCatalog("strom")
                                .orElseThrow()
                                .getTable(new ObjectPath("strom", name));
        var status = CatalogMaterializedTable.RefreshStatus.ACTIVATED;
        byte[] handler = {0, -1, 7};
        session.getCatalogManager()
                .alterTable(
                        table.copy(status, "job", handler),
                        List.of(
                                TableChange.modifyRefreshStatus(status),
                                TableChange.modifyRefreshHandler("job", handler)),
                        ObjectIdentifier.of("strom", "strom", name),
                        false);
        return Arrays.asList(
                table.getRefreshStatus().name(),
                plain(table.getSerializedRefreshHandler()),
                table.getDefinitionQuery());
    }

    private static Object plain(Object value) {
        return Shell.plain(
                value,
                each ->
                        each instanceof Row
                                ? IntStream.range(0, ((Row) each).getArity())
                                        .mapToObj(((Row) each)::getField)
                                        .toArray()
                                : each);
    }
}
