package io.braid.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlaintextPolicyTest {
    private static Optional<Response> rejection(String target, String host, boolean encrypted) {
        Request request =
                Requests.of("GET", target, host == null ? Map.of() : Map.of("host", host), "10.0.0.1", encrypted);
        return PlaintextPolicy.rejection(request);
    }

    @ParameterizedTest
    @CsvSource({
        "/,                      a.example:9644,  307, https://a.example:9644/",
        "/topics/a?from=last:5,  [::1]:9644,      307, https://[::1]:9644/topics/a?from=last:5",
        "/metrics/x,             a.example:9644,  307, https://a.example:9644/metrics/x",
        "/,                      ,                307, ",
        "/,                      a/b?c,           307, ",
        "/v1/topics,             a.example:9644,  403, ",
        "/v1,                    ,                403, ",
    })
    void plaintextRequestsForPrivatePathsAreDirectedToTls(String target, String host, int status, String location) {
        assertThat(rejection(target, host, false)).hasValueSatisfying(response -> {
            assertThat(response.status().code()).isEqualTo(status);
            assertThat(response.header("location").orElse(null)).isEqualTo(location);
        });
        assertThat(rejection(target, host, true)).isEmpty();
    }

    @Test
    void metricsAndHealthAreAvailableInPlaintext() {
        assertThat(rejection("/metrics", "a.example", false)).isEmpty();
        assertThat(rejection("/healthz?verbose", "a.example", false)).isEmpty();
        assertThat(rejection("/readyz", null, false)).isEmpty();
    }
}
