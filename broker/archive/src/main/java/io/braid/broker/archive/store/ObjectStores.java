package io.braid.broker.archive.store;

import io.braid.broker.config.RemoteStorageSettings;
import io.braid.broker.config.value.StoreUrl;
import io.braid.log.store.DirectoryStore;
import io.braid.log.store.InterceptingStore;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.log.store.StoreOperation;
import java.util.stream.Stream;

/** Opens object stores. Opening does no I/O, so the first request reports a store that is missing or unreachable. */
public final class ObjectStores {
    private ObjectStores() {}

    /** Opens the store of {@code remote.storage.url}, which must be set. */
    public static ObjectStore open(RemoteStorageSettings settings) {
        return open(settings, settings.url().orElseThrow());
    }

    /** Opens another URL with the same endpoint, credentials and timeout. */
    public static ObjectStore open(RemoteStorageSettings settings, StoreUrl url) {
        ObjectStore store = url instanceof StoreUrl.Bucket bucket
                ? openS3(settings, bucket)
                : new DirectoryStore(((StoreUrl.Directory) url).path());
        return settings.requestDelayMs() == 0 ? store : delayed(store, settings.requestDelayMs());
    }

    private static ObjectStore openS3(RemoteStorageSettings settings, StoreUrl.Bucket bucket) {
        if (Stream.of("services/s3/S3Client", "http/apache5/Apache5HttpClient")
                .anyMatch(
                        name -> ObjectStores.class.getResource("/software/amazon/awssdk/" + name + ".class") == null)) {
            throw new IllegalArgumentException(
                    bucket + " requires the AWS SDK, which an embedded node does not include; use a file: URL, or add"
                            + " software.amazon.awssdk:s3 and apache5-client to the node's class path");
        }
        return new S3Store(bucket, settings.s3(), settings.requestTimeoutMs(), System.getenv());
    }

    private static ObjectStore delayed(ObjectStore store, int delayMs) {
        return new InterceptingStore(store) {
            @Override
            protected void intercept(StoreOperation operation, Request request) throws StoreException {
                try {
                    Thread.sleep(delayMs);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
                request.send();
            }
        };
    }
}
