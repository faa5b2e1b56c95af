/** Converts keys, values and records to and from JSON, with or without schemas. */
package io.braid.broker.http.record.format;
