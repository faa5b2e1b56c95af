package io.braid.broker.archive.point;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.store.MemoryStore;
import io.braid.log.store.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PackTest {
    @Test
    void largeContentSpansVerifiedParts() throws IOException {
        MemoryStore store = new MemoryStore();
        byte[] content = new byte[Pack.PART_BYTES + 1000];
        new Random(1).nextBytes(content);
        Pack pack = Pack.upload(store, "pack", out -> out.write(content));
        assertThat(store.keys()).containsExactlyInAnyOrder("pack.0", "pack.1");
        try (InputStream in = pack.open(store, "pack")) {
            assertThat(Arrays.mismatch(in.readAllBytes(), content)).isEqualTo(-1);
        }

        store.put("pack.1", ObjectStore.Content.of(new byte[pack.parts().get(1).size()]));
        try (InputStream in = pack.open(store, "pack")) {
            assertThatThrownBy(in::readAllBytes).hasMessageContaining("pack.1 is corrupt");
        }
    }
}
