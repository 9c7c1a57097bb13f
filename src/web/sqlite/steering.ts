import type { Engine } from '../../engine/engine.ts';
import type { Owner } from '../../programs/kernel/owner.ts';
import type { Execution } from '../../programs/node/sqlite/connection.ts';
import type { RunningJob } from '../../programs/node/sqlite/process.ts';
import type { Syscalls } from '../../programs/node/syscalls.ts';
import type { SteeredStatement, Stop } from '../../programs/servers/data.ts';
import { kindOf, shapeOf } from '../../programs/servers/sql/access.ts';
import { withoutLineComments } from '../../programs/servers/sql/text.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import { killInCall } from '../../system/faults/kill-in-call.ts';
import type { SqliteData } from './data.ts';
import { Pauses } from './pauses.ts';
import { shortened, textOf, verbOf } from './words.ts';

const nothing = (): void => {};

/** Reports the statements of one process to the search for races, and holds those that can wait. */
export class Steering {
  private readonly engine: Engine;
  private readonly kernel: Kernel;
  private readonly program: Syscalls & Owner;
  private readonly data: SqliteData;
  private readonly steer: (stop: Stop) => void;
  private readonly pauses: Pauses;
  private readonly statements = new WeakMap<Execution | RunningJob, SteeredStatement>();
  /** The last statement of the turn, until the pause after it has been reported. */
  private latest: SteeredStatement | undefined;

  constructor(engine: Engine, kernel: Kernel, program: Syscalls & Owner, data: SqliteData, steer: Steering['steer']) {
    this.engine = engine;
    this.kernel = kernel;
    this.program = program;
    this.data = data;
    this.steer = steer;
    this.pauses = new Pauses(program, () => this.pause());
  }

  /** False if the search wants the statement to fail. */
  begins(execution: Execution): boolean {
    let goesOn = true;
    const statement = this.describe(execution, 'sync', (lengthMax) => textOf(execution, lengthMax));
    const interrupt = (): void => {
      goesOn = false;
    };
    this.steer({ when: 'before', statement, go: nothing, cut: nothing, interrupt });
    return goesOn;
  }

  /** `job` is the one to which the statement belongs, if any. */
  ended(execution: Execution, job: RunningJob | undefined, outcome: string): void {
    const statement = this.statements.get(job ?? execution);
    if (statement === undefined) return;
    Object.assign(statement, { outcome, leavesIdle: !execution.connection.isInTransaction });
    if (job !== undefined) return;
    const interrupt = (): void => killInCall(this.engine, this.kernel);
    this.steer({ when: 'after', statement, go: nothing, cut: nothing, interrupt });
    if (statement.kind === 'setup') return;
    if (this.latest === undefined) this.kernel.agenda.after(0, () => this.pause());
    this.latest = statement;
  }

  stops(when: 'before' | 'after', job: RunningJob, go: () => void): void {
    if (when === 'before') {
      const text = (lengthMax = 1_000): string =>
        job.last?.sql === job.sql ? textOf(job.last, lengthMax) : shortened(withoutLineComments(job.sql), lengthMax);
      Object.defineProperty(this.describe(job, 'async', text), 'hasWaited', { get: () => job.hasWaited });
    }
    const cut = (): void => {
      job.isFailing = true;
      go();
    };
    this.hold(when, this.statements.get(job)!, go, cut);
  }

  private describe(
    of: Execution | RunningJob,
    embedded: 'sync' | 'async',
    text: SteeredStatement['text'],
  ): SteeredStatement {
    const { connection, sql, site } = of;
    const shape = shapeOf(sql.replaceAll('`', '"')).replace(/ ?;$/, '');
    const statement: SteeredStatement = {
      ...{ session: connection, client: this.kernel.machine.name, shape, site, text, embedded },
      kind: verbOf(shape) === 'PRAGMA' ? 'setup' : kindOf(shape),
      isInTransaction: connection.isInTransaction,
      access: () => this.data.accessOf(shape),
      ...{ hasWaited: false, leavesIdle: !connection.isInTransaction, outcome: '' },
    };
    this.statements.set(of, statement);
    return statement;
  }

  private pause(): void {
    const { latest, program, pauses } = this;
    this.latest = undefined;
    if (latest === undefined || !program.isAlive) return;
    const statement: SteeredStatement = {
      ...latest,
      ...{ embedded: 'pause', kind: 'work', shape: `the await after ${latest.shape}`, outcome: '' },
      isInTransaction: !latest.leavesIdle,
      text: () => 'goes on after an await',
      access: () => this.data.accessOf(''),
    };
    let isHeld = false;
    let hasGone = false;
    const go = (): void => {
      hasGone = true;
      if (isHeld) for (const callback of pauses.release()) program.enter(callback);
      this.steer({ when: 'after', statement, go: nothing, cut: nothing });
    };
    this.hold('before', statement, go, go);
    isHeld = !hasGone;
    if (isHeld) pauses.hold();
  }

  /** The search goes on either at once, or between two events. */
  private hold(when: Stop['when'], statement: SteeredStatement, go: () => void, cut: () => void): void {
    const { kernel, program } = this;
    let isInEvent = true;
    const act = (action: () => void) => (): void => {
      if (isInEvent) action();
      else if (program.isAlive) kernel.act(action);
    };
    this.steer({ when, statement, go: act(go), cut: act(cut) });
    isInEvent = false;
  }
}
