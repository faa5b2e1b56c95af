package io.braid.broker.archive.store;

import io.braid.broker.config.key.RemoteStorageKeys;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.function.ObjIntConsumer;
import java.util.zip.CRC32C;
import software.amazon.awssdk.http.ContentStreamProvider;

/** The body of a PUT, which is read once for its checksum and once for each attempt. Owned by the calling thread. */
final class S3Upload implements ContentStreamProvider, Closeable {
    private static final int CHUNK_BYTES = 128 << 10;

    private final ObjectStore.Content content;
    private InputStream current = InputStream.nullInputStream();

    S3Upload(ObjectStore.Content content) {
        this.content = content;
    }

    String md5() throws IOException {
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            scan((chunk, length) -> digest.update(chunk, 0, length));
            return Base64.getEncoder().encodeToString(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new StoreException(
                    StoreException.Kind.MISCONFIGURED,
                    "this JVM has no MD5; set " + RemoteStorageKeys.S3_CHECKSUM + "=crc32c",
                    e);
        }
    }

    String crc32c() throws IOException {
        CRC32C crc = new CRC32C();
        scan((chunk, length) -> crc.update(chunk, 0, length));
        byte[] value = new byte[Integer.BYTES];
        ByteBuffer.wrap(value).putInt((int) crc.getValue());
        return Base64.getEncoder().encodeToString(value);
    }

    private void scan(ObjIntConsumer<byte[]> checksum) throws IOException {
        long total = 0;
        try (InputStream in = content.open()) {
            byte[] chunk = new byte[CHUNK_BYTES];
            for (int length; (length = in.read(chunk)) >= 0; total += length) {
                checksum.accept(chunk, length);
            }
        }
        if (total != content.size()) {
            throw new IOException("the content has " + total + " bytes instead of " + content.size());
        }
    }

    @Override
    public InputStream newStream() {
        try {
            current.close();
            current = new BufferedInputStream(content.open(), CHUNK_BYTES); // The HTTP client reads small pieces.
            return current;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        current.close();
    }
}
