import type { Access, SteeredStatement } from '../data.ts';
import type { ServerHost } from '../server.ts';
import { kindOf, shapeOf } from '../sql/access.ts';
import type { Report } from './backend.ts';
import { type Answer, type Statement, type Statements, textOf } from './statements.ts';

/** Stops one session before each statement and before each answer, for the search for races. */
export class Steering {
  private readonly host: ServerHost;
  private readonly client: string;
  private readonly statements: Statements;
  private readonly accessOf: (shape: string) => Access;
  private running: SteeredStatement | null = null;

  constructor(host: ServerHost, client: string, statements: Statements, accessOf: (shape: string) => Access) {
    this.host = host;
    this.client = client;
    this.statements = statements;
    this.accessOf = accessOf;
  }

  before(statement: Statement, go: () => void, cut: () => void): void {
    const shape = shapeOf(statement.sql);
    this.running = {
      session: this,
      client: this.client,
      shape,
      kind: kindOf(shape),
      isInTransaction: this.statements.state !== 'idle',
      site: statement.site,
      text: (lengthMax) => textOf(statement, lengthMax),
      access: () => this.accessOf(shape),
      inside: { points: 0, writes: 0, stopAt: 0 },
      hasWaited: false,
      leavesIdle: false,
      outcome: '',
    };
    this.host.stop({ when: 'before', statement: this.running, go, cut });
  }

  /** At which of its further points the running statement is to stop, or 0. */
  get pauseAt(): number {
    const { stopAt = 0, points = 0 } = this.running?.inside ?? {};
    return Math.max(0, stopAt - points);
  }

  answered(answers: readonly Answer[]): void {
    const last = answers.at(-1);
    if (this.running === null || last === undefined) return;
    this.running.outcome = last.outcome;
    this.running.hasFailed = last.isError;
    this.running.isDeadlocked = last.isDeadlock;
  }

  /** A turn of the backend is over. A statement stops after its last turn, and before a commit of its own. */
  after({ reason, points = 0, writes = 0 }: Report, go: () => void, cut: () => void): void {
    const statement = this.running;
    if (statement?.inside !== undefined) {
      statement.inside.points += points;
      statement.inside.writes += writes;
    }
    if (statement !== null && reason === 'pauses') {
      this.host.stop({ when: 'inside', statement, go, cut });
      return;
    }
    if (statement !== null && reason === 'waits') statement.hasWaited = true;
    const commitsItself = reason === 'commits' && statement?.isInTransaction === false;
    if (statement === null || (reason !== 'reads' && !commitsItself)) {
      go();
      return;
    }
    if (!commitsItself) this.running = null;
    statement.leavesIdle = this.statements.state === 'idle';
    this.host.stop({ when: commitsItself ? 'committing' : 'after', statement, go, cut });
  }
}
