package io.braid.broker.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.config.key.MqttKeys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares filters, the trie and the routes with a model, over all short filters and names. */
class TopicFilterTest {
    private static final List<String> NAMES = joined(List.of("a", "b", "c", "", "$s"), 4).stream()
            .filter(TopicFilter::isName)
            .toList();

    private static final List<TopicFilter> FILTERS = joined(List.of("a", "b", "", "$s", "+", "#"), 3).stream()
            .filter(text -> !text.isEmpty() && !text.contains("#/"))
            .map(TopicFilter::new)
            .toList();

    private static final Map<TopicFilter, Set<String>> MATCHED = FILTERS.stream()
            .collect(Collectors.toMap(
                    filter -> filter,
                    filter -> NAMES.stream()
                            .filter(name -> modelMatches(filter.text(), name))
                            .collect(Collectors.toSet())));

    private static List<String> joined(List<String> levels, int depth) {
        List<String> all = new ArrayList<>(levels);
        if (depth > 1) {
            joined(levels, depth - 1).forEach(rest -> levels.forEach(first -> all.add(first + "/" + rest)));
        }
        return all;
    }

    private static boolean modelMatches(String filter, String name) {
        String regex = filter.replace("$", "\\$")
                .replace("+", "[^/]*")
                .replace("/#", "(/.*)?")
                .replace("#", ".*");
        return name.matches(regex) && !(name.startsWith("$") && !filter.startsWith("$"));
    }

    @ParameterizedTest
    @CsvSource({
        "a/#, a, true",
        "a/+, a, false",
        "a/+, a/, true",
        "+/+, /a, true",
        "+, /a, false",
        "'#', $s/a, false",
        "a/#, ab, false"
    })
    void wildcardsFollowTheSpecification(String filter, String name, boolean matches) {
        assertThat(new TopicFilter(filter).matches(name)).isEqualTo(matches);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a#", "a/#/b", "#/", "a+", "+a/b", "##"})
    void misplacedWildcardsAreRejected(String text) {
        assertThatThrownBy(() -> new TopicFilter(text))
                .isInstanceOf(Rejection.class)
                .hasMessageContaining("'" + text + "'");
    }

    @Test
    void aFilterMatchesLikeTheModelAndOnlyWithinItsPrefixOrExactName() {
        for (TopicFilter filter : FILTERS) {
            assertThat(NAMES.stream().filter(filter::matches).collect(Collectors.toSet()))
                    .as(filter.text())
                    .isEqualTo(MATCHED.get(filter));
            assertThat(MATCHED.get(filter))
                    .allMatch(name -> filter.exactName().equals(Optional.of(name))
                            != filter.prefix().filter(name::startsWith).isPresent());
        }
    }

    @Test
    void coveringNeverAdmitsAForeignNameAndOverlapMissesNone() {
        for (TopicFilter one : FILTERS) {
            assertThat(one.covers(one)).isTrue();
            for (TopicFilter other : FILTERS) {
                boolean sound = (!one.covers(other) || MATCHED.get(one).containsAll(MATCHED.get(other)))
                        && (one.overlaps(other) || Collections.disjoint(MATCHED.get(other), MATCHED.get(one)));
                assertThat(sound).as("%s and %s", one, other).isTrue();
            }
        }
    }

    @Test
    void theTrieFindsEachMatchingFilterOnceAndForgetsRemovedOnes() {
        List<TopicFilter> present = new ArrayList<>(FILTERS);
        Collections.shuffle(present, new Random(1));
        FilterTrie<TopicFilter> trie = new FilterTrie<>();
        present.forEach(filter -> trie.add(filter, filter));
        while (!present.isEmpty()) {
            for (String name : NAMES) {
                List<TopicFilter> found = new ArrayList<>();
                trie.match(name, found);
                assertThat(found)
                        .containsExactlyInAnyOrderElementsOf(present.stream()
                                .filter(filter -> MATCHED.get(filter).contains(name))
                                .toList());
            }
            List<TopicFilter> half = present.subList(present.size() / 2, present.size());
            half.forEach(filter -> trie.remove(filter, filter));
            half.clear();
        }
        assertThat(trie.isEmpty()).isTrue();
    }

    @Test
    void aSubscriptionReadsTheTopicOfEachOfItsNames() {
        NameRoutes routes = NameRoutes.of(
                List.of(
                        new MqttKeys.Route("a/+/b", "first"),
                        new MqttKeys.Route("a/#", "second"),
                        new MqttKeys.Route("b", "")),
                "rest");

        for (TopicFilter filter : FILTERS) {
            assertThat(routes.within(filter).topics())
                    .containsAll(MATCHED.get(filter).stream()
                            .map(routes::topicOf)
                            .filter(topic -> !topic.isEmpty())
                            .distinct()
                            .toList());
        }
        assertThat(routes.within(new TopicFilter("a/#")).topics()).containsExactly("first", "second");
        assertThat(routes.within(new TopicFilter("a/a/b")).topics()).containsExactly("first");
        assertThat(routes.within(new TopicFilter("b")).topics()).isEmpty();
    }
}
