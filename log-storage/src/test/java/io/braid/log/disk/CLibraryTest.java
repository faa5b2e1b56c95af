package io.braid.log.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CLibraryTest {
    public interface Missing {
        int noSuchFunction();
    }

    @Test
    void missingFunctionIsDetectedBeforeItsFirstUse() {
        assertThat(CLibrary.bind(Missing.class, Missing::noSuchFunction)).isEmpty();
    }
}
