package io.braid.broker.archive.point;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.config.TopicScope;
import io.braid.log.store.DirectoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ErasureLedgerTest {
    @Test
    void objectHasPinnedBytesAndRejectsCorruption(@TempDir Path dir) throws IOException {
        ErasureLedger ledger = new ErasureLedger(new DirectoryStore(dir), "c");
        Erasure erasure = new Erasure(
                new Erasure.Request(7, TopicScope.prefix("a"), 0, "u", 0, 0),
                Erasure.Origin.LOCAL,
                Erasure.State.RUNNING,
                10,
                ErasedKeys.NONE,
                List.of(),
                List.of());
        Path object = dir.resolve("c/backups/erasures/10");

        ledger.save(erasure);

        byte[] bytes = Files.readAllBytes(object);
        assertThat(HexFormat.of().formatHex(bytes))
                .isEqualTo(
                        "00010000000000000007016101000175" + "00".repeat(42) + "020a" + "00".repeat(19) + "ee5db1e3");
        assertThat(ledger.after(9)).containsExactly(erasure);
        assertThat(ledger.after(10)).isEmpty();
        bytes[11]++;
        Files.write(object, bytes);
        assertThatIOException().isThrownBy(() -> ledger.after(9)).withMessageContaining("corrupt");
    }
}
