import { extname } from 'node:path';
import { z } from 'zod';
import type { Engine } from '../../engine/engine.ts';
import type { BuildOptions, System } from '../../engine/system.ts';
import { mayChangeOuterState } from '../../node/loading/outer-state.ts';
import { saveRemembered } from '../../node/loading/remembered.ts';
import { saveScripts } from '../../node/realm/cached-scripts.ts';
import { failSchemaOf } from '../../plan/user-error.ts';
import { CHECKS } from '../checks/watch.ts';
import { CLIENT_FAULTS } from '../definition.ts';
import { checkFirstPlay } from '../journeys/failure.ts';
import type { Journey } from '../journeys/journey.ts';
import { KnownJourney } from '../journeys/run.ts';
import { checkSetups } from '../journeys/setup.ts';
import { joined, readJourneys, userHostsOf, withUserHosts } from '../journeys/system.ts';
import { withAimedEndings } from '../linux/aimed.ts';
import { secondsOf, withInstances } from '../races/instances.ts';
import { RACES, withTrials } from '../races/system.ts';
import { clusterKeys, clusterRules, STATE_OF_PROGRAMS } from '../replicated/form.ts';
import { withWorkloadHosts, workloadHostsOf } from '../replicated/hosts.ts';
import type { Baseline } from '../run/draw.ts';
import { withEpisodes } from '../run/episodes.ts';
import { checkForm, formOf, milliseconds, START_TIME } from '../run/form.ts';
import { partsOf } from '../run/subject.ts';
import { systemFrom } from '../run/system.ts';
import { operationsForm } from '../scenarios/form.ts';
import { withScenarios } from '../scenarios/system.ts';
import { isServerPart } from '../servers/definition.ts';
import { prepareServers, withGeneralFaults, withServers } from '../servers/prepare.ts';
import { SQLITE } from '../sqlite/options.ts';
import { type Compile, databasesOf, withJourneyData } from '../sqlite/prepare.ts';
import { withCallFaults } from './call-faults.ts';
import { withColdReplays } from './cold-replays.ts';
import type { AnyProgram, SystemDefinition } from './definition.ts';
import { definitionWithout, NOTHING_WITHHELD, orFallingBack } from './fallbacks.ts';
import { PROGRAM_FAULTS } from './faults.ts';
import { givenFiles } from './files.ts';
import { hosted } from './hosted.ts';
import { environmentOf, Images, isEntry, pathOf } from './images.ts';
import { inOneProcess } from './one-process.ts';
import { episodesFor } from './repeating.ts';
import { watchdog } from './runaway.ts';
import { declareSecretsOf } from './secrets.ts';
import { sharesBoots, withBootSettings, withSharedBoots } from './shared-boots.ts';
import { withSources } from './sources.ts';
import { type Compiled, ProgramsSubject } from './subject.ts';

const programsOf = (part: unknown) =>
  (isServerPart(part) ? [] : [part].flat()).map((each) => (isEntry(each) ? { entry: each } : each) as AnyProgram);

const ENTRY = z.custom(isEntry, 'expected the URL or path of a file');
const WORD = z.string().refine((word) => !word.includes('\0'), 'expected a text without a NUL');
const COMMAND = z
  .array(WORD, "expected a list of words, such as ['etcd', '--name', 'n1']")
  .refine(([first]) => Boolean(first), 'expected an executable as the first word');
