/** Boots a system once with the observer in its service, and tries the service's routes if it answers. */

import { readFileSync } from 'node:fs';
import { extname } from 'node:path';
import type { Diagnosis } from '../../plan/diagnosis.ts';
import { failSchemaOf, isUserError, UserError } from '../../plan/user-error.ts';
import { MS, SECOND } from '../../sim/time.ts';
import type { Program, SystemDefinition } from '../../system/definition/programs.ts';
import { isServerPart, type ServerPart } from '../../system/definition/servers.ts';
import { type HttpRequest, type HttpResponse, headerOf, noAnswer } from '../../system/http/messages.ts';
import { workAt } from '../../system/work/statements.ts';
import { earlyEndOf } from '../races/journeys/failure.ts';
import type { JourneyRun } from '../races/journeys/run.ts';
import type { JourneySubject } from '../races/journeys/subject.ts';
import type { Answers } from './answers.ts';
import { Line } from './line.ts';
import { type Observed, readLog } from './observed.ts';
import { type OpenSystem, openSystem } from './play.ts';
import { routesOf } from './routes.ts';
import { SERVICE } from './setup.ts';
import { Tables } from './tables.ts';
import { Tour, type Visit } from './tour.ts';

export interface Boot {
  readonly reached: 'no schema' | 'no answer' | 'answers';
  /** Why it got no further; '' if the service answered to the end. */
  readonly failure: string;
  /** The two parts of `failure`, if it is an error of firedrill. */
  readonly problem?: string;
  readonly remedy?: string;
  readonly diagnosis?: Diagnosis | undefined;
  /** The errors that firedrill gave the service, including those that it caught. */
  readonly denials: readonly Diagnosis[];
  /** The kind of store that has no schema. */
  readonly store?: string | undefined;
  readonly observed: readonly Observed[];
  /** What the service printed. */
  readonly printed: readonly string[];
  /** The errors with which PostgreSQL has answered. */
  readonly sqlErrors: readonly string[];
  readonly listens?: Observed['listens'];
  readonly source?: string;
  /** Those of the database, just before the first request. */
  readonly tables?: Tables | undefined;
  readonly visits: readonly Visit[];
  readonly values: Line['values'];
}

type Failure = Pick<UserError, 'message' | 'diagnosis' | 'schemaOf'>;

/** What a boot has got to, also if the run then ends with an error. */
interface Progress {
  watched: Watched;
  tour: Tour;
  line: Line;
  tables: Tables;
  source: string;
  failure: Failure | undefined;
}

/** It is TypeScript until firedrill is built. In the project's folder it finds the project's packages. */
const OBSERVER = new URL(`./observer${extname(import.meta.url)}`, import.meta.url);
const OBSERVER_PATH = `/app/firedrill-observer.m${extname(import.meta.url).slice(1)}`;
/** These names come from the user's code. In a file that is no code, each would count as a possible secret. */
const FIELDS_PATH = '/app/firedrill-observer.js';
const BOOT_US_MAX = 120 * SECOND;
/** Some services listen before they have connected to their database, and some work on after an answer. */
const [WARM_UP_US, PAUSE_US] = [SECOND, 50 * MS];
/** A tour waits so often for a rate limit to end, and each time at most so long. */
const [WAITS_MAX, WAIT_SECONDS_MAX] = [6, 900];

const withoutObserver = (text: string): string => text.replace(/firedrill-observer\.\w+:\d+( via |: )/g, '');

