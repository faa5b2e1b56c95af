package io.braid.image;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * A registered broker.
 *
 * @param epoch the broker epoch: the Raft index of its registration, which increases with every incarnation
 * @param incarnation identifies one run of the process
 * @param bootId the id of its log witnesses, or empty. If this id and the directories are unchanged, the next
 *     incarnation detects every lost entry
 * @param directoryIds the ids of its log directories
 * @param features the feature levels that it supports
 * @param fenced a fenced broker leads no shard, and stays in an ISR only as the last member
 * @param cordoned a cordoned broker keeps its replicas but gets no new ones, and is elected only if no other broker
 *     can be
 * @param demoted whether this incarnation has a slow disk, so that it leads and stays in an ISR only where it is needed
 */
public record BrokerImage(
        int id,
        long epoch,
        Uuid incarnation,
        String bootId,
        List<Uuid> directoryIds,
        List<Endpoint> endpoints,
        Optional<String> rack,
        List<FeatureRange> features,
        boolean fenced,
        boolean cordoned,
        boolean demoted) {
    public BrokerImage {
        Objects.requireNonNull(incarnation);
        Objects.requireNonNull(bootId);
        Objects.requireNonNull(rack);
        directoryIds = List.copyOf(directoryIds);
        endpoints = List.copyOf(endpoints);
        features = List.copyOf(features);
    }

    /** Creates a broker that is neither cordoned nor demoted. */
    public BrokerImage(
            int id,
            long epoch,
            Uuid incarnation,
            String bootId,
            List<Uuid> directoryIds,
            List<Endpoint> endpoints,
            Optional<String> rack,
            List<FeatureRange> features,
            boolean fenced) {
        this(id, epoch, incarnation, bootId, directoryIds, endpoints, rack, features, fenced, false, false);
    }

    /** Returns whether the broker may receive replicas, that is, it is neither fenced nor cordoned. */
    public boolean acceptsReplicas() {
        return !fenced && !cordoned;
    }

    /** Returns the advertised address of one of the broker's listeners. */
    public Optional<Endpoint> endpoint(String listener) {
        return endpoints.stream().filter(e -> e.listener().equals(listener)).findFirst();
    }

    BrokerImage withFenced(boolean now) {
        return new BrokerImage(
                id, epoch, incarnation, bootId, directoryIds, endpoints, rack, features, now, cordoned, demoted);
    }

    BrokerImage withCordoned(boolean now) {
        return new BrokerImage(
                id, epoch, incarnation, bootId, directoryIds, endpoints, rack, features, fenced, now, demoted);
    }

    BrokerImage withDemoted(boolean now) {
        return new BrokerImage(
                id, epoch, incarnation, bootId, directoryIds, endpoints, rack, features, fenced, cordoned, now);
    }
}
