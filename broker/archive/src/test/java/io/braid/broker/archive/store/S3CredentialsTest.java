package io.braid.broker.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.braid.broker.config.RemoteStorageSettings;
import io.braid.broker.config.value.StoreUrl;
import io.braid.log.store.StoreException;
import java.net.ConnectException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;

/** Tests failing credential providers. No request reaches the network. */
@Timeout(60)
class S3CredentialsTest {
    private static final AwsCredentials KEYS = AwsBasicCredentials.create("braid", "braid-secret");

    private final AtomicInteger calls = new AtomicInteger();

    private static S3Requests requests(int timeoutMs, AwsCredentialsProvider provider) throws Exception {
        RemoteStorageSettings settings = StoreContract.s3Settings(
                "http://127.0.0.1:1", "s3://bucket/p", Map.of("remote.storage.s3.proxy", "none"));
        return new S3Requests(
                (StoreUrl.Bucket) settings.url().orElseThrow(), settings.s3(), timeoutMs, Map.of(), () -> provider);
    }

    private static AwsCredentials fail() {
        throw SdkClientException.create("the role cannot be assumed", new ConnectException("refused"));
    }

    private static void send(S3Requests requests) throws StoreException {
        requests.send("read", "key", 0, s3 -> null);
    }

    private static StoreException failure(S3Requests requests) {
        return catchThrowableOfType(StoreException.class, () -> send(requests));
    }

    @Test
    void failedRefreshIsRetried() throws Exception {
        try (S3Requests requests = requests(50_000, () -> calls.incrementAndGet() == 2 ? fail() : KEYS)) {
            send(requests);
            send(requests);
        }
        assertThat(calls).hasValue(3);
    }

    @Test
    void lastingFailureIsAnOutageWithItsCause() throws Exception {
        try (S3Requests requests = requests(1_500, () -> calls.incrementAndGet() > 1 ? fail() : KEYS)) {
            send(requests);
            StoreException failure = failure(requests);

            assertThat(failure.kind()).isEqualTo(StoreException.Kind.UNAVAILABLE);
            assertThat(failure.getMessage())
                    .contains("the role cannot be assumed", "refused")
                    .doesNotContain("access.key");
        }
    }

    @Test
    void missingCredentialsNameTheirCauseAndTheKeys() throws Exception {
        try (S3Requests requests = requests(50_000, S3CredentialsTest::fail)) {
            StoreException failure = failure(requests);

            assertThat(failure.kind()).isEqualTo(StoreException.Kind.MISCONFIGURED);
            assertThat(failure.getMessage()).contains("the role cannot be assumed", "remote.storage.s3.access.key");
        }
    }

    @Test
    void deadlineEndsTheWaitForASilentProviderAndClosingStopsItsThread() throws Exception {
        CompletableFuture<AwsCredentials> response = new CompletableFuture<>();
        CompletableFuture<Thread> caller = new CompletableFuture<>();
        try (S3Requests requests = requests(100, () -> {
            caller.complete(Thread.currentThread());
            return response.join();
        })) {
            assertThat(failure(requests)).hasMessageContaining("did not respond");
        } finally {
            response.complete(KEYS);
        }
        caller.get().join();
    }
}
