/**
 * The handlers of operator requests for mirror links. Start with {@link
 * io.braid.broker.mirror.operate.AlterMirrorHandler}. All classes are thread-safe.
 */
package io.braid.broker.mirror.operate;
