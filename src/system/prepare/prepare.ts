import type { Engine } from '../../engine/engine.ts';
import type { BuildOptions, System } from '../../engine/system.ts';
import { mayChangeOuterState } from '../../node/loading/outer-state.ts';
import { saveRemembered } from '../../node/loading/remembered.ts';
import { saveScripts } from '../../node/realm/cached-scripts.ts';
import { failSchemaOf } from '../../plan/user-error.ts';
import { binariesFor } from '../code/own-binary.ts';
import { checkForm } from '../definition/form.ts';
import { partsOf } from '../definition/hosts.ts';
import type { AnyProgram, SystemDefinition } from '../definition/programs.ts';
import { programsForm, programsOf } from '../definition/programs-form.ts';
import { declareSecretsOf } from '../definition/secrets.ts';
import { withSources } from '../explain/sources.ts';
import { CALL_SETTINGS } from '../faults/call-faults.ts';
import { crashPointStep } from '../faults/crash-points.ts';
import { PROGRAM_FAULTS } from '../faults/program-faults.ts';
import { aimedEndings } from '../planner/aimed-endings.ts';
import { diskErrorsInCalls, endingsInCalls } from '../planner/call-steps.ts';
import type { Baseline } from '../planner/draw.ts';
import { withFewerEpisodes } from '../planner/episodes.ts';
import { type Planning, plannerOf } from '../planner/planner.ts';
import { serverFaultGenerator } from '../planner/server-faults.ts';
import { BOOT_SETTINGS, sharedBootFor, sharesBoots } from '../planner/shared-boots.ts';
import { threadHolds } from '../planner/thread-holds.ts';
import type { Compiled } from '../programs/compiled.ts';
import { definitionWithout, NOTHING_WITHHELD, orFallingBack } from '../programs/fallbacks.ts';
import { withDiskSettings, withFileSystem } from '../programs/file-system.ts';
import { givenFiles } from '../programs/files.ts';
import { environmentOf, Images } from '../programs/images.ts';
import { launchesOf } from '../programs/launches.ts';
import { watchdog } from '../programs/runaway.ts';
import { ProgramsSubject } from '../run/programs-subject.ts';
import type { Replication } from '../run/replication.ts';
import { type Compile, databasesOf } from '../sqlite/prepare.ts';
import { withColdReplays } from './cold-replays.ts';
import { inOneProcess } from './one-process.ts';
import { episodesFor } from './repeating.ts';
import { fromSavedDisks, withSavedDisks } from './saved-disks.ts';
import { prepareServers, withGeneralFaults, withServers } from './servers.ts';
import { systemFrom } from './system.ts';

const identityOf = ({ image, upgrade, env, args, localhost }: Compiled): string =>
  JSON.stringify([image.digest, upgrade?.digest, env, args, ...(localhost ? [localhost] : [])]);

const FORM = programsForm({});

export type Parts = Awaited<ReturnType<typeof partsFor>>;
export type Builder<Run = ProgramsSubject> = (engine: Engine, options: BuildOptions, baseline: Baseline | null) => Run;

export function builderFor({ definition, hosts, servers, outside }: Parts): Builder {
  return (engine, options, baseline) =>
    new ProgramsSubject(engine, options, definition, hosts, baseline, servers, outside);
}

const builderOf: Compile = async (definition) => builderFor(await partsFor('migration', definition));

/** What other layers change about the preparation of a system. */
interface Additions {
  /** Throws if the definition is malformed. */
  check(definition: SystemDefinition): void;
  /** What a host runs, given the programs that the definition names for it. */
  place(host: string, programs: Compiled[]): Compiled[];
}

const NO_ADDITIONS: Additions = {
  check: (definition) => checkForm('defineSystem', FORM, definition),
  place: (_, programs) => programs,
};

/** Checks a definition, compiles its programs and starts its servers. */
export async function partsFor(name: string, whole: SystemDefinition, additions: Additions = NO_ADDITIONS) {
  const outside =
    whole?.outside === undefined ? undefined : new (await import('../run/outside.ts')).OutsideHosts(whole);
  const definition = outside?.definition ?? whole;
  const general = withGeneralFaults(definition);
  additions.check(general);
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
      return additions.place(host, own);
    }),
  );
  const hosts: readonly (readonly Compiled[])[] = outside?.served(programs) ?? programs;
  const servers = await prepareServers(definition);
  await online;
  return { name, definition, general, outside, images, compiled, programs, hosts, servers };
}

