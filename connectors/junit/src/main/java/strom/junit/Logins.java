package strom.junit;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The users and permissions of {@link EmbeddedStrom}, and the login of its nodes and commands. */
final class Logins {
    private static final String NODE_USER = "strom-nodes";
    private static final String SUPER_USERS = "super.users=";

    private final EmbeddedStrom annotation;
    private final Map<String, String> passwords = new LinkedHashMap<>();
    private final String nodeLogin =
            String.format(
                    "org.apache.kafka.common.security.scram.ScramLoginModule required"
                            + " username=\"%s\" password=\"%s\";",
                    NODE_USER, UUID.randomUUID());

    Logins(EmbeddedStrom annotation) {
        this.annotation = annotation;
        for (String user : annotation.users()) {
            String[] parts = user.split("=", 2);
            if (parts.length < 2) {
                throw new StromException("In @EmbeddedStrom, users are written as \"ann=secret\".");
            }
            passwords.put(parts[0], parts[1]);
        }
        if (passwords.isEmpty() && annotation.acls().length > 0) {
            throw new StromException("In @EmbeddedStrom, acls need users.");
        }
    }

    /** The options of {@code strom acl} for a text such as "ann write topic=orders". */
    static List<String> aclCommand(String verb, String acl) {
        List<String> parts = List.of(acl.strip().split("\\s+"));
        if (parts.size() < 3) {
            throw new StromException(
                    "A permission names a user, an operation and a resource, as in"
                            + " \"ann write topic=orders\", and not: "
                            + acl);
        }
        List<String> words = new ArrayList<>(List.of("acl", verb, "--yes"));
        words.add("--allow=" + parts.get(0));
        words.add(
                (parts.get(1).matches("producer|consumer") ? "--" : "--operation=") + parts.get(1));
        parts.subList(2, parts.size()).forEach(resource -> words.add("--" + resource));
        return words;
    }

    /** The options of {@code strom serve} that choose the port, and the login there. */
    List<String> listenerOptions(String port) {
        if (passwords.isEmpty()) {
            return List.of("--port=" + port);
        }
        StringBuilder plain =
                new StringBuilder(
                        "org.apache.kafka.common.security.plain.PlainLoginModule required");
        passwords.forEach(
                (name, password) ->
                        plain.append(" " + quoted("user_" + name) + "=" + quoted(password)));
        String listener = "--default=listener.name.sasl_plaintext.";
        List<String> options = new ArrayList<>();
        options.add("--override=listeners=SASL_PLAINTEXT://127.0.0.1:" + port);
        options.add("--default=sasl.enabled.mechanisms=SCRAM-SHA-512,SCRAM-SHA-256,PLAIN");
        options.add("--default=sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512");
        options.add(listener + "scram-sha-512.sasl.jaas.config=" + nodeLogin);
        options.add(listener + "plain.sasl.jaas.config=" + plain + ";");
        if (annotation.acls().length > 0) {
            options.add(
                    "--default=authorizer.class.name="
                            + "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
            options.add("--override=" + superUsers() + "User:" + NODE_USER);
        }
        return options;
    }

    /** The options with which a command logs in. */
    List<String> commandOptions() {
        if (passwords.isEmpty()) {
            return List.of();
        }
        return List.of(
                "-X", "security.protocol=SASL_PLAINTEXT",
                "-X", "sasl.mechanism=SCRAM-SHA-512",
                "-X", "sasl.jaas.config=" + nodeLogin);
    }

    void create(Strom cluster) {
        List<String> add = List.of("user", "add", "--password-file", "-");
        passwords.forEach((name, password) -> cluster.answering().feed(password, add, name));
        List.of(annotation.acls()).forEach(cluster::grant);
    }

    /** The setting with the super users that the test names itself, to which one can be added. */
    private String superUsers() {
        return List.of(annotation.settings()).stream()
                .filter(setting -> setting.startsWith(SUPER_USERS))
                .map(setting -> setting + ";")
                .findFirst()
                .orElse(SUPER_USERS);
    }

    private static String quoted(String text) {
        return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }
}
