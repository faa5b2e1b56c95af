package io.braid.broker.archive.fence;

import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The {@linkplain DiskIdentity disks} of a cluster's brokers, as one broker finds them in the metadata. They distinguish a
 * restart from a copy of the stopped cluster, which the claims cannot. Pure.
 *
 * <p>A broker is <em>known</em> if it still has one of its recorded disks. Any other broker announces its disks, and a running
 * known broker records them. One broker at a time can therefore be replaced or moved, but a copy has no known broker.
 *
 * @param own the identities of this broker's disks
 */
record KnownDisks(ClaimHistory history, int broker, Set<String> own) {
    private static final String RESOURCE = "disks";
    private static final String ANNOUNCED = "new-";

    boolean isKnown() {
        return !Collections.disjoint(
                own, List.of(recorded().getOrDefault(key(), "").split(",", -1)));
    }

    /** Returns whether this broker may record its own disks: in a new cluster, or after a sole broker's replacement. */
    private boolean isFirst() {
        String before = recorded().getOrDefault(key(), "");
        return recorded().keySet().stream()
                        .filter(key -> !key.equals(key()) && !key.startsWith(ANNOUNCED))
                        .allMatch(other -> before.isEmpty() && history.isNew(Integer.parseInt(other)))
                && own.stream().map(DiskIdentity::directoryIdOf).noneMatch(before::contains);
    }

    /** Returns the change that this broker owes to the metadata, if any. */
    Optional<Command> update() {
        if (isFirst() || isKnown()) {
            boolean current = text().equals(recorded().get(key()))
                    && recorded().keySet().stream().noneMatch(key -> key.startsWith(ANNOUNCED));
            return current ? Optional.empty() : Optional.of(recordAll());
        }
        return text().equals(recorded().get(ANNOUNCED + key()))
                ? Optional.empty()
                : Optional.of(history.change(RESOURCE, List.of(ConfigChange.Operation.set(ANNOUNCED + key(), text()))));
    }

    /** Returns the command that records this broker's disks, and those that the other brokers have announced. */
    Command recordAll() {
        Map<String, String> disks = new TreeMap<>();
        List<ConfigChange.Operation> operations = new ArrayList<>();
        new TreeMap<>(recorded()).forEach((key, value) -> {
            if (key.startsWith(ANNOUNCED)) {
                disks.put(key.substring(ANNOUNCED.length()), value);
                operations.add(ConfigChange.Operation.delete(key));
            }
        });
        disks.put(key(), text());
        disks.forEach((key, value) -> operations.add(ConfigChange.Operation.set(key, value)));
        return history.change(RESOURCE, operations);
    }

    private Map<String, String> recorded() {
        return history.config(RESOURCE);
    }

    private String key() {
        return String.valueOf(broker);
    }

    private String text() {
        return String.join(",", new TreeSet<>(own));
    }
}
