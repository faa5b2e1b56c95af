package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigType.atLeast;
import static io.braid.broker.config.value.ConfigType.integer;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** The node keys that limit a group's override: group.TYPE.min.NAME and group.TYPE.max.NAME for its setting TYPE.NAME. */
public record GroupBounds(String setting, ConfigKey<Integer> least, ConfigKey<Integer> greatest) {
    private static final List<GroupBounds> ALL = List.of(
            of("consumer.session.timeout.ms", "ms", integer(1, Integer.MAX_VALUE), 45_000, 60_000),
            of("consumer.heartbeat.interval.ms", "ms", integer(1, Integer.MAX_VALUE), 5_000, 15_000),
            of("consumer.assignment.interval.ms", "ms", integer(0, Integer.MAX_VALUE), 0, 15_000),
            of("share.session.timeout.ms", "ms", atLeast(1), 45_000, 60_000),
            of("share.heartbeat.interval.ms", "ms", atLeast(1), 5_000, 15_000),
            of("share.assignment.interval.ms", "ms", atLeast(0), 0, 15_000),
            of("streams.session.timeout.ms", "ms", integer(1, Integer.MAX_VALUE), 45_000, 60_000),
            of("streams.heartbeat.interval.ms", "ms", integer(1, Integer.MAX_VALUE), 5_000, 15_000),
            of("streams.assignment.interval.ms", "ms", integer(0, Integer.MAX_VALUE), 0, 15_000),
            of("share.delivery.count.limit", "deliveries", atLeast(1), 2, 10),
            of("share.partition.max.record.locks", "records", atLeast(1), 100, 4_000),
            of("share.record.lock.duration.ms", "ms", atLeast(1), 1_000, 3_600_000)
                    .inKafka(15_000, 60_000));

    /** Creates both keys, whose defaults are {@code least} and {@code greatest} */
    private static GroupBounds of(String setting, String unit, ConfigType<Integer> type, int least, int greatest) {
        BiFunction<String, Integer, ConfigKey<Integer>> bound = (side, value) -> ConfigKey.key(
                "group." + setting.replaceFirst("\\.", "." + side.substring(0, 3) + "."),
                type.in(unit),
                value.toString(),
                "The " + side + " value to which a group can set " + setting + ".");
        return new GroupBounds(setting, bound.apply("minimum", least), bound.apply("maximum", greatest));
    }

    private GroupBounds inKafka(int min, int max) {
        return new GroupBounds(setting, least.withKafkaDefault(min), greatest.withKafkaDefault(max));
    }

    public static Optional<GroupBounds> find(String setting) {
        return ALL.stream().filter(bounds -> bounds.setting.equals(setting)).findFirst();
    }

    /** Returns node keys in documentation order: each is followed by its bounds, if it has any. */
    static List<ConfigKey<?>> interleave(List<ConfigKey<?>> keys) {
        List<ConfigKey<?>> all = new ArrayList<>();
        for (ConfigKey<?> key : keys) {
            all.add(key);
            find(key.name().replace("group.", ""))
                    .ifPresent(bounds -> all.addAll(List.of(bounds.least, bounds.greatest)));
        }
        return all;
    }
}
