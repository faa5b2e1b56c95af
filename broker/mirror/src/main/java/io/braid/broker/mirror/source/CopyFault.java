package io.braid.broker.mirror.source;

import io.braid.image.link.TopicMirror;
import java.util.Arrays;
import java.util.Optional;

/** The reason why a partition has stopped copying. Logs store the code and the metadata the label, so neither changes. */
public enum CopyFault {
    NONE(0, "", ""),
    TRUNCATED(1, "source_truncated", "the source has truncated or replaced records that were already copied"),
    RECREATED(2, TopicMirror.Fault.SOURCE_RECREATED, "the source topic was deleted and created again"),
    DELETED(3, TopicMirror.Fault.SOURCE_DELETED, "the source topic was deleted"),
    OVERTAKEN(4, "source_expired", "the source's retention deleted records before they were copied"),
    COMPACTED(
            5,
            "source_compacted",
            "the copy lagged for longer than delete.retention.ms, and the source has compacted records that were not"
                    + " copied, so tombstones or transaction markers may be missing"),
    INVALID_BATCH(6, "invalid_batch", "the source has a batch that is corrupt or too large to store"),
    MARKER_MISSING(7, "marker_missing", "the source has compacted away the marker of a copied transaction"),
    ABORTED(8, "aborted_here", "a forced promotion has aborted copied transactions");

    private final byte code;
    private final String label;
    private final String problem;

    CopyFault(int code, String label, String problem) {
        this.code = (byte) code;
        this.label = label;
        this.problem = problem;
    }

    public byte code() {
        return code;
    }

    /** Returns the fault with this code. */
    public static CopyFault of(int code) {
        return Arrays.stream(values())
                .filter(fault -> fault.code == code)
                .findFirst()
                .orElse(INVALID_BATCH);
    }

    /** Returns the fault that a reason in the metadata names. */
    public static Optional<CopyFault> ofLabel(String label) {
        return Arrays.stream(values())
                .filter(fault -> fault.label.equals(label))
                .findFirst();
    }

    /** Returns the name in the metadata, statuses and logs, such as {@code source_truncated}. */
    public String label() {
        return label;
    }

    public String problem() {
        return problem;
    }

    /** Returns the problem and its fix. */
    public String message() {
        return switch (this) {
            case NONE -> "";
            case DELETED -> problem + "; delete the topic here, or promote it with --force to keep it";
            default -> problem + "; delete the topic here to copy it again, or promote it with --force";
        };
    }
}
