import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Arrays;

/**
 * For each line of its input, sets a property (NAME=VALUE), or runs a class of tests. Then it
 * prints a line for each test and each failure, and an empty one.
 */
public class Run implements TestExecutionListener {
    public static void main(String[] arguments) throws IOException {
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; System.out.println()) {
            if (line.contains("=")) {
                System.setProperty(line.split("=")[0], line.split("=")[1]);
                continue;
            }
            var request =
                    LauncherDiscoveryRequestBuilder.request()
                            .selectors(DiscoverySelectors.selectClass(line));
            LauncherFactory.create().execute(request.build(), new Run());
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        result.getThrowable().ifPresent(Throwable::printStackTrace);
        if (test.isTest() || result.getThrowable().isPresent()) {
            String outcome =
                    result.getThrowable()
                            .map(error -> error + " " + Arrays.toString(error.getSuppressed()))
                            .orElse("passed");
            System.out.println(test.getDisplayName() + ": " + outcome.replace('\n', ' '));
        }
    }
}
