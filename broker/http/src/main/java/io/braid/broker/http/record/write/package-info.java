/** Parses the records of requests, and appends them with their conditions and ids. */
package io.braid.broker.http.record.write;
