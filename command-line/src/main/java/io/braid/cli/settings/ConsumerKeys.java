package io.braid.cli.settings;

import io.braid.client.consumer.ConsumerBuilder;
import io.braid.client.consumer.OffsetReset;
import io.braid.client.consumer.group.ClassicAssignor;
import io.braid.client.consumer.group.GroupConfig;
import io.braid.client.consumer.group.GroupProtocol;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.StickyAssignor;
import org.apache.kafka.common.IsolationLevel;

/** Maps consumer properties, including those for group membership. */
final class ConsumerKeys {
    private static final int MIN_FETCH_BYTES = 1 << 10;
    private static final int MAX_FETCH_BYTES = 100 << 20;
    private static final long MIN_PREFETCH_BYTES = 32 << 20;
    private static final Map<String, ClassicAssignor> ASSIGNORS = Map.of(
            RangeAssignor.class.getName(), ClassicAssignor.RANGE,
            StickyAssignor.class.getName(), ClassicAssignor.STICKY,
            CooperativeStickyAssignor.class.getName(), ClassicAssignor.COOPERATIVE_STICKY);

    private final KafkaSettings settings;
    private final ConnectionKeys connection;

    ConsumerKeys(KafkaSettings settings) {
        this.settings = settings;
        this.connection = new ConnectionKeys(settings);
    }

    void applyTo(ConsumerBuilder<?, ?> consumer) {
        consumer.client(connection::applyTo);
        consumer.client(client -> settings.take(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, Boolean.class)
                .ifPresent(client::autoCreateTopics));
        fetches(consumer);
        settings.take(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, Integer.class).ifPresent(consumer::maxPollRecords);
        settings.take(ConsumerConfig.ISOLATION_LEVEL_CONFIG, String.class)
                .ifPresent(level -> consumer.isolation(IsolationLevel.valueOf(level.toUpperCase(Locale.ROOT))));
        settings.take(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, String.class)
                .ifPresent(reset -> consumer.offsetReset(offsetReset(reset)));
        settings.take(ConsumerConfig.CHECK_CRCS_CONFIG, Boolean.class).ifPresent(consumer::checkCrc);
        settings.takeTime(ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG).ifPresent(consumer::apiTimeout);
        String rack = settings.takeOrDefault(ConsumerConfig.CLIENT_RACK_CONFIG, String.class);
        consumer.rack(rack);
        settings.take(ConsumerConfig.GROUP_ID_CONFIG, String.class)
                .filter(id -> !id.isEmpty())
                .ifPresent(id -> group(consumer, id, rack));
    }

    private void fetches(ConsumerBuilder<?, ?> consumer) {
        settings.takeWithin(ConsumerConfig.FETCH_MIN_BYTES_CONFIG, 0, MAX_FETCH_BYTES)
                .ifPresent(bytes -> consumer.fetchMinBytes((int) bytes));
        settings.takeWithin(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, MIN_FETCH_BYTES, MAX_FETCH_BYTES)
                .ifPresent(bytes ->
                        consumer.fetchMaxBytes((int) bytes).prefetchBytes(Math.max(MIN_PREFETCH_BYTES, 2 * bytes)));
        settings.takeWithin(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, MIN_FETCH_BYTES, MAX_FETCH_BYTES)
                .ifPresent(bytes -> consumer.partitionMaxBytes((int) bytes));
        // The broker must respond before the request times out.
        long maxWaitMs = connection.requestTimeout().toMillis() - 1;
        consumer.fetchMaxWait(
                Duration.ofMillis(settings.takeOrDefaultWithin(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, 0, maxWaitMs)));
    }

    private static OffsetReset offsetReset(String text) {
        return switch (text) {
            case "earliest" -> OffsetReset.earliest();
            case "latest" -> OffsetReset.latest();
            case "none" -> OffsetReset.none();
            default -> OffsetReset.byDuration(Duration.parse(text.substring(text.indexOf(':') + 1)));
        };
    }

    private void group(ConsumerBuilder<?, ?> consumer, String id, String rack) {
        settings.take(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, Boolean.class).ifPresent(consumer::autoCommit);
        settings.takeTime(ConsumerConfig.AUTO_COMMIT_INTERVAL_MS_CONFIG).ifPresent(consumer::autoCommitInterval);
        consumer.group(id, member -> {
            if (!rack.isEmpty()) {
                member.rackId(rack);
            }
            membership(member);
        });
    }

    private void membership(GroupConfig.Builder member) {
        settings.take(ConsumerConfig.GROUP_INSTANCE_ID_CONFIG, String.class).ifPresent(member::instanceId);
        settings.take(ConsumerConfig.GROUP_PROTOCOL_CONFIG, String.class)
                .ifPresent(protocol -> member.protocol(GroupProtocol.valueOf(protocol.toUpperCase(Locale.ROOT))));
        settings.take(ConsumerConfig.GROUP_REMOTE_ASSIGNOR_CONFIG, String.class).ifPresent(member::serverAssignor);
        settings.takeTime(ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG).ifPresent(member::maxPollInterval);
        Duration session = Duration.ofMillis(
                settings.takeOrDefaultWithin(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, 3, Integer.MAX_VALUE));
        member.sessionTimeout(session)
                .heartbeatInterval(
                        settings.takeTimeOrDefault(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG, session.dividedBy(3)));
        List<String> assignors =
                settings.takeClasses(ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG, ASSIGNORS.keySet());
        if (!assignors.isEmpty()) {
            member.classicAssignors(assignors.stream().map(ASSIGNORS::get).toArray(ClassicAssignor[]::new));
        }
    }
}
