package io.braid.client.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a package, type or method that is public only because Braid's modules share it. Do not use it in applications: members added since
 * release 0.2.0 may change or disappear in any release.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.PACKAGE, ElementType.TYPE, ElementType.METHOD})
public @interface Internal {
    /** The types of an internal package that are supported API, together with their nested types. */
    Class<?>[] except() default {};
}
