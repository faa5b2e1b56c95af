package io.braid.broker;

import io.braid.broker.archive.store.ObjectStores;
import io.braid.broker.config.RemoteStorageSettings;
import io.braid.broker.resource.DescriptorTable;
import io.braid.log.LogDirectory;
import io.braid.log.config.LogConfig;
import io.braid.log.disk.DiskDriver;
import io.braid.log.disk.SharedMemory;
import io.braid.log.disk.TmpfsMemory;
import io.braid.log.store.ObjectStore;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.raft.RaftMember;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The machine that a node runs on, which a simulation replaces. Immutable.
 *
 * @param files the file system of {@code log.dirs} and {@code metadata.log.dir}
 * @param disk the driver for that file system
 * @param memory keeps the ends of the logs for the next process
 * @param stores opens the store of {@code remote.storage.url}, which the node closes
 * @param logSizes adjusts the initial settings of the logs, so that a simulation can go below the configurable minimums
 * @param raft starts a controller's member of the metadata quorum
 */
public record NodePlatform(
        NodeRuntime runtime,
        FileSystem files,
        DiskDriver disk,
        SharedMemory memory,
        Function<RemoteStorageSettings, ObjectStore> stores,
        UnaryOperator<LogConfig> logSizes,
        RaftMember.Factory raft,
        DescriptorTable descriptors) {
    /** The platform of a real node. */
    public static final NodePlatform SYSTEM = new NodePlatform(
            NodeRuntime.SYSTEM,
            FileSystems.getDefault(),
            LogDirectory.SYSTEM_DRIVER,
            TmpfsMemory.in(Path.of("/dev/shm")),
            ObjectStores::open,
            UnaryOperator.identity(),
            RaftMember.RATIS,
            DescriptorTable.SYSTEM);
}
