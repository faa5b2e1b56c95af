package io.braid.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.config.Configs;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GroupSettingsTest {

    @Test
    void whitespaceAroundAStoredValueIsIgnored() {
        Configs configs = Configs.of(Map.of("consumer.session.timeout.ms", " 50000\t"));
        ClusterImage image =
                ClusterImage.EMPTY.apply(1, List.of(new MetadataRecord.ConfigsChanged((byte) 32, "group", configs)));

        assertThat(ConsumerGroupConfig.DEFAULT.settingsOf(image, "group").sessionTimeoutMs())
                .isEqualTo(50_000);
    }
}
