package strom.client;

import java.util.Arrays;

/** Values that are equal by their contents, also if they are bytes or nested. */
record Values(Object[] all) {
    @Override
    public boolean equals(Object other) {
        return other instanceof Values values && Arrays.deepEquals(all, values.all);
    }

    @Override
    public int hashCode() {
        return Arrays.deepHashCode(all);
    }
}
