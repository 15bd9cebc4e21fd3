import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.streaming.StreamingQueryProgress;
import org.apache.spark.sql.streaming.Trigger;

import scala.jdk.javaapi.CollectionConverters;

import strom.client.Json;

import java.util.Arrays;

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
        if (request.has("statement")) {
            return Shell.plain(
                    spark.sql(request.get("statement").text()).collectAsList().toArray(),
                    SparkShell::open);
        }
        Dataset<Row> rows =
                spark.readStream()
                        .options(request.get("options").textMembers())
                        .table(request.get("table").text());
        var writer =
                rows.selectExpr(request.get("columns").texts().toArray(String[]::new))
                        .writeStream()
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
                .toList();
    }

    private static Object open(Object value) {
        Object inner = value instanceof Row row ? row.toSeq() : value;
        if (inner instanceof scala.collection.Map<?, ?> map) {
            return CollectionConverters.asJava(map);
        }
        return inner instanceof scala.collection.Seq<?> items
                ? CollectionConverters.asJava(items).toArray()
                : inner;
    }
}
