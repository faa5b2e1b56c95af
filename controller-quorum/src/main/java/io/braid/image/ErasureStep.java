package io.braid.image;

/**
 * One line of a receipt.
 *
 * @param endedMs when the location was found clean or abandoned, or -1
 * @param obstacle the reason why the location may still have records, or "" if it has none
 */
public record ErasureStep(String location, long endedMs, String obstacle) {
    private static final int MAX_OBSTACLE_CHARS = 300;

    /** Interns the strings, which thousands of receipts repeat. */
    public ErasureStep {
        location = location.intern();
        obstacle = obstacle.substring(0, Math.min(obstacle.length(), MAX_OBSTACLE_CHARS))
                .intern();
    }

    public static ErasureStep complete(String location, long timeMs) {
        return new ErasureStep(location, timeMs, "");
    }

    public static ErasureStep pending(String location, String obstacle) {
        return new ErasureStep(location, -1, obstacle);
    }

    public boolean isPending() {
        return endedMs < 0;
    }

    /** Returns whether the erasure has stopped waiting for a location that may still have records. */
    public boolean isAbandoned() {
        return !isPending() && !obstacle.isEmpty();
    }
}
