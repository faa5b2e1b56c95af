package io.braid.simulation.mirror;

import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Cluster;
import org.apache.kafka.common.protocol.ApiKeys;

/** The system that the link believes it copies from. Probes hide the features that such a source lacks. */
enum SourceKind {
    BRAID,
    /** Has no change feeds. */
    KAFKA,
    /** Also fetches by name and without epochs, so the link must compare batches. */
    OLD_KAFKA;

    private static final short OLD_FETCH_VERSION = 11;

    void presentTo(Cluster standby) {
        // Kafka returns a batch if it has one. The disguised source may return none, which then proves no gap.
        Probes.around("io.braid.broker.mirror.fetch.PartitionFetcher.onQuiet", call -> {
            call.arguments()[1] = false;
            return call.proceed();
        });
        Probes.around(
                "io.braid.protocol.BraidIdentity.isBraid",
                call -> this != BRAID && standby.caller().isPresent() ? false : call.proceed());
        Probes.around(
                "io.braid.broker.mirror.source.SourceConnection.version",
                call -> this == OLD_KAFKA && call.argument(Short.class) == ApiKeys.FETCH.id
                        ? OLD_FETCH_VERSION
                        : call.proceed());
    }
}
