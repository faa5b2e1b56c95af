package io.braid.simulation.cluster;

import io.braid.simulation.SeededRandom;

/**
 * A fault or an operator's change. Each runs on its own thread, and must not rely on other actions, because the search
 * for a shortest reproduction omits them.
 *
 * @param weight the relative frequency; 10 is typical
 */
public record Action(String name, int weight, Body body) {
    /** Takes all its choices from {@code random}. */
    @FunctionalInterface
    public interface Body {
        void run(SeededRandom random) throws Exception;
    }
}
