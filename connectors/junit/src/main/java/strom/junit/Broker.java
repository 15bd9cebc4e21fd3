package strom.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One broker of a {@link Strom}. It keeps its data and its address when it is started again. */
public final class Broker {
    private static final Pattern READY =
            Pattern.compile("strom ready kafka=(\\S+:(\\d+)) node=(\\d+) .*\n");
    private static final Pattern HTTP = Pattern.compile(" admin=(\\S+:(\\d+))");

    private final Strom cluster;
    private final Installation installation = Installation.get();
    private final Path home = installation.newFolder();
    private final List<String> options;
    private volatile Process process;
    private volatile Pause pause;
    private volatile boolean isReady;
    private String address;
    private String port = "0";
    private String httpAddress;
    private String httpPort = "0";
    private int id;

    Broker(Strom cluster, List<String> options) {
        this.cluster = cluster;
        this.options = List.copyOf(options);
    }

    /** Its {@code node.id}. */
    public int id() {
        return id;
    }

    /** Its address, such as 127.0.0.1:41235. */
    public String bootstrap() {
        return address;
    }

    /** The URL of its schema registry and its HTTP API. */
    public String url() {
        if (httpAddress == null) {
            throw new StromException(
                    "The broker serves no HTTP: write @EmbeddedStrom(http = true).");
        }
        return "http://" + httpAddress;
    }

    /** What it has logged since its first start. */
    public String log() {
        return read("log");
    }

    /**
     * Starts it after {@link #stop} or {@link #kill}, and waits until clients can use it. While
     * most of a cluster is stopped this returns at once, and the start that completes the majority
     * waits for all.
     */
    public void start() {
        launch();
        cluster.awaitRunningBrokers();
    }

    /** Stops it in order, as the restart of a real one would. */
    public void stop() {
        cluster.keepHits();
        end(false);
    }

    /** Ends it at once, like a crash. */
    public void kill() {
        cluster.keepHits();
        end(true);
    }

    /** Freezes it for a {@code try} block. What clients send is handled afterwards. */
    public Pause pause() {
        if (!answers()) {
            throw new StromException(this + " is stopped or paused.");
        }
        cluster.keepHits();
        pause = new Pause(process);
        return pause;
    }

    @Override
    public String toString() {
        return "Broker " + id + " at " + address;
    }

    boolean isRunning() {
        return process != null && process.isAlive();
    }

    boolean answers() {
        return isRunning() && isReady && (pause == null || pause.isOver());
    }

    /** The process's input is a pipe from this JVM, so it stops when the JVM ends. */
    void launch() {
        if (isRunning()) {
            return;
        }
        List<String> command =
                new ArrayList<>(
                        List.of(installation.program, "serve", "--testing", "--exit-on-eof"));
        command.add("--data-dir=" + home.resolve("data"));
        if (cluster.hasHttp) {
            command.add("--http=" + httpPort);
        }
        command.addAll(options);
        command.addAll(cluster.logins.listenerOptions(port));
        ProcessBuilder builder =
                Processes.builder(command)
                        .directory(home.toFile())
                        .redirectOutput(home.resolve("output").toFile())
                        .redirectError(
                                ProcessBuilder.Redirect.appendTo(home.resolve("log").toFile()));
        isReady = false;
        process = Processes.unchecked(builder::start);
    }

    void awaitReady() {
        try {
            Processes.await(
                    "the broker", () -> !isRunning() || READY.matcher(read("output")).find());
        } catch (StromException error) {
            end(true);
            throw new StromException(error.getMessage() + "\n" + log(), error);
        }
        Matcher line = READY.matcher(read("output"));
        if (!line.find()) {
            throw new StromException(
                    String.format(
                            "The broker did not start (%s, %s):%n%s",
                            installation.program, installation.version, log()));
        }
        address = line.group(1);
        port = line.group(2);
        id = Integer.parseInt(line.group(3));
        Matcher http = HTTP.matcher(line.group());
        if (http.find()) {
            httpAddress = http.group(1);
            httpPort = http.group(2);
        }
        isReady = true;
    }

    /** Runs a command that connects to this broker, and returns its JSON. */
    String run(List<String> words, String... arguments) {
        return feed("", words, arguments);
    }

    /** Runs a command that reads its input. */
    String feed(String input, List<String> words, String... arguments) {
        List<String> command = new ArrayList<>(List.of(installation.program));
        command.addAll(words);
        command.addAll(cluster.logins.commandOptions());
        command.addAll(List.of("--json", "--bootstrap=" + address, "--"));
        command.addAll(List.of(arguments));
        return Processes.run(command, input);
    }

    void delete() {
        end(true);
        if (Files.exists(home)) {
            try (Stream<Path> files = Processes.unchecked(() -> Files.walk(home))) {
                files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
            }
        }
    }

    private void end(boolean isCrash) {
        if (process == null) {
            return;
        }
        // Process.destroy would also close the input, which the broker takes for a second signal.
        if (isCrash) {
            process.toHandle().destroyForcibly();
        } else {
            process.toHandle().destroy();
        }
        if (pause != null) {
            pause.close();
        }
        process.onExit().join();
        cluster.forgetFaultsOf(this);
    }

    private String read(String file) {
        return new String(Processes.unchecked(() -> Files.readAllBytes(home.resolve(file))), UTF_8);
    }
}
