package strom.client;

import java.util.List;

/** An immutable object that equals another of its class if all their parts are equal. */
public abstract class Value {
    /** The values of all its fields. */
    protected abstract List<?> parts();

    @Override
    public final boolean equals(Object other) {
        return other != null
                && other.getClass() == getClass()
                && parts().equals(((Value) other).parts());
    }

    @Override
    public final int hashCode() {
        return parts().hashCode();
    }
}
