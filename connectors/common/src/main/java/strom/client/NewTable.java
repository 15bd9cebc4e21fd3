package strom.client;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A table as a statement has declared it. */
public final class NewTable implements Serializable {
    private static final long serialVersionUID = 1L;

    public final List<Column> columns;

    /** The names of the columns that are NOT NULL. */
    public final Set<String> required;

    public final List<String> key;
    public final Map<String, String> options;

    public NewTable(
            List<Column> columns,
            Set<String> required,
            List<String> key,
            Map<String, String> options) {
        this.columns = List.copyOf(columns);
        this.required = Set.copyOf(required);
        this.key = List.copyOf(key);
        this.options = Map.copyOf(options);
    }

    /** Some of its columns as the broker takes them. */
    List<Object> declarations(List<Column> chosen) {
        return chosen.stream()
                .map(each -> each.declaration(required.contains(each.name)))
                .collect(Collectors.toList());
    }

    NewTable with(Map<String, String> others) {
        return new NewTable(columns, required, key, others);
    }
}
