import type { Engine } from '../../engine/engine.ts';
import { excusedLineOf } from '../../plan/excused-line.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import { formerly } from '../../plan/former-names/findings.ts';
import { readableLine, withoutColours } from '../../plan/log-line.ts';
import { quoted } from '../../plan/publishing/knowledge.ts';
import { ABORTED, ACCIDENT, type Exit } from '../../programs/linux/last-words.ts';
import { FROM_OUTSIDE } from '../../programs/linux/passed-on-errors.ts';
import { NODE_PROGRAMMING_ERROR } from '../../programs/linux/runtimes.ts';
import { FROM_FAULTS } from '../../programs/supervisor/boot.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import type { Cause, CrashJudge, Unit } from '../../programs/supervisor/unit.ts';
import { mixString } from '../../sim/mix.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import type { SystemDefinition } from '../definition/programs.ts';
import { allowingLine } from './allowing-line.ts';
import { AFTER_DISK_ERROR, AFTER_OUTSIDE_FAULT, AFTER_SIGNAL, Disturbances, WITHOUT_PEER } from './disturbances.ts';
import type { Evidence } from './evidence.ts';
import type { Excuses } from './excuses.ts';
import { type Absence, type End, type Exits, ON_EXCUSED_NODE } from './exits.ts';
import { LoggedErrors } from './logged-errors.ts';
import type { Crash } from './put-off-crashes.ts';

/** A service that still fails at boot so long after the last fault does not come back, and its error is the finding. */
const COMES_BACK_US = 60 * SECOND;
/** A service that has failed counts as back when it has stayed up for so long. */
const STEADY_US = 500 * MS;
/** A life that is longer has not failed in its recovery. */
const RECOVERY_US_MAX = 15 * SECOND;
/** A helper that takes longer is a part of the service. */
const HELPER_US_MAX = 2 * SECOND;
/** This bounds what a result keeps of the excused lines. */
const EXCUSED_LINES_MAX = 50;

export const IN_RUNBOOK = 'in the incident of a runbook';

/** How SQLite words ENOSPC and EIO. Its drivers, and the libraries above them, give these errors many different codes. */
const FROM_SQLITE = /database or disk is full|disk I\/O error/;
const NODE_ACCIDENT = /^(Type|Reference)Error\b/;

export const mannerOfCrash = (code: string, error: string): End['manner'] =>
  code === ACCIDENT || NODE_ACCIDENT.test(error) ? 'accident' : 'fatal';

const firstMatch = (patterns: readonly RegExp[] | undefined, line: string): RegExp | undefined =>
  patterns?.find((pattern) => line.search(pattern) >= 0);

/** A pattern may be written for a line as it is printed, or as firedrill shows it. */
const matchInLog = (patterns: readonly RegExp[] | undefined, line: string): RegExp | undefined =>
  patterns && (firstMatch(patterns, withoutColours(line)) ?? firstMatch(patterns, readableLine(line)));

/** Decides which crashes, exits and log lines of programs fail the run, and counts those that are excused. */
export class Crashes implements CrashJudge {
  private readonly logLines: SystemDefinition['logLines'];
  readonly disturbances: Disturbances;
  private readonly exits: Exits;
  /** How long the latest recovery of each service ran before it failed. */
  private readonly recoveryUs = new Map<Unit, Us>();
  /** The `routineEnds` that the run without faults shows. */
  readonly learnedEnds = new Set<number>();
  private readonly excusedLines = new Set<string>();
  private logged: LoggedErrors | undefined;
  private readonly engine: Engine;
  private readonly failOnCrash: NonNullable<SystemDefinition['failOnCrash']>;
  readonly hasWorkload: boolean;
  private readonly excuses: Excuses;
  private readonly absenceOf: (host: number) => Absence | undefined;

  constructor(
    engine: Engine,
    definition: SystemDefinition,
    failedLookupUs: readonly Us[],
    { exits, excuses }: Evidence,
    absenceOf: Crashes['absenceOf'],
  ) {
    this.exits = exits;
    this.logLines = definition.logLines;
    this.engine = engine;
    this.failOnCrash = definition.failOnCrash ?? 'unexpected';
    this.hasWorkload = definition.workload !== undefined;
    this.excuses = excuses;
    this.absenceOf = absenceOf;
    this.disturbances = new Disturbances(engine, failedLookupUs);
  }

