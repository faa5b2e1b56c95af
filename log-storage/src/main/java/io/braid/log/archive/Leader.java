package io.braid.log.archive;

import io.braid.log.remote.ObjectName;
import java.io.IOException;

/** A replica's role, as far as the archive depends on it. Called on the shard thread. */
public interface Leader {
    /** Returns the leader epoch, or -1 unless the replica leads and has committed the entries of earlier leaders. */
    int epoch();

    /** Returns whether every assigned replica is in the ISR. */
    boolean allInSync();

    /** Appends a cut as a document of its own. */
    void appendCut() throws IOException;

    void appendCatalog(ObjectName name) throws IOException;
}
