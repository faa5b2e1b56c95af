package io.braid.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.config.value.ConfigException;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.config.value.StoreUrl;
import java.net.URL;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemoteStorageSettingsTest {
    private static final String URL = "remote.storage.url=s3://bucket ";
    private static final String TIERED = "remote.storage.enable=true ";

    private static Map<String, String> map(String settings) {
        return Stream.of(settings.split(" "))
                .filter(setting -> !setting.isEmpty())
                .map(setting -> setting.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    private static ConfigValues node(String settings) throws ConfigException {
        return NodeConfig.parse(map(settings)).values();
    }

    @ParameterizedTest
    @CsvSource({
        "s3://bucket/, s3://bucket",
        "s3://bucket/a/b/, s3://bucket/a/b",
        "file:/a/./b/, file:///a/b",
        "file:///a%20b+%25, file:///a b+%25"
    })
    void urlHasANormalForm(String text, String normal) {
        assertThat(StoreUrl.parse(text)).hasToString(normal).isEqualTo(StoreUrl.parse(normal));
    }

    @ParameterizedTest
    @CsvSource({
        "remote.storage.url=file://host/a, must be s3://bucket/prefix",
        "remote.storage.url=s3://bucket/../a, must be s3://bucket/prefix",
        "remote.storage.uri=s3://bucket, did you mean remote.storage.url",
        "remote.storage.s3.endpoint=localhost:1, must be an http or https URL",
        "remote.storage.s3.secret.key=s, (hidden): must be set together",
        "remote.storage.s3.kms.key.id=k, requires remote.storage.s3.encryption",
        "remote.storage.s3.proxy=socks5://u:p@localhost, (hidden): must be http://",
        "backup.interval.ms=0, must be -1 or at least 1",
        "backup.keep.weekly=1, remote.storage.erase.deadline.ms=604800000: must exceed",
        "log.retention.paused=true, braid brokers alter --all",
        "backup.retention.ms=604200000, remote.storage.erase.deadline.ms=604800000: must exceed",
        "log.remote.storage.enable=true, set remote.storage.url",
        "remote.log.storage.system.enable=true, set remote.storage.url",
        URL + "remote.log.storage.system.enable=false, contradicts",
        "rsm.config.chunk.size=1, plugins are not supported"
    })
    void invalidNodeSettingIsRejected(String settings, String message) {
        assertThatThrownBy(() -> node(settings)).hasMessageContaining(message);
    }

    @Test
    void keysAreNotPrinted() throws ConfigException {
        ConfigValues values = node("remote.storage.s3.access.key=sesame remote.storage.s3.secret.key=sesame");

        assertThat(RemoteStorageSettings.of(values).toString()).doesNotContain("sesame");
    }

    @ParameterizedTest
    @CsvSource({
        "'', " + TIERED + ", remote.storage.enable",
        URL + "," + TIERED + "retention.ms=5 local.retention.ms=6, local.retention.ms",
        URL + "," + TIERED + "retention.bytes=5 local.retention.bytes=-1, local.retention.bytes",
        URL + "log.local.retention.ms=6," + TIERED + "retention.ms=5, local.retention.ms"
    })
    void invalidTopicSettingIsRejected(String node, String topic, String key) throws ConfigException {
        assertThat(new TopicConfigs(node(node)).checkTogether(map(topic), DynamicConfigs.NONE))
                .map(ConfigProblem::key)
                .contains(key);
    }

    @ParameterizedTest
    @CsvSource({
        // Earlier releases accepted any local limits.
        "'', retention.ms=5 local.retention.ms=6 local.retention.bytes=1, -1, -1",
        URL + "," + TIERED + "retention.ms=5 retention.bytes=-7, 5, -1",
        URL + "," + TIERED + "cleanup.policy=compact local.retention.ms=0 local.retention.bytes=9, 0, 9",
        URL + "log.remote.storage.enable=true log.local.retention.ms=6, retention.ms=5, 6, -1",
        URL + "log.remote.storage.enable=true, remote.storage.enable=false, -1, -1"
    })
    void localLimitsAreResolved(String node, String topic, long ms, long bytes) throws ConfigException {
        TopicConfigs configs = new TopicConfigs(node(node));

        assertThat(configs.checkTogether(map(topic), DynamicConfigs.NONE)).isEmpty();
        assertThat(configs.settings(map(topic), DynamicConfigs.NONE))
                .extracting(TopicSettings::localRetentionMs, TopicSettings::localRetentionBytes)
                .containsExactly(ms, bytes);
    }

    @Test
    void dynamicDefaultRequiresAStore() throws ConfigException {
        assertThat(new BrokerConfigs(node("")).checkAlter("log.remote.storage.enable", "true"))
                .isPresent();
        assertThat(new BrokerConfigs(node(URL)).checkAlter("log.remote.storage.enable", "true"))
                .isEmpty();
    }

    @Test
    void invalidValueThatWasStoredWhileTheKeyWasUnknownIsIgnored() throws ConfigException {
        DynamicConfigs stored = new DynamicConfigs(Map.of(), map("log.remote.storage.enable=yes"));

        assertThat(new TopicConfigs(node("")).settings(Map.of(), stored).tiered())
                .isFalse();
    }
}
