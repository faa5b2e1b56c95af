package io.braid.simulation.run;

import io.braid.simulation.applications.ApplicationWorkload;
import io.braid.simulation.archive.ArchiveWorkload;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.coordinators.GroupWorkload;
import io.braid.simulation.coordinators.OffsetWorkload;
import io.braid.simulation.coordinators.StreamsWorkload;
import io.braid.simulation.coordinators.TokenWorkload;
import io.braid.simulation.coordinators.TransactionWorkload;
import io.braid.simulation.erasure.ErasureWorkload;
import io.braid.simulation.faults.ClockJumps;
import io.braid.simulation.faults.DiskFaults;
import io.braid.simulation.keys.KeyWorkload;
import io.braid.simulation.live.LiveWorkload;
import io.braid.simulation.live.ProjectionWorkload;
import io.braid.simulation.live.TransferWorkload;
import io.braid.simulation.mirror.MirrorWorkload;
import io.braid.simulation.mqtt.MqttWorkload;
import io.braid.simulation.operators.OperatorWorkload;
import io.braid.simulation.queues.QueueWorkload;
import io.braid.simulation.records.ConditionWorkload;
import io.braid.simulation.records.GatewayWorkload;
import io.braid.simulation.records.SchemaWorkload;
import io.braid.simulation.replication.ColdStateWorkload;
import io.braid.simulation.replication.PlacementWorkload;
import io.braid.simulation.replication.UncleanElections;
import io.braid.simulation.topics.BalancerWorkload;
import io.braid.simulation.topics.CompactionWorkload;
import io.braid.simulation.topics.EmptyTopicWorkload;
import io.braid.simulation.topics.MoveWorkload;
import io.braid.simulation.topics.RetentionWorkload;
import io.braid.simulation.topics.TopicWorkload;
import io.braid.simulation.views.ViewWorkload;
import java.util.Locale;
import java.util.function.Function;

/** The features that a run combines, in the order in which they start. To add one, write a {@link Workload} and list it here. */
public enum Feature {
    /**
     * Records expire by time and size, with changing limits; DeleteRecords hits all shared topics.
     *
     * <p>Checks: only expired records are deleted, and none of an open transaction; deleted records stay deleted.
     */
    RETENTION(RetentionWorkload::new),
    /**
     * A shared topic and a table with tombstones are compacted, sometimes in partial passes, with changing codecs and
     * lags.
     *
     * <p>Checks: the newest committed record of each key survives; a deleted key stays deleted; replaced records are
     * eventually removed.
     */
    COMPACTION(CompactionWorkload::new),
    /**
     * Readers of topics and keys use each node's shared reader, stall, and resume on other nodes; named producers use
     * its shared writer, and retry on other nodes.
     *
     * <p>Checks: no reader has a gap or a duplicate; only a log start moves a reader; a retry is stored once.
     */
    LIVE_STREAMS(LiveWorkload::new),

