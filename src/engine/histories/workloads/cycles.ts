/** Finds a short cycle in a directed graph, in linear time and without recursion. */

export interface Edge {
  readonly from: number;
  readonly to: number;
}

/** Each start costs a search of the graph. More of them would only make the cycle a little shorter. */
const STARTS_MAX = 16;

/** Null if the graph, whose vertices are numbered below `size`, has no cycle. */
export function shortCycle<Each extends Edge>(size: number, edges: readonly Each[]): Each[] | null {
  const leaving = Array.from({ length: size }, (): Each[] => []);
  for (const edge of edges) leaving[edge.from]!.push(edge);
  const cycles = verticesOnCycles(leaving).map((start) => shortestThrough(start, leaving));
  return cycles.sort((one, other) => one.length - other.length)[0] ?? null;
}

/** A depth-first search. An edge back into its path closes a cycle. */
function verticesOnCycles(leaving: readonly (readonly Edge[])[]): number[] {
  const found = new Set<number>();
  const followed = new Int32Array(leaving.length);
  const states = leaving.map((): 'new' | 'on-path' | 'done' => 'new');
  for (let root = 0; root < leaving.length; root++) {
    const path = states[root] === 'new' ? [root] : [];
    while (path.length > 0 && found.size < STARTS_MAX) {
      const vertex = path.at(-1)!;
      const edge = leaving[vertex]![followed[vertex]!++];
      states[vertex] = edge === undefined ? 'done' : 'on-path';
      if (edge === undefined) path.pop();
      else if (states[edge.to] === 'on-path') found.add(edge.to);
      else if (states[edge.to] === 'new') path.push(edge.to);
    }
  }
  return [...found];
}

function shortestThrough<Each extends Edge>(start: number, leaving: readonly (readonly Each[])[]): Each[] {
  const reachedBy = new Map<number, Each>();
  const queue = [start];
  for (let at = 0; !reachedBy.has(start); at++) {
    for (const edge of leaving[queue[at]!]!) {
      if (reachedBy.has(edge.to)) continue;
      reachedBy.set(edge.to, edge);
      queue.push(edge.to);
    }
  }
  const cycle = [reachedBy.get(start)!];
  while (cycle.at(-1)!.from !== start) cycle.push(reachedBy.get(cycle.at(-1)!.from)!);
  return cycle.reverse();
}
