/** What runs have exercised, from their facts. */

import { countText } from '../plan/count-text.ts';
import { type CrashPointCount, CrashPointSum } from '../plan/crash-point-sum.ts';
import { excusedKeyOf } from '../plan/excused-line.ts';
import { FactLog } from '../plan/facts/fact-log.ts';
import type { FactKind } from '../plan/facts/facts.ts';
import { readBackOf } from '../plan/facts/facts.ts';
import { type RareStepCount, RareStepSum, rareStepLines } from '../plan/rare-step-sum.ts';
import type { RunResult } from '../plan/result.ts';
import { type RoundCount, RoundSum } from '../plan/round-sum.ts';
import { countsAsTried, type JudgedFacts } from '../plan/tried.ts';
import { CheckSum, type CheckSummary, comparisonLines } from './checked.ts';
import { crashPointLines } from './crash-points.ts';
import { type ExercisedFault, faultsLine, someOf } from './exercised-faults.ts';
import { ReadBackSum, type ReadBackTotals, readBackLines } from './read-back.ts';
import { type ValueCount, ValueSum } from './setting-values.ts';

/** Stands for the routes beyond the limit of a run or a campaign. */
export const OTHER_ROUTES = 'other routes';
/** The status class of a request to which the service sent no answer. */
export const NO_ANSWER = 'none';
/** The items that a list names in the terminal. */
const NAMED_MAX = 3;
const ROUTES_MAX = 200;
/** The facts that are added up as they are. */
const SUMMED: readonly FactKind[] = [
  'servers',
  'statements',
  'commits',
  'commands',
  'writes',
  'calls',
  'faultsAtWork',
  'futileActions',
  'excusedCrashes',
  'excusedLines',
  'avoided',
];
const FAULT_MARK = 'fault:';

/** A method and a path, with `:id` for the parts that look generated. */
interface ExercisedRoute {
  readonly route: string;
  readonly requests: number;
  /** Requests by status class, such as `2xx`. `none` counts those without an answer. */
  readonly statuses: Readonly<Record<string, number>>;
  /** Whether a database or a file was changed while this route was served. Memory is not looked at. */
  readonly changedData: boolean;
}

/** A real server or an outside API. */
interface ExercisedServer {
  readonly name: string;
  /** The function that defined the server, such as `postgres` or `redis`, or `outside`. */
  readonly kind: string;
  /** Statements, commands of Redis, or calls of an outside API. */
  readonly statements: number;
  /** Commits that wrote, or commands of Redis that write or run a script. */
  readonly commits: number;
}

interface ExcusedLine {
  readonly reason: string;
  readonly line: string;
  readonly count: number;
}

/** What runs have exercised while their clients were at work. */
export interface Exercised {
  readonly runs: number;
  /** False for a built-in model, of which only operations and faults are known. */
  readonly isCounted: boolean;
  /** The most frequent first. */
  readonly routes: readonly ExercisedRoute[];
  /** Changes of data while several routes were served, or none, so that no route is named for them. */
  readonly otherChanges: number;
  /** Answered operations of the clients' history. */
  readonly operations: number;
  /** Messages and TCP segments with data between hosts, except those of the clients' HTTP requests. */
  readonly messages: number;
  /** Writes of services to their disks. */
  readonly fileWrites: number;
  readonly servers: readonly ExercisedServer[];
  readonly faults: readonly ExercisedFault[];
  /** The crashes that did not fail their runs, by reason. Absent if there was none. */
  readonly excusedCrashes?: Readonly<Record<string, number>>;
  /** What those programs printed last. Lines that differ only in their numbers count as one. The most frequent first. */
  readonly excusedLines?: readonly ExcusedLine[];
  /** From how many members the runs of a workload have read all data back at their ends. */
  readonly readBack?: ReadBackTotals;
  /** Absent if no generated run has reached a file call of a service. */
  readonly crashPoints?: CrashPointCount;
  /** The different pairs of a cluster's activity and a fault on a role that have met, and the actions that met any. */
  readonly overlaps?: { readonly pairs: number; readonly actions: number; readonly disturbedActions: number };
  /** Which levels of rounds have met. Absent if no run had a round. */
  readonly rounds?: RoundCount;
  /** Which faults the rare steps of the program have met. Absent if no run has looked for those steps. */
  readonly rareSteps?: RareStepCount;
  /** The acknowledged values that were followed, and how many of them were found in the synced bytes of a disk. */
  readonly values?: { readonly acknowledged: number; readonly onDisks: number };
  /** How often a cluster has served and converged in a quiet stretch between faults. */
  readonly quietChecks?: number;
  /** The runs that ended in an accepted failure before their data was read back. Absent if there was none. */
  readonly cutShort?: number;
  /** What derived runs have left out so as not to repeat a known failure. Absent if they have left out nothing. */
  readonly avoided?: readonly { readonly failure: string; readonly what: string; readonly runs: number }[];
  /** The runs of each value of the config's `settings`, and of each of its clusters. Absent if it has none. */
  readonly settingValues?: readonly ValueCount[];
  /** What was checked and left out. Absent if no check has handed in evidence, as in a built-in model. */
  readonly checks?: CheckSummary;
  /** The same in short, as the terminal shows it. */
  readonly lines: readonly string[];
}

