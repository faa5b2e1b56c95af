package io.braid.perf.measure;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** The inclusive bounds of a numeric option of a {@link Benchmark}. Without this annotation, it must be positive. */
@Retention(RetentionPolicy.RUNTIME)
public @interface Range {
    long min() default 1;

    long max() default Long.MAX_VALUE;
}