const PROGRAM_KEYS = z.strictObject({
  entry: ENTRY.optional(),
  command: COMMAND.optional(),
  tools: z.array(z.string().min(1)).optional(),
  mounts: z
    .array(
      z
        .string()
        .regex(/^\/(?!(proc|sys|dev|app)(\/|$))[^/]/, 'expected an absolute path outside /proc, /sys, /dev and /app'),
    )
    .optional(),
  cores: z.int().min(1).max(32).optional(),
  env: z.record(z.string(), z.string()).optional(),
  args: z.array(z.string()).optional(),
  root: ENTRY.optional(),
  files: z.record(z.string(), z.union([z.string(), z.instanceof(Uint8Array), z.instanceof(URL), z.null()])).optional(),
  localhost: z.record(z.string().regex(/^[1-9]\d{0,4}$/, 'expected a port'), z.string()).optional(),
  sqlite: SQLITE.optional(),
  restart: z.enum(['no', 'on-failure', 'always']).optional(),
  restartMs: milliseconds.min(1).optional(),
  upgradeTo: z.union([ENTRY, COMMAND], 'expected the URL or path of a file, or a command').optional(),
  instances: z.int().min(1).optional(),
});
const PROGRAM = PROGRAM_KEYS.superRefine(({ entry, command }, context) => {
  if ((entry === undefined) !== (command === undefined)) return;
  const message =
    entry === undefined
      ? 'expected the URL or path of a file, or else a `command`'
      : 'a program has either an entry or a `command`';
  context.addIssue({ code: 'custom', path: ['entry'], message });
});
/** A server checks its own options. */
const checked = (part: unknown) => (isServerPart(part) ? [{ entry: part.server }] : programsOf(part));
const OF_JOURNEYS = { journeys: z.array(ENTRY), users: z.int().min(1).max(20) };
const FORM = formOf(z.preprocess(checked, z.array(PROGRAM).min(1).max(100)), {
  ...OF_JOURNEYS,
  ...clusterKeys(ENTRY, STATE_OF_PROGRAMS),
  startTime: START_TIME,
  http: z.enum(['portable', 'node']),
  clientFaults: z.array(z.enum(CLIENT_FAULTS)),
  episodes: z.int().min(1).max(100),
  shareBoots: z.boolean(),
  writeBack: z.boolean(),
  orderedMetadata: z.boolean(),
  checks: CHECKS,
  races: RACES,
  operations: z.lazy(() => operationsForm(ENTRY, PROGRAM)),
  outside: z.undefined(),
  failOnCrash: z.enum(['any', 'unexpected', 'none']),
  substitutes: z.record(z.string(), ENTRY),
  unsupported: z.enum(['catchable', 'error']),
  strictModules: z.boolean(),
  keep: z.array(z.string().min(1)),
  root: ENTRY,
  exclude: z.array(z.string().min(1)),
});

const identityOf = ({ image, upgrade, env, args, localhost }: Compiled): string =>
  JSON.stringify([image.digest, upgrade?.digest, env, args, ...(localhost ? [localhost] : [])]);

const builderOf: Compile = async (definition) => (await partsFor('migration', definition, false)).builderFor(undefined);

const DRIVER = new URL(`../replicated/driver${extname(import.meta.url)}`, import.meta.url);

function withWorkload(given: SystemDefinition): SystemDefinition {
  if (given?.workload === undefined) return given;
  checkForm('defineSystem', FORM, { ...withGeneralFaults(given), outside: undefined });
  return { ...withWorkloadHosts(given), episodes: 1, shareBoots: false };
}

export type Parts = Awaited<ReturnType<typeof partsFor>>;

/** Checks a definition, compiles its programs and starts its servers. `hasUsers` adds the hosts of a journey's users. */
export async function partsFor(name: string, given: SystemDefinition, hasUsers: boolean) {
  const whole = withInstances(hasUsers ? withUserHosts(given) : withWorkload(given));
  const outside =
    whole?.outside === undefined ? undefined : new (await import('../servers/outside.ts')).OutsideHosts(whole);
  const definition = outside?.definition ?? whole;
  const general = withGeneralFaults(definition);
  const names = hasUsers ? userHostsOf(given) : [];
  // The form asks for a program on each host, and those of the users have none.
  const users = Object.fromEntries(names.map((host) => [host, 'none']));
  checkForm('defineSystem', FORM, hasUsers ? { ...general, clients: { ...general.clients, ...users } } : general);
  checkForm('defineSystem', clusterRules(true), given);
  const { online } = watchdog();
  const images = new Images(definition);
  const compiled = async (program: AnyProgram): Promise<Compiled> => {
    const own = { given: givenFiles(program), image: await images.of(program) };
    const upgrade = await images.ofUpgrade(program);
    const databases = await databasesOf(program, own, definition, builderOf).catch((error) =>
      failSchemaOf('sqlite', error),
    );
    return { ...program, ...own, upgrade, databases };
  };
  const programs = await Promise.all(
    partsOf(definition).map(async ([host, part]) => {
      const own = await Promise.all(programsOf(part).map(compiled));
      return workloadHostsOf(definition).includes(host) ? [hosted(own[0]!, 'workload', DRIVER)] : own;
    }),
  );
  const hosts = outside?.served(programs) ?? programs;
  const servers = await prepareServers(definition);
  await online;
  const builderFor = (played: Journey | undefined, isChecked = true) => {
    const [filled, journey] = withJourneyData(hosts, played, definition);
    if (journey !== undefined) checkSetups(journey, servers);
    const ids = names.map((user) => partsOf(definition).findIndex(([host]) => host === user));
    const known = journey && new KnownJourney(journey, ids, isChecked);
    return (engine: Engine, options: BuildOptions, baseline: Baseline | null) =>
      new ProgramsSubject(engine, options, definition, filled, baseline, servers, outside, known);
  };
  return { name, definition, general, outside, images, compiled, programs, hosts, servers, builderFor };
}