/** The names that the project reads from any object. The observer finds out which it reads from a copy of a body. */
function fieldNamesIn({ own }: Answers): string {
  const read = /(?<=[\w)?\]]\.)\w+\b(?!\()|\b(?<=[{,[]\s{0,40}['"]?)\w+(?=['"]?\s*[,:=}\]])/g;
  const names = new Set([...own.sources().values()].flatMap((text) => text.match(read) ?? []));
  // On Object.prototype, these names would spoil every property descriptor.
  return JSON.stringify([...names].filter((name) => !/^(value|get|set|writable|enumerable|configurable)$/.test(name)));
}

/** Opens systems that share their real servers, because a migration may take longer than all boots. */
export class Systems {
  private readonly servers = new Map<string, ReturnType<ServerPart['prepare']>>();

  open(definition: SystemDefinition): Promise<OpenSystem> {
    const services = Object.entries(definition.services).map(([host, part]) => [
      host,
      isServerPart(part) ? this.shared(part) : part,
    ]);
    return openSystem({ ...definition, services: Object.fromEntries(services) });
  }

  async close(): Promise<void> {
    for (const each of await Promise.allSettled(this.servers.values()))
      if (each.status === 'fulfilled') each.value.close?.();
  }

  private shared(part: ServerPart): ServerPart {
    const prepare: ServerPart['prepare'] = (host, ...rest) => {
      const key = JSON.stringify([host, part.server, part.options]);
      if (!this.servers.has(key)) this.servers.set(key, part.prepare(host, ...rest));
      return this.servers.get(key)!.catch((error) => {
        this.servers.delete(key);
        if (part.server === 'postgres') failSchemaOf('postgres', error);
        throw error;
      });
    };
    return { ...part, prepare };
  }
}

/** The host of the service: the one that `init` has named, or else the first that runs a program. */
export function serviceHostOf({ services }: SystemDefinition): string {
  return SERVICE in services
    ? SERVICE
    : (Object.keys(services).find((host) => !isServerPart(services[host])) ?? SERVICE);
}

export async function boot(systems: Systems, definition: SystemDefinition, answers: Answers): Promise<Boot> {
  const host = serviceHostOf(definition);
  const [first, ...others] = [definition.services[host]].flat();
  const program = (typeof first === 'string' || first instanceof URL ? { entry: first } : first) as Program;
  const { env = {}, files } = program;
  const observed = {
    ...program,
    env: { ...env, NODE_OPTIONS: `--import ${OBSERVER_PATH} ${env['NODE_OPTIONS'] ?? ''}` },
    files: { ...files, [OBSERVER_PATH]: readFileSync(OBSERVER), [FIELDS_PATH]: fieldNamesIn(answers) },
  };
  const services = { ...definition.services, [host]: [observed, ...(others as Program[])] };
  const [mailHost, postgres, mysql] = ['smtp', 'postgres', 'mysql'].map((kind) =>
    Object.keys(services).find((name) => Object(services[name]).server === kind),
  );
  const db = postgres ?? mysql;
  let { watched, tour, line, tables, source, failure } = {} as Partial<Progress>;
  try {
    // A request that crashes the service must not end the tour.
    const system = await systems.open({ ...definition, services, failOnCrash: 'none' });
    await system.drive((run, subject) => {
      watched = new Watched(run, subject, host, answers.port, db);
      failure = watched.awaitService();
      if (failure !== undefined) return;
      line = new Line(watched);
      const routes = routesOf(line, answers.hints);
      source = routes.source;
      tables = new Tables(
        db === undefined ? undefined : (text) => subject.realServers.queries.sql(db, text),
        postgres === undefined,
      );
      const { options, passwords, origins } = answers;
      tour = new Tour(line, routes, { headers: options.headers ?? [], env, mailHost, tables, passwords, origins });
      tour.run();
    });
    const message = earlyEndOf(watched!.subject);
    failure = watched!.subject.evidence.mistake ?? (message === '' ? failure : { message });
  } catch (error) {
    if (!isUserError(error)) throw error;
    failure = error;
  }
  const reached = failure?.schemaOf ? 'no schema' : tour === undefined ? 'no answer' : 'answers';
  const visits = [...(tour?.visits.values() ?? [])];
  return {
    reached,
    failure: withoutObserver(failure?.message ?? ''),
    ...(failure instanceof UserError && { problem: withoutObserver(failure.problem), remedy: failure.remedy }),
    diagnosis: failure?.diagnosis,
    denials: watched?.denials ?? [],
    store: failure?.schemaOf,
    ...readLog(watched?.logs() ?? []),
    sqlErrors: watched?.sqlErrors ?? [],
    listens: watched?.listens,
    ...(source && { source }),
    tables: db === undefined ? undefined : tables,
    visits,
    values: line?.values ?? new Map(),
  };
}

/** The service in a run, as the observer shows it. */
class Watched {
  readonly subject: JourneySubject;
  listens: Observed['listens'];
  port: number;
  readonly sqlErrors: string[] = [];
  readonly denials: Diagnosis[] = [];
  commits: number | undefined;
  private readonly run: JourneyRun;
  private readonly host: number;
  private waits = 0;

  constructor(run: JourneyRun, subject: JourneySubject, host: string, port: number, db: string | undefined) {
    this.run = run;
    this.subject = subject;
    this.host = subject.evidence.machine(host).id;
    this.port = port;
    subject.onDenial = (each) => this.denials.push(each);
    const { faults } = subject.realServers;
    const meter = faults.listener;
    const dbId = db === undefined ? undefined : subject.evidence.machine(db).id;
    if (db !== undefined) this.commits = 0;
    faults.listener = {
      passes: (at, point, what, peer) => {
        if (at === dbId && ['postgres', 'mysql'].some((store) => workAt(store, point, what)?.changesData))
          this.commits!++;
        meter?.passes(at, point, what, peer);
      },
      rejects: (_, error) => this.sqlErrors.push(error.replace(/^\w{5} /, '')),
    };
  }

  logs(): string[] {
    return this.subject.evidence.logs(this.host);
  }

  unixMs(): number {
    return this.run.player(0).unixMs();
  }

  /** Lets time pass until the service has listened for a moment. Returns why it does not. */
  awaitService(from = 0): Failure | undefined {
    const { engine } = this.run;
    const untilUs = engine.world.nowUs + BOOT_US_MAX;
    for (let sinceUs = Infinity; engine.world.nowUs < untilUs && engine.advance(engine.world.nowUs + PAUSE_US);) {
      const { observed } = readLog(this.logs().slice(from));
      const ending = endingIn(observed);
      if (ending !== undefined) return ending;
      const all = observed.flatMap(({ listens }) => (listens?.isHttp ? listens : []));
      if (all.length > 0) sinceUs = Math.min(sinceUs, engine.world.nowUs);
      if (engine.world.nowUs < sinceUs + WARM_UP_US) continue;
      // Ports from 9000 on are mostly those of metrics.
      this.listens = all.find(({ port }) => port === this.port) ?? all.find(({ port }) => port < 9_000) ?? all[0]!;
      this.port = this.listens.port;
      return undefined;
    }
    const message = `the service has not listened for HTTP after ${BOOT_US_MAX / SECOND} s`;
    return { message, diagnosis: { code: 'not-listening' } };
  }

  ask(request: HttpRequest): HttpResponse {
    const { engine } = this.run;
    if (!engine.running) return noAnswer('the run has ended');
    const from = this.logs().length;
    const response = this.run.ask(request);
    engine.advance(engine.world.nowUs + PAUSE_US);
    if (response.status === 429 && this.waits++ < WAITS_MAX) {
      const seconds = Math.min(Number(headerOf(response.headers, 'retry-after')) || 60, WAIT_SECONDS_MAX);
      engine.advance(engine.world.nowUs + Math.ceil(seconds + 1) * SECOND);
      return this.ask(request);
    }
    const lines = this.logs();
    const ending = endingIn(readLog(lines.slice(from)).observed);
    if (ending === undefined) return response;
    this.awaitService(lines.findLastIndex((line) => line.includes('{"exits":')) + 1);
    return noAnswer(ending.message);
  }
}

function endingIn(observed: readonly Observed[]): Failure | undefined {
  const code = observed.find(({ exits }) => exits !== undefined)?.exits;
  if (code === undefined) return undefined;
  const crash = observed.findLast((each) => each.crash)?.crash;
  if (crash === undefined)
    return { message: `the service exits with ${code}`, diagnosis: { code: 'exits', status: code } };
  const site = /\/app\/((?!node_modules|firedrill-observer)[^\s():]+:\d+)/.exec(crash)?.[1];
  const message = crash.replace(/\n\s+at .*/g, '');
  return { message: `the service crashes${site === undefined ? '' : ` at ${site}`}: ${message}` };
}
