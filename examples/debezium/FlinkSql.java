import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.TableResult;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs a script in a local Flink, as a batch, and prints the result of its last statement. */
public final class FlinkSql {
    private FlinkSql() {}

    public static void main(String[] arguments) throws Exception {
        Configuration settings = new Configuration();
        settings.setString("execution.runtime-mode", "batch");
        settings.setString("parallelism.default", "1");
        settings.setString("rest.bind-port", "0");
        for (String name :
                List.of("rest.bind-address", "jobmanager.bind-host", "taskmanager.bind-host")) {
            settings.setString(name, "127.0.0.1");
        }
        TableEnvironment session = TableEnvironment.create(settings);
        TableResult result = null;
        for (String statement : Files.readString(Path.of(arguments[0])).strip().split(";")) {
            result = session.executeSql(statement);
        }
        result.print();
        System.exit(0);
    }
}
