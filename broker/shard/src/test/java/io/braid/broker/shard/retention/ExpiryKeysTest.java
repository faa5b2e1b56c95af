package io.braid.broker.shard.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.controller.state.LocalController;
import io.braid.log.retention.ExpiryMarks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ExpiryKeysTest {
    @Test
    void selectionBeyondTheLimitIsRejectedUntilAnotherIsIdle() {
        LocalController controller = new LocalController();
        controller.apply(new Command.CreateCluster("test", MetadataVersion.LATEST));
        ExpiryKeys keys = new ExpiryKeys();
        ExpiryKeys otherBroker = new ExpiryKeys();
        List<String> unmarked = new ArrayList<>();
        otherBroker.reportUnmarkedTo(unmarked::add);
        for (int i = 0; i < ScannedSelections.MAX; i++) {
            assertThat(scan(keys, i + ".*", controller)).isTrue();
        }
        assertThat(scan(keys, "new.*", controller)).isFalse();
        assertThat(scan(otherBroker, "late.*", controller)).isTrue();
        controller.apply(keys.toStore(controller.image(), 0).orElseThrow());
        assertThat(keys.toStore(controller.image(), 0)).isEmpty();
        assertThat(otherBroker.toStore(controller.image(), 0)).isEmpty();

        assertThat(unmarked).containsExactly("pattern=late.* reason=too_many_scans");
        assertThat(scan(otherBroker, "late.*", controller)).isFalse();
        assertThat(scan(otherBroker, "7.*", controller)).isTrue();
        assertThat(scan(keys, "new.*", controller)).isFalse();

        long laterMs = TimeUnit.DAYS.toMillis(31);
        assertThat(keys.toStore(controller.image(), laterMs)).isEmpty();
        assertThat(scan(keys, "new.*", controller)).isTrue();
        controller.apply(keys.toStore(controller.image(), laterMs).orElseThrow());
        assertThat(controller.image().config((byte) 111, "scanned"))
                .hasSize(ScannedSelections.MAX)
                .containsEntry("pattern new.*", "31");
    }

    private static boolean scan(ExpiryKeys keys, String regex, LocalController controller) {
        return keys.onScan(regex, name -> true, controller.image());
    }

    @Test
    void storedKeysDoNotChange() {
        assertThat(ExpiryMarks.TOPIC).isEqualTo(new Uuid(0x4252414944455850L, 0));
        assertThat(ExpiryKeys.ofView("a.")).isEqualTo(6065615);
        assertThat(ExpiryKeys.ofPattern("a.*")).isEqualTo(10920918);
        assertThat(ExpiryKeys.ofTopic(Uuid.ONE_UUID)).isEqualTo(5130754);
    }
}
