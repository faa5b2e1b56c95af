package io.braid.protocol.invariant;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class InvariantsTest {
    @Test
    void brokenOrderNamesTheInvariantAndBothValues() {
        assertThatThrownBy(() -> Invariants.checkOrder(8, 7, "the commit LSN is within the log"))
                .isInstanceOf(BrokenInvariantException.class)
                .hasMessage("the commit LSN is within the log, but 8 > 7");
    }

    @Test
    void equalValuesAreInOrderAndAnExpectationNeverThrows() {
        assertThatCode(() -> {
                    Invariants.checkOrder(7, 7, "equal");
                    Invariants.expect(false, "planted by InvariantsTest");
                })
                .doesNotThrowAnyException();
    }
}
