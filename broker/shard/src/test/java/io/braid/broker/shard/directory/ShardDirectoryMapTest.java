package io.braid.broker.shard.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ShardDirectoryMapTest {
    private static final Uuid A = new Uuid(1, 1);
    private static final Uuid B = new Uuid(2, 2);

    @Test
    void serializationRoundTripsAndIncrementsTheRevision() {
        ShardDirectoryMap homes = new ShardDirectoryMap();
        homes.directories(Map.of(A, "/a dir=1", B, "C:\\b"));
        assertThat(homes.put(7, A)).isTrue();
        assertThat(homes.put(7, A)).isFalse();
        homes.put(8, B);

        ShardDirectoryMap read = ShardDirectoryMap.parse(homes.text());

        assertThat(read.all()).isEqualTo(Map.of(7, A, 8, B));
        assertThat(read.directoryAt("/a dir=1")).contains(A);
        assertThat(read.directoryAt("C:\\b")).contains(B);
        assertThat(ShardDirectoryMap.parse(read.text()).revision()).isGreaterThan(homes.revision());
    }

    @Test
    void corruptMappingIsRejected() {
        ShardDirectoryMap homes = new ShardDirectoryMap();
        homes.put(1, A);
        String text = homes.text();
        for (int length = 0; length < text.indexOf("\ncrc="); length++) {
            String cut = text.substring(0, length);
            assertThatThrownBy(() -> ShardDirectoryMap.parse(cut)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> ShardDirectoryMap.parse(text.replace("shard.1", "shard.3")))
                .hasMessage("CRC mismatch");
        String withoutCrc = text.substring(0, text.indexOf("crc=")); // as in release 0.5.0
        assertThat(ShardDirectoryMap.parse(withoutCrc).all()).isEqualTo(Map.of(1, A));
    }

    @Test
    void shardsOfARemovedDirectoryAreForgotten() {
        ShardDirectoryMap homes = new ShardDirectoryMap();
        assertThat(homes.directories(Map.of(A, "/a", B, "/b"))).isTrue();
        homes.put(1, A);
        homes.put(2, B);

        assertThat(homes.directories(Map.of(A, "/a", B, "/b"))).isFalse();
        assertThat(homes.directories(Map.of(A, "/a"))).isTrue();
        assertThat(homes.all()).isEqualTo(Map.of(1, A));
    }
}