type Run = JudgedFacts & Pick<RunResult, 'reached' | 'acknowledged'>;

export class ExerciseSum {
  private readonly sum = new FactLog();
  private readonly faults = new Map<string, number>();
  private readonly routes = new Set<string>();
  private readonly readBack = new ReadBackSum();
  private readonly points = new CrashPointSum();
  private readonly rounds = new RoundSum();
  private readonly checks = new CheckSum();
  private readonly steps = new RareStepSum();
  private readonly values = new ValueSum();
  private runs = 0;
  private cutShort = 0;
  private operations = 0;

  add(run: Run): this {
    const { reached, acknowledged, facts = {} } = run;
    this.points.add(run);
    this.rounds.add(run);
    this.steps.add(run);
    this.checks.add(run);
    this.values.add(run);
    this.runs++;
    const isTried = countsAsTried(run);
    if (run.isAccepted && !isTried) this.cutShort++;
    if (run.verdict !== 'inconclusive') this.readBack.add(readBackOf(run));
    this.operations += acknowledged;
    for (const [mark, count] of reached)
      if (mark.startsWith(FAULT_MARK)) this.faults.set(mark, (this.faults.get(mark) ?? 0) + count);
    if (run.facts === undefined) return this;
    // Overlaps and actions count only in a run that has tried its faults.
    // The exit that a run could not decide is among its excused ones, and must not be listed as allowed.
    const kinds = run.reason === 'undecided' ? SUMMED.filter((kind) => !kind.startsWith('excused')) : SUMMED;
    if (isTried) this.sum.addAll(facts, [...kinds, 'overlaps']);
    else this.sum.addAll({ ...facts, actions: 0, disturbedActions: 0 }, kinds);
    for (const { route, count } of facts.changingRoutes ?? [])
      this.sum.add('changingRoutes', { route: this.listed(route) }, count);
    for (const { status, route, count } of facts.requests ?? [])
      this.sum.add('requests', { status, route: this.listed(route) }, count);
    return this;
  }

  result(): Exercised {
    const { sum } = this;
    const { totals } = sum;
    const excused = sum.list('excusedCrashes').map(({ reason, count }) => [reason, count] as const);
    const crashPoints = this.points.result();
    const rounds = this.rounds.result();
    const rareSteps = this.steps.result();
    const pairs = sum.list('overlaps').length;
    const overlaps = { pairs, actions: totals.actions, disturbedActions: totals.disturbedActions };
    const avoided = sum.list('avoided').map(({ failure, what, count }) => ({ failure, what, runs: count }));
    const faults = this.faultList();
    const checks = this.checks.result(faults.map(({ kind }) => kind));
    const counts = {
      ...(Object.values(checks).some((list) => list.length > 0) && { checks }),
      ...(avoided.length > 0 && { avoided }),
      ...(pairs + overlaps.actions > 0 && { overlaps }),
      ...(excused.length > 0 && { excusedCrashes: Object.fromEntries(excused), excusedLines: this.excusedList() }),
      ...this.readBack.result(),
      ...this.values.result(),
      ...this.clusterCounts(),
      ...(crashPoints && { crashPoints }),
      ...(rounds && { rounds }),
      ...(rareSteps && { rareSteps }),
      ...(this.cutShort > 0 && { cutShort: this.cutShort }),
      runs: this.runs,
      isCounted: totals.meteredRuns > 0,
      routes: this.routeList(),
      otherChanges: totals.otherChanges,
      operations: this.operations,
      messages: totals.messages,
      fileWrites: totals.fileWrites,
      servers: [
        ...this.serverList('postgres', 'statements', 'commits'),
        ...this.serverList('redis', 'commands', 'writes'),
        ...this.serverList('outside', 'calls', 'writes'),
      ],
      faults,
    };
    return { ...counts, lines: exercisedLines(counts, NAMED_MAX) };
  }

