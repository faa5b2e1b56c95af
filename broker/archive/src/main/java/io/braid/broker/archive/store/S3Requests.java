package io.braid.broker.archive.store;

import io.braid.broker.config.RemoteStorageKeys;
import io.braid.broker.config.RemoteStorageSettings;
import io.braid.broker.config.StoreUrl;
import io.braid.log.store.StoreException;
import io.braid.log.store.StoreException.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Sends requests with a deadline and retries, both of which also cover the response body. The first request creates
 * the SDK's client, which takes about a second. Thread-safe.
 */
final class S3Requests implements AutoCloseable {
    private static final int ATTEMPTS = 3;
    private static final int BACKOFF_MS = 100;
    private static final int MIN_BYTES_PER_SECOND = 1 << 20;

    /** One attempt. A {@link StoreException} that it throws is final. */
    interface Attempt<T> {
        T run(S3Client s3) throws IOException;
    }

    private record Clients(S3Client s3, DeadlineHttpClient http, AwsCredentialsProvider credentials) {}

    private final StoreUrl.Bucket bucket;
    private final RemoteStorageSettings.S3 settings;
    private final int timeoutMs;
    private Clients clients;
    private boolean closed;

    S3Requests(StoreUrl.Bucket bucket, RemoteStorageSettings.S3 settings, int timeoutMs) {
        this.bucket = bucket;
        this.settings = settings;
        this.timeoutMs = timeoutMs;
    }

    /** Sends a request that transfers up to {@code bytes}. {@code action} and {@code key} describe it in errors. */
    <T> T send(String action, String key, long bytes, Attempt<T> attempt) throws StoreException {
        Clients open = clients();
        requireCredentials(open.credentials());
        long limitMs = timeoutMs + bytes * 1000 / MIN_BYTES_PER_SECOND;
        try (DeadlineHttpClient.Deadline deadline = open.http().start(limitMs)) {
            for (int number = 1; ; number++) {
                try {
                    return attempt.run(open.s3());
                } catch (StoreException e) {
                    throw e;
                } catch (IOException | RuntimeException e) {
                    StoreException failure = new S3Errors(bucket, action, key).translate(e);
                    if (failure.kind() != Kind.UNAVAILABLE || number == ATTEMPTS) {
                        throw failure;
                    }
                    if (deadline.await(ThreadLocalRandom.current().nextLong(BACKOFF_MS << number))) {
                        throw new StoreException(
                                Kind.UNAVAILABLE, failure.getMessage() + " (the time limit is " + limitMs + " ms)", e);
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(Kind.UNAVAILABLE, "a request to " + bucket + " was interrupted", e);
        }
    }

    private void requireCredentials(AwsCredentialsProvider credentials) throws StoreException {
        try {
            credentials.resolveCredentials();
        } catch (RuntimeException e) {
            throw new StoreException(
                    Kind.MISCONFIGURED,
                    "cannot obtain credentials for " + bucket + "; set " + RemoteStorageKeys.S3_ACCESS_KEY + " and "
                            + RemoteStorageKeys.S3_SECRET_KEY + ", or give the node an IAM role",
                    e);
        }
    }

    private synchronized Clients clients() throws StoreException {
        if (closed) {
            throw new StoreException(Kind.UNAVAILABLE, "the client of " + bucket + " is closed");
        }
        if (clients == null) {
            DeadlineHttpClient http = new DeadlineHttpClient(Duration.ofMillis(timeoutMs));
            try {
                clients = create(http);
            } catch (RuntimeException e) {
                throw new StoreException(
                        Kind.MISCONFIGURED, "cannot create a client for " + bucket + ": " + e.getMessage(), e);
            } finally {
                if (clients == null) {
                    http.close();
                }
            }
        }
        return clients;
    }

    private Clients create(DeadlineHttpClient http) throws StoreException {
        AwsCredentialsProvider credentials = settings.accessKey().isEmpty()
                ? DefaultCredentialsProvider.builder().build()
                : StaticCredentialsProvider.create(
                        AwsBasicCredentials.create(settings.accessKey(), settings.secretKey()));
        S3Client s3 = S3Client.builder()
                .httpClient(http)
                .region(region())
                .credentialsProvider(credentials)
                .endpointOverride(settings.endpoint().orElse(null))
                .forcePathStyle(settings.endpoint().isPresent())
                .defaultsMode(DefaultsMode.STANDARD)
                .overrideConfiguration(override -> override.retryStrategy(AwsRetryStrategy.doNotRetry()))
                .putAuthScheme(new UnsignedUploads())
                // Several S3-compatible servers reject trailing checksums, and require MD5 for batch deletions.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(service -> service.chunkedEncodingEnabled(false))
                .applyMutation(builder -> {
                    if (settings.md5()) {
                        builder.addPlugin(LegacyMd5Plugin.create());
                    }
                })
                .build();
        return new Clients(s3, http, credentials);
    }

    private Region region() throws StoreException {
        if (!settings.region().isEmpty()) {
            return Region.of(settings.region());
        }
        if (settings.endpoint().isPresent()) {
            return SdkSystemSetting.AWS_REGION.getStringValue().map(Region::of).orElse(Region.US_EAST_1);
        }
        try {
            return new DefaultAwsRegionProviderChain().getRegion();
        } catch (SdkException e) {
            throw new StoreException(
                    Kind.MISCONFIGURED,
                    "the region of " + bucket + " is unknown; set " + RemoteStorageKeys.S3_REGION,
                    e);
        }
    }

    /** Fails the requests in flight. */
    @Override
    public synchronized void close() {
        closed = true;
        if (clients != null) {
            clients.http().close();
            clients.s3().close();
            clients = null;
        }
    }
}
