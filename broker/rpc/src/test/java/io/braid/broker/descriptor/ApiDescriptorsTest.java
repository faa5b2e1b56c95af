package io.braid.broker.descriptor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.access.Authorizer;
import io.braid.broker.descriptor.ApiDescriptor.Audit;
import io.braid.broker.handler.HandlerTable;
import io.braid.protocol.network.RequestContext;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class ApiDescriptorsTest {
    @Test
    void aHandlerWithoutADescriptorIsRejected() {
        HandlerTable.Builder table =
                HandlerTable.builder().kafka(ApiKeys.ALTER_PARTITION, RequestContext::replyNothing);

        assertThatThrownBy(() -> table.build(ApiDescriptors.guard(Authorizer.ALLOW_ALL)))
                .hasMessage("API 56 has no descriptor; add it to ApiDescriptors");
    }

    @Test
    void aForwardedRequestOfAnUnknownApiPassesToTheHandlerTable() {
        assertThat(ApiDescriptors.of(Short.MAX_VALUE).limit()).isEqualTo(ApiDescriptor.Limit.BOUNDED);
    }

    @Test
    void kafkasAdministrativeChangesAreAudited() {
        assertThat(ApiKeys.values())
                .filteredOn(key -> ApiDescriptors.has(key.id) && key.name().matches(".*(CREATE|ALTER|DELETE|UPDATE).*"))
                .isNotEmpty()
                .allMatch(key -> ApiDescriptors.of(key.id).audit() == Audit.AUDITED);
    }
}
