package io.braid.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.CommandResult.Item;
import io.braid.controller.ConfigChange.Operation;
import io.braid.image.TopicImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.link.MirrorSource;
import io.braid.image.link.SecretSettings;
import io.braid.protocol.keys.KeyPartitioner;
import io.braid.protocol.keys.KeyPlacement;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlacementEpochsTest {
    private static final String KEY = KeyPartitioner.CONFIG;

    private final Brokers brokers = new Brokers(1);

    private Item apply(Command command) {
        return brokers.controller().apply(command).items().get(0);
    }

    private static Command.CreateTopics creation(Map<String, String> configs) {
        return new Command.CreateTopics(
                List.of(NewTopic.of(new Uuid(1, 5), "t", 1, 1, configs).withPartitions(4)), PoolPolicy.DEFAULT, false);
    }

    private Item alter(boolean replaceAll, Operation operation) {
        return apply(new Command.AlterConfigs(
                List.of(new ConfigChange(ConfigResourceType.TOPIC, "t", replaceAll, List.of(operation))), false));
    }

    private static Command growth() {
        return new Command.CreatePartitions(List.of(new Command.NewPartitions("t", 6)), false);
    }

    private KeyPlacement placement() {
        return brokers.controller().image().topic("t").orElseThrow().keyPlacement();
    }

    @ParameterizedTest
    @CsvSource({
        "murmur2, murmur2, MURMUR2, 0, true",
        "murmur2, other, MURMUR2, 0, true",
        "murmur2, crc32, CRC32, 1, false",
        "murmur2, delete, NONE, 1, false",
        "murmur2, delete murmur2, MURMUR2, 2, false",
        "murmur2, none murmur2, MURMUR2, 2, false",
        "none, fnv1a, FNV1A, 1, false",
        "none, fnv1a replace, NONE, 1, false",
        "none, fnv1a replace fnv1a other, FNV1A, 2, false"
    })
    void epochCountsPartitionersThatWereSetOnAnExistingTopic(
            String created, String changes, KeyPartitioner partitioner, int epoch, boolean complete) {
        apply(creation(Map.of(KEY, created)));

        for (String change : changes.split(" ", -1)) {
            Operation operation = switch (change) {
                case "delete" -> Operation.delete(KEY);
                case "other", "replace" -> Operation.set("retention.ms", "5");
                default -> Operation.set(KEY, change);
            };
            assertThat(alter(change.equals("replace"), operation).ok()).isTrue();
        }

        assertThat(placement()).isEqualTo(new KeyPlacement(partitioner, 4, epoch));
        assertThat(placement().isHomeComplete()).isEqualTo(complete);
    }

    @Test
    void partitionsCanBeAddedOnlyWithoutAPartitioner() {
        apply(creation(Map.of(KEY, "crc32")));

        Item rejected = apply(growth());
        assertThat(rejected.error()).isEqualTo(Errors.INVALID_PARTITIONS);
        assertThat(rejected.message()).contains("key.partitioner=crc32", "remove key.partitioner");

        alter(false, Operation.delete(KEY));
        assertThat(apply(growth()).ok()).isTrue();
        alter(false, Operation.set(KEY, "crc32"));
        assertThat(placement()).isEqualTo(new KeyPlacement(KeyPartitioner.CRC32, 6, 2));
    }

    @Test
    void viewHasNoPartitioner() {
        apply(new Command.CreateTopics(
                List.of(NewTopic.of(new Uuid(1, 5), "t", 1, 1, Map.of(TopicImage.VIEW_OF, "a."))),
                PoolPolicy.DEFAULT,
                false));

        assertThat(alter(false, Operation.set(KEY, "crc32")).message()).contains("views or internal topics");
    }

    @Test
    void mirroredTopicMayHaveMisplacedRecordsAndGrowsWithItsSource() {
        Uuid link = new Uuid(1, 1);
        var source = new MirrorSource("source:9092", SecretSettings.NONE, "source");
        brokers.controller().apply(new Command.Mirror(link, new MirrorChange.CreateLink("east", source, List.of(), 0)));

        apply(new Command.Mirror(link, new MirrorChange.CreateMirroredTopics(creation(Map.of(KEY, "crc32")), true)));
        apply(new Command.Mirror(link, new MirrorChange.Sync(growth())));

        assertThat(placement()).isEqualTo(new KeyPlacement(KeyPartitioner.CRC32, 6, 1));
    }
}
