package io.braid.quorum.raft;

import io.braid.protocol.limit.RetryDelay;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supervises this controller's Raft member on a dedicated thread, to fill gaps in Ratis:
 *
 * <ul>
 * <li>Restarts a member that closed because it is not a voter. A joining member closes if the leader dies before
 *     confirming its membership, and a removed member should keep running, along with the broker in its process.
 * <li>Reports a member that closed after an internal error; otherwise the process would keep running without a
 *     controller.
 * <li>Reconnects to unresponsive voters ({@link SilentVoters}).
 * <li>Backs up the term and the voters, which Ratis loses if a write fails, and checks the free disk space.
 * <li>Records the last committed entry, because Ratis mistakes a lost end of its log for an interrupted write.
 * <li>Deletes the files of aborted snapshot transfers.
 * </ul>
 */
final class MemberWatch implements AutoCloseable {
    private static final long INTERVAL_MS = 500;
    /**
     * The number of checks after which a closed member counts as failed, unless Ratis has reported that it is not a
     * voter. Ratis reports that only after closing the member, and a busy machine can delay the report.
     */
    private static final int MAX_CLOSED_CHECKS = 20;
    /** The same for a member that has finished closing and is a voter according to its own log. */
    private static final int MAX_CLOSED_VOTER_CHECKS = 6;

    private static final long FIRST_PAUSE_NS = 1_000_000_000L;
    private static final long MAX_PAUSE_NS = 60_000_000_000L;
    private static final Logger LOG = LoggerFactory.getLogger(MemberWatch.class);

    private final RaftServer server;
    private final BooleanSupplier outside;
    private final SilentVoters voters;
    private final Path directory;
    private final MetadataSpace space;
    private final Runnable onClosed;
    private final ScheduledThreadPoolExecutor thread;
    private Optional<RaftStateBackup> noted = Optional.empty();
    private List<Path> transfers = List.of();
    private String lastWarning = "";
    private long recordedIndex = -1; // guarded by this
    private int closedChecks;
    private long startedNs = System.nanoTime();
    private long aliveNs = startedNs;
    private final RetryDelay pauseNs = new RetryDelay(FIRST_PAUSE_NS, MAX_PAUSE_NS);

    /**
     * Creates a watch, which {@link #start} activates.
     *
     * @param outside whether a closed member closed because it is not a voter
     * @param directory the metadata log directory
     * @param onClosed called, possibly more than once, when the member has closed permanently; must not block
     */
    MemberWatch(RaftServer server, BooleanSupplier outside, Path directory, MetadataSpace space, Runnable onClosed) {
        this.server = server;
        this.outside = outside;
        this.voters = new SilentVoters(server);
        this.directory = directory;
        this.space = space;
        this.onClosed = onClosed;
        this.thread = new ScheduledThreadPoolExecutor(1, task -> {
            Thread owner = new Thread(task, "braid-quorum-watch");
            owner.setDaemon(true);
            return owner;
        });
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    void start() {
        var unused = thread.scheduleWithFixedDelay(this::check, INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    /** Also replaces a silent leader. */
    void watchLeader(Duration electionTimeout) {
        SilentLeader leader = new SilentLeader(server, electionTimeout);
        var unused =
                thread.scheduleWithFixedDelay(leader, leader.intervalMs(), leader.intervalMs(), TimeUnit.MILLISECONDS);
    }

    private void check() {
        try {
            if (server.getLifeCycleState().isClosingOrClosed()) {
                onClosed.run();
                return;
            }
            RaftServer.Division division = server.getDivision(RaftSetup.GROUP);
            if (!division.getInfo().isAlive()) {
                onMemberClosed(division, System.nanoTime());
                return;
            }
            closedChecks = 0;
            aliveNs = System.nanoTime();
            voters.check(division, System.nanoTime());
            space.check();
            note(division);
            transfers = new RatisInstallation(RaftDirectory.group(directory)).deleteAborted(transfers);
            TermIndex end =
                    division.getRaftLog().getTermIndex(division.getRaftLog().getLastCommittedIndex());
            if (end != null) {
                recordEnd(end);
            }
        } catch (IOException | RuntimeException e) {
            if (!e.toString().equals(lastWarning)) {
                lastWarning = e.toString();
                LOG.warn("cannot check the Raft member: {}", lastWarning);
            }
        }
    }

    /**
     * Handles a closed member. A voter is reported as failed. A non-voter is restarted with exponential backoff,
     * because one that does not know of its removal requests votes after each start and is closed again.
     */
    private void onMemberClosed(RaftServer.Division division, long nowNs) {
        if (!outside.getAsBoolean()) {
            boolean closedVoter = division.getInfo().getLifeCycleState() == LifeCycle.State.CLOSED
                    && division.getRaftConf().getPeer(server.getId()) != null;
            if (++closedChecks >= (closedVoter ? MAX_CLOSED_VOTER_CHECKS : MAX_CLOSED_CHECKS)) {
                onClosed.run();
            }
        } else if (nowNs - startedNs >= pauseNs.last()) {
            if (aliveNs - startedNs >= MAX_PAUSE_NS) {
                pauseNs.reset();
            }
            pauseNs.next();
            startedNs = nowNs;
            closedChecks = 0;
            LOG.info("event=member_started_again reason=\"it does not vote\"");
            try {
                RaftSetup.restartMember(server);
            } catch (IOException | RuntimeException e) {
                LOG.error("cannot restart the Raft member", e);
                onClosed.run();
            }
        }
    }

    /** Backs up the term and the voters once the voters are committed, which is also when Ratis writes them. */
    private void note(RaftServer.Division division) throws IOException {
        RaftConfiguration agreed = division.getRaftConf();
        long index = agreed.getLogEntryIndex();
        if (index >= 0 && index <= division.getRaftLog().getLastCommittedIndex()) {
            RaftStorageMetadata stored =
                    division.getRaftStorage().getMetadataFile().getMetadata();
            String vote = Objects.toString(stored.getVotedFor(), "");
            Optional<RaftStateBackup> now = Optional.of(
                    new RaftStateBackup(stored.getTerm(), vote, LogProtoUtils.toLogEntryProto(agreed, null, index)));
            if (!now.equals(noted)) {
                now.get().write(directory);
                noted = now;
            }
        }
    }

    /** Records a committed entry, unless it or a later one is recorded. Any thread. */
    synchronized void recordEnd(TermIndex end) throws IOException {
        if (end.getIndex() > recordedIndex) {
            MetadataFiles.writeEnd(directory, end);
            recordedIndex = end.getIndex();
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
