package io.braid.broker.config;

import io.braid.broker.config.key.RemoteStorageKeys;
import io.braid.broker.config.key.RewriteKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.config.value.StoreUrl;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The values of the {@link RemoteStorageKeys} that a node reads at startup. Immutable.
 *
 * @param url the object store, or empty if the node has none
 * @param compress whether objects are compressed with zstd
 * @param backupIntervalMs the time between periodic restore points, or -1 for none
 * @param requestDelayMs the delay that is added to each request in benchmarks
 */
public record RemoteStorageSettings(
        Optional<StoreUrl> url,
        S3 s3,
        boolean compress,
        int objectBytes,
        long uploadIntervalMs,
        long cacheBytes,
        int requestTimeoutMs,
        long deleteGraceMs,
        long eraseDeadlineMs,
        long backupIntervalMs,
        PointRetention pointRetention,
        int requestDelayMs) {

    /**
     * The connection to S3. An empty value selects the default of the AWS SDK.
     *
     * @param md5 whether uploads carry an MD5 instead of a CRC32C
     * @param encryption the value of the header {@code x-amz-server-side-encryption}
     * @param proxy a {@code ProxyUrl}, or {@code ProxyUrl.NONE}
     */
    public record S3(
            Optional<URI> endpoint,
            String region,
            String accessKey,
            String secretKey,
            boolean md5,
            boolean pathStyle,
            String encryption,
            String kmsKeyId,
            String proxy,
            Optional<Path> caFile) {
        @Override
        public String toString() {
            return "S3[endpoint=" + endpoint + ", region=" + region + "]";
        }
    }

    /** Reads the settings from a node's values. */
    public static RemoteStorageSettings of(ConfigValues v) {
        String checksum = v.get(RemoteStorageKeys.S3_CHECKSUM);
        String addressing = v.get(RemoteStorageKeys.S3_ADDRESSING);
        boolean customEndpoint = v.get(RemoteStorageKeys.S3_ENDPOINT).isPresent();
        return new RemoteStorageSettings(
                v.get(RemoteStorageKeys.URL),
                new S3(
                        v.get(RemoteStorageKeys.S3_ENDPOINT),
                        v.get(RemoteStorageKeys.S3_REGION),
                        v.get(RemoteStorageKeys.S3_ACCESS_KEY),
                        v.get(RemoteStorageKeys.S3_SECRET_KEY),
                        checksum.equals("auto") ? customEndpoint : checksum.equals("md5"),
                        addressing.equals("auto") ? customEndpoint : addressing.equals("path"),
                        encryptionHeader(v.get(RemoteStorageKeys.S3_ENCRYPTION)),
                        v.get(RemoteStorageKeys.S3_KMS_KEY),
                        v.get(RemoteStorageKeys.S3_PROXY),
                        v.get(RemoteStorageKeys.S3_CA_FILE)),
                v.get(RemoteStorageKeys.COMPRESSION).equals("zstd"),
                v.get(RemoteStorageKeys.OBJECT_BYTES),
                v.get(RemoteStorageKeys.UPLOAD_INTERVAL_MS),
                v.get(RemoteStorageKeys.CACHE_BYTES),
                v.get(RemoteStorageKeys.REQUEST_TIMEOUT_MS),
                v.get(RemoteStorageKeys.DELETE_GRACE_MS),
                v.get(RewriteKeys.storeDeadline(v)),
                v.get(RemoteStorageKeys.BACKUP_INTERVAL_MS),
                PointRetention.of(v),
                v.get(RemoteStorageKeys.REQUEST_DELAY_MS));
    }

    /** Returns the longest retention of restore points, which delays erasure. */
    public long backupRetentionMs() {
        return pointRetention.longestMs();
    }

    private static String encryptionHeader(String setting) {
        return switch (setting) {
            case "sse-s3" -> "AES256";
            case "sse-kms" -> "aws:kms";
            case "dsse-kms" -> "aws:kms:dsse";
            default -> "";
        };
    }

    public boolean enabled() {
        return url.isPresent();
    }
}
