package strom.junit;

/** A broker did not start, or cannot do what the test asks. */
public final class StromException extends RuntimeException {
    private static final long serialVersionUID = 1;

    StromException(String message) {
        super(message);
    }

    StromException(String message, Throwable cause) {
        super(message, cause);
    }
}
