package io.braid.broker.group.consumer;

import java.util.Arrays;

/** Assigns partitions to the least-loaded members first (water-filling). */
final class Level {

    private Level() {}

    /**
     * Distributes an amount as evenly as possible on top of existing loads.
     *
     * @param base the existing load of each member
     * @param amount the amount to distribute
     * @param current the current distribution; the remainder stays with its current owners where possible
     * @return the amount that each member receives
     */
    static int[] pour(int[] base, int amount, int[] current) {
        int n = base.length;
        int[] given = new int[n];
        if (amount == 0) {
            return given;
        }
        int[] sorted = base.clone();
        Arrays.sort(sorted);
        long below = 0;
        int wet = 0;
        // Filling the k lowest loads gives the level (amount + their sum) / k. Include the next load while the level
        // reaches it.
        while (wet < n && (wet == 0 || (amount + below) / wet >= sorted[wet])) {
            below += sorted[wet++];
        }
        int level = (int) ((amount + below) / wet);
        int odd = (int) ((amount + below) % wet);
        for (int i = 0; i < n; i++) {
            given[i] = Math.max(0, level - base[i]);
        }
        for (int i = 0; i < n && odd > 0; i++) {
            if (base[i] <= level && current[i] > given[i]) {
                given[i]++;
                odd--;
            }
        }
        for (int i = 0; i < n && odd > 0; i++) {
            if (base[i] + given[i] == level) {
                given[i]++;
                odd--;
            }
        }
        return given;
    }
}
