/** The commands that erase topics or keys, and show the receipts. Start with {@code EraseCommand}. */
package io.braid.cli.erase;
