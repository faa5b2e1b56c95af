package io.braid.broker.operator;

import io.braid.broker.share.QueueReport;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import org.apache.kafka.common.protocol.Errors;

/** The state of a share group's queues. A group without queues has an empty report. */
public final class DescribeQueuesResponse extends OperatorResponse {

    private QueueReport report = QueueReport.EMPTY;

    public DescribeQueuesResponse() {
        super(OperatorApis.DESCRIBE_QUEUES);
    }

    public DescribeQueuesResponse(Errors error, String message) {
        super(OperatorApis.DESCRIBE_QUEUES, error, message);
    }

    public DescribeQueuesResponse(QueueReport report) {
        this();
        this.report = report;
    }

    public QueueReport report() {
        return report;
    }

    @Override
    void encodeBody(ByteWriter out) {
        report.write(out);
    }

    @Override
    void decodeBody(ByteReader in) {
        report = QueueReport.read(in);
    }
}
