package io.braid.broker.archive.store;

import io.braid.broker.config.RemoteStorageSettings;
import io.braid.broker.config.key.RemoteStorageKeys;
import io.braid.broker.config.value.StoreUrl;
import io.braid.log.store.StoreException;
import io.braid.log.store.StoreException.Kind;
import io.braid.protocol.limit.RetryDelay;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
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
 * Sends requests with a deadline and retries, both of which also cover the credentials and the response body. The first request creates
 * the SDK's client, which takes about a second. Thread-safe.
 *
 * <p>Transient failures are retried until the timeout. After a request has failed in that way, requests get only three
 * attempts until the store responds again, so that a long outage does not occupy every thread.
 */
final class S3Requests implements AutoCloseable {
    private static final int ATTEMPTS = 3;
    private static final int BACKOFF_MS = 200;
    private static final int MAX_BACKOFF_MS = 3000;
    private static final int MIN_BYTES_PER_SECOND = 1 << 20;

    /** One attempt. A {@link StoreException} that it throws is final. */
    interface Attempt<T> {
        T run(S3Client s3) throws IOException;
    }

    private record Clients(S3Client s3, Region region, DeadlineHttpClient http, S3Credentials credentials) {}

    private final StoreUrl.Bucket bucket;
    private final RemoteStorageSettings.S3 settings;
    private final int timeoutMs;
    private final Map<String, String> environment;
    private final Supplier<AwsCredentialsProvider> provider;
    private volatile boolean outage;
    private Clients clients;
    private boolean closed;

    S3Requests(
            StoreUrl.Bucket bucket, RemoteStorageSettings.S3 settings, int timeoutMs, Map<String, String> environment) {
        this(bucket, settings, timeoutMs, environment, () -> provider(settings));
    }

    S3Requests(
            StoreUrl.Bucket bucket,
            RemoteStorageSettings.S3 settings,
            int timeoutMs,
            Map<String, String> environment,
            Supplier<AwsCredentialsProvider> provider) {
        this.provider = provider;
        this.bucket = bucket;
        this.settings = settings;
        this.timeoutMs = timeoutMs;
        this.environment = environment;
    }

    /** Sends a request that transfers up to {@code bytes}. {@code action} and {@code key} describe it in errors. */
    <T> T send(String action, String key, long bytes, Attempt<T> attempt) throws StoreException {
        Clients open = clients();
        long limitMs = timeoutMs + bytes * 1000 / MIN_BYTES_PER_SECOND;
        try (DeadlineHttpClient.Deadline deadline = open.http().start(limitMs)) {
            return retry(attempt, new S3Errors(bucket, action, key), deadline, limitMs);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(Kind.UNAVAILABLE, "a request to " + bucket + " was interrupted", e);
        }
    }

    private <T> T retry(Attempt<T> attempt, S3Errors errors, DeadlineHttpClient.Deadline deadline, long limitMs)
            throws StoreException, InterruptedException {
        long retryUntilNs = System.nanoTime() + (outage ? 0 : TimeUnit.MILLISECONDS.toNanos(timeoutMs));
        int otherFailures = 0;
        RetryDelay backoff = new RetryDelay(BACKOFF_MS, MAX_BACKOFF_MS);
        StoreException failure = null;
        for (int number = 1; ; number++) {
            Clients open = clients();
            try {
                open.credentials().refresh(deadline);
                T result = attempt.run(open.s3());
                outage = false;
                return result;
            } catch (StoreException e) {
                throw e;
            } catch (IOException | RuntimeException e) {
                boolean isTransient = S3Errors.isTransient(e);
                boolean exhausted = isTransient
                        ? number >= ATTEMPTS && System.nanoTime() - retryUntilNs >= 0
                        : ++otherFailures >= ATTEMPTS;
                Region expected = S3Errors.expectedRegion(e).orElse(open.region());
                if (!exhausted && !expected.equals(open.region())) {
                    switchTo(expected);
                    continue;
                }
                // An attempt that the deadline aborted would hide the server's reason.
                if (failure == null || !deadline.await(0)) {
                    failure = errors.translate(e);
                }
                if (failure.kind() != Kind.UNAVAILABLE || exhausted) {
                    outage = isTransient && exhausted;
                    throw failure;
                }
                if (deadline.await(backoff.next(ThreadLocalRandom.current()))) {
                    outage = isTransient;
                    throw new StoreException(
                            Kind.UNAVAILABLE, failure.getMessage() + " (the time limit is " + limitMs + " ms)", e);
                }
            }
        }
    }

    /** Leaves the previous client open, because the new one shares its connections and credentials. */
    private synchronized void switchTo(Region region) throws StoreException {
        Clients open = clients();
        if (!open.region().equals(region)) {
            clients = create(open.http(), region, open.credentials());
        }
    }

    private synchronized Clients clients() throws StoreException {
        if (closed) {
            throw new StoreException(Kind.UNAVAILABLE, "the client of " + bucket + " is closed");
        }
        if (clients == null) {
            DeadlineHttpClient http = null;
            try {
                http = new DeadlineHttpClient(new S3Connections(settings, Duration.ofMillis(timeoutMs), environment));
                clients = create(http, region(), new S3Credentials(provider.get()));
            } catch (RuntimeException e) {
                throw new StoreException(
                        Kind.MISCONFIGURED, "cannot create a client for " + bucket + ": " + e.getMessage(), e);
            } finally {
                if (clients == null && http != null) {
                    http.close();
                }
            }
        }
        return clients;
    }

    private static AwsCredentialsProvider provider(RemoteStorageSettings.S3 settings) {
        return settings.accessKey().isEmpty()
                ? DefaultCredentialsProvider.builder().build()
                : StaticCredentialsProvider.create(
                        AwsBasicCredentials.create(settings.accessKey(), settings.secretKey()));
    }

    private Clients create(DeadlineHttpClient http, Region region, S3Credentials credentials) {
        S3Client s3 = S3Client.builder()
                .httpClient(http)
                .region(region)
                .credentialsProvider(credentials)
                .endpointOverride(settings.endpoint().orElse(null))
                .forcePathStyle(settings.pathStyle())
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
        return new Clients(s3, region, http, credentials);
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
            clients.s3().close(); // This also closes the credentials.
            clients = null;
        }
    }
}
