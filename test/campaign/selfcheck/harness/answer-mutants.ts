import { OPERATION, ZERO_SUM } from '../../../../src/cluster/storage/prepare.ts';
import { makePrepare } from '../../../../src/cluster/storage/record.ts';
import { Linearizable, type StreamRules } from '../../../../src/cluster/vsr/properties/clients/linearizable.ts';
import { Agreement } from '../../../../src/cluster/vsr/properties/log/agreement.ts';
import { CommittedOps } from '../../../../src/cluster/vsr/properties/log/committed-ops.ts';
import type { Report } from '../../../../src/cluster/vsr/properties/property.ts';
import { PropertySet } from '../../../../src/cluster/vsr/properties/set.ts';
import { type Check, type HarnessMutant, plant } from './row.ts';

const CLIENT = 1_033;
const [APPEND, READ] = [100, 101];
const RULES: StreamRules = {
  operationAppend: APPEND,
  operationRead: READ,
  chainStep: (chain0, chain1, value) => [chain0 + value, chain1],
};

/** Whether the judge of simulations objects to one client's operations, of which the one at `wrongAt` is answered wrongly. */
function objects(Judge: typeof Linearizable, operations: readonly number[], wrongAt: number): boolean {
  const found: string[] = [];
  const report: Report = (property) => found.push(property);
  const committed = new CommittedOps(32, 4);
  const judge = new Judge(committed, RULES, { stepsMax: 100_000, always: false }, report);
  const set = new PropertySet([new Agreement(committed, report), judge]);
  const frame = { cluster: 1, epoch: 0, view: 0, client: CLIENT, timestampUs: 0, body: new Uint8Array(8) };
  let parent = ZERO_SUM;
  const commit = (operation: number, request: number): void => {
    const entry = makePrepare({ ...frame, op: request + 1, parent, operation, request });
    parent = entry.sum;
    set.onApply(0, 1, entry, 0, 0, 0);
  };
  commit(OPERATION.register, 0);
  let length = 0;
  for (const [index, operation] of operations.entries()) {
    set.onInvoke(CLIENT, 1, index + 1, operation, 0, 1);
    commit(operation, index + 1);
    if (operation === APPEND) length++;
    const told = index === wrongAt ? length - 1 : length;
    set.onReturn(CLIENT, 1, index + 1, told, told, 0);
  }
  set.onEnd();
  return found.includes(judge.id);
}

/** One stale answer fails a simulation wherever it stands: every place of the history is tried (R14). */
const EVERY_ANSWER: Check<typeof Linearizable> = {
  name: 'every-answer-judged',
  judge(Judge, draw) {
    const operations = [APPEND, ...Array.from({ length: 90 }, () => (draw.chance(1, 4) ? APPEND : READ))];
    if (objects(Judge, operations, -1)) return 'a correct history is rejected';
    const missed = operations.findIndex((_, wrongAt) => !objects(Judge, operations, wrongAt));
    return missed < 0 ? null : `a stale answer to operation ${missed + 1} passes`;
  },
};

class SkipsReads extends Linearizable {
  private reads = 0;
  private skips = false;

  override onInvoke(...call: Parameters<Linearizable['onInvoke']>): void {
    const [, , , operation] = call;
    this.skips = operation === READ && ++this.reads % 50 === 0;
    super.onInvoke(...call);
  }

  override onReturn(...answer: Parameters<Linearizable['onReturn']>): void {
    if (!this.skips) super.onReturn(...answer);
  }
}

class NeverSearches extends Linearizable {
  override onEnd(): void {}
}

function row(id: string, what: string, planted: typeof Linearizable): HarnessMutant {
  return plant({ id, what, source: 'R14', part: 'checker' }, EVERY_ANSWER, Linearizable, planted);
}

/** Bugs planted in the judge of linearizability that runs inside simulations. */
export const ANSWER_MUTANTS: readonly HarnessMutant[] = [
  row('fiftieth-read-skipped', 'inside simulations the answer to one read in fifty is not judged', SkipsReads),
  row('unexplained-accepted', 'what the order of the log does not explain is never searched', NeverSearches),
];
