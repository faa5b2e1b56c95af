package io.braid.broker.node;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test that exceeds a limit on a node with a small heap. Each annotation is a row of docs/reference/resource-limits.md, so
 * the table lists no limit without a test, and its values come from the production code.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@Repeatable(Limit.Several.class)
public @interface Limit {

    /** The category of a limit. */
    enum Kind {
        /** Data that a client sends. */
        INPUT,
        /** State that the node keeps for clients, in memory or on disk. */
        STATE,
        /** Data that the node sends. */
        RESPONSE,
        /** Capacity that users share, and one user's share of it. */
        SHARED
    }

    Kind kind();

    /** The limited quantity, such as "Length of a user name". */
    String of();

    /** The broker setting that holds the limit; the table shows its default. Empty for a fixed limit. */
    String setting() default "";

    /** A constant of the production code. It replaces the default of the setting in the table. */
    long value() default -1;

    /** The unit of the value, such as "bytes" or "% of the heap". If empty, the setting's unit applies. */
    String unit() default "";

    /** The result for a client that exceeds the limit, such as "`INVALID_REQUEST`" or "HTTP 413". */
    String error();

    /** Container for a test that exceeds several limits. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.METHOD)
    @interface Several {
        Limit[] value();
    }
}
