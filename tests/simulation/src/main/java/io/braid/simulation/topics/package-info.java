/** The life of topics and their records: creation, retention, compaction, moves and deletion. */
package io.braid.simulation.topics;
