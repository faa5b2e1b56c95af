package io.braid.broker.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionStateTest {
    /** Written at metadata.version 17. Never change it: brokers must still read such records. */
    private static final String FIXTURE =
            "00fffffffffffffff90102000000000000000100000000000000020d31302e302e302e313a3437313100000000000f4240ff"
                    + "ffffff0f01000000000000000504557365720764657669636573040a0000011e017200000000000000030000000000000004"
                    + "000b02030100000000000000060103642f23020100090101017402ac0200010103642f2b017501740d010174000000000000"
                    + "0003000000000000000402c8010002020101ffff0301740000000000000003000000000000000400c7010202000109010000"
                    + "00000000000c0801118080808040";

    private static SessionState state(boolean connected, long expirySeconds, long willDelaySeconds) {
        Uuid topicId = new Uuid(3, 4);
        return new SessionState(
                -7,
                connected,
                2,
                new Uuid(1, 2),
                "10.0.0.1:4711",
                1_000_000,
                expirySeconds,
                Optional.of(new Will(
                        5,
                        "User",
                        "devices",
                        new byte[] {10, 0, 0, 1},
                        willDelaySeconds,
                        new Source("r", topicId, 0, 11, 1),
                        3,
                        true)),
                6,
                new Subscribed(
                        List.of(new StoredFilter(
                                new FilterOptions("d/#", 2, true, false, 9),
                                true,
                                Map.of("t", List.of(300L, 0L)),
                                List.of(new StoredRoutes(List.of(new StoredRule("d/+", "u")), "t", 13)))),
                        Map.of("t", new StoredFeed(topicId, List.of(200L, 0L), List.of(1, -1))),
                        List.of(new StoredDelivery(
                                65_535, new Source("t", topicId, 0, 199, 1), 2, false, List.of(9), true)),
                        12),
                new Received(8, Map.of(17, 8L << 31)));
    }

    @Test
    void theStoredFormatIsUnchanged() {
        byte[] stored = SessionStore.encode(state(true, SessionStore.FOREVER, 30));

        assertThat(HexFormat.of().formatHex(stored)).isEqualTo(FIXTURE);
        assertThat(SessionStore.decode(stored)).contains(state(true, SessionStore.FOREVER, 30));
        assertThat(SessionStore.writerOf(ByteBuffer.wrap(stored))).isEqualTo(-7);
    }

    @Test
    void aTruncatedRecordIsNoSession() {
        byte[] stored = HexFormat.of().parseHex(FIXTURE);
        for (int length = 0; length < stored.length; length++) {
            assertThat(SessionStore.decode(Arrays.copyOf(stored, length))).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        // connected, expiry, will delay, ms since the end, clean start, session survives, will is published
        "true, 60, 0, 0, false, true, true",
        "true, 60, 5, 999999, false, true, false",
        "true, 60, 5, 0, true, true, true",
        "true, 0, 5, 0, false, false, true",
        "false, 60, 5, 4999, false, true, false",
        "false, 60, 5, 5000, false, true, true",
        "false, 2, 5, 2000, false, false, true",
        "false, 60, 0, -1000, false, true, true",
        "false, 4294967295, 5, 9000000000000, false, true, true"
    })
    void onlyResumingDuringItsDelayCancelsAWill(
            boolean connected,
            long expiry,
            long delay,
            long elapsedMs,
            boolean cleanStart,
            boolean survives,
            boolean published) {
        SessionState old = state(connected, expiry, delay);
        long nowMs = old.sinceMs() + elapsedMs;

        assertThat(Session.survives(old, nowMs)).isEqualTo(survives);
        assertThat(Session.owesWill(old, survives && !cleanStart, nowMs)).isEqualTo(published);
    }
}