    /**
     * Partitions move to shared or pinned shards and back, or change their replication factor; some moves are
     * redirected or cancelled.
     *
     * <p>Checks: the source accepts no write after the handover; epochs increase; in the end, only leftovers that a
     * view reads remain.
     */
    MOVES(MoveWorkload::new),
    /**
     * A group reads a view of the shared topics; other consumers seek at both isolation levels, and look up times and
     * lag.
     *
     * <p>Checks: each record has one offset and one source, and arrives in order, even from added partitions; in the
     * end, the view and its lookups match the topics, and each shard's expiry mark covers the committed records that have
     * expired. Marks are not checked with disk faults or the archive.
     */
    VIEWS(ViewWorkload::new),
    /**
     * Topics, some with hundreds of partitions, are created, written immediately, deleted under a producer and
     * re-created.
     *
     * <p>Checks: first batches are stored in order; a re-created topic starts empty; no replica keeps data of a deleted
     * topic.
     */
    TOPICS(TopicWorkload::new),
    /**
     * Leaders delete empty topics while producers write to them.
     *
     * <p>Checks: a topic with an acknowledged record stays; an empty one is deleted.
     */
    EMPTY_TOPICS(EmptyTopicWorkload::new),
    /**
     * With low thresholds, the balancer evens out a skewed load and replaces lost brokers.
     *
     * <p>Checks: its moves complete; all other checks still hold.
     */
    BALANCER(BalancerWorkload::new),
    /**
     * A producer writes to more partitions than the state cache holds, while state readers are slow.
     *
     * <p>Checks: parked appends keep their order; evicted partitions keep their records.
     */
    COLD_STATE(ColdStateWorkload::new),
    /**
     * Shards move, brokers are cordoned, preferred leaders are elected, and pools gain replicas.
     *
     * <p>Checks: all other checks still hold, and every move completes.
     */
    PLACEMENT(PlacementWorkload::new),
    /**
     * An outdated replica replaces a leader that has committed alone, and faults destroy the last copy of that shard. It
     * does nothing together with moves, the archive or operators, or with placement on three nodes.
     *
     * <p>Checks: the replicas converge, a fault loses only entries that no replica still has, and other shards lose nothing;
     * the former leader keeps its committed entries while the election appears unforced.
     */
    UNCLEAN_ELECTIONS(UncleanElections::new),
    /**
     * One or two log directories are slow, hanging, full, failing or replaced; a failed fsync drops dirty pages; nodes
     * die during a change of a file; reads, indexes, checkpoints, state files and sealed records are corrupt; flushed entries vanish.
     *
     * <p>Checks: all other checks still hold; every replica is repaired, and every demotion ends.
     */
    DISKS(DiskFaults::new),
    /**
     * Each broker's wall clock jumps every few seconds, and is off by up to 10 s.
     *
     * <p>Checks: all other checks still hold.
     */
    CLOCK_JUMPS(ClockJumps::new),
    /**
     * Braid's and Kafka's share consumers read topics and a view, with default settings or with ordering, delays,
     * backoff and isolation that the seed selects; workers accept, release, reject, renew, stall and die; dead letters
     * lose their responses; memory runs short; an operator adds partitions, deletes records, changes settings,
     * redrives, resets and deletes.
     *
     * <p>Checks: every record is accepted, failed or deleted, and the backlog drains; a confirmed record is not
     * delivered again, except by the deposed leader of an unordered queue; each key keeps its order; no delivery
     * precedes its due time or backoff; each dead letter is stored once and intact; {@code read_committed} delivers no
     * aborted or open record; a successful redrive, reset or deletion is complete.
     */
    QUEUES(QueueWorkload::new),
    /**
     * A second cluster with its own faults copies the shared topics, and others that are grown, configured, purged and
     * re-created; the source appears as Braid or as Kafka; an operator pauses, alters and promotes the link, sometimes
     * by force.
     *
     * <p>Checks: a copy equals its source, or stops for a cause; settings, group offsets, views, ACLs and quotas
     * follow; the link deletes no copy that has records; a promotion loses nothing unless it reports that; new records
     * are stored; the group continues at its offset.
     */
    MIRRORING(MirrorWorkload::new),
    /**
     * All topics are tiered to a store that fails, stalls, and loses or corrupts objects; an operator creates, holds
     * and verifies restore points, and restores topics and new clusters from them; with placement, shards move off a
     * broker whose objects are then damaged; a copy of the stopped cluster starts.
     *
     * <p>Checks: the objects of every possible leader and restore point exist; no last copy is deleted; replicas repair
     * lost objects; a restore has every record from before its point, or names the gaps; in the end, everything is
     * archived and no dead batch or orphan remains; the copy changes no object.
     */
    ARCHIVE(ArchiveWorkload::new),
    /**
     * Producers of Braid and kafka-clients commit, abort, time out, die and fence each other; the operator fences them
     * and changes {@code transaction.version}.
     *
     * <p>Checks: transactions are atomic, even if their outcome is unknown, and accept no records after their end;
     * acknowledged markers are committed; decisions survive failovers; no transaction stays open; in a
     * cluster without fsync, a commit to a topic with fsync returns only after its markers are on a disk.
     */
    TRANSACTIONS(TransactionWorkload::new),
    /**
     * Plain and transactional commits to up to 600 partitions, with low limits for the heap, log snapshots, and
     * checkpoints on leaders and followers; offsets expire; offsets, the group and a topic are deleted.
     *
     * <p>Checks: the stable offset is the newest committed one; deleted and expired offsets do not return.
     */
    OFFSETS(OffsetWorkload::new),
    /**
     * Consumers of Braid and kafka-clients use either protocol or both, with scans, patterns and a static member; they
     * leave, stall and die; the operator describes, resets and deletes the group.
     *
     * <p>Checks: the group receives every committed record, even from added partitions with {@code
     * auto.offset.reset=latest}; a partition has one owner; the group becomes stable.
     */
    GROUPS(GroupWorkload::new),
    /**
     * The threads of a streams group join, leave, crash, and start their tasks late.
     *
     * <p>Checks: no task is active on two members or runs twice in a process; group epochs survive failovers; no
     * heartbeat gets a fatal error.
     */
    STREAMS(StreamsWorkload::new),
    /**
     * A client creates, renews, expires and removes delegation tokens, and authenticates with them on random brokers.
     *
     * <p>Checks: an expired or removed token never authenticates, even after a failover or restart; a valid token does.
     */
    TOKENS(TokenWorkload::new),
    /**
     * Conditional appends compete with all other producers.
     *
     * <p>Checks: a batch is stored only at its expected offset; a rejected batch is never stored.
     */
    CONDITIONS(ConditionWorkload::new),
    /**
     * A producer and a consumer use gateway listeners, sometimes with low limits for held requests.
     *
     * <p>Checks: each record is stored once and in order, and is received.
     */
    GATEWAYS(GatewayWorkload::new),
    /**
     * Broker, topic, rule and group settings get values generated from the key tables; topics gain partitions; quotas
     * change; {@code metadata.version} starts low, if the other features permit it, and rises; every read-only API is sent in random versions.
     *
     * <p>Checks: accepted settings are described, even after failovers; every query gets a response, and none is
     * UNKNOWN_SERVER_ERROR.
     */
    OPERATORS(OperatorWorkload::new),
    /**
     * All brokers register conflicting schemas concurrently, also during elections; a producer immediately uses each
     * new id in a validated topic.
     *
     * <p>Checks: schemas and ids correspond one to one; no version is incompatible; no acknowledged version is lost or
     * rejected by a broker.
     */
    SCHEMAS(SchemaWorkload::new),
    /**
     * Plain, transactional and conditional writers with different partitioners compete for the keys of a permanent, a
     * compacted and an expiring topic, while readers use every kind of read by key; an operator changes {@code
     * key.index} and {@code key.partitioner}, adds partitions, deletes records and re-creates the topics; index files
     * are corrupt or missing; an isolated leader is asked to read.
     *
     * <p>Checks: every page matches the acknowledged writes and a full scan, also in shared, restored and mirrored
     * topics; conditional appends are linearizable; in the end, reads and appends succeed.
     */
    KEYS(KeyWorkload::new),

