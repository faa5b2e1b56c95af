/**
 * Formats sorted partition numbers as ranges: 0, 1, 2 and 5 become "0-2,5".
 * @param {number[]} partitions
 */
export function ranges(partitions) {
  /** @type {[first: number, last: number][]} */
  const all = [];
  for (const partition of partitions) {
    const last = all.at(-1);
    if (last && last[1] === partition - 1) {
      last[1] = partition;
    } else {
      all.push([partition, partition]);
    }
  }
  return all.map(([first, end]) => (first === end ? first : `${first}-${end}`)).join(',');
}
