/**
 * The position of a reader, which histories, pages, scans and event streams share. Start with {@link
 * io.braid.protocol.cursor.Cursor}. Everything here is immutable.
 */
package io.braid.protocol.cursor;
