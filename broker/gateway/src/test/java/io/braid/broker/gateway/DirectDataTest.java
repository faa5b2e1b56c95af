package io.braid.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.data.Write;
import io.braid.broker.data.WriteResult;
import io.braid.protocol.keys.KeyVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DirectDataTest {
    private static final Optional<KeyVersion> VERSION = Optional.of(KeyVersion.absent(Uuid.ONE_UUID, 1));

    @ParameterizedTest
    @CsvSource({
        // conditional, first attempt, retry, retry has a version, result
        "true,  NOT_LEADER_OR_FOLLOWER, NONE,                   true,  NONE",
        "true,  NOT_LEADER_OR_FOLLOWER, INVALID_UPDATE_VERSION, true,  INVALID_UPDATE_VERSION",
        "true,  NOT_LEADER_OR_FOLLOWER, INVALID_UPDATE_VERSION, false, REQUEST_TIMED_OUT",
        "true,  NETWORK_EXCEPTION,      POLICY_VIOLATION,       false, REQUEST_TIMED_OUT",
        "true,  LEADER_NOT_AVAILABLE,   POLICY_VIOLATION,       false, POLICY_VIOLATION",
        "false, NOT_LEADER_OR_FOLLOWER, POLICY_VIOLATION,       false, POLICY_VIOLATION"
    })
    void retryReportsNoRejectionIfTheFirstAttemptMayBeStored(
            boolean conditional, Errors first, Errors retry, boolean hasVersion, Errors expected) {
        var write = new Write(
                null,
                0,
                null,
                OptionalLong.empty(),
                -1,
                VERSION.filter(any -> conditional),
                List.of(),
                Optional.empty());
        var result = new WriteResult(
                retry,
                null,
                -1,
                -1,
                -1,
                -1,
                -1,
                OptionalLong.empty(),
                VERSION.filter(any -> hasVersion),
                Optional.empty(),
                Map.of(),
                OptionalLong.empty(),
                -1);

        assertThat(DirectData.afterRetry(write, first, result).error()).isEqualTo(expected);
    }
}
