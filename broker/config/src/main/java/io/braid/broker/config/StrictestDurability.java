package io.braid.broker.config;

import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.image.ClusterImage;
import io.braid.image.PrefixRules;
import io.braid.image.config.Configs;
import io.braid.log.config.Durability;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The strictest conditions for acks=all that any topic or rule sets. Thread-safe. */
public final class StrictestDurability {
    private static final List<ConfigKey<?>> KEYS =
            List.of(TopicKeys.MIN_INSYNC_REPLICAS, TopicKeys.FLUSH, TopicKeys.FLUSH_MESSAGES, TopicKeys.FLUSH_MS);

    private record Cached(long version, PrefixRules rules, Set<Configs> ofRules, Durability strictest) {}

    private final TopicSettingsCache settings;
    private volatile Cached cached = new Cached(Long.MIN_VALUE, PrefixRules.NONE, Set.of(), Durability.NONE);

    public StrictestDurability(TopicSettingsCache settings) {
        this.settings = settings;
    }

    /** Visits each topic shape once per image. Images share their rules until one changes. */
    @SuppressWarnings("ReferenceEquality")
    public Durability of(ClusterImage image) {
        Cached known = cached;
        if (known.version() == image.version()) {
            return known.strictest();
        }
        Set<Configs> ofRules = known.rules() == image.prefixRules() ? known.ofRules() : ofRules(image.prefixRules());
        Set<Configs> all = new HashSet<>(ofRules);
        image.forEachTopicShape(shape -> addIfRelevant(shape.configs(), all));
        Durability strictest = settings.withOverrides(image, Configs.EMPTY).acksAll();
        for (Configs overrides : all) {
            strictest = strictest.and(settings.withOverrides(image, overrides).acksAll());
        }
        cached = new Cached(image.version(), image.prefixRules(), ofRules, strictest);
        return strictest;
    }

    private static Set<Configs> ofRules(PrefixRules rules) {
        Set<Configs> relevant = new HashSet<>();
        rules.forEach(rule -> addIfRelevant(rule.settings(), relevant));
        return relevant;
    }

    private static void addIfRelevant(Configs overrides, Set<Configs> relevant) {
        if (KEYS.stream().anyMatch(key -> overrides.containsKey(key.name()))) {
            relevant.add(overrides);
        }
    }
}
