package io.braid.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.handler.TransactionVersion;
import io.braid.controller.Command;
import io.braid.controller.state.LocalController;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.Test;

class ClientQuotasTest {
    private static final Optional<String> ANY = Optional.empty();
    private static final Optional<String> ALICE = Optional.of("alice");
    private static final Optional<String> APP = Optional.of("app");

    @Test
    void mostSpecificQuotaApplies() {
        List<QuotaEntity> fromWideToNarrow = List.of(
                QuotaEntity.of(ClientQuotaEntity.CLIENT_ID, ANY),
                QuotaEntity.of(ClientQuotaEntity.CLIENT_ID, APP),
                QuotaEntity.of(ClientQuotaEntity.USER, ANY),
                QuotaEntity.client(ANY, ANY),
                QuotaEntity.client(ANY, APP),
                QuotaEntity.of(ClientQuotaEntity.USER, ALICE),
                QuotaEntity.client(ALICE, ANY),
                QuotaEntity.client(ALICE, APP));
        List<MetadataRecord> records = new ArrayList<>();
        for (QuotaEntity entity : fromWideToNarrow) {
            records.add(quota(entity, records.size() + 1));
            ClientQuotas quotas = ClientQuotas.of(ClusterImage.EMPTY.apply(1, records));
            assertThat(quotas.of(QuotaKey.PRODUCER_BYTE_RATE, "alice", "app")
                            .orElseThrow()
                            .rate())
                    .as(entity.text())
                    .isEqualTo(records.size());
            assertThat(quotas.of(QuotaKey.CONSUMER_BYTE_RATE, "alice", "app")).isEmpty();
        }
    }

    @Test
    void defaultQuotaIsTrackedPerEntity() {
        ClientQuotas quotas = ClientQuotas.of(ClusterImage.EMPTY.apply(
                1,
                List.of(
                        quota(QuotaEntity.of(ClientQuotaEntity.USER, ANY), 5),
                        quota(QuotaEntity.client(ANY, APP), 7))));

        assertThat(quotas.of(QuotaKey.PRODUCER_BYTE_RATE, "alice", "x"))
                .contains(new ClientQuotas.Quota(QuotaEntity.of(ClientQuotaEntity.USER, ALICE), 5));
        assertThat(quotas.of(QuotaKey.PRODUCER_BYTE_RATE, "alice", "app"))
                .contains(new ClientQuotas.Quota(QuotaEntity.client(ALICE, APP), 7));
    }

    @Test
    void quotasAndTheTransactionVersionDoNotSeeEachOther() {
        LocalController controller = LocalController.withOneBroker(1, "PLAINTEXT", "localhost", 9092);
        controller.submit(TransactionVersion.set((short) 1, false)).join();
        assertThat(ClientQuotas.of(controller.image()).isEmpty()).isTrue();
        assertThat(controller.image().config((byte) 100, "")).isEqualTo(Map.of("transaction.version", "1"));

        EntryData entry = new EntryData();
        entry.ops().add(new OpData().setKey("producer_byte_rate").setValue(5));
        assertThat(AlterClientQuotasHandler.validate(entry))
                .as("only an entity without parts would have the empty name")
                .isEqualTo("Invalid empty client quota entity");
        entry.entity().add(new EntityData().setEntityType("user").setEntityName(null));
        controller
                .submit(new Command.AlterConfigs(List.of(AlterClientQuotasHandler.change(entry)), false))
                .join();

        List<String> entities = new ArrayList<>();
        ClientQuotas.forEachIn(controller.image(), (entity, quotas) -> entities.add(entity));
        assertThat(entities).containsExactly("user=<default>");
        assertThat(TransactionVersion.of(controller.image())).isEqualTo((short) 1);
    }

    @Test
    void namesWithAnyCharactersRoundTrip() {
        for (String name : List.of("CN=ops, O=Shop", "<default>", "ä/b=c,d", " ", "%2C+")) {
            QuotaEntity entity = QuotaEntity.client(Optional.of(name), ANY);
            assertThat(QuotaEntity.parse(entity.text())).isEqualTo(entity);
        }
    }

    private static MetadataRecord quota(QuotaEntity entity, int rate) {
        return new MetadataRecord.ConfigsChanged(
                ConfigResourceType.QUOTAS_AND_FEATURES.id(),
                entity.text(),
                Configs.of(Map.of("producer_byte_rate", rate + ".0")));
    }
}
