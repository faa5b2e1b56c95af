package io.braid.quorum.message;

import io.braid.controller.balance.LoadReport;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.List;
import java.util.Optional;

/** Sends a broker's load to the active controller. */
public final class ReportLoadRequest extends VendorMessage {
    private LoadReport report = new LoadReport(0, List.of(), List.of());

    public ReportLoadRequest() {
        super(VendorApis.REPORT_LOAD);
    }

    public ReportLoadRequest(LoadReport report) {
        this();
        this.report = report;
    }

    public LoadReport report() {
        return report;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeVarint(report.brokerId());
        out.writeList(report.disks(), (to, disk) -> {
            to.writeSigned(disk.totalBytes());
            to.writeSigned(disk.usableBytes());
        });
        out.writeList(report.replicas(), (to, replica) -> {
            to.writeVarint(replica.shardId());
            to.writeSigned(replica.disk());
            to.writeVarlong(replica.bytes());
            to.writeBoolean(replica.writes().isPresent());
            replica.writes().ifPresent(writes -> write(to, writes));
        });
    }

    private static void write(ByteWriter out, LoadReport.Writes writes) {
        out.writeVarlong(writes.bytesPerSecond());
        out.writeVarlong(writes.recordsPerSecond());
        out.writeList(writes.hottest(), (to, hot) -> {
            to.writeUuid(hot.topicId());
            to.writeVarint(hot.partition());
            to.writeVarlong(hot.load());
            to.writeVarlong(hot.bytes());
        });
    }

    @Override
    protected void decode(ByteReader in) {
        report = new LoadReport(
                in.readVarint(),
                in.readList(from -> new LoadReport.Disk(from.readSigned(), from.readSigned())),
                in.readList(from -> new LoadReport.Replica(
                        from.readVarint(),
                        from.readSignedInt(),
                        from.readVarlong(),
                        from.readBoolean() ? Optional.of(readWrites(from)) : Optional.empty())));
    }

    private static LoadReport.Writes readWrites(ByteReader in) {
        return new LoadReport.Writes(
                in.readVarlong(),
                in.readVarlong(),
                in.readList(from -> new LoadReport.HotPartition(
                        from.readUuid(), from.readVarint(), from.readVarlong(), from.readVarlong())));
    }
}
