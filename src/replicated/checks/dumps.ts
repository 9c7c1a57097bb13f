import { allows, OF_DUMPS } from '../../engine/histories/workloads/allowances.ts';
import { type Attempt, isOk } from '../../engine/histories/workloads/attempt.ts';
import type { WorkloadKind } from '../../engine/histories/workloads/check.ts';
import { DumpComparison } from '../../engine/histories/workloads/dumps.ts';
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { difference } from '../../engine/histories/workloads/replicas.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Steps } from '../workloads/script.ts';
import { answerCount, NO_FINAL_READ, unread } from './answers.ts';
import { isBlind } from './blind-dumps.ts';
import { type Attempts, forEach, markFinal, type Open } from './check.ts';
import type { CheckContext, ClientCheck, RealRun } from './context.ts';

/** So many messages are added to a queue before its dumps. */
const BACKLOG_MESSAGES = 10;

export const DUMPS: ClientCheck = {
  meaning: 'With `dump`, the dumps of all members are equal, and agree with the history.',
  failures: [NO_FINAL_READ],
  moments: ['after-restart', 'end'],
  begin: (context) => (context.workload.dump ? [dumpAttempts(context)] : []),
  real: realDumps,
};

/** The check of the data empties a queue, so the copies are compared before it too, when they certainly hold something. */
export const BACKLOG: ClientCheck = {
  meaning: 'With `dump`, the dumps of a queue are also equal while it holds messages.',
  failures: [NO_FINAL_READ],
  moments: ['end'],
  begin(context) {
    const { run, reader, workload } = context;
    if (!workload.dump || !kindOf(workload).readsConsume) return [];
    for (let count = 0; count < BACKLOG_MESSAGES && run.engine.running; count++)
      reader.perform(reader.clients.script.write(reader.clients.first.draw));
    return [dumpAttempts(context)];
  },
  real: (run) => (kindOf(run.clients.workload).readsConsume ? realDumps(run) : undefined),
};

async function realDumps({ clients, states, asked, send }: RealRun): Promise<Open | undefined> {
  if (!clients.workload.dump) return undefined;
  const due = asked().filter((node) => !states.members.isPassive(node));
  const dumps = await Promise.all(due.map((node) => send(node, { op: 'dump' })));
  return judgeDumps(dumps.filter(isOk), due.length, clients);
}

const areEqual = ([first, ...others]: readonly Attempt[]): boolean =>
  first === undefined || others.every((each) => difference(first, each) === null);

interface Dumped {
  readonly workload: WorkloadKind;
  readonly history: readonly Attempt[];
  readonly lastError: string;
}

/** The dumps that are taken together must all be equal, and agree with the history. They then become final. */
function judgeDumps(answered: readonly Attempt[], dueCount: number, dumped: Dumped): Open | undefined {
  const { workload, history, lastError } = dumped;
  if (answered.length < dueCount) return unread(lastError);
  if (!areEqual(answered)) return unread(lastError, answered);
  const [first] = answered;
  if (first !== undefined && new DumpComparison(workload, history, first).anomaly) return unread(lastError, answered);
  markFinal(answered);
  return undefined;
}

function countComparisons({ run, workload }: CheckContext, dump: Attempt, history: readonly Attempt[]): void {
  const checks = checksIn(run.engine.world);
  const { isComparable } = new DumpComparison(workload, history, dump);
  for (const name of OF_DUMPS) {
    if (!isComparable) checks.leftOut('member', name, 'the dumps show no values of the workload');
    else if (!allows(workload, name)) checks.compared('member', name);
  }
}

function dumpAttempts(context: CheckContext): Attempts {
  const { cluster, reader, workload } = context;
  const { clients } = reader;
  const nodes = cluster.members.serving.filter((node) => !cluster.members.isPassive(node));
  /** The nodes whose latest dump has come from elsewhere. */
  const bypassed = new Set<Machine>();
  function* dump(node: Machine): Steps<Attempt> {
    clients.first.node = node;
    const attempt = yield { op: 'dump' };
    if (reader.hasAnswered(node, attempt.callUs)) bypassed.delete(node);
    else bypassed.add(node);
    return attempt;
  }
  return {
    item: 'dump',
    nodes,
    count: answerCount('dump', NO_FINAL_READ),
    attempt(open) {
      const due = nodes.filter((node) => cluster.excuseOf(node) === undefined);
      const dumps = due.flatMap((node) => reader.perform(dump(node)) ?? []).filter(isOk);
      const { checked: history, lastError } = clients;
      const unequal = judgeDumps(dumps, due.length, { workload, history, lastError });
      // Without a quorum, a node may never learn that what it has is committed.
      if (unequal?.lacking !== undefined && cluster.mayBeUnavailable && areEqual(dumps))
        return forEach(open, () => 'damaged-quorum');
      if (unequal !== undefined) return forEach(open, () => unequal);
      const [first] = dumps;
      if (first !== undefined) countComparisons(context, first, history);
      const outcome = first !== undefined && isBlind(first, clients.checked) ? 'blind-dump' : 'proved';
      return forEach(open, (node) => (bypassed.has(node) ? 'not-asked' : outcome));
    },
  };
}
