/** Reads the data back when the faults are over. */
import { type Attempt, isOk } from '../../engine/histories/workloads/attempt.ts';
import { difference } from '../../engine/histories/workloads/replicas.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { RETRY_MS, type Script, type Steps } from './script.ts';

interface Reading {
  readonly client: { node: Machine };
  readonly nodes: readonly Machine[];
  readonly script: Script;
  /** The nodes whose own data is compared. */
  readonly dumped: readonly Machine[];
  /** Whether the history so far passes its checks. */
  isValid(): boolean;
  /** Whether the nodes have had their time to catch up. */
  isLate(): boolean;
  mayLag(node: Machine): boolean;
}

export function* finalReads(reading: Reading): Steps {
  if (reading.script.readAll !== undefined) yield* readThroughNodes(reading);
  if (reading.dumped.length > 0 && reading.isValid()) yield* compareReplicas(reading);
}

function setFinal(reads: readonly Attempt[], isFinal: boolean): void {
  for (const read of reads) read.isFinal = isFinal;
}

/** Reads from every node that answers, and from at least one. In many systems only the leader does. */
function* readThroughNodes({ client, nodes, script, dumped, isValid, isLate, mayLag }: Reading): Steps {
  const unread = new Set(nodes);
  const lagging = new Set<Machine>();
  let hasRead = false;
  while (unread.size > 0) {
    let mustRepeat: boolean = !hasRead;
    for (const node of unread) {
      client.node = node;
      const reads = yield* script.readAll!(dumped.includes(node) && hasRead && !nodes.some(mayLag));
      // One failed request must not excuse a node that was seen to lack data.
      mustRepeat ||= !reads.every(isOk) && lagging.has(node) && !isLate();
      if (!reads.every(isOk)) continue;
      if (!isValid()) return;
      setFinal(reads, true);
      if (isValid()) {
        hasRead = true;
        unread.delete(node);
        continue;
      }
      const isExcused = hasRead && mayLag(node);
      if (!isExcused && isLate()) return;
      setFinal(reads, false);
      if (!mayLag(node)) lagging.add(node);
      mustRepeat ||= !isExcused;
    }
    if (!mustRepeat) return;
    if (unread.size > 0) yield RETRY_MS;
  }
}

/** Asks all nodes for their own data until they agree, or until their time is over. */
function* compareReplicas(reading: Reading): Steps {
  const { client, dumped, script, isValid, isLate, mayLag } = reading;
  for (let round = 1; ; round++) {
    const dumps: Attempt[] = [];
    for (const node of dumped.filter((each) => !mayLag(each))) {
      client.node = node;
      dumps.push(yield { op: 'dump' });
    }
    if (dumps.every(isOk) && (isLate() || dumps.every((dump) => difference(dumps[0]!, dump) === null))) {
      setFinal(dumps, true);
      return;
    }
    // An ordinary read may prove at once which of the nodes is wrong.
    if (round === 2 && script.readAll !== undefined) {
      yield* readThroughNodes({ ...reading, dumped: [] });
      if (!isValid()) return;
    }
    yield round * RETRY_MS;
  }
}
