package strom.spark;

import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.streaming.StreamingRelationV2;
import org.apache.spark.sql.streaming.OutputMode;

import strom.client.StromException;

import java.util.Map;
import java.util.UUID;

/**
 * The streaming query that this thread of the driver runs.
 *
 * <p>Spark tells a source nothing of the columns that a stream uses, and a sink nothing of where
 * its rows come from. The query's plan has both.
 */
final class RunningStream {
    private RunningStream() {}

    private static String id() {
        return SparkSession.active().sparkContext().getLocalProperty("sql.streaming.queryId");
    }

    /** Whether there is such a query, as there also is in the function of `foreachBatch`. */
    static boolean exists() {
        return id() != null;
    }

    /** Whether the query computes something from a column, or passes it to its sink. */
    static boolean uses(String column) {
        LogicalPlan plan = plan();
        return has(plan.outputSet(), column) || plan.exists(step -> computes(step, column));
    }

    /** Spark passes all metadata columns through the projections below one that it needs. */
    private static boolean computes(LogicalPlan step, String column) {
        return step instanceof Project
                ? step.expressions()
                        .exists(
                                each ->
                                        !(each instanceof Attribute)
                                                && has(each.references(), column))
                : has(step.references(), column);
    }

    private static boolean has(AttributeSet attributes, String name) {
        return attributes.exists(each -> each.name().equalsIgnoreCase(name));
    }

    /** Whether the query's rows may be newer totals of rows that it has emitted before. */
    static boolean repeatsTotals() {
        return !get("outputMode").equals(OutputMode.Append())
                || plan().exists(RunningStream::readsSums);
    }

    private static boolean readsSums(LogicalPlan step) {
        Object table =
                step instanceof StreamingRelationV2 ? ((StreamingRelationV2) step).table() : null;
        return table instanceof StromTable && ((StromTable) table).hasSums();
    }

    private static LogicalPlan plan() {
        return (LogicalPlan) get("analyzedPlan");
    }

    /** The class StreamExecution lies in another package from Spark 4.1 on. */
    private static Object get(String property) {
        Map<UUID, ?> streams = SparkSession.active().sharedState().activeStreamingQueries();
        Object stream = streams.get(UUID.fromString(id()));
        try {
            return stream.getClass().getMethod(property).invoke(stream);
        } catch (ReflectiveOperationException error) {
            throw new StromException("This version of Spark hides the plan of a stream.", error);
        }
    }
}
