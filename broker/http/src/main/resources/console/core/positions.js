/** 0,1,2,5 is 0-2,5. */
export function ranges(partitions) {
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
