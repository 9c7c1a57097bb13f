/**
 * Trials that do not share the memory of the services. A case gets a run of its own, which plays the requests before it and then
 * stands still. Each trial runs in a copy of this process, after the real servers have been brought back to that point.
 */
import type { Engine } from '../../engine/engine.ts';
import type { Access, Contents, SteeredStatement } from '../../servers/data.ts';
import type { ServerRecording } from '../../servers/server.ts';
import type { PlacedServer } from '../servers/run.ts';
import { canCopy, copies, inCopy } from '../snapshots/copy.ts';

/** The servers are lost with the copy, so its run cannot go on. The case is tried again in a shared system. */
export class CopyFailed extends Error {}

/** Which cases of a system get copies: all, those that would otherwise restart the services for each trial, or none. */
export interface Copying {
  readonly cases: 'all' | 'cold' | 'none';
  readonly servers: readonly PlacedServer[];
}

export function getsCopies({ cases, servers }: Copying, isCold: boolean): boolean {
  const isWanted = cases === 'all' || (cases === 'cold' && isCold);
  return isWanted && servers.every(({ server }) => server.record !== undefined) && canCopy();
}

export class TrialCopies {
  private readonly engine: Engine;
  private readonly recordings: readonly ServerRecording[];
  /** While the run stands still, the data of the state in which it does. The real servers are then stopped. */
  private standsAt: Contents | undefined;
  private isRecording = true;

  /** It must be made before the run starts. */
  constructor(engine: Engine, { servers }: Copying) {
    this.engine = engine;
    this.recordings = servers.map(({ server }) => server.record!());
  }

  /** `contents` is the data of the state in which the run is now. Undefined if the run has gone on since its first copy. */
  run<Result extends object>(contents: Contents, trial: () => Result): Result | undefined {
    if (this.isRecording) this.standsAt = contents;
    this.end();
    if (this.standsAt !== contents) return undefined;
    const said = inCopy(() => {
      this.goOn();
      const result = packed(trial(), contents);
      for (const recording of this.recordings) recording.release();
      return { result, marks: this.engine.world.marks };
    });
    if (said === undefined) {
      copies.failed++;
      this.standsAt = undefined;
      for (const recording of this.recordings) recording.recover();
      throw new CopyFailed();
    }
    copies.finished++;
    // The summary counts the work of all trials.
    for (const [mark, count] of said.marks) this.engine.world.marks.set(mark, count);
    return unpacked(said.result, contents) as Result;
  }

  /** Call it before time passes in the run. */
  goOn(): void {
    if (this.standsAt === undefined) return;
    this.standsAt = undefined;
    for (const recording of this.recordings) recording.restore();
  }

  end(): void {
    if (this.isRecording) for (const recording of this.recordings) recording.end();
    this.isRecording = false;
  }
}

/** Copies arrays and plain objects, with the parts that `replace` gives. What was one object stays one object. */
function mapped(root: unknown, replace: (part: object) => object | undefined): unknown {
  const made = new Map<object, object>();
  const visit = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null) return value;
    if (!made.has(value)) made.set(value, replace(value) ?? copyOf(value));
    return made.get(value);
  };
  const copyOf = (value: object): object => {
    if (Array.isArray(value)) return value.map(visit);
    if (Object.getPrototypeOf(value) !== Object.prototype) return value;
    return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, visit(part)]));
  };
  return visit(root);
}

/** What stands for the two kinds of objects that have functions. A row's cells come from JSON, and so hold no `Map`. */
type Packed = Map<'contents', true> | Map<'statement', Texts & { readonly session: object }>;
type Texts = { readonly text: string; readonly access: Access };

function packed(result: object, contents: Contents): unknown {
  const sessions = new Map<object, object>();
  return mapped(result, (part): Packed | undefined => {
    if (part === contents) return new Map([['contents', true] as const]);
    if (typeof Object(part).access !== 'function') return undefined;
    const statement = part as SteeredStatement;
    const session = sessions.get(statement.session) ?? {};
    sessions.set(statement.session, session);
    // Its other functions only serve the explanation, which comes from a fresh run.
    const facts = Object.fromEntries(Object.entries(statement).filter(([, value]) => typeof value !== 'function'));
    return new Map([['statement', { ...facts, session, text: statement.text(), access: statement.access() }]]);
  });
}

function unpacked(result: unknown, contents: Contents): unknown {
  return mapped(result, (part) => {
    if (!(part instanceof Map)) return undefined;
    if (part.has('contents')) return contents;
    const statement: Texts | undefined = part.get('statement');
    return statement && { ...statement, text: () => statement.text, access: () => statement.access };
  });
}
