package io.braid.controller.balance;

/** Keeps the candidate move with the highest positive score. Owned by one thread. */
final class Best {
    private double score;
    private Runnable move;

    /** Returns whether a score would win, so that the caller can skip expensive checks. */
    boolean isBeatenBy(double other) {
        return other > score;
    }

    void set(double newScore, Runnable newMove) {
        score = newScore;
        move = newMove;
    }

    /** Makes the move, and returns whether there was one. */
    boolean apply() {
        if (move != null) {
            move.run();
        }
        return move != null;
    }
}
