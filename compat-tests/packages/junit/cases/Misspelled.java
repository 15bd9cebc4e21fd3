import org.junit.jupiter.api.Test;

import strom.junit.*;

@EmbeddedStrom(settings = "num.partitons=3")
class Misspelled {
    @Test
    void starts(Strom strom) {}
}
