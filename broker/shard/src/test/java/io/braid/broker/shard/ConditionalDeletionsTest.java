package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.replica.TestBatches;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.protocol.AppendCondition;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ConditionalDeletionsTest {
    @Test
    void writesAreRejectedFromTheCheckUntilTheDeletionHasFailed(@TempDir Path dir) throws Exception {
        try (TwoBrokers brokers = new TwoBrokers(dir)) {
            TopicImage real =
                    brokers.controller.image().topic(TestBatches.TOPIC).orElseThrow();
            TopicImage single = new TopicImage(real.id(), real.name(), 1, false, real.placements(), real.configs());
            ClusterImage image = brokers.controller
                    .image()
                    .apply(
                            Integer.MAX_VALUE,
                            List.of(
                                    new MetadataRecord.TopicDeleted(real.id()),
                                    new MetadataRecord.TopicCreated(single)));
            List<CompletableFuture<CommandResult>> outcomes = new CopyOnWriteArrayList<>();
            ConditionalDeletions deletions = new ConditionalDeletions(brokers.leader, () -> image, command -> {
                CompletableFuture<CommandResult> outcome = new CompletableFuture<>();
                outcomes.add(outcome);
                return outcome;
            });
            assertThat(write(brokers)).isEqualTo(Errors.NONE);
            assertThat(deletions.delete(real.id(), 0).get().error()).isEqualTo(AppendCondition.CONFLICT);

            var unused = deletions.delete(real.id(), 1);
            TwoBrokers.WAIT.until(() -> outcomes.size() == 1);
            outcomes.get(0).complete(CommandResult.failed(Errors.REQUEST_TIMED_OUT, "lost"));
            TwoBrokers.WAIT.until(() -> outcomes.size() == 2);
            assertThat(write(brokers)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);

            outcomes.get(1)
                    .complete(brokers.controller.apply(
                            new Command.DeleteEmptyTopics(List.of(new Command.EmptyTopic(real.id(), List.of())))));
            assertThat(write(brokers)).isEqualTo(Errors.NONE);
        }
    }

    private static Errors write(TwoBrokers brokers) throws Exception {
        return brokers.append(TestBatches.plain(0, 1, 0))
                .get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS)
                .error();
    }
}