/** The system with its faults. Making it takes a run without faults, which `checkFirst` may reject. */
export async function systemOf<Run extends ProgramsSubject>(
  parts: Parts,
  build: Builder<Run>,
  replication?: Replication,
  checkFirst?: (run: Run) => void,
): Promise<System> {
  const { name, definition, general, outside, hosts, servers } = parts;
  const code = () => hosts.flat().map(identityOf);
  let first: Run | undefined;
  const keepingFirst: Builder = (engine, options, baseline) => {
    const subject = build(engine, options, baseline);
    // A run in which a thread spins is begun again, and only the last attempt is complete.
    if (baseline === null) first = subject;
    return subject;
  };
  const { planning, ...system } = await systemFrom(name, general, code, keepingFirst, replication);
  saveScripts();
  saveRemembered();
  checkFirst?.(first!);
  // Beside binaries, the only JavaScript is that of the test, and counting in it would make each run several times slower.
  const isLinux = hosts
    .slice(0, Object.keys(definition.services).length)
    .flat()
    .every(({ command }) => command);
  const scripts = () =>
    (isLinux && definition.workload ? [] : hosts.flat()).flatMap(({ image, upgrade }) =>
      [image, upgrade].flatMap((each) => each?.code.scripts() ?? []),
    );
  const faulty = withServers(
    {
      ...withSources(system, hosts, replication),
      ...environmentOf(hosts.flat().flatMap(({ image, upgrade }) => [image, upgrade])),
      launches: (plan) => launchesOf(definition, hosts, plan),
      scripts,
      binaries: binariesFor(definition, hosts, first!.world.nowUs > 0),
      faults: [...PROGRAM_FAULTS, ...system.faults!],
      settings: { ...system.settings, ...NOTHING_WITHHELD, ...BOOT_SETTINGS, ...CALL_SETTINGS, episodes: 1 },
      shrinking: { ...system.shrinking, tighter: withFewerEpisodes },
    },
    definition,
    servers,
    outside?.hosts,
  );
  const whole = withSavedDisks(withFileSystem(faulty, definition), planning.blank(0), definition);
  return { ...whole, ...plannerOf(await planningOf(faulty, parts, first!, planning)) };
}

/** What programs and real servers add to the planning that every system has. */
async function planningOf(system: System, parts: Parts, first: ProgramsSubject, common: Planning): Promise<Planning> {
  const { definition, general, outside, hosts, servers } = parts;
  const { baseline } = first;
  const passages = [...first.realServers.faults.passages.values()];
  const ground = { baseline, passages, definition, hosts: [...servers, ...(outside?.hosts ?? [])] };
  const single = { ...common, withServerFaults: serverFaultGenerator(ground) };
  const ofLinux = hosts.flatMap((programs, host) => (programs.some(({ image }) => image.commands) ? [host] : []));
  // The hosts of outside APIs are listed among the auditors.
  const hasAuditors = Object.keys(definition.auditors ?? {}).length > (outside?.hosts.length ?? 0);
  const mustRestart = first.judging !== undefined || hasAuditors;
  return {
    ...single,
    // This comes first, because trying the episodes may load more files, and does not happen in every process.
    sharedBoot: sharesBoots(definition, hosts) ? sharedBootFor(general, ground, mustRestart) : undefined,
    episodes: await episodesFor({ ...system, ...plannerOf(single) }, definition, hosts),
    swarmSteps: [
      aimedEndings(definition, ofLinux, baseline),
      endingsInCalls(definition, first.faults.calls.times, baseline.fromUs),
      crashPointStep(definition, first.faults.calls.points, baseline.fromUs),
    ],
    steps: [
      (plan) => fromSavedDisks(plan, definition),
      (plan) => withDiskSettings(plan, definition),
      diskErrorsInCalls(definition),
      threadHolds(definition, baseline),
    ],
  };
}

/** Says in which processes the system's runs may happen, and which of them need freshly loaded modules. */
export async function withProcessRules(system: System, { definition, images }: Parts): Promise<System> {
  const placed = inOneProcess(system, () => mayChangeOuterState(definition.atEnd));
  return withColdReplays(placed, definition.keep ?? [], await Promise.all(images.compiled.values()));
}

/** Prepares a system, and does so again without a partly simulated feature if that keeps it from working. */
export function prepareWith(
  name: string,
  given: SystemDefinition,
  prepare: (definition: SystemDefinition) => Promise<System>,
): Promise<System> {
  declareSecretsOf(name, given);
  return orFallingBack(
    () => prepare(given),
    (reason) => prepare(definitionWithout(given, reason)),
    ({ firstRun }) => firstRun?.noWork === '' && !firstRun.hasFailed,
  );
}
