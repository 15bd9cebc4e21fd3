package strom.junit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The program {@code strom}, and a folder for it and its data that disappears with this JVM. */
final class Installation {
    private static final String ELSEWHERE =
            " Run these tests on Linux with glibc 2.34 or newer, for example in WSL 2 or in a"
                    + " container of Debian 12. Or start Strom's image with Testcontainers in the"
                    + " place of @EmbeddedStrom.";

    /**
     * Waits for the brokers, whose command lines name the folder, because they write as they stop.
     */
    private static final String DELETE =
            "while echo \"$0/\" | grep -qsFf - /proc/[0-9]*/cmdline; do sleep 0.1; done;"
                    + " rm -rf \"$0\"";

    private static Installation shared;

    final String program;
    final String version;
    private final Path folder;

    /** The guard acts when its input is closed, which the garbage collector must not do. */
    private final Process guard;

    static synchronized Installation get() {
        String system = System.getProperty("os.name");
        if (!system.equals("Linux")) {
            throw new StromException("Strom does not run on " + system + "." + ELSEWHERE);
        }
        if (shared == null) {
            shared = Processes.unchecked(Installation::new);
        }
        return shared;
    }

    private Installation() throws IOException {
        folder = Files.createTempDirectory("strom-").toAbsolutePath();
        guard = Processes.guard(":", DELETE, folder);
        try {
            program = find().toString();
            version = askVersion();
        } catch (IOException | RuntimeException error) {
            guard.getOutputStream().close();
            throw error;
        }
    }

    Path newFolder() {
        return Processes.unchecked(() -> Files.createTempDirectory(folder, "broker-"));
    }

    private Path find() throws IOException {
        String arch = System.getProperty("os.arch");
        String platform = "linux-" + Map.of("amd64", "x86_64").getOrDefault(arch, arch);
        try (InputStream packed = Installation.class.getResourceAsStream(platform + ".zip")) {
            if (packed != null) {
                return unpack(new ZipInputStream(packed));
            }
        }
        String missing =
                "This strom-junit.jar has no program for "
                        + platform
                        + ", and there is no `strom` on the PATH. Install Strom, or use the jar of"
                        + " a release, which has the programs for x86_64 and aarch64.";
        return Arrays.stream(Objects.toString(System.getenv("PATH"), "").split(":"))
                .map(directory -> Path.of(directory, "strom").toAbsolutePath())
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst()
                .orElseThrow(() -> new StromException(missing));
    }

    /** The program finds its libraries in ../lib/strom, so the folder is a prefix like /usr. */
    private Path unpack(ZipInputStream packed) throws IOException {
        for (ZipEntry entry; (entry = packed.getNextEntry()) != null; ) {
            Path file = folder.resolve(entry.getName());
            Files.createDirectories(file.getParent());
            Files.copy(packed, file);
        }
        Path unpacked = folder.resolve("bin/strom");
        unpacked.toFile().setExecutable(true);
        return unpacked;
    }

    private String askVersion() {
        try {
            return Processes.run(List.of(program, "--version"), "").strip();
        } catch (StromException error) {
            String advice =
                    Files.isExecutable(Path.of(program))
                            ? ELSEWHERE
                            : " Set java.io.tmpdir to a folder that is not mounted with noexec.";
            throw new StromException(
                    "Strom does not run on this system." + advice + "\n" + error.getMessage(),
                    error);
        }
    }
}
