package io.braid.broker.group.consumer;

import java.util.Arrays;

/** Assigns partitions to the least-loaded members first (water-filling). */
final class WaterFilling {

    private WaterFilling() {}

    /**
     * Distributes an amount as evenly as possible on top of existing loads.
     *
     * @param base the existing load of each member
     * @param amount the amount to distribute
     * @param current the current distribution; the remainder stays with its current owners where possible
     * @return the amount that each member receives
     */
    static int[] distribute(int[] base, int amount, int[] current) {
        int n = base.length;
        int[] given = new int[n];
        if (amount == 0) {
            return given;
        }
        int[] sorted = base.clone();
        Arrays.sort(sorted);
        long below = 0;
        int filled = 0;
        // Filling the k lowest loads gives the level (amount + their sum) / k. Include the next load while the level
        // reaches it.
        while (filled < n && (filled == 0 || (amount + below) / filled >= sorted[filled])) {
            below += sorted[filled++];
        }
        int level = (int) ((amount + below) / filled);
        int remainder = (int) ((amount + below) % filled);
        for (int i = 0; i < n; i++) {
            given[i] = Math.max(0, level - base[i]);
        }
        for (int i = 0; i < n && remainder > 0; i++) {
            if (base[i] <= level && current[i] > given[i]) {
                given[i]++;
                remainder--;
            }
        }
        for (int i = 0; i < n && remainder > 0; i++) {
            if (base[i] + given[i] == level) {
                given[i]++;
                remainder--;
            }
        }
        return given;
    }
}