  private listed(route: string): string {
    if (this.routes.size < ROUTES_MAX) this.routes.add(route);
    return this.routes.has(route) ? route : OTHER_ROUTES;
  }

  /** Runs that an earlier release has stored do not name the kind of a server. */
  private serverList(
    usual: string,
    all: 'statements' | 'commands' | 'calls',
    writing: 'commits' | 'writes',
  ): ExercisedServer[] {
    const known = this.sum.list('servers');
    return this.sum.list(all).map(({ server, count }) => ({
      name: server,
      kind: known.find((each) => each.server === server)?.definedBy ?? usual,
      statements: count,
      commits: this.sum.countOf(writing, { server }),
    }));
  }

  /** An action that could change nothing, such as the addition of a member, does not count. */
  private faultList(): ExercisedFault[] {
    const { sum } = this;
    const list = [...this.faults.keys()].sort().flatMap((mark): ExercisedFault[] => {
      const kind = mark.slice(FAULT_MARK.length);
      const futile = sum.countOf('futileActions', { kind });
      const tookEffect = this.faults.get(mark)! - futile;
      const metWork = Math.max(0, sum.countOf('faultsAtWork', { kind }) - futile);
      return tookEffect === 0 ? [] : [{ kind, tookEffect, ...(sum.totals.meteredRuns > 0 && { metWork }) }];
    });
    return list.sort((one, other) => (other.metWork ?? other.tookEffect) - (one.metWork ?? one.tookEffect));
  }

  private clusterCounts(): Pick<Exercised, 'values' | 'quietChecks'> {
    const { values: acknowledged, valuesOnDisks: onDisks, quietChecks } = this.sum.totals;
    return { ...(acknowledged > 0 && { values: { acknowledged, onDisks } }), ...(quietChecks > 0 && { quietChecks }) };
  }

  private excusedList(): ExcusedLine[] {
    const distinct = new Map<string, ExcusedLine>();
    for (const { reason, line, count } of this.sum.list('excusedLines')) {
      const key = excusedKeyOf(`${reason}: ${line}`);
      const first = distinct.get(key) ?? { reason, line, count: 0 };
      distinct.set(key, { ...first, count: first.count + count });
    }
    return [...distinct.values()].sort((one, other) => other.count - one.count);
  }

  private routeList(): ExercisedRoute[] {
    const routes = new Map<string, Record<string, number>>();
    for (const { status, route, count } of this.sum.list('requests'))
      routes.set(route, { ...routes.get(route), [status]: count });
    const list = [...routes].map(([route, statuses]) => {
      const requests = sumOf(Object.values(statuses));
      // A job in the background may happen to commit during a read, but not during most of them.
      const changes = this.sum.countOf('changingRoutes', { route });
      const changedData = changes > (/^(GET|HEAD|OPTIONS) /.test(route) ? requests / 2 : 0);
      return { route, requests, statuses, changedData };
    });
    return list.sort((one, other) => other.requests - one.requests);
  }
}

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, each) => sum + each, 0);

/** As in "95 2xx, 3 5xx, 2 unanswered". */
function statusesText(statuses: ExercisedRoute['statuses']): string {
  return Object.entries(statuses)
    .map(([name, count]) => `${count} ${name === NO_ANSWER ? 'unanswered' : name}`)
    .join(', ');
}

function serverText({ name, kind, statements, commits }: ExercisedServer): string {
  if (kind === 'outside') return `${name} got ${countText(statements, 'call')}`;
  return kind === 'redis'
    ? `${name} got ${countText(statements, 'command')}, ${commits} of them writes or scripts`
    : `${name} got ${countText(statements, 'statement')} and made ${countText(commits, 'commit')}`;
}

