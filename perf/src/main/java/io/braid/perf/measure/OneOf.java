package io.braid.perf.measure;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** The allowed values of a string option of a {@link Benchmark}. */
@Retention(RetentionPolicy.RUNTIME)
public @interface OneOf {
    String[] value();
}
