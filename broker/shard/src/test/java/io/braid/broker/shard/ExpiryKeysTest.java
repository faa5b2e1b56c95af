package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command;
import io.braid.controller.LocalController;
import io.braid.controller.MetadataVersion;
import io.braid.log.retention.ExpiryMarks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ExpiryKeysTest {
    @Test
    void selectionBeyondTheLimitIsReportedUntilAnotherIsIdle() {
        LocalController controller = new LocalController();
        controller.apply(new Command.CreateCluster("test", MetadataVersion.LATEST));
        ExpiryKeys keys = new ExpiryKeys();
        List<String> unmarked = new ArrayList<>();
        keys.reportUnmarkedTo(unmarked::add);
        for (int i = 0; i < ScannedSelections.MAX; i++) {
            keys.onScan(i + ".*", name -> true);
        }
        controller.apply(keys.toStore(controller.image(), 0).orElseThrow());

        keys.onScan("new.*", name -> true);
        assertThat(keys.toStore(controller.image(), 0)).isEmpty();
        keys.onScan("new.*", name -> true);
        controller.apply(
                keys.toStore(controller.image(), TimeUnit.DAYS.toMillis(31)).orElseThrow());

        assertThat(unmarked).containsExactly("pattern=new.* reason=too_many_scans");
        assertThat(controller.image().config((byte) 111, "scanned"))
                .hasSize(ScannedSelections.MAX)
                .containsEntry("pattern new.*", "31");
    }

    @Test
    void storedKeysDoNotChange() {
        assertThat(ExpiryMarks.TOPIC).isEqualTo(new Uuid(0x4252414944455850L, 0));
        assertThat(ExpiryKeys.ofView("a.")).isEqualTo(6065615);
        assertThat(ExpiryKeys.ofPattern("a.*")).isEqualTo(10920918);
        assertThat(ExpiryKeys.ofTopic(Uuid.ONE_UUID)).isEqualTo(5130754);
    }
}
