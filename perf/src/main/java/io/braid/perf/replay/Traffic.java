package io.braid.perf.replay;

/**
 * An amount of data. Immutable.
 *
 * @param wireBytes the size of the Produce requests or Fetch responses, after compression
 */
record Traffic(long requests, long records, long wireBytes) {
    static final Traffic NONE = new Traffic(0, 0, 0);

    Traffic plus(Traffic other) {
        return new Traffic(requests + other.requests, records + other.records, wireBytes + other.wireBytes);
    }
}
