/** The exits of services with an error code. Those that nothing excuses become findings. */

import type { Engine } from '../../engine/engine.ts';
import { type FindingFacts, readFacts } from '../../plan/finding-facts.ts';
import { SPARES_CRASH } from '../../plan/losses.ts';
import { messageOf } from '../../plan/messages.ts';
import { quoted } from '../../plan/publishing/knowledge.ts';
import type { Us } from '../../sim/time.ts';
import type { Excuses } from './excuses.ts';
import type { Exposure } from './exposure.ts';
import { type Crash, PutOffCrashes, type Reported } from './put-off-crashes.ts';

/** A finding may have only the beginning of a long line. */
const COMPARED_LENGTH = 100;

export const ON_EXCUSED_NODE = 'on a damaged or removed node';

/** A node is damaged or no member, as far as the run knows at the moment at which its program ends. */
export interface Absence {
  /** An action is adding it, or may have done so. */
  readonly isJoining?: boolean;
  /** An action has failed to add it. It may still be acting on that request, even if it is no member. */
  readonly wasAskedToJoin?: boolean;
  /** The run may learn that only later, or never. */
  isTrue(): boolean | undefined;
}

/** The end of a program, which no fault explains. */
export interface End extends Reported {
  readonly host: number;
  /** An orderly exit has no fatal error. An accident is a programming error, which no program has on purpose. */
  readonly manner: 'orderly' | 'fatal' | 'accident';
}

/**
 * How far an absent node is on its way into the cluster. It is `repeating` if it was asked to join, and now ends as it did
 * while it was outside.
 */
type Stage = 'outside' | 'repeating' | 'joining' | 'failed-to-join';
type Judgement = 'excused' | 'excused-if-proven-absent' | 'undecided' | 'failure';

/**
 * An orderly exit is a usual answer to the request to remove a node. An absence ends with the request to add it.
 * If that request has failed, a new end on purpose may still be a late answer to the removal.
 */
const JUDGEMENTS: Readonly<Record<Stage, Readonly<Record<End['manner'], Judgement>>>> = {
  outside: { orderly: 'excused', fatal: 'excused-if-proven-absent', accident: 'excused-if-proven-absent' },
  repeating: { orderly: 'excused', fatal: 'excused', accident: 'failure' },
  joining: { orderly: 'undecided', fatal: 'failure', accident: 'failure' },
  'failed-to-join': { orderly: 'undecided', fatal: 'undecided', accident: 'failure' },
};

function stageOf({ isJoining, wasAskedToJoin }: Absence, hadThisEnd: boolean): Stage {
  if (!isJoining && !wasAskedToJoin) return 'outside';
  if (hadThisEnd) return 'repeating';
  return isJoining ? 'joining' : 'failed-to-join';
}

const kindOf = (line: unknown): string => messageOf(quoted(String(line)));

const kindOfEnd = ({ site, args }: Reported): string =>
  JSON.stringify([site, args.code, args.crashStack, kindOf(args.error), kindOf(args.linesAround?.join('\n'))]);

export class Exits {
  readonly putOff: PutOffCrashes;
  private readonly excuses: Excuses;
  private readonly engine: Engine;
  private readonly latest = new Map<number, { readonly atUs: Us; readonly args: FindingFacts }>();
  /** The first of each kind. */
  private readonly unexplained = new Map<string, Reported>();
  /** The hosts and kinds of the ends that an absence has excused. */
  private readonly whileAbsent = new Set<string>();
  /** By stream: a fatal line that no newline has ended. */
  private readonly unfinished = new Map<object, Crash>();
  /** The decisions that wait until the run has learned what it can about an absence. */
  private readonly deferred: (() => void)[] = [];

  constructor(engine: Engine, excuses: Excuses, exposure: Exposure) {
    this.engine = engine;
    this.excuses = excuses;
    this.putOff = new PutOffCrashes(engine, excuses, exposure);
    engine.lastChecks.push(() => this.report());
  }

  /** `origin` has the arguments that tell this exit from others, beside its line. */
  note(host: number, printed: string, origin: FindingFacts): void {
    this.latest.set(host, { atUs: this.engine.world.nowUs, args: { lastWords: printed, ...origin } });
  }

