/** Finds short cycles in a directed graph, without recursion. */

export interface Edge {
  readonly from: number;
  readonly to: number;
}

/** Each start costs a search of the graph. More of them would only make the cycle a little shorter. */
const STARTS_MAX = 16;
/** The search for the shortest cycle can take quadratic time, so it follows only this many edges. */
const STEPS_MAX = 2_000_000;

/** Null if the graph, whose vertices are numbered below `size`, has no cycle. */
export function shortCycle<Each extends Edge>(size: number, edges: readonly Each[]): Each[] | null {
  const leaving = edgesByVertex(size, edges);
  const cycles = verticesOnCycles(leaving).map((start) => shortestThrough(start, leaving));
  return cycles.sort((one, other) => one.length - other.length)[0] ?? null;
}

function edgesByVertex<Each extends Edge>(size: number, edges: readonly Each[]): Each[][] {
  const leaving = Array.from({ length: size }, (): Each[] => []);
  for (const edge of edges) leaving[edge.from]!.push(edge);
  return leaving;
}

/**
 * The shortest cycle with fewer than `limit` edges, or null. Each cycle is sought from its highest vertex. `closing` may
 * give a further edge back to that vertex.
 */
export function cycleShorterThan<Each extends Edge>(
  limit: number,
  size: number,
  edges: readonly Each[],
  closing?: (from: number, to: number) => Each | undefined,
): Each[] | null {
  const leaving = edgesByVertex(size, edges);
  let best: Each[] | null = null;
  for (let start = 0, steps = 0; start < size && steps < STEPS_MAX; start++) {
    // A map also iterates over the entries that are added meanwhile, so this is a breadth-first search.
    const reached = new Map<number, { readonly by?: Each; readonly depth: number }>([[start, { depth: 0 }]]);
    for (const [vertex, { depth }] of reached) {
      if (depth + 1 >= (best?.length ?? limit)) break;
      steps += leaving[vertex]!.length;
      const last = leaving[vertex]!.find(({ to }) => to === start) ?? closing?.(vertex, start);
      if (last !== undefined) {
        best = [last];
        while (best.at(-1)!.from !== start) best.push(reached.get(best.at(-1)!.from)!.by!);
        best.reverse();
        break;
      }
      for (const by of leaving[vertex]!) {
        if (by.to < start && !reached.has(by.to)) reached.set(by.to, { by, depth: depth + 1 });
      }
    }
  }
  return best;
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
