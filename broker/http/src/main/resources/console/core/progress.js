/**
 * Since when partitions stand still although their group has more to read, as this page has seen it. That is kept as long as the page is open, also while
 * another part of it is shown. Pure but for that memory.
 */
const groups = new Map();

const nameOf = ({ topic, partition }) => `${topic}:${partition}`;

/** Takes in where a group is now; gives a function that tells for how long a partition has not moved. */
export function standing(id, partitions, nowMs, known = groups) {
  const before = known.get(id) ?? new Map();
  const places = new Map();
  for (const one of partitions.filter(({ lag }) => lag > 0)) {
    const place = before.get(nameOf(one));
    places.set(nameOf(one), place?.committed === one.committed ? place : { committed: one.committed, sinceMs: nowMs });
  }
  known.set(id, places);
  return (one) => (places.has(nameOf(one)) ? nowMs - places.get(nameOf(one)).sinceMs : 0);
}
