package io.braid.controller.balance;

/**
 * Averages a shard's load over many rounds while it is steady, and follows a large change immediately. Otherwise, noise
 * would keep carrying some broker of a large cluster across a threshold. Owned by one thread.
 */
final class SteadyRate {
    /** The relative change that restarts the average. */
    private static final double JUMP = 0.25;

    private static final int MAX_ROUNDS = 60;

    private double average;
    private int rounds;

    /** Adds the measurement of a round, and returns the new average. */
    double update(double rate) {
        rounds = Math.abs(rate - average) > JUMP * average ? 1 : Math.min(MAX_ROUNDS, rounds + 1);
        average += (rate - average) / rounds;
        return average;
    }
}
