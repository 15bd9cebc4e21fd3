package strom.client;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A table as a statement has declared it.
 *
 * @param required the names of the columns that are NOT NULL
 */
public record NewTable(
        List<Column> columns, Set<String> required, List<String> key, Map<String, String> options)
        implements Serializable {
    public NewTable {
        columns = List.copyOf(columns);
        required = Set.copyOf(required);
        key = List.copyOf(key);
        options = Map.copyOf(options);
    }

    /** Some of its columns as the broker takes them. */
    List<Object> declarations(List<Column> chosen) {
        return chosen.stream()
                .map(each -> each.declaration(required.contains(each.name())))
                .collect(Collectors.toList());
    }

    NewTable with(Map<String, String> others) {
        return new NewTable(columns, required, key, others);
    }
}
