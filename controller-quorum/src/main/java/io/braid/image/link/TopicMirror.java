package io.braid.image.link;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * The origin and state of a topic that a link created. It is part of the topic's shape, so topics share it.
 *
 * @param link the name of the link, for messages
 * @param idMask the XOR of the topic's id and its id at the source, or zero if the source has no topic ids
 * @param faults the stopped partitions, sorted by partition
 */
public record TopicMirror(Uuid linkId, String link, MirrorState state, Uuid idMask, List<Fault> faults) {
    /** The tiering settings, which each cluster chooses for itself. */
    public static final Set<String> TIERING_KEYS =
            Set.of("remote.storage.enable", "local.retention.ms", "local.retention.bytes");

    private static final Comparator<Fault> BY_PARTITION = Comparator.comparingInt(Fault::partition);

    public TopicMirror {
        Objects.requireNonNull(linkId);
        Objects.requireNonNull(link);
        Objects.requireNonNull(state);
        Objects.requireNonNull(idMask);
        faults = faults.isEmpty()
                ? List.of()
                : faults.stream().sorted(BY_PARTITION).toList();
    }

    /**
     * The reason why the link no longer copies a partition.
     *
     * @param partition the partition, or {@link #ALL_PARTITIONS}
     * @param reason a short constant, such as {@code source_truncated}; details would keep topics from sharing a shape
     */
    public record Fault(int partition, String reason) {
        public static final int ALL_PARTITIONS = -1;
        public static final String SOURCE_DELETED = "source_deleted";
        public static final String SOURCE_RECREATED = "source_recreated";

        public Fault {
            Objects.requireNonNull(reason);
        }
    }

    /** Returns the reason why a partition or its entire topic is stopped. */
    public Optional<String> fault(int partition) {
        if (faults.isEmpty()) {
            return Optional.empty();
        }
        int at = Collections.binarySearch(faults, new Fault(partition, ""), BY_PARTITION);
        return at >= 0 || faults.get(0).partition() == Fault.ALL_PARTITIONS
                ? Optional.of(faults.get(Math.max(at, 0)).reason())
                : Optional.empty();
    }

    /** Returns whether the entire copy has stopped because its source topic was deleted or replaced. */
    public boolean isOrphaned() {
        return fault(Fault.ALL_PARTITIONS)
                .filter(reason -> reason.equals(Fault.SOURCE_DELETED) || reason.equals(Fault.SOURCE_RECREATED))
                .isPresent();
    }

    /** Converts the topic's id at the source to its local id, or the reverse. */
    public Uuid translate(Uuid id) {
        return new Uuid(
                id.getMostSignificantBits() ^ idMask.getMostSignificantBits(),
                id.getLeastSignificantBits() ^ idMask.getLeastSignificantBits());
    }

    /** Changes the state. A promoted topic has no faults. */
    public TopicMirror withState(MirrorState now) {
        return new TopicMirror(linkId, link, now, idMask, now == MirrorState.PROMOTED ? List.of() : faults);
    }

    public TopicMirror withFaults(List<Fault> now) {
        return new TopicMirror(linkId, link, state, idMask, now);
    }

    /** Omits the identity hash of the enum, which differs between processes. */
    @Override
    @SuppressWarnings("EnumOrdinal")
    public int hashCode() {
        return Objects.hash(linkId, state.ordinal(), idMask, faults);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TopicMirror that
                && state == that.state
                && linkId.equals(that.linkId)
                && link.equals(that.link)
                && idMask.equals(that.idMask)
                && faults.equals(that.faults);
    }

    /** Returns the error message for a client that tries to change the topic. */
    public String readOnlyMessage(String topic) {
        return "the topic " + topic + " is a read-only copy that the mirror link " + link
                + " maintains; to make it writable, run braid mirror promote " + link + " --topic " + topic;
    }
}
