package strom.spark;

import org.apache.spark.sql.connector.metric.CustomSumMetric;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;

/** The metric that counts the records which a scan has skipped, because they cannot be decoded. */
public final class SkippedRows extends CustomSumMetric {
    static final String NAME = "skippedRows";

    record OfTask(String name, long value) implements CustomTaskMetric {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String description() {
        return "records that could not be decoded";
    }
}
