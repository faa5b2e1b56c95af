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

    /** What a limit applies to. */
    enum Kind {
        /** What a client sends. */
        INPUT,
        /** What the node remembers or stores for clients. */
        STATE,
        /** What the node sends. */
        RESPONSE,
        /** Capacity that users share, and one user's part of it. */
        SHARED
    }

    Kind kind();

    /** What is limited, such as "Length of a user name". */
    String of();

    /** The broker setting that holds the limit; the table shows its default. Empty for a fixed limit. */
    String setting() default "";

    /** A constant of the production code. It replaces the default of the setting in the table. */
    long value() default -1;

    /** Follows the value, such as "bytes" or "% of the heap". Empty for the unit of the setting. */
    String unit() default "";

    /** What a client gets beyond the limit, such as "`INVALID_REQUEST`" or "HTTP 413". */
    String error();

    /** Container for a test that exceeds several limits. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.METHOD)
    @interface Several {
        Limit[] value();
    }
}
