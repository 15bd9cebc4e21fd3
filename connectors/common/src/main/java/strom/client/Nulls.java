package strom.client;

import java.util.Arrays;

/** What a NULL in an inserted row does to the old value of its column. */
public enum Nulls {
    KEEP,
    CLEAR;

    /** The option that chooses, in both engines. */
    public static final String OPTION = "sink.nulls";

    /** Reads the value of the option. */
    public static Nulls of(String text) {
        return Arrays.stream(values())
                .filter(each -> each.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(
                        () ->
                                new StromException(
                                        "The option '" + OPTION + "' must be keep or clear."));
    }
}
