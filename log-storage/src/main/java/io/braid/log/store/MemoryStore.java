package io.braid.log.store;

import io.braid.log.store.StoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** A store on the heap with injectable faults, for tests and simulations. It lists keys in order and survives closing. */
public final class MemoryStore implements ObjectStore {
    /** The outcome of a request. */
    public enum Fault {
        NONE,
        /** The request fails without effect. */
        DOWN,
        /** The request fails as with wrong credentials. */
        DENIED,
        /** The request waits until other faults are injected. */
        BLOCKED,
        /** The request takes effect and then fails. */
        LOST_RESPONSE,
        /** The request fails, and takes effect in {@link MemoryStore#applyLateRequests}. */
        LATE,
        /** A read succeeds with one byte flipped. The object stays intact. */
        FLIPPED
    }

    /** Chooses the outcome of each request. It is called once for each key of a deletion. */
    public interface Faults {
        Fault of(StoreOperation operation, String key);
    }

    private record Stored(ByteBuffer bytes, long modifiedMs) {}

    private final LongSupplier clockMs;
    private final NavigableMap<String, Stored> objects = new ConcurrentSkipListMap<>();
    private final List<Runnable> late = new ArrayList<>();
    private Faults faults = (operation, key) -> Fault.NONE;
    private int blocked;

    public MemoryStore() {
        this(System::currentTimeMillis);
    }

    public MemoryStore(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    /** Applies a fault to all requests, including the blocked ones. */
    public void inject(Fault fault) {
        inject((operation, key) -> fault);
    }

    public synchronized void inject(Faults faults) {
        this.faults = faults;
        notifyAll();
    }

    public synchronized int blockedRequests() {
        return blocked;
    }

    public synchronized void applyLateRequests() {
        late.forEach(Runnable::run);
        late.clear();
    }

    /** Returns all keys in order, regardless of faults. */
    public List<String> keys() {
        return List.copyOf(objects.keySet());
    }

    /** Flips one byte of a stored object. A second call repairs it. */
    public void flip(String key, int position) {
        flip(objects.get(key).bytes(), position);
    }

    private static void flip(ByteBuffer bytes, int position) {
        bytes.put(position, (byte) ~bytes.get(position));
    }

    @Override
    public void put(String key, Content content) throws StoreException {
        ObjectKeys.check(key);
        ByteBuffer bytes;
        try (InputStream in = content.open()) {
            bytes = ByteBuffer.wrap(in.readAllBytes());
            if (bytes.capacity() != content.size()) {
                throw new IOException("the content has " + bytes.capacity() + " bytes instead of " + content.size());
            }
        } catch (IOException e) {
            throw new StoreException(Kind.UNAVAILABLE, "cannot write " + key + ": " + e, e);
        }
        request(StoreOperation.PUT, key, () -> objects.put(key, new Stored(bytes, clockMs.getAsLong())));
    }

    @Override
    public void read(String key, long position, ByteBuffer target) throws StoreException {
        Fault fault = request(StoreOperation.GET, ObjectKeys.check(key), () -> {});
        ByteBuffer bytes = find(key);
        if (position + target.remaining() > bytes.capacity()) {
            throw StoreException.tooShort(key, position + target.remaining());
        }
        copy(bytes.slice((int) position, target.remaining()), target, fault);
    }

    @Override
    public byte[] get(String key, int maxBytes) throws StoreException {
        Fault fault = request(StoreOperation.GET, ObjectKeys.check(key), () -> {});
        ByteBuffer bytes = find(key);
        if (bytes.capacity() > maxBytes) {
            throw StoreException.tooLarge(key, maxBytes);
        }
        byte[] result = new byte[bytes.capacity()];
        copy(bytes.slice(), ByteBuffer.wrap(result), fault);
        return result;
    }

    private static void copy(ByteBuffer source, ByteBuffer target, Fault fault) {
        int middle = target.position() + source.capacity() / 2;
        target.put(source);
        if (fault == Fault.FLIPPED && source.capacity() > 0) {
            flip(target, middle);
        }
    }

    private ByteBuffer find(String key) throws StoreException {
        Stored object = objects.get(key);
        if (object == null) {
            throw StoreException.missing(key, this);
        }
        return object.bytes();
    }

    @Override
    public void list(String prefix, Consumer<Listed> visitor) throws StoreException {
        request(StoreOperation.LIST, ObjectKeys.checkPrefix(prefix), () -> {});
        objects.subMap(prefix, prefix + Character.MAX_VALUE)
                .forEach((key, object) ->
                        visitor.accept(new Listed(key, object.bytes().capacity(), object.modifiedMs())));
    }

    @Override
    public void delete(Collection<String> keys) throws StoreException {
        for (String key : keys) {
            request(StoreOperation.DELETE, ObjectKeys.check(key), () -> objects.remove(key));
        }
    }

    private synchronized Fault request(StoreOperation operation, String key, Runnable effect) throws StoreException {
        Fault fault;
        while ((fault = faults.of(operation, key)) == Fault.BLOCKED) {
            blocked++;
            try {
                wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StoreException(Kind.UNAVAILABLE, operation + " " + key + " was interrupted", e);
            } finally {
                blocked--;
            }
        }
        boolean succeeds = fault == Fault.NONE || fault == Fault.FLIPPED;
        if (succeeds || fault == Fault.LOST_RESPONSE) {
            effect.run();
        } else if (fault == Fault.LATE) {
            late.add(effect);
        }
        if (succeeds) {
            return fault;
        }
        throw new StoreException(
                fault == Fault.DENIED ? Kind.MISCONFIGURED : Kind.UNAVAILABLE,
                operation + " " + key + " failed with the injected fault " + fault);
    }

    @Override
    public String toString() {
        return "memory";
    }
}
