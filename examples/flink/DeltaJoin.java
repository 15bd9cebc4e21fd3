import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.util.CollectionUtil;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Starts the join of a script in a local Flink, changes its tables, and prints the joined rows as
 * they follow.
 */
public final class DeltaJoin {
    private DeltaJoin() {}

    public static void main(String[] arguments) throws Exception {
        TableEnvironment stream = session(arguments[0], "streaming");
        TableEnvironment batch = session(arguments[0], "batch");
        // With FORCE, Flink refuses a join for which it would have to keep both tables in its
        // state.
        stream.getConfig().set("table.optimizer.delta-join.strategy", "FORCE");
        for (String statement : Files.readString(Path.of(arguments[1])).strip().split(";")) {
            stream.executeSql(statement);
        }

        batch.executeSql("INSERT INTO orders VALUES (1, 100, 'tea'), (1, 101, 'rice')").await();
        for (String name : List.of("Corner Shop", "Market Hall")) {
            System.out.println("Customer 1 is now called " + name + ".");
            batch.executeSql("INSERT INTO customers VALUES (1, '" + name + "')").await();
            String joined = "SELECT * FROM named_orders WHERE name = '" + name + "' ORDER BY id";
            Instant end = Instant.now().plusSeconds(120);
            while (CollectionUtil.iteratorToList(batch.executeSql(joined).collect()).size() < 2) {
                if (Instant.now().isAfter(end)) {
                    System.err.println("The join has not written its rows.");
                    System.exit(1);
                }
            }
            batch.executeSql(joined).print();
        }
        System.exit(0);
    }

    private static TableEnvironment session(String url, String mode) {
        Configuration settings =
                Configuration.fromMap(
                        Map.of(
                                "execution.runtime-mode",
                                mode,
                                "parallelism.default",
                                "1",
                                "rest.bind-port",
                                "0"));
        for (String name :
                List.of("rest.bind-address", "jobmanager.bind-host", "taskmanager.bind-host")) {
            settings.setString(name, "127.0.0.1");
        }
        TableEnvironment session = TableEnvironment.create(settings);
        session.executeSql("CREATE CATALOG strom WITH ('type' = 'strom', 'url' = '" + url + "')");
        session.executeSql("USE CATALOG strom");
        return session;
    }
}
