/**
 * Runs a real node in a test's JVM. Read {@link io.braid.junit.BraidExtension} first; {@link
 * io.braid.junit.EmbeddedBraid} is the same node without JUnit.
 *
 * <p>This package depends only on the JDK and JUnit's API. The node and its libraries are jars inside this module's jar,
 * and run in a separate class loader ({@code NodeClassLoader}).
 */
package io.braid.junit;
