package io.braid.quorum.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.retry.RetryPolicy;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;

/** Checks settings whose effects would take minutes to observe. */
class RaftSetupTest {
    private static final TimeDuration A_DAY = TimeDuration.valueOf(1, TimeUnit.DAYS);

    private static final Voter SELF = new Voter(1, 0, "127.0.0.1", 1);
    private static final RaftProperties SEVERAL = RaftSetup.properties(QuorumConfig.of(
            SELF, List.of(SELF, new Voter(2, 0, "127.0.0.1", 2), new Voter(3, 0, "127.0.0.1", 3)), Path.of("d")));
    private static final RaftProperties ALONE =
            RaftSetup.properties(QuorumConfig.of(SELF, List.of(SELF), Path.of("d")));

    @Test
    void processSurvivesLongStall() {
        assertThat(RaftServerConfigKeys.closeThreshold(SEVERAL)).isGreaterThan(A_DAY);
        assertThat(RaftServerConfigKeys.closeThreshold(ALONE)).isGreaterThan(A_DAY);
    }

    @Test
    void leaderThatLostMajorityCanRunInNextElection() {
        assertThat(RaftServerConfigKeys.LeaderElection.leaderStepDownWaitTime(SEVERAL))
                .isEqualTo(RaftServerConfigKeys.Rpc.timeoutMin(SEVERAL));
    }

    @Test
    void aPauseDoesNotMakeTheOnlyVoterStepDown() {
        assertThat(RaftServerConfigKeys.LeaderElection.leaderStepDownWaitTime(ALONE))
                .isGreaterThan(A_DAY);
    }

    @Test
    void voterIsRetriedPromptlyAfterAnyOutage() {
        RetryPolicy policy = RetryPolicy.parse(RaftServerConfigKeys.Log.Appender.retryPolicy(SEVERAL), "retries");
        for (int failures : new int[] {20, 1_100, 1_000_000_000}) {
            assertThat(policy.handleAttemptFailure(() -> failures).getSleepTime())
                    .isBetween(
                            TimeDuration.valueOf(50, TimeUnit.MILLISECONDS),
                            TimeDuration.valueOf(500, TimeUnit.MILLISECONDS));
        }
    }
}
