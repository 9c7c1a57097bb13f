import type { System } from '../../engine/system.ts';
import { asPlanned } from '../../plan/avoided.ts';
import { SPARES_CRASH } from '../../plan/losses.ts';
import { ONLY_RESTART, PLANTED, plantedIn } from '../../plan/planted.ts';
import { SHORT_PAGES } from '../../plan/requests.ts';
import { LISTS_SIGNS } from '../../plan/signs.ts';
import { mayChangeOuterState } from '../../programs/node/loading/outer-state.ts';
import { saveRemembered } from '../../programs/node/loading/remembered.ts';
import { saveScripts } from '../../programs/node/realm/cached-scripts.ts';
import type { Passage } from '../../programs/servers/faults.ts';
import { binariesFor } from '../code/own-binary.ts';
import { resolved } from '../definition/defaults.ts';
import { folderOfDefinition } from '../definition/defined.ts';
import { checkForm } from '../definition/form.ts';
import { partsOf } from '../definition/hosts.ts';
import type { AnyProgram, SystemDefinition } from '../definition/programs.ts';
import { programsForm, programsOf } from '../definition/programs-form.ts';
import { scopeOf } from '../definition/scope.ts';
import { withSources } from '../explain/sources.ts';
import { CALL_SETTINGS } from '../faults/call-kinds.ts';
import { PROGRAM_FAULTS, TWO_CORES } from '../faults/program-faults.ts';
import { endingsAtAnswers } from '../planner/aimed-endings.ts';
import { withOwnLies } from '../planner/call-steps.ts';
import { HEAD_START_US, withFewerEpisodes, withOneEpisode } from '../planner/episodes.ts';
import { type Planning, plannerOf } from '../planner/planner.ts';
import { usualPodSettings, withPodSettings } from '../planner/pod-plans.ts';
import { wantedOf } from '../planner/server-choices.ts';
import { serverFaultGenerator } from '../planner/server-faults.ts';
import { BOOT_SETTINGS, sharedBootFor, sharesBoots } from '../planner/shared-boots.ts';
import { threadHolds } from '../planner/thread-holds.ts';
import type { Compiled } from '../programs/compiled.ts';
import { NOTHING_WITHHELD } from '../programs/fallbacks.ts';
import { withDiskSettings, withFileSystem } from '../programs/file-system.ts';
import { givenFiles } from '../programs/files.ts';
import { environmentOf, Images } from '../programs/images.ts';
import { launchesOf } from '../programs/launches.ts';
import { SystemFiles } from '../programs/real-files.ts';
import { watchdog } from '../programs/runaway.ts';
import { DeployedSubject } from '../run/deployed-subject.ts';
import type { WebParts } from '../run/parts.ts';
import type { ProgramsSubject } from '../run/programs-subject.ts';
import type { Replication } from '../run/replication.ts';
import { withColdReplays } from './cold-replays.ts';
import { episodesFor } from './repeating.ts';
import { fromSavedDisks } from './saved-disks.ts';
import { prepareServers, withGeneralFaults, withServers } from './servers.ts';
import { type BaselineRun, type Builder, type Learned, learnedFrom, type Runnable, systemFrom } from './system.ts';

const identityOf = ({ image, upgrade, env, args, localhost }: Compiled): string =>
  JSON.stringify([image.digest, upgrade?.digest, env, args, ...(localhost ? [localhost] : [])]);

const FORM = programsForm({});

export type Parts = Awaited<ReturnType<typeof partsFor>>;

