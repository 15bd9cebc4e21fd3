import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.streaming.DataStreamReader;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.streaming.StreamingQueryProgress;
import org.apache.spark.sql.streaming.Trigger;

import strom.client.Json;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs statements and streams in a local Spark, which takes its settings from the system's
 * properties.
 */
public final class SparkShell {
    private final SparkSession spark = SparkSession.builder().getOrCreate();

    public static void main(String[] arguments) {
        Shell.serve(new SparkShell()::answer);
    }

    private Object answer(Json request) throws Exception {
        Map<String, String> options = request.get("options").textMembers();
        if (request.has("statement")) {
            return collect(spark.sql(request.get("statement").text()));
        }
        if (request.has("schema")) {
            String schema = request.get("schema").text();
            Dataset<Row> loaded =
                    spark.read().format("strom").schema(schema).options(options).load();
            // As in most queries, the projection makes Spark ask for the metadata columns.
            return collect(loaded.select("*"));
        }
        if (request.has("overwritten")) {
            var writer =
                    spark.sql(request.get("query").text())
                            .writeTo(request.get("overwritten").text());
            if (request.get("condition").value == null) {
                writer.overwritePartitions();
            } else {
                writer.overwrite(functions.expr(request.get("condition").text()));
            }
            return null;
        }
        if (request.has("query")) {
            Dataset<Row> given = spark.sql(request.get("query").text());
            given.write().format("strom").options(options).mode("append").save();
            return null;
        }
        DataStreamReader reader = spark.readStream().options(options);
        Dataset<Row> rows =
                options.containsKey("schema")
                        ? reader.format("strom").schema(options.get("schema")).load()
                        : reader.table(request.get("table").text());
        var writer =
                rows.selectExpr(request.get("columns").texts().toArray(String[]::new))
                        .writeStream()
                        .options(request.get("writing").textMembers())
                        .option("checkpointLocation", request.get("checkpoint").text())
                        .trigger(Trigger.AvailableNow());
        String target = request.get("target").text();
        StreamingQuery query =
                target.startsWith("/")
                        ? writer.format("json").start(target)
                        : writer.toTable(target);
        query.awaitTermination();
        return Arrays.stream(query.recentProgress())
                .map(StreamingQueryProgress::numInputRows)
                .collect(Collectors.toList());
    }

    private static Object collect(Dataset<Row> rows) {
        return Shell.plain(rows.collectAsList().toArray(), SparkShell::open);
    }

    /** It uses only what Scala 2.12 and 2.13 share. */
    private static Object open(Object value) {
        if (value instanceof Row) {
            Row row = (Row) value;
            return IntStream.range(0, row.size()).mapToObj(row::get).toArray();
        }
        if (!(value instanceof scala.collection.Iterable)) {
            return value;
        }
        List<Object> items = new ArrayList<>();
        for (var rest = ((scala.collection.Iterable<?>) value).iterator(); rest.hasNext(); ) {
            items.add(rest.next());
        }
        if (!(value instanceof scala.collection.Map)) {
            return items.toArray();
        }
        Map<Object, Object> map = new HashMap<>();
        for (Object item : items) {
            map.put(((scala.Tuple2<?, ?>) item)._1(), ((scala.Tuple2<?, ?>) item)._2());
        }
        return map;
    }
}
