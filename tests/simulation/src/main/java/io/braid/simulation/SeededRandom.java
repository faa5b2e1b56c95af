package io.braid.simulation;

import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** The seeded source of all randomness in a run. */
public final class SeededRandom implements RandomGenerator {
    private final SplittableRandom random;

    public SeededRandom(long seed) {
        this(new SplittableRandom(seed));
    }

    private SeededRandom(SplittableRandom random) {
        this.random = random;
    }

    /** Returns an independent source, so that one component's draws do not affect another's. */
    public SeededRandom split() {
        return new SeededRandom(random.split());
    }

    /** Returns a value from 0 (inclusive) to {@code bound} (exclusive). */
    public int below(int bound) {
        return random.nextInt(bound);
    }

    /** Returns a value from {@code from} to {@code to}, both inclusive. */
    public long between(long from, long to) {
        return from >= to ? from : random.nextLong(from, to + 1);
    }

    public boolean percent(int percent) {
        return percent > 0 && random.nextInt(100) < percent;
    }

    /** Returns true with probability {@code 1/n}. */
    public boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    public <T> T pick(List<T> of) {
        return of.get(random.nextInt(of.size()));
    }

    @Override
    public long nextLong() {
        return random.nextLong();
    }
}
