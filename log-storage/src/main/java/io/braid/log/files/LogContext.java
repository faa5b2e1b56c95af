package io.braid.log.files;

import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;

/**
 * The context shared by the components of a shard's log.
 *
 * @param shard the shard id
 * @param files the files in the shard's directory
 * @param events the event listener
 * @param directory the enclosing log directory
 */
public record LogContext(int shard, LogFiles files, LogListener events, DirectoryState directory) {
    public LogConfig config() {
        return directory.config();
    }
}
