package io.braid.client.consumer.group;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The settings of a consumer's group membership. Request timeouts and backoff come from the client settings. Immutable.
 *
 * @param groupId the group id; must not be empty
 * @param protocol the group protocol
 * @param instanceId if present, makes the member static (KIP-345), so that its partitions are reserved for one
 *     session timeout while it is away
 * @param rackId the consumer's rack, for rack-aware assignors
 * @param serverAssignor consumer protocol only: the server-side assignor, or empty for the coordinator's default
 * @param classicAssignors classic protocol only: the supported assignors in order of preference; rebalancing is
 *     cooperative if all of them are
 * @param sessionTimeout classic protocol only: the time without heartbeats after which the member is removed,
 *     within the brokers' limits (6 s to 30 min). In the consumer protocol, this is a group setting.
 * @param heartbeatInterval classic protocol only: the time between heartbeats, at most a third of the session
 *     timeout. In the consumer protocol, the coordinator sets it.
 * @param maxPollInterval the maximum time between polls ({@link GroupMember#alive}), and for revoking partitions,
 *     before the member leaves or is removed from the group
 * @param instanceWait how long a static member waits for another member with the same instance id to leave
 * @param operationTimeout the timeout, including retries, for committing offsets, fetching committed offsets and
 *     leaving
 * @param leaveOnClose whether a dynamic member leaves the group immediately on {@link GroupMember#leave}; if false,
 *     it is removed after the session timeout. The group always waits for a static member to return.
 */
public record GroupConfig(
        String groupId,
        GroupProtocol protocol,
        Optional<String> instanceId,
        Optional<String> rackId,
        Optional<String> serverAssignor,
        List<ClassicAssignor> classicAssignors,
        Duration sessionTimeout,
        Duration heartbeatInterval,
        Duration maxPollInterval,
        Duration instanceWait,
        Duration operationTimeout,
        boolean leaveOnClose) {
    private static final long MAX_MS = Integer.MAX_VALUE;

    public GroupConfig {
        if (groupId.isEmpty()) {
            throw new IllegalArgumentException("groupId must not be empty");
        }
        Objects.requireNonNull(protocol, "protocol");
        if (instanceId.isPresent() && instanceId.get().isEmpty()) {
            throw new IllegalArgumentException("instanceId must not be empty");
        }
        Objects.requireNonNull(rackId, "rackId");
        Objects.requireNonNull(serverAssignor, "serverAssignor");
        classicAssignors = List.copyOf(classicAssignors);
        if (classicAssignors.isEmpty() || classicAssignors.stream().distinct().count() < classicAssignors.size()) {
            throw new IllegalArgumentException(
                    "classicAssignors must contain at least one assignor and no duplicates: " + classicAssignors);
        }
        range("sessionTimeout", sessionTimeout, 1);
        range("heartbeatInterval", heartbeatInterval, 1);
        if (heartbeatInterval.multipliedBy(3).compareTo(sessionTimeout) > 0) {
            throw new IllegalArgumentException("heartbeatInterval must be at most a third of sessionTimeout: "
                    + heartbeatInterval + ", " + sessionTimeout);
        }
        range("maxPollInterval", maxPollInterval, 1);
        range("instanceWait", instanceWait, 0);
        range("operationTimeout", operationTimeout, 1);
    }

    private static void range(String name, Duration value, long minMs) {
        if (value.toMillis() < minMs || value.toMillis() > MAX_MS) {
            throw new IllegalArgumentException(name + " must be " + minMs + " to " + MAX_MS + " ms: " + value);
        }
    }

    /** Returns a builder that starts with Kafka's defaults wherever Kafka has an equivalent setting. */
    public static Builder builder(String groupId) {
        return new Builder(groupId);
    }

    /** Builds a {@link GroupConfig}. Not thread-safe. */
    public static final class Builder {
        private final String groupId;
        private GroupProtocol protocol = GroupProtocol.AUTO;
        private Optional<String> instanceId = Optional.empty();
        private Optional<String> rackId = Optional.empty();
        private Optional<String> serverAssignor = Optional.empty();
        private List<ClassicAssignor> classicAssignors =
                List.of(ClassicAssignor.RANGE, ClassicAssignor.COOPERATIVE_STICKY);
        private Duration sessionTimeout = Duration.ofSeconds(45);
        private Duration heartbeatInterval = Duration.ofSeconds(3);
        private Duration maxPollInterval = Duration.ofMinutes(5);
        private Duration instanceWait = Duration.ofSeconds(60);
        private Duration operationTimeout = Duration.ofSeconds(60);
        private boolean leaveOnClose = true;

        private Builder(String groupId) {
            this.groupId = groupId;
        }

        public Builder protocol(GroupProtocol which) {
            protocol = which;
            return this;
        }

        public Builder instanceId(String id) {
            instanceId = Optional.of(id);
            return this;
        }

        public Builder rackId(String rack) {
            rackId = Optional.of(rack);
            return this;
        }

        public Builder serverAssignor(String name) {
            serverAssignor = Optional.of(name);
            return this;
        }

        public Builder classicAssignors(ClassicAssignor... assignors) {
            classicAssignors = List.of(assignors);
            return this;
        }

        public Builder sessionTimeout(Duration timeout) {
            sessionTimeout = timeout;
            return this;
        }

        public Builder heartbeatInterval(Duration interval) {
            heartbeatInterval = interval;
            return this;
        }

        public Builder maxPollInterval(Duration interval) {
            maxPollInterval = interval;
            return this;
        }

        public Builder instanceWait(Duration wait) {
            instanceWait = wait;
            return this;
        }

        public Builder operationTimeout(Duration timeout) {
            operationTimeout = timeout;
            return this;
        }

        public Builder leaveOnClose(boolean leave) {
            leaveOnClose = leave;
            return this;
        }

        /**
         * Validates and returns the settings.
         *
         * @throws IllegalArgumentException if a setting is out of range
         */
        public GroupConfig build() {
            return new GroupConfig(
                    groupId,
                    protocol,
                    instanceId,
                    rackId,
                    serverAssignor,
                    classicAssignors,
                    sessionTimeout,
                    heartbeatInterval,
                    maxPollInterval,
                    instanceWait,
                    operationTimeout,
                    leaveOnClose);
        }
    }
}
