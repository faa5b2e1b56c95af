package io.braid.controller;

/** Limits on commands, checked before a command is proposed. */
public final class Limits {
    /** The maximum size of an encoded command, well below the Raft log's limit of 16 MiB per entry. */
    public static final int MAX_COMMAND_BYTES = 8 << 20;
    /** The maximum number of topics, which keeps their count within an int on any heap. */
    public static final int MAX_TOPICS = 1_000_000_000;

    /** The maximum number of partitions of a topic. */
    public static final int MAX_PARTITIONS = 10_000_000;
    /** The maximum number of individually placed partitions of a topic. As many leftovers block further moves. */
    public static final int MAX_RELOCATIONS = 100_000;
    /** The number of a partition's leftovers that blocks further moves. */
    public static final int MAX_LEFTOVERS = 256;
    /** The maximum number of steps in an operator's command to move partitions. */
    public static final int MAX_MOVE_STEPS = 2_000;
    /** The maximum number of config keys on one resource. */
    public static final int MAX_CONFIG_KEYS = 1_000;
    /** The maximum length of a config value, in characters. */
    public static final int MAX_CONFIG_VALUE = 32_767;
    /** The maximum number of ACLs that one command creates or deletes, as in Kafka. */
    public static final int MAX_ACLS_PER_REQUEST = 10_000;
    /** The maximum number of hosts in the ACLs of one principal on one resource. */
    public static final int MAX_ACL_HOSTS = 1_000;
    /** The broker setting that limits the delegation tokens of one owner, for error messages. */
    public static final String TOKENS_PER_OWNER_SETTING = "delegation.token.max.per.owner";

    /** The number of producer ids in one allocation. */
    public static final int PRODUCER_ID_BLOCK = 1_000;
    /** The maximum number of controllers, including those that are about to join. */
    public static final int MAX_CONTROLLERS = 15;
    /** The maximum number of registered brokers. */
    public static final int MAX_BROKERS = 10_000;
    /** The maximum number of commands in flight per client, that is, per process that submits commands. */
    public static final int MAX_IN_FLIGHT = 256;
    /** The maximum number of clients whose command results are retained to detect duplicates. */
    public static final int MAX_CLIENTS = 4_096;

    /** The maximum number of mirror links. */
    public static final int MAX_MIRROR_LINKS = 16;
    /** The maximum number of prefixes of a mirror link. */
    public static final int MAX_MIRROR_PREFIXES = 256;
    /** The maximum size of the addresses and client settings of a link's source. */
    public static final int MAX_MIRROR_SOURCE_BYTES = 512 << 10;
    /** The maximum number of individually stopped partitions of a mirrored topic. One more stops the entire topic. */
    public static final int MAX_MIRROR_FAULTS = 1_000;
    /** The maximum length of the reason for a stopped partition. */
    public static final int MAX_MIRROR_FAULT_REASON = 64;
    /** The maximum number of promotions in progress per link. */
    public static final int MAX_PROMOTIONS = 32;
    /** The maximum number of separately promoted topics and prefixes per link. */
    public static final int MAX_PROMOTED_SCOPES = 4_096;
    /** The maximum number of lines in the report of a promotion. */
    public static final int MAX_REPORT_LINES = 50;
    /** The maximum length of such a line. */
    public static final int MAX_REPORT_LINE = 600;

    /** The maximum number of versions of a subject, including soft-deleted ones. */
    public static final int MAX_SCHEMA_VERSIONS = 2_000;
    /** The maximum length of a subject's name, which can combine the names of a topic and a record type. */
    public static final int MAX_SUBJECT_LENGTH = 512;

    private Limits() {}
}
