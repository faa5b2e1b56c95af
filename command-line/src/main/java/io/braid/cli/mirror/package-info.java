/**
 * The {@code braid mirror} commands, which manage the links that copy topics from another cluster. Start with {@link
 * io.braid.cli.mirror.MirrorCommand}.
 */
package io.braid.cli.mirror;
