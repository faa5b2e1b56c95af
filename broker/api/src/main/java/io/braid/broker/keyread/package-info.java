/**
 * Serves reads by key. Start with {@link io.braid.broker.keyread.ReadKeysRound}, whose steps run one at a time, on the
 * connection's event loop while they are cheap and on reader threads after that.
 *
 * <p>Any step can end with a {@link io.braid.log.state.WouldBlockException} or wait for a download, and is then called
 * again. Every class therefore keeps its progress in fields, and changes them only after the I/O has succeeded.
 */
package io.braid.broker.keyread;
