/** The lowest index from `from` on at which `holds` is true, or `end` if there is none. It must stay true for all higher ones. */
export function firstIndex(from: number, end: number, holds: (index: number) => boolean): number {
  let [low, high] = [from, end];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
