package strom.client;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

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

    /** The scan's fields, the compared ones, and the position of the key that has found a row. */
    private final ArrayList<TableField> fields;

    private final String path;

    public RowLookup(RowScan scan, List<TableField> compared) {
        this.scan = scan;
        splits = new SplitMembers(scan.table);
        this.compared = new ArrayList<>(compared);
        var index =
                scan.table.indexes().entrySet().stream()
                        .filter(each -> compared.containsAll(each.getValue()))
                        .findFirst();
        if (index.isEmpty()) {
            throw new StromException(
                    "The topic "
                            + scan.table
                            + " has no index within "
                            + compared.stream().map(TableField::name).collect(Collectors.toList())
                            + ". A look-up needs a compacted topic with strom.index, and its whole"
                            + " key or an indexed column.");
        }
        indexNames = new ArrayList<>(index.get().getKey());
        indexed = index.get().getValue().stream().mapToInt(compared::indexOf).toArray();
        fields = new ArrayList<>(scan.fieldsAnd(compared));
        fields.add(TableField.LOOKUP);
        path = Api.topicPath(scan.table.topic()) + "/lookups" + scan.query(fields);
    }

    public RowScan scan() {
        return scan;
    }

    /**
     * Returns the rows for each list of values, and tells how many it has skipped. A null equals
     * nothing. Lists with equal values in the index's fields are asked for once.
     */
    public List<List<Object[]>> find(List<Object[]> wanted, LongConsumer skipped) {
        Map<List<Object>, List<Object[]>> rowsOfKeys = new LinkedHashMap<>();
        List<List<Object[]>> found = new ArrayList<>(wanted.size());
        for (Object[] values : wanted) {
            found.add(rowsOfKeys.computeIfAbsent(key(values), key -> new ArrayList<>(1)));
        }
        ask(List.copyOf(rowsOfKeys.keySet()), List.copyOf(rowsOfKeys.values()), skipped);
        for (int position = 0; position < wanted.size(); position++) {
            Object[] values = wanted.get(position);
            List<Object[]> rows = new ArrayList<>(found.get(position));
            rows.removeIf(row -> !matches(row, values));
            found.set(position, rows);
        }
        return found;
    }

    /** The values of the index's fields, as in JSON. */
    private List<Object> key(Object[] values) {
        List<Object> key = new ArrayList<>(indexed.length);
        for (int at : indexed) {
            key.add(compared.get(at).column.json(values[at]));
        }
        return key;
    }

    /** Adds the rows of each key to the list at the same position. */
    private void ask(List<List<Object>> keys, List<List<Object[]>> rows, LongConsumer skipped) {
        Api.Answer answer;
        try {
            answer =
                    scan.table
                            .api()
                            .send("POST", path, Map.of("by", indexNames, "values", keys), "");
        } catch (StromException error) {
            if (error.status() != 413 || keys.size() == 1) {
                throw error;
            }
            int half = keys.size() / 2;
            ask(keys.subList(0, half), rows.subList(0, half), skipped);
            ask(keys.subList(half, keys.size()), rows.subList(half, keys.size()), skipped);
            return;
        }
        answer.headers.allValues("Strom-Warning").forEach(scan.table::warn);
        answer.headers.firstValueAsLong("Strom-Skipped-Rows").ifPresent(skipped);
        for (Object[] row : new ArrowBatch(answer.body, splits).rows(fields)) {
            rows.get(((Long) row[row.length - 1]).intValue()).add(row);
        }
    }

    /**
     * The index may have only some of the fields, and a delta join does not compare them again. A
     * row with a value that cannot be read counts as a match, so that the caller sees its error.
     */
    private boolean matches(Object[] row, Object[] values) {
        boolean isEqual = true;
        for (int at = 0; at < values.length; at++) {
            Object own = row[scan.fields.size() + at];
            if (own instanceof StromException) {
                return true;
            }
            isEqual &= own != null && Objects.deepEquals(own, values[at]);
        }
        return isEqual;
    }
}
