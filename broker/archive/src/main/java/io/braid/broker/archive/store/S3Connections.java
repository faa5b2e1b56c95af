package io.braid.broker.archive.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.broker.config.RemoteStorageSettings;
import io.braid.broker.config.value.ProxyUrl;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/** Sends each request directly or through the proxy, depending on its host, which changes with the region. Thread-safe. */
final class S3Connections implements SdkHttpClient {
    /** Leaves room for uploads alongside 64 parallel reads. */
    private static final int MAX_CONNECTIONS = 128;

    private final Optional<ProxyRoute> route;
    private final SdkHttpClient direct;
    private final Optional<SdkHttpClient> proxied;

    /** Throws {@link IllegalArgumentException} if the proxy or the CA file is invalid. */
    S3Connections(RemoteStorageSettings.S3 settings, Duration timeout, Map<String, String> environment) {
        boolean tls =
                settings.endpoint().map(uri -> uri.getScheme().equals("https")).orElse(true);
        route = ProxyRoute.select(settings.proxy(), tls, System.getProperties(), environment);
        // A silent connection fails early enough for a retry.
        Apache5HttpClient.Builder builder = Apache5HttpClient.builder()
                .maxConnections(MAX_CONNECTIONS)
                .connectionAcquisitionTimeout(timeout)
                .connectionTimeout(timeout.dividedBy(4))
                .socketTimeout(timeout.dividedBy(2));
        if (tls
                || route.filter(via -> via.proxy().address().getScheme().equals("https"))
                        .isPresent()) {
            CaBundle.select(settings.caFile(), environment)
                    .map(CaBundle::load)
                    .ifPresent(trust -> builder.tlsTrustManagersProvider(trust::getTrustManagers));
        }
        direct = builder.proxyConfiguration(withoutDefaults().build()).build();
        proxied = route.map(
                via -> builder.proxyConfiguration(configuration(via.proxy())).build());
    }

    private static ProxyConfiguration.Builder withoutDefaults() {
        return ProxyConfiguration.builder().useSystemPropertyValues(false).useEnvironmentVariableValues(false);
    }

    private static ProxyConfiguration configuration(ProxyUrl proxy) {
        ProxyConfiguration.Builder builder = withoutDefaults().endpoint(proxy.address());
        if (!proxy.user().isEmpty()) {
            builder.username(proxy.user()).password(proxy.password());
        }
        return builder.build();
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        SdkHttpRequest target = request.httpRequest();
        return route.filter(via -> via.appliesTo(target.host(), target.port()))
                .map(via -> proxied.orElseThrow().prepareRequest(authenticated(request, via.proxy())))
                .orElseGet(() -> direct.prepareRequest(request));
    }

    /** Avoids a challenge, after which the HTTP client cannot resend an upload. A TLS tunnel authenticates separately. */
    private static HttpExecuteRequest authenticated(HttpExecuteRequest request, ProxyUrl proxy) {
        if (proxy.user().isEmpty() || !request.httpRequest().protocol().equals("http")) {
            return request;
        }
        String basic = Base64.getEncoder().encodeToString((proxy.user() + ":" + proxy.password()).getBytes(UTF_8));
        return HttpExecuteRequest.builder()
                .request(request.httpRequest().toBuilder()
                        .putHeader("Proxy-Authorization", "Basic " + basic)
                        .build())
                .contentStreamProvider(request.contentStreamProvider().orElse(null))
                .build();
    }

    @Override
    public void close() {
        direct.close();
        proxied.ifPresent(SdkHttpClient::close);
    }
}
