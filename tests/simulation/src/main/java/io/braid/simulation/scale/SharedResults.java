package io.braid.simulation.scale;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Memoizes pure functions across machines. A thousand brokers that apply the same delta to the same version get equal
 * images, so one copy suffices. With sharing disabled, each machine computes its own result.
 *
 * @param <K> all inputs of the function
 */
final class SharedResults<K, V> {
    private final boolean sharing;
    private final Map<K, V> known = new HashMap<>();

    SharedResults(boolean sharing) {
        this.sharing = sharing;
    }

    V get(K key, Supplier<V> make) {
        return sharing ? known.computeIfAbsent(key, absent -> make.get()) : make.get();
    }
}
