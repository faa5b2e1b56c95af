package io.braid.broker.resource;

import io.braid.broker.shard.directory.LogDirectories;
import io.braid.controller.balance.LoadReport;
import java.util.List;

/** Measures the disks of the log directories, for both the balancer and the console. Thread-safe. */
public final class LogDisks {
    private final LogDirectories directories;
    private final List<Volume> volumes;

    public LogDisks(LogDirectories directories) {
        this.directories = directories;
        this.volumes = directories.paths().stream().map(Volume::new).toList();
    }

    public List<LoadReport.Disk> measure() {
        return volumes.stream().map(this::disk).toList();
    }

    /** Returns the usage of the fullest disk, or -1 if no disk is online. */
    public int fullestPercent() {
        return measure().stream()
                .filter(disk -> disk.totalBytes() > 0)
                .mapToInt(disk -> (int) Math.round(100 * (1 - (double) disk.usableBytes() / disk.totalBytes())))
                .max()
                .orElse(-1);
    }

    /** Like df, excludes the reserved blocks from the size. */
    private LoadReport.Disk disk(Volume volume) {
        if (directories.failed(volume.directory())) {
            return new LoadReport.Disk(0, 0);
        }
        long usable = volume.usableBytes();
        return new LoadReport.Disk(volume.usedBytes() + usable, usable);
    }
}
