package io.braid.broker.gateway;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;

/**
 * The way in which a message stores its items.
 *
 * @param read lists the items of a message
 * @param write adds items to a message that has none
 */
record ItemLayout<M, T>(Function<M, List<RoutedItem<T>>> read, BiConsumer<M, List<RoutedItem<T>>> write) {
    /** Describes a flat list of groups or transactional ids. */
    static <M, T> ItemLayout<M, T> flat(Function<M, Collection<T>> items, Function<T, String> name) {
        return new ItemLayout<>(
                message -> items.apply(message).stream()
                        .map(item -> RoutedItem.of(name.apply(item), item))
                        .toList(),
                (message, rows) -> rows.forEach(row -> items.apply(message).add(row.data())));
    }

    /** Describes a list of topics that each have a list of partitions. */
    static <M, G, T> ItemLayout<M, T> byTopic(
            Function<M, Collection<G>> topics,
            Function<G, String> name,
            Function<String, G> newTopic,
            Function<G, Collection<T>> partitions,
            ToIntFunction<T> index) {
        return byTopic(topics, name, topic -> Uuid.ZERO_UUID, key -> newTopic.apply(key.name()), partitions, index);
    }

    /** Like the other method, for topics that have a name or an id. */
    static <M, G, T> ItemLayout<M, T> byTopic(
            Function<M, Collection<G>> topics,
            Function<G, String> name,
            Function<G, Uuid> id,
            Function<RoutedItem.Key, G> newTopic,
            Function<G, Collection<T>> partitions,
            ToIntFunction<T> index) {
        return new ItemLayout<>(
                message -> {
                    List<RoutedItem<T>> rows =
                            new ArrayList<>(topics.apply(message).size());
                    for (G topic : topics.apply(message)) {
                        for (T partition : partitions.apply(topic)) {
                            rows.add(new RoutedItem<>(
                                    name.apply(topic), id.apply(topic), index.applyAsInt(partition), partition));
                        }
                    }
                    return rows;
                },
                (message, rows) -> {
                    Map<RoutedItem.Key, G> found = new LinkedHashMap<>();
                    for (RoutedItem<T> row : rows) {
                        G topic = found.computeIfAbsent(new RoutedItem.Key(row.name(), row.topicId(), 0), newTopic);
                        partitions.apply(topic).add(row.data());
                    }
                    topics.apply(message).addAll(found.values());
                });
    }

    /** Copies each item that is read, because an element of Kafka's keyed collections can belong to only one of them. */
    ItemLayout<M, T> copying(UnaryOperator<T> copy) {
        return new ItemLayout<>(
                message -> read.apply(message).stream()
                        .map(row -> row.with(copy.apply(row.data())))
                        .toList(),
                write);
    }

    M fill(M empty, List<RoutedItem<T>> rows) {
        write.accept(empty, rows);
        return empty;
    }
}
