package strom.spark;

import strom.client.Json;
import strom.client.Transactions;

import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/** What a driver has decided to commit. */
final class Decision {
    final String query;
    final long epoch;

    /** The ids of the transactions that may not be committed yet. */
    final List<String> pending;

    Decision(String query, long epoch, List<String> pending) {
        this.query = query;
        this.epoch = epoch;
        this.pending = pending;
    }

    /** An offset keeps 4 KiB of text, so the first attempts of tasks take one bit each. */
    String text(String prefix) {
        BitSet tasks = new BitSet();
        List<String> retries = new ArrayList<>();
        for (String id : pending) {
            int task = Transactions.task(prefix, id);
            if (id.equals(Transactions.id(prefix, task, 0))) {
                tasks.set(task);
            } else {
                retries.add(id.substring(prefix.length()));
            }
        }
        String bits = Base64.getEncoder().encodeToString(tasks.toByteArray());
        return new Json(Map.of("query", query, "epoch", epoch, "tasks", bits, "retries", retries))
                .toString();
    }

    static Decision parse(String text, String prefix) {
        Json json = Json.parse(text);
        List<String> ids = new ArrayList<>();
        BitSet.valueOf(Base64.getDecoder().decode(json.get("tasks").text())).stream()
                .forEach(task -> ids.add(Transactions.id(prefix, task, 0)));
        json.get("retries").texts().forEach(suffix -> ids.add(prefix + suffix));
        return new Decision(json.get("query").text(), json.get("epoch").number(), ids);
    }
}
