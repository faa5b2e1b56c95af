package io.braid.controller.balance;

import io.braid.image.BrokerImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A broker as it will be after the moves in progress and those of a {@link Draft}. Owned by one thread. */
final class PlannedBroker {
    final int id;
    final BrokerImage image;
    final Optional<LoadReport> report;
    final List<Integer> shards = new ArrayList<>();

    /** The bytes per second that it receives from producers and leaders, and sends to followers. */
    double traffic;

    long bytes;
    int leaderships;
    /** The bytes that it has yet to receive. */
    long incomingBytes;
    /** The number of copies that it sends or receives. */
    int copies;
    /** The number of leaderships that it gains or loses in this round. */
    int handovers;

    PlannedBroker(BrokerImage image, Optional<LoadReport> report) {
        this.id = image.id();
        this.image = image;
        this.report = report;
    }

    boolean isEligible() {
        return image.acceptsReplicas() && report.isPresent();
    }

    /** Returns the highest used fraction of a disk if that disk received more bytes, or 1 if no disk is online. */
    double diskUsage(long moreBytes) {
        double highest = -1;
        for (LoadReport.Disk disk : report.orElseThrow().disks()) {
            if (disk.totalBytes() > 0) {
                highest = Math.max(highest, 1 - (double) (disk.usableBytes() - moreBytes) / disk.totalBytes());
            }
        }
        return highest < 0 ? 1 : highest;
    }

    /** Returns whether more data fits under a limit, whichever directory the broker chooses for it. */
    boolean hasRoom(long moreBytes, double limit) {
        return diskUsage(incomingBytes + moreBytes) <= limit;
    }

    @Override
    public String toString() {
        return "broker " + id;
    }
}