  hasStartedWell({ isService }: Unit): boolean {
    const { plan, acknowledged } = this.engine;
    // The run without faults has started neither another release, nor the clients that only scenarios have.
    const isUntried = plan.isBaseline || (isService ? plan.settings?.['release'] : plan.operator !== null);
    return !isUntried || (isService === true && acknowledged > 0);
  }

  get hasFatalLines(): boolean {
    return this.logLines?.fatal !== undefined;
  }

  isHarmless(line: string): boolean {
    return firstMatch(this.logLines?.harmless, line) !== undefined;
  }

  /** A tool such as `grep` answers with its code. Of any other helper, only the run without faults can show that. */
  isRoutine({ name, code, role, livedUs }: Parameters<CrashJudge['isRoutine']>[0]): boolean {
    if (role === 'command' || role === 'server') return role === 'command';
    const { isBaseline, routineEnds = [] } = this.engine.plan;
    // What a client gets depends on other hosts, and so on the faults.
    const [ofClient, ofCode] = [mixString(0, name) >>> 0, mixString(0, `${name} ${code}`) >>> 0];
    const isShort = livedUs <= HELPER_US_MAX;
    if (isBaseline && isShort && (role === 'client' || code !== 0))
      this.learnedEnds.add(role === 'client' ? ofClient : ofCode);
    const known = isBaseline ? [...this.learnedEnds] : routineEnds;
    return known.includes(ofClient) || (isShort && known.includes(ofCode));
  }

  hasFailedAnswer(host: number, port: number): boolean {
    return this.disturbances.outside.hasFailedAnswer(host, port);
  }

  /** What has happened to a host that would excuse an end whose message the user has named, or ''. */
  private factOfGivingUp(host: number, startedUs: Us): string {
    const { disturbances, engine } = this;
    const isInRunbook = engine.plan.operator !== null && disturbances.wasTouched(host);
    return disturbances.factOfGivingUp(host, startedUs) || (isInRunbook ? IN_RUNBOOK : '');
  }

  /**
   * Whether the incident or the operator may have broken this program, as a bad release or a wrong setting does.
   * A cluster must survive its incidents, so its nodes get no such benefit of the doubt.
   */
  isPartOfIncident(host: number, unit: Unit): boolean {
    if (this.hasWorkload && unit.isService) return false;
    // A Node service may throw an error of its own for any failed request, so only its recovery is judged.
    if (unit.image.commands?.argv === undefined || !unit.isService) return true;
    return this.failOnCrash !== 'any' && this.disturbances.wasTouched(host);
  }

  /** Why an end is no failure, in the words of the summary. Only the config or an injected fault excuses it. */
  excuseOf(host: number, unit: Unit, cause: Cause): string {
    const { disturbances, engine, failOnCrash } = this;
    const { code, names, startedUs, follows } = cause;
    if (names.some((name) => this.isHarmless(name))) return 'by logLines.harmless';
    if (failOnCrash !== 'unexpected') return failOnCrash === 'none' ? 'by failOnCrash' : '';
    if (code === ACCIDENT) return '';
    const isNamed = (name: string): boolean =>
      !NODE_PROGRAMMING_ERROR.test(name) && firstMatch(this.logLines?.givesUp, name) !== undefined;
    const isDeclared = [...names, cause.reason ?? names[0]!].some(isNamed);
    const fact = isDeclared && this.isWatched(unit) ? this.factOfGivingUp(host, startedUs) : '';
    if (fact !== '') return fact;
    if (follows !== undefined) return follows === 'disk' ? AFTER_DISK_ERROR : AFTER_OUTSIDE_FAULT;
    const passedOn = this.passedOn(host, unit, cause);
    if (passedOn !== '') return passedOn;
    const calmUs = engine.world.nowUs - Math.max(engine.disturbedUs, disturbances.lastFaultEndsUs);
    const needsName = this.hasWorkload && unit.isService === true && !isDeclared;
    return cause.lacksPeer && !needsName && calmUs < COMES_BACK_US ? WITHOUT_PEER : '';
  }

