/**
 * The inputs for opening a log directory: settings ({@link io.braid.log.config.LogConfig}) and a listener for metrics
 * and logging ({@link io.braid.log.config.LogListener}). All other log packages may use them.
 */
package io.braid.log.config;
