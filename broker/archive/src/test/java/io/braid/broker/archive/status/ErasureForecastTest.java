package io.braid.broker.archive.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.operator.ShardStorage;
import java.util.List;
import org.junit.jupiter.api.Test;

class ErasureForecastTest {
    private static final long NOW = 100_000;

    private static ShardStorage shard(long pendingBytes, long rewriteByMs, int garbage) {
        return new ShardStorage(0, 1, 1, 1, 1, 1, pendingBytes, 0, 0, garbage, 1, 1, rewriteByMs, 0, "");
    }

    private static List<String> forecast(long lastBackupMs, ShardStorage... replicas) {
        return forecast(lastBackupMs, -1, replicas);
    }

    private static List<String> forecast(long lastBackupMs, long heldUntilMs, ShardStorage... replicas) {
        return new ErasureForecast(5000, 30, 1000, 2)
                .of(List.of(replicas[0]), List.of(replicas), lastBackupMs, heldUntilMs, NOW).stream()
                        .map(step -> step.location() + " " + (step.byMs() - NOW))
                        .toList();
    }

    @Test
    void rewriteIsFollowedByExpiryAndTwoSweeps() {
        assertThat(forecast(-1, shard(0, NOW + 50, 0)))
                .containsExactly("objects 50", "replicas 50", "backups 1150", "garbage 1154");
    }

    @Test
    void lateRewriteStaysInTheForecast() {
        assertThat(forecast(-1, shard(0, 1, 0))).contains("objects 0", "garbage 1104");
    }

    @Test
    void unarchivedEntriesMayHoldDeletedRecords() {
        assertThat(forecast(-1, shard(1, -1, 0))).containsExactly("replicas 5030", "backups 1130");
    }

    @Test
    void followerMayKeepItsCopyLongerThanTheLeader() {
        assertThat(forecast(-1, shard(0, -1, 0), shard(0, NOW + 7, 0))).containsExactly("replicas 7");
    }

    @Test
    void restorePointDelaysGarbageUntilItExpires() {
        assertThat(forecast(NOW - 100, shard(0, -1, 1))).containsExactly("backups 1000", "garbage 1004");
        assertThat(forecast(NOW - 2000, shard(0, -1, 1))).containsExactly("backups 0", "garbage 4");
        assertThat(forecast(-1, shard(0, -1, 0))).isEmpty();
    }

    @Test
    void holdDelaysErasureBeyondTheRetention() {
        assertThat(forecast(NOW, NOW + 9000, shard(0, -1, 1))).containsExactly("backups 9100", "garbage 9104");
    }
}
