package io.braid.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.component.Component;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LifecycleTest {
    private final List<String> calls = new ArrayList<>();
    private final Lifecycle lifecycle = new Lifecycle(NodeRuntime.SYSTEM);

    @Test
    void componentsReceiveImagesInOrderAndCloseInReverse() {
        lifecycle.add(new Recorder("a", calls));
        lifecycle.add(new Recorder("b", calls));

        lifecycle.onImage(ClusterImage.EMPTY, Optional.empty());
        lifecycle.close();

        assertThat(calls).containsExactly("image a", "image b", "close b", "close a");
    }

    @Test
    void componentThatFailsToCloseDoesNotLeaveTheLogsOpen() {
        lifecycle.add(new Recorder("logs", calls));
        lifecycle.add(Component.closing(() -> {
            throw new IllegalStateException("expected by the test");
        }));

        lifecycle.close();

        assertThat(calls).containsExactly("close logs");
    }

    @ParameterizedTest
    @CsvSource({"250,0,250", "250,3,247", "1000,1124,876", "1000,1126,1124", "500,-10,510", "20,7,20", "300,7,300"})
    void periodicTasksShareWakeUpsIfTheirIntervalsAllowIt(long intervalMs, long nowMs, long delayMs) {
        assertThat(Lifecycle.delayNs(intervalMs, nowMs * 1_000_000)).isEqualTo(delayMs * 1_000_000);
    }

    private record Recorder(String name, List<String> calls) implements Component {
        @Override
        public void onImage(ClusterImage image, Optional<ImageChanges> changes) {
            calls.add("image " + name);
        }

        @Override
        public void close() {
            calls.add("close " + name);
        }
    }
}
