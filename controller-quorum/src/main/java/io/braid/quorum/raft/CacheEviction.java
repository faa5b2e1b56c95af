package io.braid.quorum.raft;

import java.io.IOException;
import java.lang.reflect.Field;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the Ratis thread that evicts cached segments of the Raft log. A closing log holds its lock while it joins that
 * thread, and the thread waits for the same lock if it has just found a segment to evict. This deadlock hangs the
 * node's shutdown. Ratis has no API to stop the thread first, so this class uses reflection.
 */
final class CacheEviction {
    private static final Logger LOG = LoggerFactory.getLogger(CacheEviction.class);

    private CacheEviction() {}

    /** Stops the thread, waiting for any pass in progress. Call this before closing a Raft member or its server. */
    static void end(RaftServer server) {
        try {
            RaftLog log = server.getDivision(RaftSetup.GROUP).getRaftLog();
            Field eviction = log.getClass().getDeclaredField("cacheEviction");
            eviction.setAccessible(true);
            ((AutoCloseable) eviction.get(log)).close();
        } catch (IOException e) {
            LOG.debug("there is no log to close", e);
        } catch (Exception e) {
            LOG.warn("event=cache_eviction_not_ended reason=\"{}\"", e.toString());
        }
    }
}