/** The system with its faults. Making it takes a run without faults, in which the journey must work. */
async function systemOf(parts: Parts, journey?: Journey): Promise<System> {
  const { name, definition, general, outside, hosts, servers } = parts;
  const code = () => hosts.flat().map(identityOf);
  const build = parts.builderFor(journey);
  let first: ProgramsSubject | undefined;
  const system = await systemFrom(name, general, code, (engine, options, baseline) => {
    const subject = build(engine, options, baseline);
    first ??= subject;
    return subject;
  });
  saveScripts();
  saveRemembered();
  if (journey !== undefined) checkFirstPlay(first!);
  const passages = [...first!.realServers.faults.passages.values()];
  const scripts = () =>
    hosts.flat().flatMap(({ image, upgrade }) => [image, upgrade].flatMap((each) => each?.code.scripts() ?? []));
  const shown = { baseline: first!.baseline, passages };
  const faulty = withServers(
    withBootSettings({
      ...withSources(system, hosts),
      ...environmentOf(hosts.flat().flatMap(({ image, upgrade }) => [image, upgrade])),
      scripts,
      faults: [...PROGRAM_FAULTS, ...system.faults!],
      settings: NOTHING_WITHHELD,
    }),
    definition,
    servers,
    shown,
    outside?.hosts,
  );
  const ofLinux = hosts.flatMap((programs, host) => (programs.some(({ image }) => image.commands) ? [host] : []));
  const aimed = (each: System) => withAimedEndings(each, definition, ofLinux, shown.baseline);
  const inCalls = (each: System) =>
    withCallFaults(aimed(each), definition, first!.faults.calls.times, shown.baseline.fromUs);
  // Trying the episodes may load more files, and does not happen in every process.
  const isShared = sharesBoots(definition, hosts);
  const episodes = await episodesFor(faulty, definition, hosts);
  if (!isShared) return inCalls(withEpisodes(faulty, episodes));
  const ground = { ...shown, definition, hosts: [...servers, ...(outside?.hosts ?? [])] };
  // The hosts of outside APIs are listed among the auditors.
  const hasAuditors = Object.keys(definition.auditors ?? {}).length > (outside?.hosts.length ?? 0);
  const isAsync = first!.judging !== undefined;
  return inCalls(withSharedBoots(faulty, general, ground, episodes, isAsync || hasAuditors));
}

/** `beforeRuns` gets the compiled programs before any has run. */
export function preparePrograms(
  name: string,
  given: SystemDefinition,
  beforeRuns?: (parts: Parts) => void,
): Promise<System> {
  declareSecretsOf(name, given);
  return orFallingBack(
    () => prepare(name, given, beforeRuns),
    (reason) => prepare(name, definitionWithout(given, reason), beforeRuns),
    ({ firstRun }) => firstRun?.noWork === '' && !firstRun.hasFailed,
  );
}

async function prepare(name: string, given: SystemDefinition, beforeRuns?: (parts: Parts) => void): Promise<System> {
  if (given?.journeys !== undefined) checkForm('defineSystem', z.looseObject(OF_JOURNEYS).partial(), given);
  const journeys = readJourneys((given?.journeys ?? []).map(pathOf));
  const parts = await partsFor(name, given, journeys.length > 0);
  const { definition, images, programs, servers, compiled } = parts;
  beforeRuns?.(parts);
  const systems = new Map<Journey, System>();
  for (const journey of journeys) systems.set(journey, await systemOf(parts, journey));
  const whole = journeys.length > 0 ? joined(systems, given) : await systemOf(parts);
  const placed = inOneProcess(whole, () => mayChangeOuterState(definition.atEnd));
  const kept = withColdReplays(placed, definition.keep ?? [], await Promise.all(images.compiled.values()));
  const byHost = new Map(partsOf(definition).map(([host], id) => [host, programs[id]!]));
  const { ignore = [], isolate = false } = given.races ?? {};
  const settings = { ignore, isolate, seconds: secondsOf(given) };
  return withScenarios(journeys.length > 0 ? withTrials(kept, settings) : kept, given, {
    programs: byHost,
    servers,
    compiled,
    pathOf,
  });
}
