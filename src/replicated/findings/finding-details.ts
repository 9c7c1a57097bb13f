/** Adds to a finding of a cluster what tells its bug from others that fail the same check. Accepted failures are known by that. */

import type { Engine } from '../../engine/engine.ts';
import { type FindingFacts, nonEmpty } from '../../plan/finding-facts.ts';
import { formerly } from '../../plan/former-names/findings.ts';
import { kindOfLine, levelOf } from '../../plan/line-kinds.ts';
import { readableLine } from '../../plan/log-line.ts';
import { INVARIANT } from '../../plan/losses.ts';
import { quoted } from '../../plan/publishing/knowledge.ts';
import { TRACEBACK } from '../../programs/linux/runtimes.ts';
import { cut } from '../../report/explain/words.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { itemAt } from '../../sim/invariant.ts';
import { ABOUT_PEERS } from '../../system/explain/printed-words.ts';
import type { Evidence } from '../../system/run/evidence.ts';
import type { Circumstances } from './circumstances.ts';

const STALLS = ['INV-RECOVERS', 'INV-QUORUM-SERVES'];
/** A node has got over an older line. */
const LAST_LINES = 10;
const RECENT_LINES = 200;
const LENGTH_MAX = 240;

/** The line that ends the last traceback. Nothing else shows that it is an error, because an exception may have any name. */
function tracebackEndIn(log: readonly string[]): number {
  const start = log.findLastIndex((line) => TRACEBACK.test(line));
  return start < 0 ? -1 : log.findIndex((line, at) => at > start && /^\S/.test(line));
}

const shown = (line: string): string => cut(quoted(readableLine(line)), LENGTH_MAX);

export class FindingDetails {
  private readonly evidence: Pick<Evidence, 'logs'>;
  private readonly nodes: readonly Machine[];
  private readonly circumstances: Pick<Circumstances, 'ofInvariant' | 'signs'>;
  /** The kinds of lines that the nodes had printed when they first served. */
  private routine: ReadonlySet<string> | undefined;

  constructor(
    evidence: FindingDetails['evidence'],
    nodes: readonly Machine[],
    circumstances: FindingDetails['circumstances'],
  ) {
    this.evidence = evidence;
    this.nodes = nodes;
    this.circumstances = circumstances;
  }

  onAcknowledgement(): void {
    const lines = (): string[] => this.nodes.flatMap(({ id }) => this.evidence.logs(id).slice(-RECENT_LINES));
    this.routine ??= new Set(lines().map((line) => kindOfLine(shown(line))));
  }

  readonly of: NonNullable<Engine['detailsOf']> = (property, site, args) => {
    const { signs } = this.circumstances;
    if (property === INVARIANT) return { ...this.circumstances.ofInvariant(), ...signs.ofMoment() };
    if (property === 'INV-WORKLOAD') return args.signs === undefined ? signs.ofMoment() : {};
    // A service that has ended is known by its last words.
    const hasEnded = site === 'service-stays-down' || args.lastWords !== undefined;
    if (!STALLS.includes(property) || hasEnded) return {};
    const hasWaited = [args.waitedUs, args.pending, args.last].some((each) => each !== undefined);
    return { ...this.ofStall(args), ...(hasWaited ? signs.ofStall(args.waitedUs) : signs.ofMoment()) };
  };

  private ofStall({ on, printed }: FindingFacts): FindingFacts {
    const own = this.nodes.filter(({ name }) => name === on);
    const logs = (own.length > 0 ? own : this.nodes).map(({ id }) => this.evidence.logs(id).slice(-RECENT_LINES));
    const hasError = levelOf(printed ?? '') === 'error';
    for (const log of logs) {
      const end = tracebackEndIn(log);
      if (end < 0 || this.isRoutine(itemAt(log, end))) continue;
      // The error that a logger prints before a traceback says less than that.
      if (
        hasError &&
        !log
          .slice(0, end + 1)
          .map(shown)
          .includes(`${printed}`)
      )
        continue;
      const line = shown(itemAt(log, end));
      const former = formerly(() => ({ now: { printed: line }, beforeSecond: { printed } }));
      return { printed: line, ...former, ...nonEmpty({ linesAround: levelOf(line) === 'error' ? [] : [line] }) };
    }
    const reason = hasError ? undefined : this.reasonIn(logs);
    return reason === undefined ? {} : { linesAround: [reason] };
  }

  /** Any fault makes nodes complain about their peers, so that says nothing about a bug. */
  private reasonIn(logs: readonly string[][]): string | undefined {
    const lines = logs.flatMap((log) => log.filter((line) => /^\S/.test(line)).slice(-LAST_LINES)).map(shown);
    const unusual = lines.filter((line) => !this.isRoutine(line) && !ABOUT_PEERS.test(line));
    return (
      unusual.findLast((line) => levelOf(line) === 'error') ?? unusual.findLast((line) => levelOf(line) === 'warning')
    );
  }

  private isRoutine(line: string): boolean {
    return this.routine?.has(kindOfLine(shown(line))) === true;
  }
}
