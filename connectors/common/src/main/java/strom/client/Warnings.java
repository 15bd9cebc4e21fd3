package strom.client;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Writes the brokers' warnings to the engine's log. Each page repeats them, so a process logs a
 * text once.
 */
final class Warnings {
    private static final Logger LOG = LoggerFactory.getLogger(Warnings.class);
    private static final Set<String> SHOWN = ConcurrentHashMap.newKeySet();

    /** A text may hold a number that changes, so the set begins anew at this size. */
    private static final int MAX_TEXTS = 1000;

    private Warnings() {}

    static void show(String text) {
        if (SHOWN.size() >= MAX_TEXTS) {
            SHOWN.clear();
        }
        if (SHOWN.add(text)) {
            LOG.warn(text);
        }
    }
}