  addUnexplained(site: string, args: FindingFacts): void {
    this.noteFatal(args);
    const kind = kindOfEnd({ site, args });
    if (!this.unexplained.has(kind)) this.unexplained.set(kind, { site, args });
  }

  /** The rest of such a line may still make it harmless, so it is reported only at the end. */
  setUnfinished(stream: object, crash: Crash | undefined): void {
    if (crash === undefined) this.unfinished.delete(stream);
    else this.unfinished.set(stream, crash);
  }

  /** Reports a crash or a fatal line. That ends the run, unless its plan is made to see what such a failure hides. */
  addCrash(crash: Crash): void {
    const { engine, putOff } = this;
    this.noteFatal(crash.args);
    if (!engine.plan.settings?.[SPARES_CRASH]) engine.report('INV-NO-EXCEPTION', crash.site, crash.args);
    else if (!putOff.add(crash, kindOfEnd({ ...crash, args: { error: `${crash.args.line ?? ''}`, ...crash.args } })))
      putOff.report();
  }

  /** Lets the absence of a node excuse the end of its program. Returns false if the caller must report that end. */
  excuseByAbsence(end: End, absence: Absence | undefined, onExcused?: () => void): boolean {
    if (absence === undefined) return false;
    const { host, site, args, manner } = end;
    const kind = `${host} ${kindOfEnd(end)}`;
    const stage = stageOf(absence, this.whileAbsent.has(kind));
    const judgement = JUDGEMENTS[stage][manner];
    if (judgement === 'failure') return false;
    if (stage === 'outside') this.whileAbsent.add(kind);
    const scope = this.excuses.now(host);
    const decide = (): void => {
      const isTrue = absence.isTrue();
      const isCertain = judgement === 'excused' || (judgement === 'excused-if-proven-absent' && isTrue === true);
      const question = absence.wasAskedToJoin ? 'ended because of the attempt to add it' : 'was a member then';
      const doubt = isCertain ? undefined : `whether ${args.on} ${question}`;
      const cover = isTrue === false ? undefined : { ...scope, evidence: ON_EXCUSED_NODE, doubt };
      if (this.excuses.coverOf({ ...scope, finding: `${args.on} ended with ${args.error}` }, [cover])) onExcused?.();
      else this.addUnexplained(site, args);
    };
    if (absence.isJoining || absence.isTrue() !== undefined) decide();
    else this.deferred.push(decide);
    return true;
  }

  /** For a finding about a service that does not come back: how it has ended last. */
  latestOf(host: number): FindingFacts {
    const { world, subject } = this.engine;
    const { atUs = -Infinity, args = {} } = this.latest.get(host) ?? {};
    return world.nowUs - atUs <= subject.restUsMax ? args : {};
  }

  /**
   * Exits are reported when the services are back or the run has failed, because a service that stays down is the graver
   * finding. The exits that such a finding is about are not reported again. Returns whether the run goes on.
   */
  report(): boolean {
    const { engine } = this;
    for (const decide of this.deferred.splice(0)) decide();
    for (const crash of this.unfinished.values()) this.addCrash(crash);
    this.unfinished.clear();
    this.putOff.report();
    const told = engine.findings
      .filter(({ property }) => property === 'INV-RECOVERS')
      .map(({ args }) => readFacts(args))
      .flatMap(({ lastWords, printed }) => [
        ...(lastWords === undefined ? [] : [kindOf(lastWords)]),
        ...(printed === undefined ? [] : [kindOf(printed).slice(0, COMPARED_LENGTH)]),
      ]);
    for (const { site, args } of this.unexplained.values()) {
      const own = kindOf(args.error);
      if (!told.includes(own) && !told.includes(own.slice(0, COMPARED_LENGTH)))
        engine.report('INV-NO-EXCEPTION', site, args);
    }
    this.unexplained.clear();
    return engine.running;
  }

  private noteFatal({ on, error, line = error }: FindingFacts): void {
    const { machines, trace, nowUs } = this.engine.world;
    const host = machines.findIndex(({ name }) => name === on);
    trace.note(nowUs, host, 'has a fatal error that nothing excuses', {
      type: 'fatal',
      line: quoted(String(line)),
    });
  }
}
