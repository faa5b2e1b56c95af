package io.braid.broker.shard.directory;

import java.io.IOException;

/** Indicates that the log directory of a shard is unusable. */
public final class LogDirectoryOfflineException extends IOException {
    private static final long serialVersionUID = 1;

    LogDirectoryOfflineException(int shardId, String directory) {
        super("shard " + shardId + " is stored in log directory " + directory + ", which is offline");
    }
}
