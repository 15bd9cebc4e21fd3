package strom.client;

import java.io.Serializable;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Finds the current rows that have given values in some fields, by an index on some of those
 * fields.
 */
public final class RowLookup implements Serializable {
    private static final long serialVersionUID = 1L;

    /** The broker takes so many look-ups in one call. */
    public static final int MAX_BATCH = 1000;

    private final RowScan scan;
    private final SplitMembers splits;
    private final ArrayList<TableField> compared;
    private final ArrayList<String> indexNames;

    /** The positions of the index's fields among the compared ones. */
    private final int[] indexed;

    public RowLookup(RowScan scan, List<TableField> compared) {
        this.scan = scan;
        splits = new SplitMembers(scan.table());
        this.compared = new ArrayList<>(compared);
        var index =
                scan.table().indexes().entrySet().stream()
                        .filter(each -> compared.containsAll(each.getValue()))
                        .findFirst();
        if (index.isEmpty()) {
            throw new StromException(
                    "The topic "
                            + scan.table()
                            + " has no index within "
                            + compared.stream().map(TableField::name).toList()
                            + ". A look-up needs a compacted topic with strom.index, and its whole"
                            + " key or an indexed column.");
        }
        indexNames = new ArrayList<>(index.get().getKey());
        indexed = index.get().getValue().stream().mapToInt(compared::indexOf).toArray();
    }

    public RowScan scan() {
        return scan;
    }

    /**
     * Returns the rows for each list of values, and tells how many it has skipped. A null equals
     * nothing.
     */
    public List<List<Object[]>> find(List<Object[]> wanted, LongConsumer skipped) {
        List<TableField> fields = new ArrayList<>(scan.fieldsAnd(compared));
        fields.add(TableField.LOOKUP);
        List<List<Object>> values =
                wanted.stream()
                        .map(
                                each ->
                                        Arrays.stream(indexed)
                                                .mapToObj(
                                                        at ->
                                                                compared.get(at)
                                                                        .column()
                                                                        .json(each[at]))
                                                .toList())
                        .toList();
        String path =
                Api.topicPath(scan.table().topic())
                        + "/lookups"
                        + scan.query(fields, Condition.ALWAYS);
        List<List<Object[]>> found = new ArrayList<>();
        HttpResponse<byte[]> answer;
        try {
            answer =
                    scan.table()
                            .api()
                            .send("POST", path, Map.of("by", indexNames, "values", values), "");
        } catch (StromException error) {
            if (error.status() != 413 || wanted.size() == 1) {
                throw error;
            }
            found.addAll(find(wanted.subList(0, wanted.size() / 2), skipped));
            found.addAll(find(wanted.subList(wanted.size() / 2, wanted.size()), skipped));
            return found;
        }
        answer.headers().allValues("Strom-Warning").forEach(scan.table()::warn);
        answer.headers().firstValueAsLong("Strom-Skipped-Rows").ifPresent(skipped);
        wanted.forEach(each -> found.add(new ArrayList<>()));
        for (Object[] row : new ArrowBatch(answer.body(), splits).rows(fields)) {
            int position = ((Long) row[row.length - 1]).intValue();
            // The index may have only some of the fields, and a delta join does not compare them
            // again.
            Object[] own = Arrays.copyOfRange(row, scan.fields().size(), row.length - 1);
            boolean isBad = Arrays.stream(own).anyMatch(StromException.class::isInstance);
            if (isBad
                    || Arrays.deepEquals(own, wanted.get(position))
                            && !Arrays.asList(own).contains(null)) {
                found.get(position).add(row);
            }
        }
        return found;
    }
}
