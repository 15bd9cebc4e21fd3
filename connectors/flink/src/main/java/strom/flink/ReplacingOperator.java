package strom.flink;

import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.Boundedness;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.transformations.WithBoundedness;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;

import strom.client.Replacement;

/** Commits a {@link Replacement} when all writers of its stage have finished. */
final class ReplacingOperator extends AbstractStreamOperator<Void>
        implements OneInputStreamOperator<Void, Void> {
    private static final long serialVersionUID = 1L;

    private final Replacement replacement;

    private ReplacingOperator(Replacement replacement) {
        this.replacement = replacement;
    }

    static DataStream<Void> behind(DataStream<Void> written, Replacement replacement) {
        return written.transform(
                        "Replace " + replacement.old,
                        Types.VOID,
                        new ReplacingOperator(replacement))
                .forceNonParallel();
    }

    /** Refuses a statement whose stage is never complete while its job runs. */
    static void check(Replacement replacement, DataStream<?> query, boolean commitsAtCheckpoints) {
        if (commitsAtCheckpoints || !ends(query)) {
            replacement.dropStage();
            throw Replacement.refusal(
                    replacement.old,
                    "a stream that has no end, or is written exactly once, never gets there. Run it"
                            + " in batch mode.");
        }
    }

    private static boolean ends(DataStream<?> query) {
        return query.getTransformation().getTransitivePredecessors().stream()
                .noneMatch(
                        each ->
                                each instanceof WithBoundedness
                                        && ((WithBoundedness) each).getBoundedness()
                                                != Boundedness.BOUNDED);
    }

    @Override
    public void processElement(StreamRecord<Void> none) {}

    @Override
    public void finish() {
        replacement.commit();
    }
}
