package strom.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** Starts processes and waits for them, without checked exceptions. */
final class Processes {
    /** A start takes milliseconds, but a busy machine can delay it. */
    private static final int PATIENCE_SECONDS = 60;

    private Processes() {}

    /** Leaves out the variables that a broker takes for settings. */
    static ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment()
                .keySet()
                .removeIf(name -> name.matches("(KAFKA|STROM)_.*|CLUSTER_ID"));
        return builder;
    }

    /** Returns the output of a command, or throws its error message. */
    static String run(List<String> command, String input) {
        return unchecked(
                () -> {
                    Process process = builder(command).start();
                    try (OutputStream pipe = process.getOutputStream()) {
                        pipe.write(input.getBytes(UTF_8));
                    } catch (IOException ended) {
                        // The command has failed before it read everything, and says why.
                    }
                    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
                    String error = new String(process.getErrorStream().readAllBytes(), UTF_8);
                    if (process.waitFor() != 0) {
                        throw new StromException(reasonIn(error.strip()));
                    }
                    return output;
                });
    }

    /** The last line of a command's error is JSON, unless the command line itself was wrong. */
    private static String reasonIn(String error) {
        String last = error.substring(error.lastIndexOf('\n') + 1);
        if (!last.startsWith("{")) {
            return error;
        }
        Map<?, ?> failure = (Map<?, ?>) Json.parse(last);
        Object advice = failure.get("advice");
        return failure.get("error") + (advice == null ? "" : ". " + advice);
    }

    /**
     * Starts a shell that runs {@code first}, and then {@code last} when its input closes. The
     * kernel closes that however the JVM ends, which a shutdown hook cannot promise. Both scripts
     * have the argument as {@code $0}.
     */
    static Process guard(String first, String last, Object argument) throws IOException {
        String script = "trap '' INT TERM HUP; " + first + "; read -r _; " + last;
        return builder(List.of("/bin/sh", "-c", script, argument.toString()))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    static void await(String what, Callable<Boolean> condition) {
        long start = System.nanoTime();
        while (!unchecked(condition)) {
            if (System.nanoTime() - start > TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS)) {
                throw new StromException("Waited " + PATIENCE_SECONDS + " s for " + what + ".");
            }
            unchecked(
                    () -> {
                        Thread.sleep(5);
                        return null;
                    });
        }
    }

    static <T> T unchecked(Callable<T> work) {
        try {
            return work.call();
        } catch (RuntimeException error) {
            throw error;
        } catch (Exception error) {
            if (error instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new StromException(error.toString(), error);
        }
    }
}
