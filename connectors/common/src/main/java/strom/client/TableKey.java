package strom.client;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names the fields of a table's primary key.
 *
 * <p>The value often repeats a field of the key. If the broker names that column as the field's
 * twin, engines get one column for both. Otherwise the value's column keeps the name.
 */
final class TableKey {
    private static final String DECODED = "__key_decoded";

    final TopicTable table;

    TableKey(TopicTable table) {
        this.table = table;
    }

    List<TableField> fields() {
        List<TableField> choices = new ArrayList<>(List.of(TableField.KEY));
        table.columns("key").forEach(whole -> choices.add(new TableField(whole.name, whole)));
        members().forEach(member -> choices.add(new TableField(path(member), column(member))));
        List<String> paths = table.get("key").texts();
        return choices.stream()
                .filter(each -> paths.contains(each.path))
                .collect(Collectors.toList());
    }

    /** The columns of the value in whose place a call for these fields reads the key. */
    String twinsAmong(List<TableField> fields) {
        List<String> paths = fields.stream().map(field -> field.path).collect(Collectors.toList());
        return members()
                .filter(each -> hasTwin(each) && paths.contains(path(each)))
                .map(each -> each.get("twin").text())
                .collect(Collectors.joining(","));
    }

    private Stream<Json> members() {
        return table.members(DECODED).stream();
    }

    private static String path(Json member) {
        return DECODED + "." + member.get("name").text();
    }

    private static boolean hasTwin(Json member) {
        return !member.get("twin").text().isEmpty();
    }

    private Column column(Json member) {
        Column field = Column.of(member);
        if (hasTwin(member)) {
            return table.shown(field.named(member.get("twin").text()));
        }
        boolean clashes = Column.find(table.columns("value"), field.name) >= 0;
        return clashes ? field.named("__key_" + field.name) : field;
    }
}
