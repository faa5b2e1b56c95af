package io.braid.broker.group.streams;

import io.braid.broker.coordinator.CoordinatorFootprint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;

/**
 * The application instance in which a member runs. Each stream thread of an instance is a separate member. Immutable.
 *
 * @param endpoint the instance's {@code application.server}, for interactive queries
 */
record StreamsInstance(String processId, Optional<Endpoint> endpoint, List<Map.Entry<String, String>> tags) {
    static final StreamsInstance NONE = new StreamsInstance("", Optional.empty(), List.of());

    private static final int INSTANCE_BYTES = 500;
    private static final int TAG_BYTES = 32;

    /** The address at which an instance serves interactive queries. */
    record Endpoint(String host, int port) {}

    StreamsInstance {
        tags = List.copyOf(tags);
    }

    /** Returns this instance with the fields that a heartbeat sets. */
    StreamsInstance with(StreamsGroupHeartbeatRequestData request) {
        return new StreamsInstance(
                request.processId() == null ? processId : request.processId(),
                Optional.ofNullable(request.userEndpoint())
                        .map(sent -> new Endpoint(sent.host(), sent.port()))
                        .or(() -> endpoint),
                request.clientTags() == null ? tags : CheckedHeartbeat.sorted(request.clientTags()));
    }

    /** Returns the estimated heap usage of a member's instance, including the group's indexes. */
    long bytes(String groupId, String memberId) {
        return INSTANCE_BYTES
                + CoordinatorFootprint.ofRepeatedNames(groupId.length())
                + 2 * CoordinatorFootprint.of(memberId)
                + 2 * CoordinatorFootprint.of(processId)
                + endpoint.map(address -> CoordinatorFootprint.of(address.host()))
                        .orElse(0L)
                + tags.stream()
                        .mapToLong(tag -> TAG_BYTES
                                + CoordinatorFootprint.of(tag.getKey())
                                + CoordinatorFootprint.of(tag.getValue()))
                        .sum();
    }
}
