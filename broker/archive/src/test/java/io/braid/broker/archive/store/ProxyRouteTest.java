package io.braid.broker.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxyRouteTest {
    private static Optional<ProxyRoute> select(String setting, boolean tls, String assignments) {
        Map<String, String> values = Stream.of(assignments.split(" "))
                .map(assignment -> assignment.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        Properties properties = new Properties();
        values.forEach(properties::setProperty);
        return ProxyRoute.select(setting, tls, properties, values);
    }

    @ParameterizedTest
    @CsvSource({
        "'', true, HTTPS_PROXY=http://u:p@a:1/ HTTP_PROXY=b:2, http://a:1",
        "'', true, HTTPS_PROXY=a:1 https_proxy=https://b, https://b:443",
        "'', true, HTTPS_PROXY= HTTP_PROXY=b, http://b:80",
        "'', true, HTTPS_PROXY=a:1 https.proxyHost=b https.proxyPort=2, http://b:2",
        "'', false, HTTPS_PROXY=a:1,",
        "none, true, HTTPS_PROXY=a:1,",
        "b:2, true, HTTPS_PROXY=a:1, http://b:2"
    })
    void sourcesHaveAnOrder(String setting, boolean tls, String assignments, String expected) {
        assertThat(select(setting, tls, assignments).map(route -> route.proxy().toString()))
                .isEqualTo(Optional.ofNullable(expected));
    }

    @ParameterizedTest
    @CsvSource({
        "*, s3.test, false",
        "S3.test, b.s3.test, false",
        ".s3.test, s3.test, false",
        "3.test, s3.test, true",
        "*.test, s3.test, false",
        "s3.test:443, s3.test, false",
        "s3.test:80, s3.test, true",
        "127.0.0.0/23, 127.0.1.9, false",
        "127.0.0.0/24, 127.0.1.9, true",
        "::1, [::1], false",
        "/8, 127.0.0.1, true"
    })
    void excludedHostsBypassTheProxy(String entry, String host, boolean proxied) {
        assertThat(select("", true, "HTTPS_PROXY=a:1 NO_PROXY=other," + entry)
                        .orElseThrow()
                        .appliesTo(host, 443))
                .isEqualTo(proxied);
    }

    @Test
    void invalidUrlIsReportedWithoutItsPassword() {
        assertThatThrownBy(() -> select("", true, "HTTPS_PROXY=http://u:sesame%@a:1"))
                .hasMessageContaining("HTTPS_PROXY")
                .hasMessageNotContaining("sesame")
                .hasNoCause();
    }
}
