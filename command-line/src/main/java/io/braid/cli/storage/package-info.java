/** The {@code braid storage} commands. */
package io.braid.cli.storage;
