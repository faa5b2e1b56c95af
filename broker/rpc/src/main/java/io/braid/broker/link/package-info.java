/**
 * The status of mirror links as brokers and operator tools exchange it. Start with {@link
 * io.braid.broker.link.MirrorStatus}. All classes are immutable.
 */
package io.braid.broker.link;
