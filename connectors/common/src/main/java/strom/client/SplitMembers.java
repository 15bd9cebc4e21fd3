package strom.client;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the members of structs that hold a job's fields under other names. Any thread may use it.
 *
 * <p>A field whose type changes gets a second column, such as amount__2, and is null in the first
 * from then on. The broker converts such a value for a column of the table, but sends a struct as
 * it is. So when a page's struct has a member that the job does not know, the table is described
 * again.
 */
final class SplitMembers implements Serializable {
    private static final long serialVersionUID = 1L;

    private volatile TopicTable newest;

    SplitMembers(TopicTable table) {
        newest = table;
    }

    /**
     * For the names of a job's members of the struct at a path, the others of the same fields that
     * a page has. Of several members of one field, the job's last gets them.
     */
    Map<String, List<Column>> find(String path, List<Column> members, Set<String> inPage) {
        List<String> known = members.stream().map(each -> each.name).collect(Collectors.toList());
        if (known.containsAll(inPage)) {
            return Map.of();
        }
        if (!described(path).keySet().containsAll(inPage)) {
            newest = newest.reload(0);
        }
        Map<String, Json> described = described(path);
        Map<String, String> byFirstName = new HashMap<>();
        known.forEach(name -> byFirstName.put(firstName(name, described), name));
        Map<String, List<Column>> others = new HashMap<>();
        for (String name : inPage) {
            String owner = byFirstName.get(firstName(name, described));
            if (owner != null && !known.contains(name)) {
                others.computeIfAbsent(owner, same -> new ArrayList<>())
                        .add(Column.of(described.get(name)));
            }
        }
        return others;
    }

    private Map<String, Json> described(String path) {
        Map<String, Json> byName = new HashMap<>();
        newest.members(path).forEach(each -> byName.put(each.get("name").text(), each));
        return byName;
    }

    /** The name of the column that held a member's field first. */
    private static String firstName(String name, Map<String, Json> described) {
        String earlier = described.getOrDefault(name, new Json(null)).get("splitFrom").text();
        return earlier.isEmpty() ? name : firstName(earlier, described);
    }
}
