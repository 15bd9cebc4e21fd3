package strom.client;

/**
 * Why Strom or a connector refuses something; the message is written for the user of the engine.
 */
public final class StromException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private static final int BAD_ROW = 422;

    private final int status;

    public StromException(String message) {
        this(0, message);
    }

    public StromException(String message, Throwable cause) {
        super(message, cause);
        status = 0;
    }

    StromException(int status, String message) {
        super(message);
        this.status = status;
    }

    /** The error for a row that does not fit its table, with the status that brokers give it. */
    public static StromException badRow(String message) {
        return new StromException(BAD_ROW, message);
    }

    /** Whether the option scan.bad-records applies to it. */
    public boolean isBadRow() {
        return status == BAD_ROW;
    }

    /** The HTTP status of the broker's answer, or 0 if the error is not a broker's. */
    public int status() {
        return status;
    }

    /**
     * Spark's driver cannot load the classes of the embedded Kafka client, and would not show the
     * message of a task's error that has one among its causes. So the causes travel as text.
     */
    private Object writeReplace() {
        StromException copy = new StromException(status, getMessage());
        copy.setStackTrace(getStackTrace());
        Throwable last = copy;
        for (Throwable cause = getCause(); cause != null; cause = cause.getCause()) {
            last = last.initCause(new Exception(cause.toString())).getCause();
            last.setStackTrace(cause.getStackTrace());
        }
        return copy;
    }
}
