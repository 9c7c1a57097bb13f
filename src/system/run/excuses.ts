/**
 * The one place at which a run lets something pass that would otherwise fail it. Callers name the finding and the
 * evidence, each with its hosts and its time. A finding outside the evidence still fails the run, and one that only
 * uncertain evidence covers makes it inconclusive. A recorded run keeps each decision in its trace.
 */
import type { Engine } from '../../engine/engine.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { secondsText } from '../../report/explanation.ts';
import type { Us } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';

interface Scope {
  readonly hosts: readonly number[];
  readonly fromUs: Us;
  readonly untilUs: Us;
}

/** Something that fails the run unless evidence covers it. A stall has the whole time for which the run has waited. */
export interface Suspicion extends Scope {
  readonly finding: string;
}

export interface Cover extends Scope {
  readonly evidence: string;
  /** What the run would have to know to rely on this evidence. Absent if it can. */
  readonly doubt?: string | undefined;
}

/** The time of a stall may begin at the instant at which its cover ends. */
function reaches(cover: Cover, { hosts, fromUs, untilUs }: Suspicion): boolean {
  const isInTime = cover.fromUs <= untilUs && (cover.untilUs > fromUs || cover.untilUs >= untilUs);
  return isInTime && hosts.every((host) => cover.hosts.includes(host));
}

export class Excuses {
  private readonly engine: Engine;

  constructor(engine: Engine) {
    this.engine = engine;
  }

  /** Returns the cover that keeps the finding from failing the run. Without one the caller must report the finding. */
  coverOf<Given extends Cover>(suspicion: Suspicion, covers: readonly (Given | undefined)[]): Given | undefined {
    const fitting = covers.filter((each) => each !== undefined).filter((each) => reaches(each, suspicion));
    const cover = fitting.find(({ doubt }) => doubt === undefined) ?? fitting[0];
    if (cover === undefined) return undefined;
    const finding = masked(suspicion.finding);
    if (cover.doubt !== undefined) this.engine.doubt ||= `${finding}, and the run cannot tell ${cover.doubt}`;
    this.record(finding, cover);
    return cover;
  }

  /** The scope of something that concerns one host at this instant. */
  now(host: number): Scope {
    const { nowUs } = this.engine.world;
    return { hosts: [host], fromUs: nowUs, untilUs: nowUs };
  }

  /** The scope of a wait that ends now. */
  waited(hosts: readonly number[], forUs: Us = this.engine.subject.restUsMax): Scope {
    const { nowUs } = this.engine.world;
    return { hosts, fromUs: nowUs - forUs, untilUs: nowUs };
  }

  private record(finding: string, { evidence, doubt, hosts, fromUs, untilUs }: Cover): void {
    const { trace, machines, nowUs } = this.engine.world;
    if (!trace.recording) return;
    const names = hosts.map((host) => machines[host]!.name).join(', ');
    const end = untilUs === Infinity ? 'on' : `to ${secondsText(untilUs)}`;
    const time = fromUs === untilUs ? `at ${secondsText(fromUs)}` : `from ${secondsText(fromUs)} ${end}`;
    const text = `${doubt === undefined ? 'excused' : 'undecided'}: ${finding} (${evidence}; covers ${names} ${time})`;
    trace.record(nowUs, RECORD.note, -1, 0, 0, 0, text);
  }
}
