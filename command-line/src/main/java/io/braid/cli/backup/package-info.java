/** The commands {@code braid backup} and {@code braid restore}. */
package io.braid.cli.backup;
