package io.braid.quorum.message;

import io.braid.protocol.ApiCatalog;

/** The API keys between brokers and controllers. */
public final class VendorApis {
    public static final short REGISTER_BROKER = 10_000;
    public static final short BROKER_HEARTBEAT = 10_001;
    public static final short FETCH_METADATA = 10_002;
    public static final short SUBMIT_COMMAND = 10_003;
    public static final short QUORUM_STATUS = 10_004;
    public static final short ALTER_QUORUM = 10_005;
    public static final short REPORT_LOAD = 10_119;
    public static final short DESCRIBE_BALANCER = 10_120;

    /** The APIs of a controller's listener. */
    public static final ApiCatalog CATALOG = addTo(ApiCatalog.builder()).build();

    private VendorApis() {}

    public static ApiCatalog.Builder addTo(ApiCatalog.Builder catalog) {
        return catalog.vendor(
                        REGISTER_BROKER, "RegisterBroker", RegisterBrokerRequest::new, RegisterBrokerResponse::new)
                .vendor(BROKER_HEARTBEAT, "BrokerHeartbeat", BrokerHeartbeatRequest::new, BrokerHeartbeatResponse::new)
                .vendor(FETCH_METADATA, "FetchMetadata", FetchMetadataRequest::new, FetchMetadataResponse::new)
                .vendor(SUBMIT_COMMAND, "SubmitCommand", SubmitCommandRequest::new, SubmitCommandResponse::new)
                .vendor(REPORT_LOAD, "ReportLoad", ReportLoadRequest::new, ReportLoadResponse::new)
                .vendor(
                        DESCRIBE_BALANCER,
                        "DescribeBalancer",
                        DescribeBalancerRequest::new,
                        DescribeBalancerResponse::new)
                .vendor(QUORUM_STATUS, "QuorumStatus", QuorumStatusRequest::new, QuorumStatusResponse::new)
                .vendor(ALTER_QUORUM, "AlterQuorum", AlterQuorumRequest::new, AlterQuorumResponse::new);
    }
}
