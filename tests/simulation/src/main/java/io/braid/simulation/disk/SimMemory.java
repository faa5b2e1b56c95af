package io.braid.simulation.disk;

import io.braid.log.disk.SharedMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The shared memory of one boot of a machine. Only one thread may run at a time. */
public final class SimMemory implements SharedMemory {
    private final Map<String, List<byte[]>> regions = new HashMap<>();

    @Override
    public Optional<ByteBuffer> read(String name) {
        return Optional.ofNullable(regions.get(name)).map(parts -> {
            ByteBuffer copy = ByteBuffer.allocate(
                    parts.stream().mapToInt(part -> part.length).sum());
            parts.forEach(copy::put);
            return copy.flip();
        });
    }

    @Override
    public ByteBuffer extend(String name, long size, int bytes) {
        byte[] part = new byte[bytes];
        regions.computeIfAbsent(name, created -> new ArrayList<>()).add(part);
        return ByteBuffer.wrap(part);
    }

    @Override
    public void delete(String name) {
        regions.remove(name);
    }
}
