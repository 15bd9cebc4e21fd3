package strom.junit;

import java.util.List;
import java.util.stream.Collectors;

/** The end of a broker's log, for the report of a failed test. It has no stack trace. */
final class BrokerLog extends Exception {
    private static final long serialVersionUID = 1;
    private static final int LINES = 100;

    BrokerLog(Broker broker) {
        super(broker + " has logged:\n" + lastLines(broker.log()), null, false, false);
    }

    private static String lastLines(String log) {
        List<String> lines = log.lines().collect(Collectors.toList());
        return String.join("\n", lines.subList(Math.max(0, lines.size() - LINES), lines.size()));
    }
}
