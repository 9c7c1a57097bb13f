/** Describes the exit of a Node service with an error code, which its last lines explain. */
import { SECOND, type Us } from '../../sim/time.ts';
import { ACCIDENT, exitIn, lastMessageIn } from '../linux/last-words.ts';
import { NODE_PROGRAMMING_ERROR } from '../linux/runtimes.ts';
import { type Boot, FROM_FAULTS, LACKS_PEER } from './boot.ts';
import type { Facilities } from './facilities.ts';
import type { Unit } from './unit.ts';

/** The exit code of `process.abort()`. */
const ABORTED = 134;
const RECENT = { lines: 50, us: SECOND };

export class NodeExit {
  /** The program has crashed, which is reported by itself. */
  isCrash = false;
  wasSignalled = false;
  private readonly printed: { readonly atUs: Us; readonly line: string }[] = [];
  private unfinishedLine = '';
  private readonly host: Facilities;
  private readonly startedUs: Us;

  constructor(host: Facilities) {
    this.host = host;
    this.startedUs = host.world.nowUs;
  }

  /** The program's realm joins the pieces to lines, but keeps the last one if it is killed. */
  hear(piece: string): void {
    const from = piece.lastIndexOf('\n') + 1;
    this.unfinishedLine = (from === 0 ? this.unfinishedLine : '') + piece.slice(from);
    this.host.around.crashes.printedPart(this.host.machine.id, this, this.unfinishedLine);
  }

  /** The `code` by which an error is judged. */
  causeOf(code: string, error: string, boot: Boot): string {
    const credible = this.host.around.crashes.credibleInNode(this.host.machine.id, code, error, this.startedUs);
    return boot.lacksPeer && !FROM_FAULTS.test(credible) ? LACKS_PEER : credible;
  }

  print(line: string): void {
    if (this.printed.push({ atUs: this.host.world.nowUs, line }) > RECENT.lines) this.printed.shift();
  }

  report(unit: Unit, boot: Boot, code: number): void {
    const { around, machine, world } = this.host;
    const isAbort = code === ABORTED;
    if (this.isCrash || !unit.isService || unit.birth !== undefined) return;
    const lines = this.printed.filter(({ atUs }) => world.nowUs - atUs <= RECENT.us).map(({ line }) => line);
    const exit = exitIn(lines, { code, signal: '', diskError: '' });
    const words = lastMessageIn(lines).flatMap((line) => line.split(/\W+/));
    const errno = words.findLast((word) => FROM_FAULTS.test(word));
    const isAccident = NODE_PROGRAMMING_ERROR.test(exit.error);
    const excuse = isAccident && !boot.lacksPeer ? ACCIDENT : this.causeOf(errno ?? '', exit.error, boot);
    const error = exit.error || (isAbort ? 'process.abort()' : '');
    const isFatal = exit.isFatal || isAbort || isAccident;
    if (this.wasSignalled && !isFatal) return;
    around.crashes.exitedInNode(machine.id, unit, { ...exit, error, excuse, isFatal }, this.startedUs, isAbort);
  }
}
