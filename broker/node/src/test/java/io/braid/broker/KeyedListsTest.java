package io.braid.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Executable;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashMultiCollection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The node's replacement for the keyed lists of kafka-clients. */
class KeyedListsTest {
    @ParameterizedTest
    @ValueSource(
            classes = {
                ImplicitLinkedHashCollection.class,
                ImplicitLinkedHashCollection.Element.class,
                ImplicitLinkedHashMultiCollection.class
            })
    void replacementHasEveryPublicMethodOfKafkasClass(Class<?> replacement) throws Exception {
        URL kafka = Uuid.class.getProtectionDomain().getCodeSource().getLocation();
        try (var original = new URLClassLoader(new URL[] {kafka}, null)) {
            assertThat(replacement.getProtectionDomain().getCodeSource().getLocation())
                    .isNotEqualTo(kafka);
            assertThat(signatures(replacement)).containsAll(signatures(original.loadClass(replacement.getName())));
        }
    }

    private static List<String> signatures(Class<?> type) {
        return Stream.concat(
                        Stream.of(type.getMethods()).map(method -> method.getReturnType() + " " + signature(method)),
                        Stream.of(type.getConstructors()).map(KeyedListsTest::signature))
                .toList();
    }

    private static String signature(Executable method) {
        return method.getName() + List.of(method.getParameterTypes());
    }

    @Test
    void behavesLikeAListWithCollidingAndDuplicateKeys() {
        Random random = new Random(1);
        var topics = new CreatableTopicCollection();
        List<CreatableTopic> model = new ArrayList<>();
        for (int step = 0; step < 3_000; step++) {
            String name = Integer.toBinaryString(64 + random.nextInt(64))
                    .replace("0", "Aa")
                    .replace("1", "BB");
            List<CreatableTopic> named =
                    model.stream().filter(topic -> topic.name().equals(name)).toList();
            CreatableTopic first = named.isEmpty() ? null : named.get(0);
            assertThat(topics.find(name)).isSameAs(first);
            assertThat(topics.findAll(name)).isEqualTo(named);

            CreatableTopic fresh = new CreatableTopic().setName(name).setNumPartitions(step);
            switch (random.nextInt(8)) {
                case 0 -> assertThat(topics.remove(fresh)).isEqualTo(model.remove(first));
                case 1 -> assertThat(topics.removeIf(named::contains)).isEqualTo(model.removeAll(named));
                case 2 -> assertThat(topics.removeAll(named)).isEqualTo(model.removeAll(named));
                case 3 -> {
                    topics.sort(Comparator.comparing(CreatableTopic::name));
                    model.sort(Comparator.comparing(CreatableTopic::name));
                }
                default -> assertThat(topics.add(fresh)).isEqualTo(model.add(fresh));
            }
            assertThat(topics.valuesList()).isEqualTo(model);
        }
        assertThat(topics.duplicate()).isEqualTo(topics).hasSameHashCodeAs(topics);
    }

    @Test
    void elementBelongsToOneCollectionAtATime() {
        var first = new CreatableTopicCollection();
        var second = new CreatableTopicCollection();
        CreatableTopic topic = new CreatableTopic();
        first.add(topic);

        assertThat(second.add(topic)).isFalse();
        assertThat(first.remove(topic)).isTrue();
        assertThat(second.add(topic)).isTrue();
    }
}
