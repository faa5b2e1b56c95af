package io.braid.broker.mirror.source;

import io.braid.protocol.memory.MemoryShare;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.memory.SimpleMemoryPool;

/**
 * The heap for the encoded responses of one admin client. A response above the limit closes its connection. While the
 * responses in progress add up to the limit, further ones wait, so they use less than twice the limit. Thread-safe.
 */
public final class AdminResponses extends SimpleMemoryPool {
    private final AtomicInteger rejectedBytes = new AtomicInteger();

    public AdminResponses(int limitBytes) {
        super(limitBytes, limitBytes, false, null);
    }

    public static AdminResponses ofHeap() {
        return new AdminResponses((int) Math.min(Integer.MAX_VALUE, MemoryShare.MIRROR_LISTINGS.bytes()));
    }

    @Override
    public ByteBuffer tryAllocate(int bytes) {
        if (bytes > size()) {
            rejectedBytes.set(bytes);
        }
        return super.tryAllocate(bytes);
    }

    /** Describes a response that was rejected since the last call. The client itself reports only a timeout. */
    public Optional<String> takeRejection() {
        int bytes = rejectedBytes.getAndSet(0);
        return bytes == 0
                ? Optional.empty()
                : Optional.of("a response of the source has " + bytes + " bytes, but the limit is " + size()
                        + "; raise BRAID_HEAP, or let the link's user describe fewer topics and groups");
    }
}
