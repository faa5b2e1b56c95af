package io.braid.broker.mirror.sync;

import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.controller.ConfigChange.Operation;
import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * Records which ACLs, quotas, rules and views a link has created, so that it never changes or removes local ones. A claim is a config
 * resource that clients cannot see, named {@code LINK_ID KIND KEY}.
 */
final class Claims {
    static final int PER_COMMAND = 1_000;

    private final String prefix;

    Claims(Uuid linkId, String kind) {
        this.prefix = linkId + " " + kind + " ";
    }

    /** Returns the claims by key. Scans all configs. */
    SortedMap<String, Configs> in(ClusterImage image) {
        SortedMap<String, Configs> claims = new TreeMap<>();
        image.forEachConfig(config -> {
            if (config.is(ConfigResourceType.LINK_CLAIMS) && config.name().startsWith(prefix)) {
                claims.put(config.name().substring(prefix.length()), config.configs());
            }
        });
        return claims;
    }

    /** Returns the values of a claim, which are empty if it does not exist. */
    Map<String, String> get(ClusterImage image, String key) {
        return image.config(ConfigResourceType.LINK_CLAIMS, prefix + key);
    }

    /** Returns the change that replaces a claim. An empty map releases it. */
    ConfigChange set(String key, Map<String, String> values) {
        return replace(prefix + key, values);
    }

    private static ConfigChange replace(String name, Map<String, String> values) {
        return new ConfigChange(
                ConfigResourceType.LINK_CLAIMS,
                name,
                true,
                values.entrySet().stream()
                        .map(value -> Operation.set(value.getKey(), value.getValue()))
                        .toList());
    }

    /** Returns the commands that release the claims of deleted and fully promoted links. Their ACLs and quotas stay. */
    static List<Command> releaseUnused(ClusterImage image) {
        Set<String> active = image.mirrorLinks().stream()
                .filter(link -> !link.finished())
                .map(link -> link.id().toString())
                .collect(Collectors.toSet());
        List<ConfigChange> releases = new ArrayList<>();
        image.forEachConfig(config -> {
            if (config.is(ConfigResourceType.LINK_CLAIMS)
                    && !active.contains(config.name().split(" ", 2)[0])) {
                releases.add(replace(config.name(), Map.of()));
            }
        });
        return commands(releases);
    }

    /** Splits changes into commands. An even page size keeps each consecutive pair of changes in one command. */
    static List<Command> commands(List<ConfigChange> changes) {
        return Pages.of(changes, PER_COMMAND).stream()
                .<Command>map(page -> new Command.AlterConfigs(page, false))
                .toList();
    }
}
