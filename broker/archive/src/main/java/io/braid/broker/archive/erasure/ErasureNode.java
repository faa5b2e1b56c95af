package io.braid.broker.archive.erasure;

import io.braid.broker.archive.point.ErasureLedger;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.peer.OffsetRangesRequest.Partition;
import io.braid.broker.peer.OffsetRangesResponse.Range;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.ErasureDecisions;
import io.braid.image.ClusterImage;
import io.braid.image.Erasure;
import io.braid.image.ErasureTarget;
import io.braid.image.MetadataRecord.ErasureProgressed;
import io.braid.log.store.ObjectStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.errors.UnknownServerException;

/**
 * The parts of a broker that erasures use.
 *
 * @param ranges queries the leaders of partitions; blocks
 */
public record ErasureNode(
        NodeConfig config,
        MetadataSource metadata,
        Optional<ObjectStore> store,
        Function<List<Partition>, List<Range>> ranges) {
    private static final int REPORTS_PER_COMMAND = 200;

    int id() {
        return config.node().nodeId();
    }

    ClusterImage image() {
        return metadata.image();
    }

    /** Call this before reading end offsets, because a replaced leader lacks acknowledged records. Blocks. */
    void catchUp() {
        if (!await(metadata.catchUp())) {
            throw new BrokerNotAvailableException(
                    "no controller has confirmed the partitions' leaders; check braid health");
        }
    }

    /** Returns the default time from a request to its deadline. */
    long defaultWithinMs() {
        return config.remoteStorage().eraseDeadlineMs();
    }

    long nowMs() {
        return metadata.runtime().wallMs();
    }

    Optional<ErasureLedger> ledger() {
        return store.map(one -> new ErasureLedger(one, image().clusterId()));
    }

    /** Applies a command, or throws an {@link ApiException}. Blocks. */
    CommandResult submit(Command command) {
        return checked(metadata.submit(command));
    }

    /** Repeats a command until it has deleted all its topics, and returns the stored erasure. Blocks. */
    Erasure apply(Command.AlterErasure command, Function<Command, CompletableFuture<CommandResult>> submit) {
        long deleted;
        do {
            deleted = checked(submit.apply(command)).value();
        } while (deleted == ErasureDecisions.TOPICS_PER_COMMAND);
        return image().erasures().get(command.erasure().id()).orElseThrow();
    }

    Erasure replace(Erasure old, Erasure next) {
        return apply(new Command.AlterErasure(next, Optional.of(old.state())), metadata::submit);
    }

    /** Completes the targets of a starting erasure. */
    Erasure run(Erasure starting, List<ErasureTarget> letters) {
        Stream<ErasureTarget> added = letters.stream()
                .filter(target -> starting.target(target.topicId()).isEmpty());
        return replace(
                starting,
                starting.with(
                        Erasure.State.RUNNING,
                        Stream.concat(starting.targets().stream(), added).toList()));
    }

    void report(Erasure.State state, List<ErasureProgressed> reports) {
        for (int from = 0; from < reports.size(); from += REPORTS_PER_COMMAND) {
            submit(new Command.ReportErasures(
                    state, reports.subList(from, Math.min(reports.size(), from + REPORTS_PER_COMMAND))));
        }
    }

    static <T> T await(CompletableFuture<T> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw new UnknownServerException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BrokerNotAvailableException("the broker is stopping", e);
        }
    }

    private static CommandResult checked(CompletableFuture<CommandResult> submitted) {
        CommandResult result = await(submitted);
        if (!result.ok()) {
            throw result.error().exception(result.message().isEmpty() ? null : result.message());
        }
        return result;
    }
}
