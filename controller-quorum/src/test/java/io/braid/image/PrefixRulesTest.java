package io.braid.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class PrefixRulesTest {

    private static PrefixRules rule(PrefixRules rules, String prefix, Map<String, String> settings) {
        return rules.with(prefix, Configs.of(settings));
    }

    @Test
    void longestPrefixWithTheKeyWins() {
        PrefixRules rules = rule(PrefixRules.NONE, "shop.", Map.of("a", "shop", "b", "shop", "c", "shop"));
        rules = rule(rules, "shop.eu.", Map.of("b", "eu", "c", "eu"));
        rules = rule(rules, "shop.eu.orders", Map.of("d", "orders"));
        rules = rule(rules, "shop.us.", Map.of("a", "us"));

        assertThat(rules.settings("shop.eu.orders", Configs.of(Map.of("c", "own"))))
                .containsExactlyInAnyOrderEntriesOf(Map.of("a", "shop", "b", "eu", "c", "own", "d", "orders"));
        assertThat(rules.of("shop.eu.orders"))
                .extracting(PrefixRules.Rule::prefix)
                .containsExactly("shop.eu.orders", "shop.eu.", "shop.");
        assertThat(rules.settings("shop", Configs.EMPTY)).isEmpty();
        assertThat(rules.with("shop.eu.", Configs.EMPTY).settings("shop.eu.x", Configs.EMPTY))
                .containsOnly(Map.entry("a", "shop"), Map.entry("b", "shop"), Map.entry("c", "shop"));
    }

    @Test
    void rulesDoNotApplyToInternalTopics() {
        PrefixRules rules = rule(PrefixRules.NONE, "_", Map.of("retention.ms", "1"));
        Placements anywhere = Placements.of(new Placement(0, 0, 0, 1, 1));
        TopicImage offsets = new TopicImage(Uuid.randomUuid(), "__consumer_offsets", 1, true, anywhere, Configs.EMPTY);
        TopicImage schemas = new TopicImage(Uuid.randomUuid(), "_schemas", 1, false, anywhere, Configs.EMPTY);

        assertThat(rules.settings(offsets)).isEmpty();
        assertThat(rules.settings(schemas)).hasSize(1);
    }

    @Test
    void lookupCountDoesNotDependOnRuleCount() {
        int few = lookups(10);
        int many = lookups(100_000);
        assertThat(many).isEqualTo(few).isLessThan(6);
    }

    private static int lookups(int count) {
        PrefixRules rules = PrefixRules.NONE;
        for (int i = 0; i < count; i++) {
            rules = rule(rules, String.format(Locale.ROOT, "tenant-%07d.", i), Map.of("retention.ms", "1"));
        }
        int[] found = new int[1];
        int looks = rules.search("tenant-0000003.orders", rule -> found[0]++);
        assertThat(found[0]).isEqualTo(1);
        return looks;
    }

    @Test
    void configMergeMatchesMapMerge() {
        Random random = new Random(7);
        for (int round = 0; round < 1000; round++) {
            Map<String, String> over = some(random);
            Map<String, String> under = some(random);
            Map<String, String> expected = new TreeMap<>(under);
            expected.putAll(over);
            assertThat(Configs.of(over).over(Configs.of(under))).isEqualTo(Configs.of(expected));
        }
    }

    private static Map<String, String> some(Random random) {
        Map<String, String> some = new TreeMap<>();
        for (int i = random.nextInt(6); i > 0; i--) {
            some.put("key" + random.nextInt(8), Integer.toString(random.nextInt()));
        }
        return some;
    }
}
