package io.braid.cli.settings;

import io.braid.client.ClientConfig;
import java.time.Duration;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigException;

/** Maps the connection properties that producers and consumers share. */
final class ConnectionKeys {
    private final KafkaSettings settings;
    private final Duration requestTimeout;

    ConnectionKeys(KafkaSettings settings) {
        this.settings = settings;
        this.requestTimeout = settings.takeTimeOrDefault(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG);
    }

    Duration requestTimeout() {
        return requestTimeout;
    }

    void applyTo(ClientConfig.Builder client) {
        settings.rejectIfSet("config.providers", "config providers are not supported");
        settings.rejectIfSet(ProducerConfig.INTERCEPTOR_CLASSES_CONFIG, "interceptors are not supported");
        String security = settings.takeOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, String.class);
        if (!security.equalsIgnoreCase(CommonClientConfigs.DEFAULT_SECURITY_PROTOCOL)) {
            throw new ConfigException(
                    CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, security, "only PLAINTEXT can be used here");
        }
        client.requestTimeout(requestTimeout);
        settings.take(CommonClientConfigs.CLIENT_ID_CONFIG, String.class).ifPresent(client::clientId);
        settings.takeTime(CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG)
                .ifPresent(client::connectTimeout);
        settings.takeTime(CommonClientConfigs.METADATA_MAX_AGE_CONFIG).ifPresent(client::metadataMaxAge);
        Duration reconnectMax = settings.takeTimeOrDefault(CommonClientConfigs.RECONNECT_BACKOFF_MAX_MS_CONFIG);
        client.reconnectBackoff(
                settings.takeTimeOrDefault(CommonClientConfigs.RECONNECT_BACKOFF_MS_CONFIG, reconnectMax),
                reconnectMax);
        Duration retryMax = settings.takeTimeOrDefault(CommonClientConfigs.RETRY_BACKOFF_MAX_MS_CONFIG);
        client.retryBackoff(
                settings.takeTimeOrDefault(CommonClientConfigs.RETRY_BACKOFF_MS_CONFIG, retryMax), retryMax);
    }
}
