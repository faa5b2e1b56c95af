/** {@code braid perf mirror}: compares a mirror link with MirrorMaker 2. */
package io.braid.perf.mirror;
