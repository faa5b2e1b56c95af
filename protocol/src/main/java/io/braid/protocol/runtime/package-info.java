/**
 * The environment that server code receives instead of calling the JDK directly. Read
 * {@link io.braid.protocol.runtime.NodeRuntime} first. Files need no interface here, because every
 * {@link java.nio.file.Path} carries its file system.
 */
package io.braid.protocol.runtime;
