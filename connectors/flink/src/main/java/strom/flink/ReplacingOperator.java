package strom.flink;

import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.Boundedness;
import org.apache.flink.api.dag.Transformation;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.transformations.SourceTransformation;
import org.apache.flink.streaming.api.transformations.WithBoundedness;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.table.api.ValidationException;

import strom.client.Replacement;
import strom.client.TopicTable;

import java.util.List;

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

    static boolean ends(DataStream<?> query) {
        return query.getTransformation().getTransitivePredecessors().stream()
                .noneMatch(
                        each ->
                                each instanceof WithBoundedness
                                        && ((WithBoundedness) each).getBoundedness()
                                                != Boundedness.BOUNDED);
    }

    /** Replaces a table before its query runs, because that has no end at which to do it. */
    static TopicTable replaceAtOnce(Replacement replacement, DataStream<?> query) {
        replacement.dropStage();
        TopicTable old = replacement.old;
        List<Transformation<?>> steps = query.getTransformation().getTransitivePredecessors();
        for (Transformation<?> step : steps) {
            Object source =
                    step instanceof SourceTransformation
                            ? ((SourceTransformation<?, ?, ?>) step).getSource()
                            : null;
            if (source instanceof StromSource
                    && ((StromSource) source).scan().table.id().equals(old.id())) {
                throw new ValidationException(
                        "A stream cannot replace " + old + ", which it reads. Use batch mode.");
            }
        }
        old.warn("REPLACE TABLE deletes it before its query runs, because that is a stream.");
        return replacement.recreate();
    }

    @Override
    public void processElement(StreamRecord<Void> none) {}

    @Override
    public void finish() {
        replacement.commit();
    }
}
