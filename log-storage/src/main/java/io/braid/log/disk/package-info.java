/**
 * Disk primitives: range reads ({@link io.braid.log.disk.RangeReader}), flushing ({@link io.braid.log.disk.LogFlusher}), storage exceptions, and small files that survive a
 * power failure ({@link io.braid.log.disk.CheckedProperties}). Other modules may use this package.
 */
package io.braid.log.disk;
