package strom.spark;

import org.apache.spark.sql.connector.metric.CustomSumMetric;

/** The metric that counts the records which a scan has skipped, because they cannot be decoded. */
public final class SkippedRows extends CustomSumMetric {
    static final String NAME = "skippedRows";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String description() {
        return "records that could not be decoded";
    }
}
