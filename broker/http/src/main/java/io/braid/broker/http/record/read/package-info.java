/** Pages, histories and event streams of records, and their cursors. */
package io.braid.broker.http.record.read;
