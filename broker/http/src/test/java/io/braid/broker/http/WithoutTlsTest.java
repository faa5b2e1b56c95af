package io.braid.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.FullHttpResponse;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WithoutTlsTest {
    private static Optional<FullHttpResponse> refusal(String target, String host, boolean encrypted) {
        Request request =
                Requests.of("GET", target, host == null ? Map.of() : Map.of("host", host), "10.0.0.1", encrypted);
        return WithoutTls.refusal(request).map(answer -> answer.toHttp(true));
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
        assertThat(refusal(target, host, false)).hasValueSatisfying(answer -> {
            assertThat(answer.status().code()).isEqualTo(status);
            assertThat(answer.headers().get("location")).isEqualTo(location);
        });
        assertThat(refusal(target, host, true)).isEmpty();
    }

    @Test
    void metricsAndHealthAreAvailableInPlaintext() {
        assertThat(refusal("/metrics", "a.example", false)).isEmpty();
        assertThat(refusal("/healthz?verbose", "a.example", false)).isEmpty();
        assertThat(refusal("/readyz", null, false)).isEmpty();
    }
}
