package io.braid.controller;

/**
 * The limit for one change to the schema registry. The command carries it, so that every controller decides alike.
 *
 * @param owner the principal whose share the change uses, or "" if the change may use all of {@code maxBytes}
 * @param maxBytes the limit of the entire registry
 */
public record SchemaQuota(String owner, long maxBytes) {
    public static final SchemaQuota UNLIMITED = new SchemaQuota("", Long.MAX_VALUE);

    /** The name of the setting, for error messages. */
    public static final String SETTING = "schema.registry.max.bytes";

    /** An owner's share of the capacity that other owners leave free. */
    public static final int SHARE_PERCENT = 75;
}
