/** The statements and outside calls that requests cause, apart from the background work of the services. */
import type { TrialPlan } from '../../plan/plan.ts';
import { masked } from '../../plan/secrets/masking.ts';
import type { Access, SteeredStatement, Stop } from '../../programs/servers/data.ts';
import type { OutsideRequest } from '../../programs/servers/outside/protocol.ts';
import type { RunDriver } from './driver.ts';
import { changesNothing, shapeOfCall } from './effects.ts';
import type { SystemProfile } from './profile.ts';

export type Place = TrialPlan['at'];

/** A plan has only the beginning of a longer shape, and its digest. */
const SHAPE_LENGTH_MAX = 120;

export interface Act {
  readonly statement: SteeredStatement;
  readonly call: OutsideRequest | undefined;
  readonly place: Place;
  /** When it began, and the position in the trace. */
  atUs: number;
  event: number;
  /** The request that has caused it: 0, 1, or -1 if that is not known. */
  who: number;
  /** It came after the answer, or from another service. */
  isLate: boolean;
  /** Its sender held another connection meanwhile, for a transaction or a lock. */
  readonly isBeside: boolean;
}

export const isSamePlace = (one: Place, other: Place): boolean =>
  masked(one.shape) === masked(other.shape) && one.earlier === other.earlier;

/** The commands of Redis and MongoDB, and outside calls, begin otherwise. */
export const isSql = ({ place }: { readonly place: Pick<Place, 'shape'> }): boolean =>
  /^\(?(SELECT|INSERT|REPLACE|UPDATE|DELETE FROM|MERGE|WITH|CALL|CREATE|TRUNCATE|COMMIT)\b(?!\.)/i.test(place.shape);

/** After such a statement, a program cannot give its connection back to the pool. */
export const holdsConnection = ({ shape, isInTransaction }: SteeredStatement): boolean =>
  isInTransaction || /^(BEGIN|START TRANSACTION)\b|\b(pg_(try_)?advisory_lock|get_lock)\(/i.test(shape);

const NO_ACCESS: Access = { reads: [], writes: [], removes: [], refersTo: [], columns: [], filters: [], namespace: '' };

function asStatement(call: OutsideRequest): SteeredStatement {
  const { client, method, url, body, response } = call;
  const text = (): string => `${method} ${url.replace(/^\w+:\/\//, '')} ${body.replace(/\s+/g, ' ')}`.trim();
  const facts = { kind: 'work', isInTransaction: false, site: '', hasWaited: false, leavesIdle: true } as const;
  return {
    ...facts,
    session: call,
    client,
    shape: shapeOfCall(call),
    text,
    access: () => NO_ACCESS,
    outcome: `${response?.status}`,
  };
}

interface Handlers {
  /** Background work is taken down too. Its places have -1 for `earlier`, and do not move those of the requests. */
  readonly seesBackground?: boolean;
  /** It must let the session go on, at once or later. */
  stop?(act: Act, stop: Stop): void;
  /** True loses the answer. */
  call?(act: Act): boolean;
}

/** Takes down the acts of one stretch of time. Places count from its beginning. */
export class Watch {
  readonly acts: Act[] = [];
  private readonly driver: RunDriver;
  private readonly profile: SystemProfile;
  private readonly counts = new Map<string, number>();
  private readonly byStatement = new Map<SteeredStatement, Act>();
  /** Sessions whose open transaction has an act, so that its end is one too. */
  private readonly atWork = new Set<object>();
  /** The sessions that their programs hold, each with its last statement. */
  private readonly holding = new Map<object, SteeredStatement>();

  constructor(driver: RunDriver, profile: SystemProfile, handlers: Handlers = {}) {
    this.driver = driver;
    this.profile = profile;
    driver.onStop = (stop) => {
      const { when, statement } = stop;
      if (when === 'before') {
        const isAct = this.isAct(statement);
        if (isAct || (handlers.seesBackground && statement.kind === 'work'))
          this.byStatement.set(statement, this.add(statement, undefined, isAct));
        if (holdsConnection(statement)) this.holding.set(statement.session, statement);
      }
      // MongoDB has no BEGIN, so only the answer shows that a transaction is open.
      if (when === 'after' && !statement.leavesIdle) this.holding.set(statement.session, statement);
      if (when === 'after' && (statement.kind === 'end' || /advisory_unlock|release_lock/i.test(statement.shape)))
        this.holding.delete(statement.session);
      const act = this.byStatement.get(statement);
      if (act === undefined || handlers.stop === undefined) stop.go();
      else handlers.stop(act, stop);
    };
    driver.onCall = (call) => {
      const isAct = !profile.isBackground(shapeOfCall(call));
      if (changesNothing(call) || !(isAct || handlers.seesBackground)) return false;
      const act = this.add(asStatement(call), call, isAct);
      return handlers.call?.(act) ?? false;
    };
  }

  /** An act that was held begins only now, and so comes last. */
  release(act: Act): void {
    this.acts.splice(this.acts.indexOf(act), 1);
    this.acts.push(Object.assign(act, this.now));
  }

  end(): readonly Act[] {
    this.driver.onStop = null;
    this.driver.onCall = null;
    return this.acts;
  }

  private get now(): Pick<Act, 'atUs' | 'event'> {
    const { nowUs, trace } = this.driver.run.engine.world;
    return { atUs: nowUs, event: trace.records.at(-1)?.index ?? 0 };
  }

  private isAct({ session, kind, shape, isInTransaction }: SteeredStatement): boolean {
    if (!isInTransaction) this.atWork.delete(session);
    const counts = kind === 'end' ? this.atWork.has(session) : kind === 'work' && !this.profile.isBackground(shape);
    if (counts) this.atWork.add(session);
    return counts;
  }

  private add(statement: SteeredStatement, call: OutsideRequest | undefined, isCounted: boolean): Act {
    const whole = masked(statement.shape);
    const shape =
      whole.length <= SHAPE_LENGTH_MAX
        ? whole
        : `${whole.slice(0, SHAPE_LENGTH_MAX - 12)}... ${this.profile.digestOf(whole)}`;
    const earlier = isCounted ? (this.counts.get(shape) ?? 0) : -1;
    if (isCounted) this.counts.set(shape, earlier + 1);
    const isBeside = [...this.holding.values()].some(
      ({ session, client }) => session !== statement.session && client === statement.client,
    );
    const act = { statement, call, place: { shape, earlier }, ...this.now, who: -1, isLate: false, isBeside };
    this.acts.push(act);
    return act;
  }
}
