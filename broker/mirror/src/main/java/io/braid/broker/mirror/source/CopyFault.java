package io.braid.broker.mirror.source;

import java.util.Locale;

/** The reason why a partition has stopped copying. Logs store the code, so codes never change. */
public enum CopyFault {
    NONE(0, ""),
    TRUNCATED(1, "the source truncated records that were already copied"),
    RECREATED(2, "the source topic was deleted and created again"),
    DELETED(3, "the source topic was deleted"),
    OVERTAKEN(4, "the source's retention deleted records before they were copied"),
    COMPACTED(
            5,
            "the copy lagged for longer than delete.retention.ms, so the source may have compacted away tombstones or"
                    + " transaction markers"),
    INVALID_BATCH(6, "the source has a batch that is corrupt or cannot be stored");

    private final byte code;
    private final String problem;

    CopyFault(int code, String problem) {
        this.code = (byte) code;
        this.problem = problem;
    }

    public byte code() {
        return code;
    }

    /** Returns the fault with this code. */
    public static CopyFault of(int code) {
        for (CopyFault fault : values()) {
            if (fault.code == code) {
                return fault;
            }
        }
        return INVALID_BATCH;
    }

    /** Returns the name in statuses and logs, such as {@code invalid_batch}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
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
