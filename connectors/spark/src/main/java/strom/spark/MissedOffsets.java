package strom.spark;

import org.apache.spark.sql.connector.metric.CustomSumMetric;

/** The metric that counts the offsets which a scan has passed over, because they are gone. */
public final class MissedOffsets extends CustomSumMetric {
    static final String NAME = "missedOffsets";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String description() {
        return "offsets that were gone";
    }
}
