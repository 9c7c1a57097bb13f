/**
 * Coverage points for programs that have none: the kinds of lines that nodes print, the kinds of their file operations,
 * and the combinations of their states. The search aims faults at them, and keeps the runs that show new ones.
 */
import type { Engine } from '../../engine/engine.ts';
import { ROUTINE_US, SEEN_MARK } from '../../faults/rare-points.ts';
import { DATE_WORD } from '../../plan/line-kinds.ts';
import { memo } from '../../sim/memo.ts';
import { mixString } from '../../sim/mix.ts';
import type { Us } from '../../sim/time.ts';

/** Only triggers know these marks. A node does something that it has not done lately, or never in this run. */
export const UNUSUAL = { line: 'rare:line', file: 'rare:file', newFile: 'rare:new-file' } as const;

const FILE_MARK = `${SEEN_MARK}file `;
/** A program that prints random words has no end of kinds. */
const KINDS_MAX = 1_000;
/** What comes later in a line is mostly data. */
const [LENGTH_MAX, WORDS_MAX] = [300, 16];

const watched = new WeakMap<Engine, Sightings>();

/** Undefined in a run without a workload. */
export const sightingsOf = (engine: Engine): Sightings | undefined => watched.get(engine);

/** The system call of the mark of a file operation, and undefined for any other mark. */
export const fileCallOf = (mark: string): string | undefined =>
  mark.startsWith(FILE_MARK) ? mark.split(' ')[1] : undefined;

/** Words with digits are times, counters and ids. The rest is hashed, because marks are stored and a line may hold a secret. */
function kindOf(text: string): string {
  const words = text.slice(0, LENGTH_MAX).match(/\b[A-Za-z_]{2,}\b/g) ?? [];
  return (
    mixString(
      0,
      words
        .filter((word) => !DATE_WORD.test(word))
        .slice(0, WORDS_MAX)
        .join(' '),
    ) >>> 0
  ).toString(36);
}

export class Sightings {
  private readonly engine: Engine;
  /** By mark, and then by host: when it was last seen. */
  private readonly seenUs = new Map<string, Us[]>();
  private readonly kindOfPath = memo(kindOf);

  private constructor(engine: Engine) {
    this.engine = engine;
  }

  static watch(engine: Engine): void {
    watched.set(engine, new Sightings(engine));
  }

  line(host: number, line: string): void {
    if (!this.watches(host)) return;
    if (this.see(host, `${SEEN_MARK}line ${kindOf(line)}`) > ROUTINE_US) this.engine.nemesis.onMark(UNUSUAL.line, host);
  }

  file(host: number, call: string, path: string): void {
    if (!this.watches(host)) return;
    const agoUs = this.see(host, `${FILE_MARK}${call} ${this.kindOfPath(path)}`);
    if (agoUs > ROUTINE_US) this.engine.nemesis.onMark(UNUSUAL.file, host);
    if (agoUs === Infinity) this.engine.nemesis.onMark(UNUSUAL.newFile, host);
  }

  /** The state of `host` has changed. `states` has a few words for each node. */
  states(host: number, states: readonly string[]): void {
    if (this.watches(host)) this.see(host, `${SEEN_MARK}nodes ${states.toSorted().join(', ')}`);
  }

  /** No fault can be aimed at what happens after the healing. */
  private watches(host: number): boolean {
    return host < this.engine.plan.cluster.replicaCount && !this.engine.nemesis.hasStopped;
  }

  /** Returns how long ago the host was last there. */
  private see(host: number, mark: string): Us {
    const { world, subject } = this.engine;
    if (!this.seenUs.has(mark) && this.seenUs.size < KINDS_MAX) this.seenUs.set(mark, []);
    const byHost = this.seenUs.get(mark);
    if (byHost === undefined) return 0;
    const agoUs = world.nowUs - (byHost[host] ?? -Infinity);
    byHost[host] = world.nowUs;
    // Triggers count from the end of the first boot, and a branch must count as they do.
    if (world.nowUs >= (subject.bootUs ?? 0)) world.mark(mark, host);
    return agoUs;
  }
}
