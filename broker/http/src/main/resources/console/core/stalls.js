/**
 * Detects stalled partitions: those that have lag and whose committed offset does not advance. The observations last as long as the browser tab,
 * even while it shows another page.
 */

/** @typedef {Map<string, { committed?: number, sinceMs: number }>} Observations */

/** @type {Map<string, Observations>} */
const groups = new Map();

/** @param {Api.GroupPartition} partition */
const keyOf = ({ topic, partition }) => `${topic}:${partition}`;

/**
 * Records a group's current offsets.
 * @param {string} id
 * @param {Api.GroupPartition[]} partitions
 * @param {number} nowMs
 * @returns {(partition: Api.GroupPartition) => number} for how many milliseconds a partition has been stalled
 */
export function trackStalls(id, partitions, nowMs) {
  const previous = groups.get(id);
  /** @type {Observations} */
  const current = new Map();
  for (const partition of partitions.filter(({ lag = 0 }) => lag > 0)) {
    const last = previous?.get(keyOf(partition));
    current.set(keyOf(partition), last && last.committed === partition.committed ? last : { committed: partition.committed, sinceMs: nowMs });
  }
  groups.set(id, current);
  return (partition) => nowMs - (current.get(keyOf(partition))?.sinceMs ?? nowMs);
}
