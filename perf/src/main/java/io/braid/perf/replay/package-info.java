/** A load generator that replays pre-encoded requests, and a minimal server that shows the machine's limit. */
package io.braid.perf.replay;
