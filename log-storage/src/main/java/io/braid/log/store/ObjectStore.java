package io.braid.log.store;

import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.util.Collection;
import java.util.function.Consumer;

/**
 * A flat namespace of objects under one URL. Keys are relative to that URL and use {@code /} as a separator. No
 * operation is conditional, and one that fails may still take effect, even later. Thread-safe; every call blocks for a
 * bounded time.
 */
public interface ObjectStore extends Closeable {
    /** An object in a listing, with the store's time of its creation. */
    record Listed(String key, long size, long modifiedMs) {}

    /** The bytes of an object, which a store may read several times. */
    interface Content {
        long size();

        InputStream open() throws IOException;

        /** Like {@link #open}, for a store that reads into native buffers. */
        default ReadableByteChannel channel() throws IOException {
            return Channels.newChannel(open());
        }

        static Content of(byte[] bytes) {
            return new Content() {
                @Override
                public long size() {
                    return bytes.length;
                }

                @Override
                public InputStream open() {
                    return new ByteArrayInputStream(bytes);
                }
            };
        }
    }

    /** Creates or replaces an object atomically and durably, with one request. */
    void put(String key, Content content) throws StoreException;

    /** Fills the remaining space of {@code target} from a position. An object that ends earlier is damaged. */
    void read(String key, long position, ByteBuffer target) throws StoreException;

    /** Returns an entire object. One that is larger than {@code maxBytes} is damaged. */
    byte[] get(String key, int maxBytes) throws StoreException;

    /** Visits the objects whose keys start with a prefix, in any order. */
    void list(String prefix, Consumer<Listed> visitor) throws StoreException;

    /** Deletes any number of objects, and ignores those that do not exist. */
    void delete(Collection<String> keys) throws StoreException;

    /** Throws if another copy of the cluster uses this store. A broker's store checks this before each change. */
    default void requireOwnership() throws StoreException {}

    /** Returns whether this is known to be the store of all brokers, so that an absent archive is lost rather than elsewhere. */
    default boolean allowsRefill() {
        return false;
    }

    @Override
    default void close() {}
}
