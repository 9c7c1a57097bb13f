/** Describes the end of a Node program to the judge. */
import { posix } from 'node:path';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import type { Intake } from '../kernel/intake.ts';
import { ABORTED, ACCIDENT, exitIn, STOP_SIGNALS } from '../linux/last-words.ts';
import { errorBehind } from '../linux/passed-on-errors.ts';
import { NODE_PROGRAMMING_ERROR } from '../linux/runtimes.ts';
import { CLUSTER_ID } from '../node/processes.ts';
import { type Boot, FROM_FAULTS } from './boot.ts';
import { type Facilities, isOfNode } from './facilities.ts';
import { causeOfExit, type Unit } from './unit.ts';

const RECENT = { lines: 50, us: SECOND };

export class NodeExit {
  hasListened = false;
  /** The signal that it has sent to itself. That reports an error, and asks nothing. */
  raised = '';
  /** The program has crashed, which is reported by itself. */
  private isCrash = false;
  private wasAsked = false;
  private readonly printed: { readonly atUs: Us; readonly line: string }[] = [];
  private unfinishedLine = '';
  private readonly host: Facilities;
  private readonly unit: Unit;
  private readonly intake: Intake;
  private readonly ofParent: Intake | undefined;
  private readonly startedUs: Us;

  constructor(host: Facilities, unit: Unit, intake: Intake) {
    this.host = host;
    this.unit = unit;
    this.ofParent = unit.birth && unit.intake;
    this.intake = unit.intake = intake;
    this.startedUs = host.world.nowUs;
  }

  /** The program's realm joins the pieces to lines, but keeps the last one if it is killed. */
  hear(piece: string): void {
    const from = piece.lastIndexOf('\n') + 1;
    this.unfinishedLine = (from === 0 ? this.unfinishedLine : '') + piece.slice(from);
    this.host.around.crashes.printedPart(this.host.machine.id, this, this.unfinishedLine);
  }

  /** A program that survives any other signal goes on. */
  signal(name: string, deliver: () => void): void {
    const isRequest = name !== this.raised;
    const wasAsked = this.wasAsked || (isRequest && STOP_SIGNALS.test(name));
    this.raised = '';
    this.wasAsked ||= isRequest;
    deliver();
    this.wasAsked = wasAsked;
  }

  crash({ lacksPeer }: Boot, error: string, code: string, site: string, stack: FindingFacts | undefined): void {
    const { host, unit, startedUs, intake } = this;
    this.isCrash = true;
    // The workers of a cluster are the service. In a web service, any other child is for its parent to handle.
    if (unit.birth !== undefined && !(CLUSTER_ID in unit.env) && !isOfNode(host, unit)) return;
    const mayQuote = !FROM_FAULTS.test(code) && !NODE_PROGRAMMING_ERROR.test(error) && intake.lastError !== undefined;
    const cause = { code: (mayQuote && errorBehind([], [error], true)) || code, names: [error], startedUs, lacksPeer };
    host.around.crashed(host.machine.id, unit, error, cause, site, stack);
  }

  print(line: string): void {
    if (this.printed.push({ atUs: this.host.world.nowUs, line }) > RECENT.lines) this.printed.shift();
  }

  report({ lacksPeer }: Boot, code: number): void {
    const { unit, intake, startedUs } = this;
    const { around, machine, world } = this.host;
    if (code !== 0) this.ofParent?.inherit(intake);
    const name = posix.basename(unit.birth?.argv[0] ?? unit.image.name);
    if (this.isCrash || !unit.isService || !this.mayCount(code)) return;
    const linesSince = (fromUs: Us): string[] =>
      this.printed.filter(({ atUs }) => atUs >= fromUs).map(({ line }) => line);
    const moment = { code, signal: '', name, lastLines: linesSince(intake.inputUs) };
    const read = exitIn(linesSince(world.nowUs - RECENT.us), moment);
    const errno = read.message
      .join(' ')
      .split(/\W+/)
      .findLast((word) => FROM_FAULTS.test(word));
    const isAbort = code === ABORTED;
    const lastWords = this.wasAsked ? [read.error] : [read.error, ...moment.lastLines];
    const isAccident = lastWords.some((line) => NODE_PROGRAMMING_ERROR.test(line));
    if (!isAccident && this.isRoutine(name, code)) return;
    const error = read.error || (isAbort ? 'process.abort()' : '');
    const exit = {
      ...read,
      error,
      names: [...read.names, error],
      excuse: isAccident && !lacksPeer ? ACCIDENT : (errno ?? read.excuse),
      isFatal: read.isFatal || isAbort || isAccident,
      // From 128 on, the code stands for a signal.
      isPlain: read.isPlain && code <= 128,
    };
    if (this.wasAsked && !exit.isFatal) return;
    around.crashes.exitedInNode(machine.id, unit, exit, { ...causeOfExit(exit, startedUs, intake), lacksPeer });
  }

  /** The children of a web service are for their parent to handle, and a parent may replace its workers. */
  private mayCount(code: number): boolean {
    const { host, unit } = this;
    if (unit.birth !== undefined) return code !== 0 && isOfNode(host, unit);
    return code !== 0 || (this.hasListened && host.around.crashes.hasWorkload);
  }

  private isRoutine(name: string, code: number): boolean {
    const { around, world } = this.host;
    const { birth } = this.unit;
    const isHelper = birth !== undefined && !this.hasListened && birth.ipc === undefined && birth.thread === undefined;
    return isHelper && around.crashes.isRoutine({ name, code, role: 'helper', livedUs: world.nowUs - this.startedUs });
  }
}
