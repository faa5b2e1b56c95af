package io.braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection;
import org.junit.jupiter.api.Test;

/** The order of this module's dependencies is also the class path of the {@code braid} command. */
class ClassPathOrderTest {
    @Test
    void brokerPrecedesKafkaClients() {
        assertThat(ImplicitLinkedHashCollection.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .getPath())
                .doesNotContain("kafka-clients");
    }
}