/** The work, the data, the faults and excused crashes. Each list names at most `most` items. A built-in model has no data. */
export function exercisedLines(exercised: Omit<Exercised, 'lines'>, most: number): string[] {
  const { routes, operations, messages, fileWrites, servers, faults } = exercised;
  if (exercised.runs === 0) return [];
  const some = (items: readonly string[]): string => someOf(items, most);
  const byRoute = some(routes.map(({ route, statuses }) => `${route} (${statusesText(statuses)})`));
  const requests = countText(sumOf(routes.map((each) => each.requests)), 'request');
  const work = [
    ...(routes.length > 0 ? [`${requests} to ${countText(routes.length, 'route')}: ${byRoute}`] : []),
    ...(operations > 0 ? [`${countText(operations, 'operation')} of clients`] : []),
    ...(routes.length === 0 && messages > 0 ? [`${countText(messages, 'message')} between hosts`] : []),
  ];
  const changing = routes.filter(({ changedData }) => changedData).map(({ route }) => route);
  const unnamed =
    exercised.otherChanges > 0 ? 'changed, but it is not known by which route' : 'no route was seen to change any';
  // The nodes of a cluster write while they answer any request, so its routes explain no change.
  const isCluster = readBackLines(exercised).length > 0;
  const data = [
    ...(routes.length === 0 || (isCluster && changing.length === 0)
      ? []
      : [changing.length > 0 ? `changed by ${some(changing)}` : unnamed]),
    ...servers.map(serverText),
    ...(fileWrites > 0 ? [`${countText(fileWrites, 'write')} to disks`] : []),
  ];
  return [
    // Runs that an earlier release has stored did not count their work.
    ...(work.length === 0 && !exercised.isCounted
      ? []
      : [`Work: ${work.join('; ') || 'no request, operation or message was seen'}`]),
    ...(data.length === 0 ? [] : [`Data: ${data.join('; ')}`]),
    faultsLine(faults, most),
    ...readBackLines(exercised),
    ...valueLines(exercised),
    ...roundLines(exercised),
    ...rareStepLines(exercised.rareSteps, exercised.runs),
    ...overlapLines(exercised),
    ...crashPointLines(exercised.crashPoints, most),
    ...cutShortLines(exercised),
    ...avoidedLines(exercised, some),
    ...excusedLines(exercised),
  ];
}

/** For `--verbose`, which names each kind of fault and each check. */
export function wholeLines({ lines, faults, checks }: Exercised): string[] {
  const short = faultsLine(faults, NAMED_MAX);
  return [...lines.map((line) => (line === short ? faultsLine(faults, Infinity) : line)), ...comparisonLines(checks)];
}

export function excusedLines(exercised: Pick<Exercised, 'excusedCrashes' | 'excusedLines'>): string[] {
  const counts = Object.entries(exercised.excusedCrashes ?? {}).map(([reason, count]) => `${count} ${reason}`);
  const lines = (exercised.excusedLines ?? []).map(({ count, reason, line }) => `  ${count} ${reason}: ${line}`);
  return counts.length === 0 ? [] : [`Excused crashes: ${counts.join(', ')}`, ...lines];
}

function cutShortLines({ cutShort, runs }: Pick<Exercised, 'cutShort' | 'runs'>): string[] {
  if (cutShort === undefined) return [];
  const what = `${cutShort} of ${countText(runs, 'run')} ended in an accepted failure before the last checks`;
  return [`Cut short: ${what}, so no crash point, overlap or member counts as tried in them`];
}

function avoidedLines(
  { avoided = [] }: Pick<Exercised, 'avoided'>,
  some: (items: readonly string[]) => string,
): string[] {
  const mostFirst = avoided.toSorted((one, other) => other.runs - one.runs);
  return [...Map.groupBy(mostFirst, ({ failure }) => failure)].map(([failure, list]) => {
    const items = list.map(({ what, runs }) => `${what} in ${countText(runs, 'run')}`);
    return `Left out, to go around ${failure}: ${some(items)}`;
  });
}

function valueLines({ values }: Pick<Exercised, 'values'>): string[] {
  if (values === undefined || 2 * values.onDisks > values.acknowledged) return [];
  const seen = `only ${values.onDisks} of ${countText(values.acknowledged, 'acknowledged value')} could be seen on a disk`;
  return [`Values: ${seen}, too few to aim a power loss at. They may be compressed, encrypted or unsynced`];
}

function roundLines({ rounds }: Pick<Exercised, 'rounds'>): string[] {
  if (rounds === undefined) return [];
  const [pairs, triples] = [rounds.pairs, rounds.triples].map(({ tested, possible }) =>
    Math.floor((100 * tested) / (possible || 1)),
  );
  return [`Rounds: ${rounds.rounds}, with ${pairs} % of the possible pairs of levels and ${triples} % of the triples`];
}

function overlapLines({ overlaps }: Pick<Exercised, 'overlaps'>): string[] {
  if (overlaps === undefined) return [];
  const { pairs, actions, disturbedActions } = overlaps;
  const ofActions = actions === 0 ? '' : `; ${disturbedActions} of ${countText(actions, 'action')} met a fault`;
  return [
    `Overlaps: ${countText(pairs, 'different combination')} of a fault and an activity of the cluster${ofActions}`,
  ];
}
