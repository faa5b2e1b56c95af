/** The default logging configuration, its key=value layout, and the suppression of repeated lines. */
package io.braid.broker.logging;
