package io.braid.quorum.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class LogWriterWakeupTest {
    private static final String LOG = "org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog";

    /** Without these Ratis internals, stopping a controller silently takes a second longer. */
    @Test
    void ratisHasTheMembersAccessedByReflection() throws Exception {
        Class<?> writer = Class.forName(LOG).getDeclaredField("fileLogWorker").getType();
        assertThat(writer.getDeclaredField("running").getType()).isEqualTo(boolean.class);
        assertThat(Arrays.stream(writer.getDeclaredMethods())
                        .filter(method -> method.getName().equals("purge"))
                        .flatMap(method -> Arrays.stream(method.getParameterTypes()))
                        .flatMap(segments -> Arrays.stream(segments.getDeclaredConstructors()))
                        .map(constructor -> constructor.getParameterCount()))
                .containsExactly(3);
    }
}