export function runnableOf(parts: Parts, replication?: Replication): Runnable<ProgramsSubject> {
  const build: Builder<ProgramsSubject> = (engine, options, baseline) => {
    const planned = asPlanned(parts.definition, engine.plan);
    const definition = ['old-disks', ONLY_RESTART].includes(plantedIn(engine.plan))
      ? { ...planned, finalRestart: true }
      : planned;
    return new DeployedSubject(engine, options, { ...parts, definition }, baseline);
  };
  return { id: parts.name, definition: parts.general, build, replication };
}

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
export async function partsFor(name: string, whole: SystemDefinition, web: WebParts, additions = NO_ADDITIONS) {
  const outside =
    whole?.outside === undefined ? undefined : new (await import('../run/outside.ts')).OutsideHosts(whole);
  const definition = outside?.definition ?? whole;
  const general = withGeneralFaults(definition);
  additions.check(general);
  const { online } = watchdog();
  const images = new Images(definition);
  const realFiles = new SystemFiles(folderOfDefinition(whole));
  const compiled = async (program: AnyProgram): Promise<Compiled> => {
    const image = await images.of(program);
    const { argv, container } = image.commands ?? {};
    const own = { given: givenFiles(program, container?.placeOf), image };
    const upgrade = await images.ofUpgrade(program);
    for (const each of [image, upgrade]) realFiles.include(each?.commands);
    const databases = await web.embedded.filesOf(program, own, definition);
    return { ...program, ...own, ...(argv && { command: argv }), defined: program, upgrade, databases };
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
  return { name, definition, general, outside, images, realFiles, compiled, programs, hosts, servers, ...web };
}

export interface LearnedOfPrograms extends Learned {
  readonly passages: readonly Passage[];
  readonly hasAsyncAtEnd: boolean;
}

/** For a system that generates no plans. It has no `firstRun`, because no report may speak of a run that has not happened. */
export const NOTHING_LEARNED: LearnedOfPrograms = {
  baseline: { fromUs: HEAD_START_US, untilUs: HEAD_START_US, marks: [] },
  shown: { digest: 'unknown' },
  passages: [],
  hasAsyncAtEnd: false,
};

export function learnedOfPrograms({ definition, hosts }: Parts, run: BaselineRun<ProgramsSubject>): LearnedOfPrograms {
  saveScripts();
  saveRemembered();
  return {
    ...learnedFrom(run, [definition.atEnd, ...hosts.flat().map(identityOf)]),
    passages: [...run.subject.realServers.faults.passages.values()],
    hasAsyncAtEnd: run.subject.judging !== undefined,
  };
}

function seenIn({
  lastFileCallUs = -1,
  havePeersTalked = false,
  requests = [],
}: Learned['baseline']): System['seen'] & {} {
  return { hasFiles: lastFileCallUs >= 0, havePeersTalked, requestSorts: requests.map(({ sort }) => sort) };
}

/** The system with its faults. */
export async function systemOf(parts: Parts, runnable: Runnable, learned: LearnedOfPrograms): Promise<System> {
  const { definition, outside, hosts, servers } = parts;
  const { planning, ...system } = systemFrom(runnable, learned, 'tcp');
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
      ...withSources(system, hosts, runnable.replication?.narrator(runnable.definition)),
      ...environmentOf(hosts.flat().flatMap(({ image, upgrade }) => [image, upgrade])),
      ...(system.firstRun?.hasFailed === false && { seen: seenIn(learned.baseline) }),
      realFiles: parts.realFiles,
      launches: (plan) => launchesOf(definition, hosts, plan),
      scripts,
      scope: scopeOf(definition),
      binaries: binariesFor(definition, hosts, system.firstRun !== undefined, learned.baseline.mainClasses),
      faults: [...PROGRAM_FAULTS, ...system.faults!],
      settings: {
        ...system.settings,
        ...NOTHING_WITHHELD,
        ...BOOT_SETTINGS,
        ...CALL_SETTINGS,
        ...usualPodSettings(definition),
        [TWO_CORES]: -1,
        [SPARES_CRASH]: 0,
        [LISTS_SIGNS]: 0,
        [PLANTED]: '',
        ...(outside && { [SHORT_PAGES.setting]: 0 }),
        episodes: 1,
      },
      shrinking: { ...system.shrinking, tighter: definition.workload ? withOneEpisode : withFewerEpisodes },
    },
    definition,
    servers,
    outside?.hosts,
  );
  const whole = withFileSystem(faulty, definition);
  return { ...whole, ...plannerOf(await planningOf(faulty, parts, learned, planning)) };
}

/** What programs and real servers add to the planning that every system has. */
async function planningOf(
  system: System,
  parts: Parts,
  learned: LearnedOfPrograms,
  common: Planning,
): Promise<Planning> {
  const { outside, hosts, servers } = parts;
  const definition = resolved(parts.definition);
  const { baseline, passages } = learned;
  const ground = { baseline, passages, definition, hosts: [...servers, ...(outside?.hosts ?? [])] };
  const wanted = (outside?.hosts ?? []).map((each) => ({
    ...each,
    kinds: wantedOf(ground, each).map(({ kind }) => kind),
  }));
  const single = { ...common, outside: wanted, withServerFaults: serverFaultGenerator(ground) };
  const ofLinux = hosts.flatMap((programs, host) => (programs.some(({ image }) => image.commands) ? [host] : []));
  // The hosts of outside APIs are listed among the auditors.
  const hasAuditors = Object.keys(definition.auditors ?? {}).length > (outside?.hosts.length ?? 0);
  const mustRestart = learned.hasAsyncAtEnd || hasAuditors;
  return {
    ...single,
    // This comes first, because trying the episodes may load more files, and does not happen in every process.
    sharedBoot: sharesBoots(definition, hosts) ? sharedBootFor(common.definition, ground, mustRestart) : undefined,
    episodes: await episodesFor({ ...system, ...plannerOf(single) }, definition.given, hosts),
    swarmSteps: [endingsAtAnswers(definition, ofLinux, baseline)],
    steps: [
      (plan) => fromSavedDisks(plan, definition, system.firstRun?.disksPay),
      (plan) => withDiskSettings(plan, definition),
      (plan) => withPodSettings(plan, definition),
      (plan) => outside?.withShortPages(plan) ?? plan,
      withOwnLies,
      threadHolds(definition, baseline),
    ],
  };
}

/** Says in which processes the system's runs may happen, and which of them need freshly loaded modules. */
export async function withProcessRules(system: System, { definition, images }: Parts): Promise<System> {
  const placed = { ...system, needsOneProcess: () => mayChangeOuterState(definition.atEnd) };
  return withColdReplays(placed, definition.keep ?? [], await Promise.all(images.compiled.values()));
}
