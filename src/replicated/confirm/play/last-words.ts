/** Reads why one life of a real program has crashed or ended, with the simulation's own reader. */
import type { FindingFacts } from '../../../plan/finding-facts.ts';
import { CrashWatch } from '../../../programs/linux/crash-watch.ts';
import type { Crash } from '../../../programs/linux/last-words.ts';
import { MS, type Us } from '../../../sim/time.ts';
import type { Ending } from '../machine/program.ts';
import { nowMs } from './notes.ts';

/** That reader takes lines to belong together if they come within some milliseconds. Real processors are busy, so its clock runs slowly. */
const SLOWDOWN = 5;

export interface End {
  readonly error: string;
  /** The arguments of a finding that tell it from others with that error. */
  readonly origin: FindingFacts;
}

/** Node prints the source of the line first, and its own version last. */
function errorOfNode(lines: readonly string[]): string | undefined {
  if (!/^Node\.js v\d/.test(lines.at(-1) ?? '')) return undefined;
  const marker = lines.findLastIndex((line) => /^\s*\^+$/.test(line));
  return lines.slice(marker + 1).find((line) => /^\S/.test(line));
}

export class LastWords {
  private readonly watch: CrashWatch;

  /** `onCrash` hears of a thread or a child whose crash the program survives. */
  constructor(onCrash: (end: End) => void, isHarmless: (error: string) => boolean) {
    const host = {
      world: {
        get nowUs() {
          return Math.round((nowMs() * MS) / SLOWDOWN);
        },
      },
      agenda: { after: (us: Us, act: () => void) => setTimeout(act, (us * SLOWDOWN) / MS) },
    } as unknown as ConstructorParameters<typeof CrashWatch>[0];
    this.watch = new CrashWatch(host, (crash) => onCrash(this.endOf(crash)), isHarmless);
  }

  print(line: string): void {
    this.watch.print(line);
  }

  /** Without an ending the program was killed, and only a crash before that counts. Undefined after a good end. */
  at(real: Ending | undefined): End | undefined {
    const { watch } = this;
    const ending = real && { ...real, signalOfChild: '' };
    const crash = watch.crashAt(ending);
    const end = crash ? this.endOf(crash) : ending?.code ? this.exitAt(ending) : undefined;
    watch.forget();
    return end;
  }

  private exitAt(ending: Parameters<CrashWatch['exitAt']>[0]): End {
    const error = errorOfNode(this.watch.recentLines);
    if (error !== undefined) return { error, origin: {} };
    const exit = this.watch.exitAt(ending);
    return { error: exit.error, origin: this.watch.originOfExit(exit) };
  }

  private endOf(crash: Crash): End {
    const [place] = this.watch.placesOf(crash);
    return { error: place.error || crash.error, origin: this.watch.originOfCrash(crash, place) };
  }
}
