package io.braid.log.store;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Passes every call to another store through one method. */
public abstract class InterceptingStore implements ObjectStore {
    /** A call to the other store. */
    protected interface Request {
        /** Returns the number of object bytes that were transferred. */
        long send() throws StoreException;
    }

    private final ObjectStore delegate;

    protected InterceptingStore(ObjectStore delegate) {
        this.delegate = delegate;
    }

    /** Sends the request, or throws. */
    protected abstract void intercept(StoreOperation operation, Request request) throws StoreException;

    @Override
    public void put(String key, Content content) throws StoreException {
        intercept(StoreOperation.PUT, () -> {
            delegate.put(key, content);
            return content.size();
        });
    }

    @Override
    public void read(String key, long position, ByteBuffer target) throws StoreException {
        int length = target.remaining();
        intercept(StoreOperation.GET, () -> {
            delegate.read(key, position, target);
            return length;
        });
    }

    @Override
    public byte[] get(String key, int maxBytes) throws StoreException {
        AtomicReference<byte[]> result = new AtomicReference<>();
        intercept(StoreOperation.GET, () -> {
            result.set(delegate.get(key, maxBytes));
            return result.get().length;
        });
        return result.get();
    }

    @Override
    public void list(String prefix, Consumer<Listed> visitor) throws StoreException {
        intercept(StoreOperation.LIST, () -> {
            delegate.list(prefix, visitor);
            return 0;
        });
    }

    @Override
    public void delete(Collection<String> keys) throws StoreException {
        if (!keys.isEmpty()) {
            intercept(StoreOperation.DELETE, () -> {
                delegate.delete(keys);
                return 0;
            });
        }
    }

    @Override
    public void requireOwnership() throws StoreException {
        delegate.requireOwnership();
    }

    @Override
    public boolean allowsRefill() {
        return delegate.allowsRefill();
    }

    @Override
    public void close() {
        delegate.close();
    }

    @Override
    public String toString() {
        return delegate.toString();
    }
}
