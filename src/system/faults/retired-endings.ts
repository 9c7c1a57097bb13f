/** Two kinds of faults that only stored plans and scenarios have. The search hits crash points instead. */

import type { Engine } from '../../engine/engine.ts';
import { type FaultKind, number, UNTREATED } from '../../faults/kind.ts';
import { ownKind } from '../../faults/own-kind.ts';
import type { InjectionResult, Strike } from '../../faults/strike.ts';
import { mixString } from '../../sim/mix.ts';

const AT_SYNC = 'host.power-loss-at-sync';
const IN_WRITE = 'process.crash-in-write';

interface Point {
  readonly kind: string;
  readonly host: number;
  readonly file: number;
}

/** Paths that differ only in numbers, ids and the suffixes of temporary files are of one kind. */
function kindOfFile(path: string): number {
  return mixString(0, path.replace(/[\da-f-]{8,}|\d+|(?<=tmp\W?)\w{6,}$/gi, '0')) >>> 1;
}

const keyOf = ({ kind, host, file }: Point): string => `${kind} ${host} ${file}`;

/** Ends the programs of a host with a line of the trace. With the label of a fault, the power fails too. */
type Kill = (host: number, line: string, powerLoss?: string) => void;

export class RetiredEndings {
  private readonly engine: Engine;
  private readonly kill: Kill;
  private readonly armed = new Set<{ readonly key: string; readonly label: string; left: number }>();

  constructor(engine: Engine, kill: Kill) {
    this.engine = engine;
    this.kill = kill;
  }

  passesSync(host: number, path: string): void {
    const label = this.dueAt(AT_SYNC, host, path);
    if (label !== undefined) this.kill(host, `is lost before a sync of ${path}`, label);
  }

  passesLongWrite(host: number, path: string, writePart: (draw: number) => void): void {
    const label = this.dueAt(IN_WRITE, host, path);
    if (label === undefined) return;
    writePart(mixString(this.engine.plan.seed, label));
    this.kill(host, `is lost in the middle of a write to ${path}`);
  }

  arm(strike: Strike): InjectionResult {
    const { kind, label } = strike.fault;
    const key = keyOf({ kind, host: strike.hosts[0]!, file: strike.number('file') });
    const armed = { key, label, left: strike.number('nth') };
    this.armed.add(armed);
    return { kind: 'armed', end: () => void this.armed.delete(armed) };
  }

  /** The label of the fault that hits here. */
  private dueAt(kind: string, host: number, path: string): string | undefined {
    if (this.armed.size === 0) return undefined;
    const key = keyOf({ kind, host, file: kindOfFile(path) });
    for (const each of this.armed) {
      if (each.key !== key || --each.left > 0) continue;
      this.armed.delete(each);
      this.engine.nemesis.onFired(each.label);
      return each.label;
    }
    return undefined;
  }
}

export const RETIRED_KINDS: readonly FaultKind[] = Object.entries({
  [AT_SYNC]: 'the host loses power just before a sync',
  [IN_WRITE]: 'the process is killed between two pages of a write',
}).map(([kind, words]) =>
  ownKind<{ readonly calls: { readonly retired: RetiredEndings } }>({
    kind,
    words,
    ...UNTREATED,
    stops: kind === IN_WRITE ? 'process' : 'host',
    lasts: 'instant',
    params: [number('file', 0, 2 ** 31 - 1, 0), number('nth', 1, 1e9, 1)],
    strike: (strike, own) => own.calls.retired.arm(strike),
  }),
);