  /** The error that an end passes on, if the run shows that it can have got it. A web service needs no such evidence. */
  private passedOn(host: number, unit: Unit, { code, names, startedUs }: Cause): string {
    const isOfSqlite = unit.image.commands?.argv === undefined && FROM_SQLITE.test(names[0]!);
    const error = code === 'ENOSPC' || isOfSqlite ? 'EIO' : code;
    const canHaveGot = (): boolean => this.disturbances.canHaveGot(error, host, startedUs);
    if (error === FROM_OUTSIDE) return this.isWatched(unit) && canHaveGot() ? AFTER_OUTSIDE_FAULT : '';
    if (!FROM_FAULTS.test(error) || (this.isWatched(unit) && !canHaveGot())) return '';
    return error === 'EIO' ? AFTER_DISK_ERROR : 'after a network error';
  }

  /** Lets an end pass because of a fact about its own host, which covers nothing else. */
  excuse(host: number, fact: string, printed: string): void {
    const scope = this.excuses.now(host);
    const finding = `${this.engine.world.machines[host]!.name} ended with ${printed}`;
    if (this.excuses.coverOf({ ...scope, finding }, [{ ...scope, evidence: fact }])) this.count(fact, printed);
  }

  /** Returns false if the node counts as a member, so that its end must be reported. */
  excuseByAbsence(end: End): boolean {
    const onExcused = (): void => this.count(ON_EXCUSED_NODE, String(end.args.error));
    return this.exits.excuseByAbsence(end, this.absenceOf(end.host), onExcused);
  }

  private count(excuse: string, printed: string): void {
    const facts = factsIn(this.engine.world);
    const line = excusedLineOf(quoted(printed)) || '(no output)';
    const name = `${excuse}: ${line}`;
    if (this.excusedLines.size < EXCUSED_LINES_MAX) this.excusedLines.add(name);
    facts.add('excusedCrashes', { reason: excuse });
    facts.add('excusedLines', { reason: excuse, line: this.excusedLines.has(name) ? line : '(further lines)' });
  }

  /** Checks a line that a service has printed. */
  printed(host: number, line: string, kernel: Kernel | undefined): void {
    this.logged ??= new LoggedErrors(factsIn(this.engine.world));
    this.logged.hear(host, line, (text) => this.isHarmless(text));
    if (matchInLog(this.logLines?.restart, line))
      kernel?.restartSoon(() => this.excuse(host, 'by logLines.restart', readableLine(line)));
    this.checkFatal(host, line);
  }

  checkFatal(host: number, line: string): void {
    const crash = this.fatalLineIn(host, line);
    if (crash !== undefined) this.exits.addCrash(crash);
  }

  printedPart(host: number, stream: object, text: string): void {
    this.exits.setUnfinished(stream, text === '' ? undefined : this.fatalLineIn(host, text));
  }

  private fatalLineIn(host: number, line: string): Crash | undefined {
    const pattern = this.engine.subject.servers.includes(host) && matchInLog(this.logLines?.fatal, line);
    if (!pattern || matchInLog(this.logLines?.harmless, line)) return undefined;
    const on = this.engine.world.machines[host]!.name;
    return { host, site: `fatal-line: ${pattern.source}`, args: { on, line: readableLine(line) } };
  }

  exited(host: number, unit: Unit, exit: Exit, cause: Cause, origin: FindingFacts = {}): void {
    const livedUs = this.engine.world.nowUs - cause.startedUs;
    this.recoveryUs.set(unit, unit.lives > 1 && livedUs < RECOVERY_US_MAX ? livedUs : 0);
    this.checkExit(host, unit, exit, cause, origin);
    const { error, printed } = exit;
    this.exits.note(host, error, {
      ...origin,
      ...formerly(() => ({ now: { lastWords: error }, beforeFirst: { lastWords: printed } })),
    });
  }