    /**
     * Clients on every node transfer money between the keys of two topics, some with a condition on a third key, and make unconditional
     * deposits. Responses are lost, and commands are repeated on other nodes, also much later. One topic may be compacted.
     *
     * <p>Checks: a command is stored once, in all its keys or in none; a retry returns the first offsets; the history is serializable; a
     * load shows every acknowledged write; no key stays locked.
     */
    TRANSFERS(TransferWorkload::new),
    /**
     * A generated application uses Braid's clients: names, patterns and wide topics on both sides of the scan threshold,
     * {@code latest}, four ways to commit, seeks and listeners. Its topics are created, deleted, re-created and denied.
     *
     * <p>Checks: the group receives every record since its start, and none from before; no call blocks after the faults;
     * commits and sends succeed; a commit stores a seek; a missing permission is reported.
     */
    APPLICATIONS(cluster -> new ApplicationWorkload(cluster, true)),
    /** The application of the same seed uses kafka-clients, as far as its guarantees go. That validates the checks. */
    KAFKA_APPLICATIONS(cluster -> new ApplicationWorkload(cluster, false)),
    /**
     * Keys, topics and prefixes are erased from busy, idle and compacted topics, during open transactions and while a
     * replica is offline; some runs have a standby, whose link is paused. Mixed runs often add moves, and the archive
     * with its holds.
     *
     * <p>Checks: a search of all files and decompressed objects finds the records before their erasure, and none when
     * the receipt completes; every receipt completes; all other records keep their offsets.
     */
    ERASURE(ErasureWorkload::new),
    /**
     * Readers alternate between a key's history and a live stream while transactions overlap. Braid's consumer waits for a group's commits.
     *
     * <p>Checks: each reader receives exactly the key's committed records; a wait ends after a commit beyond its offset, and never before.
     */
    PROJECTIONS(ProjectionWorkload::new),
    /**
     * Devices use MQTT 3.1.1 and 5 on any node. They publish with QoS 1 and 2, reuse packet ids, subscribe, lose their last packets,
     * leave connections open, and connect twice at once. A producer sends them commands, and an operator adds partitions.
     *
     * <p>Checks: acknowledged messages are stored and delivered in order, and once with QoS 2; a session survives, and has one owner; a
     * will is stored once, unless its device disconnected; a retained message is the latest; a shared subscription misses nothing.
     */
    MQTT(MqttWorkload::new),
    ;

    @SuppressWarnings("ImmutableEnumChecker") // Constructor references have no state.
    final Function<Cluster, Workload> workload;

    Feature(Function<Cluster, Workload> workload) {
        this.workload = workload;
    }

    /** Returns the name on the command line. */
    public String option() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
