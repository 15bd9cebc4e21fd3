package strom.client;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A table as a statement has declared it.
 *
 * @param required the names of the columns that are NOT NULL
 */
public record NewTable(
        List<Column> columns, Set<String> required, List<String> key, Map<String, String> options)
        implements Serializable {
    /** A broker gives a wider schema no columns at all. */
    private static final int MAX_LEAVES = 2000;

    public NewTable {
        if (columns.stream().mapToInt(Column::leafCount).sum() > MAX_LEAVES) {
            throw new StromException(
                    "A table can have " + MAX_LEAVES + " columns, with the fields inside them.");
        }
        columns = List.copyOf(columns);
        required = Set.copyOf(required);
        key = List.copyOf(key);
        options = Map.copyOf(options);
    }

    Column column(String name) {
        return columns.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new StromException("The table has no column " + name + "."));
    }

    NewTable with(Map<String, String> others) {
        return new NewTable(columns, required, key, others);
    }
}