  /** Web services exit to be restarted, so only their aborts count unless the user asks for every crash. */
  exitedInNode(host: number, unit: Unit, exit: Exit, cause: Cause): void {
    if (!(exit.code === ABORTED || this.hasWorkload || this.failOnCrash === 'any') || !this.hasStartedWell(unit))
      return;
    // A service that nothing restarts fails the run by staying down. A scenario may start it again.
    if (unit.restart === 'no' && this.absenceOf(host) === undefined && this.engine.plan.alerts === null) return;
    this.checkExit(host, unit, exit, cause, {});
  }

  private checkExit(host: number, unit: Unit, exit: Exit, cause: Cause, origin: FindingFacts): void {
    const { world, plan } = this.engine;
    // A hook, or the operator of a web service, may shut a server down through its own protocol.
    const mayBeAsked = unit.stoppedLife === unit.lives || (!this.hasWorkload && plan.operator !== null);
    if (exit.code === 0 && mayBeAsked) return;
    // The summary names a certain absence rather than a fault.
    const isInDoubt = this.failOnCrash !== 'any' && cause.code !== ACCIDENT && !this.absenceOf(host)?.isTrue();
    const isInRunbook = isInDoubt && plan.operator !== null && this.isPartOfIncident(host, unit);
    const excuse = this.excuseOf(host, unit, cause) || (isInRunbook ? IN_RUNBOOK : '');
    const { code, error, printed, program } = exit;
    const site = `fatal-exit: ${program || unit.image.name}`;
    const args: FindingFacts = {
      on: world.machines[host]!.name,
      code,
      error,
      exitedUs: world.nowUs,
      ...this.hintAt(host, cause),
      ...origin,
      ...formerly(() => ({
        now: { site, error },
        beforeFirst: { site: `fatal-exit: ${unit.image.name}`, error: printed },
      })),
    };
    const manner = exit.isFatal || exit.excuse === ACCIDENT ? mannerOfCrash(exit.excuse, error) : 'orderly';
    if (excuse !== '') this.excuse(host, excuse, error);
    else if (!this.excuseByAbsence({ host, site, args, manner })) this.exits.addUnexplained(site, args);
  }

  argsOfCrash(host: number, unit: Unit, cause: Cause, error: string, place?: FindingFacts): FindingFacts {
    const { name } = this.engine.world.machines[host]!;
    const remark =
      cause.code === 'ENOENT' ? "; a host has only the project's folder, `files` and what programs wrote" : '';
    const hint = this.isWatched(unit) ? this.hintAt(host, cause) : {};
    return { on: name, error: error + remark, ...place, ...hint };
  }

  private isWatched(unit: Unit): boolean {
    return this.hasWorkload || (unit.isService === true && unit.image.commands?.argv !== undefined);
  }

  /** Gives the user the line that would have excused a crash or an exit. */
  private hintAt(host: number, cause: Cause): FindingFacts {
    const { code, names, startedUs } = cause;
    if (code === ACCIDENT || NODE_PROGRAMMING_ERROR.test(names[0]!)) return {};
    const fact = this.failOnCrash === 'any' ? '' : this.factOfGivingUp(host, startedUs);
    if (fact === '') return { hint: `if that is intended, set ${allowingLine('harmless', cause)}` };
    return { hint: `it came ${fact}; if that is intended, set ${allowingLine('givesUp', cause)}` };
  }

  exitedOnSignal(host: number, { code, error }: Exit): void {
    // From 128 on, the code only passes the signal on.
    if (code < 128) this.excuse(host, AFTER_SIGNAL, error);
  }

  /** How long a service that has failed must stay up. */
  steadyUs(unit: Unit): Us {
    return STEADY_US + this.recoveryBoundUs(unit);
  }

  /** A time well past that at which its last recovery failed, or 0 if none has. */
  recoveryBoundUs(unit: Unit): Us {
    return Math.min(2 * (this.recoveryUs.get(unit) ?? 0), Math.floor(this.engine.subject.restUsMax / 2));
  }
}
