package io.braid.simulation.operators;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.descriptor.ApiDescriptor;
import io.braid.broker.descriptor.ApiDescriptors;
import io.braid.simulation.run.Feature;
import org.junit.jupiter.api.Test;

class ApiUsesTest {
    @Test
    void everyAuditedApiHasAFeatureOrAReason() {
        assertThat(ApiUses.readOnly())
                .filteredOn(api -> ApiDescriptors.of(api.key()).audit() == ApiDescriptor.Audit.AUDITED)
                .as("send these APIs in a workload, and list them in ApiUses")
                .isEmpty();
    }

    @Test
    void listedApisExist() {
        assertThat(ApiUses.mutating())
                .doesNotHaveDuplicates()
                .isSubsetOf(ApiDescriptors.all().stream()
                        .map(api -> ApiUses.name(api.key()))
                        .toList());
    }

    @Test
    void listedFeaturesExist() {
        assertThat(Feature.values()).extracting(Feature::option).containsAll(ApiUses.SENT.keySet());
    }
}
