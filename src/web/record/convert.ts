/** From a raw recording to verified files and a changed config. Nothing of the project is written here. */
import { existsSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { findConfig } from '../../campaign/config.ts';
import { readText } from '../../plan/input/text.ts';
import { isUserError, UserError } from '../../plan/user-error.ts';
import { pathOf } from '../../system/programs/images.ts';
import { mayWrite } from '../../system/project/files.ts';
import { CONFIG } from '../../system/project/names.ts';
import type { InitOptions } from '../../system/project/options.ts';
import { isFile, near, Package } from '../../system/project/package.ts';
import { answersOf } from '../init/answers.ts';
import { readJourneys } from '../races/journeys/system.ts';
import { settle } from './boot.ts';
import { EMPTY_CONFIG, hostsIn } from './config-changes.ts';
import { ConfigText, NotEditable } from './config-text.ts';
import { unusedTables } from './data.ts';
import { type Files, SECRETS_FILE } from './files.ts';
import type { Exchange, Recording } from './recording.ts';
import { type Hidden, mostThatWorks, Secrets } from './secrets.ts';
import { type Draft, routesIn, select } from './selection.ts';
import { type Launch, type ObservedService, observedService } from './service.ts';
import { PARENT_FOLDER, Stage } from './stage.ts';
import { Trial } from './trial.ts';
import { withoutUninspected } from './uninspected.ts';
import { CHANGES_NOTHING } from './verdict.ts';

export interface Converted {
  /** `before` is undefined for a new file. */
  readonly config: { readonly file: string; readonly before: string | undefined; readonly after: string };
  /** A folder that does not exist yet, and its files. */
  readonly folder: string;
  readonly files: Files;
  readonly journeys: readonly {
    readonly file: string;
    readonly requests: number;
    readonly routes: readonly string[];
  }[];
  /** Why each other writing route does not replay. */
  readonly reasons: ReadonlyMap<string, string>;
  readonly secrets: { readonly replaced: number; readonly kept: readonly string[] };
  readonly notes: readonly string[];
}

export interface ConvertOptions {
  readonly entry: string | undefined;
  progress(text: string): void;
}

/** For a config that cannot be changed, this one is written beside it. */
const OTHER_CONFIG = 'firedrill.recorded.config.ts';

/** The config to change. Its text is that of a new one if there is none. */
function configFor(service: ObservedService, notes: string[]): { file: string; before: string | undefined } {
  const found = findConfig();
  for (const file of [found !== undefined && dirname(found) === '.' ? found : CONFIG, OTHER_CONFIG]) {
    const before = existsSync(file) ? readText(file, 'config') : undefined;
    try {
      hostsIn(new ConfigText(before ?? EMPTY_CONFIG), service);
      return { file, before };
    } catch (error) {
      if (!(error instanceof NotEditable)) throw error;
      notes.push(`${file} was left as it is, because ${error.message}.`);
    }
  }
  throw new UserError(notes.at(-1)!, `move ${OTHER_CONFIG} away`);
}

/** What `init` would guess today. */
async function guesses(): Promise<{ launch?: Launch; env: Readonly<Record<string, string>> }> {
  try {
    const { service } = await answersOf({ yes: true } as InitOptions, async () => '');
    return { launch: service, env: service.env };
  } catch (error) {
    if (isUserError(error)) return { env: {} };
    throw error;
  }
}

/** The entry files to try. A source may need a compiler that the simulation lacks, so the build of the start script follows. */
function launchesOf(
  given: string | undefined,
  config: ConfigText,
  api: string,
  found: readonly (Launch | undefined)[],
  project: Package,
): Launch[] {
  if (given !== undefined) return [{ entry: near(given), args: [] }];
  const literals = (key: string): string[] =>
    [...(config.get(['services', api, key]) ?? '').matchAll(/(['"])(.*?)\1/g)].map(([, , text]) => text!);
  const configured = literals('entry')
    .slice(0, 1)
    .map((entry) => ({ entry: near(decodeURIComponent(entry)), args: literals('args') }));
  const built = project.manifest.scripts?.['start']?.match(/[\w./-]+\.[cm]?js\b/g)?.at(-1);
  const [observed, guessed] = found;
  const all = [observed, ...configured, guessed, built === undefined ? undefined : { entry: near(built), args: [] }];
  const launches = all.filter((each): each is Launch => each !== undefined && isFile(each.entry));
  if (launches.length === 0)
    throw new UserError(
      'the command did not start the service from an entry file, and none was found',
      'name it with --entry FILE',
    );
  return launches.filter(({ entry }, at) => launches.findIndex((other) => other.entry === entry) === at);
}

/** Recorded tokens must be valid already, and must not have expired. So the clocks start just after the last write. */
function startTimeOf({ exchanges }: Recording): string {
  const { unixMs } = exchanges.findLast(({ isWrite }) => isWrite)!;
  return new Date(1_000 * Math.ceil(unixMs / 1_000 + 1)).toISOString();
}

export async function convert(recording: Recording, { entry, progress }: ConvertOptions): Promise<Converted> {
  const project = new Package('.');
  const service = observedService(recording, project);
  const notes = [...service.warnings];
  const { file, before } = configFor(service, notes);
  const config = new ConfigText(before ?? EMPTY_CONFIG);
  const [hosts, guessed] = [hostsIn(config, service), await guesses()];
  const launches = launchesOf(entry, config, hosts.api, [service.launch, guessed.launch], project);
  const changes = {
    service,
    hosts,
    entry: '',
    startTime: startTimeOf(recording),
    guessed: guessed.env,
    isDraft: mayWrite(file),
  };
  const stage = new Stage(basename(file));
  try {
    const trial = new Trial(stage, before ?? EMPTY_CONFIG, changes, recording);
    const scene = recording.scenes.find((each) => routesIn(each).size > 0 && each.data() !== undefined)!;
    const first = { exchanges: scene.exchanges, data: scene.data()! };
    const everything = new Secrets(trial.materialOf([{ ...first, exchanges: recording.exchanges.slice(0, 200) }]));
    everything.declareVariables();
    progress('starting the service in the simulation');
    notes.push(...(await scrubbing(everything, settle(trial, launches, first, recording))));
    let plays = 0;
    const { drafts, reasons } = await select(recording, async (draft) => {
      progress(`verifying journeys in the simulation (run ${++plays})`);
      return (await trial.verify({ material: trial.materialOf([draft]), kept: new Map() })).failed;
    });
    const { hidden, changing, uninspected, ...secrets } = await withoutSecrets(trial, drafts, recording, progress);
    const others = drafts.length === 0 ? [] : await otherJourneys(trial, hidden, config, notes);
    await stage.checkInterrupt();
    const folder = freeFolder();
    const { config: after, files } = trial.output(hidden, folder, others);
    notes.push(...uninspected.map((route) => uninspectedNote(route, folder)));
    const told = new Map([...reasons].map(([route, reason]) => [route, everything.scrubbed(reason)]));
    return {
      config: { file, before, after },
      folder,
      files,
      ...coverageOf(drafts, hidden, changing, told, folder),
      secrets,
      notes,
    };
  } catch (error) {
    // Ctrl-C also reaches the servers of the simulation, whose end is then no error.
    await stage.checkInterrupt();
    throw error instanceof NotEditable
      ? new UserError(
          `${file} cannot be changed, because ${error.message}`,
          'move it away, and copy your own settings into the new one',
        )
      : error;
  } finally {
    stage.close();
  }
}

const uninspectedNote = (route: string, folder: string): string =>
  `A body of ${route} cannot be searched for secrets, so it is in ${folder}/${SECRETS_FILE}, which git ignores.`;

/** A route is covered only if it changed data when the final files were played. */
function coverageOf(
  drafts: readonly Draft[],
  { material }: Hidden,
  changing: ReadonlySet<Exchange>,
  reasons: Map<string, string>,
  folder: string,
): Pick<Converted, 'journeys' | 'reasons'> {
  const journeys = material.journeys.map(({ name, blocks }, at) => {
    const exchanges = drafts[at]!.exchanges.filter((each) => changing.has(each));
    return { file: `${folder}/${name}.http`, requests: blocks.length, routes: [...routesIn({ exchanges })] };
  });
  for (const route of drafts.flatMap((draft) => [...routesIn(draft)]))
    if (!journeys.some(({ routes }) => routes.includes(route))) reasons.set(route, CHANGES_NOTHING);
  return { journeys, reasons };
}

/** A service that fails to start may print its configuration. */
function scrubbing<Result>(secrets: Secrets, work: Promise<Result>): Promise<Result> {
  return work.catch((error) => {
    throw error instanceof UserError ? new UserError(secrets.scrubbed(error.problem), error.remedy) : error;
  });
}

/** Leaves out the rows that no request needs, and replaces secrets, as far as all journeys still replay. */
async function withoutSecrets(
  trial: Trial,
  drafts: readonly Draft[],
  recording: Recording,
  progress: ConvertOptions['progress'],
) {
  const words = new Set(recording.ofService('word').map(({ word }) => word));
  const replays = async (hidden: Hidden): Promise<boolean> => (await trial.verify(hidden)).failed.size === 0;
  const unused = new Set(drafts.flatMap(({ data }) => unusedTables(data, words)));
  const lean = trial.materialOf(drafts, unused);
  const material =
    unused.size === 0 || (await replays({ material: lean, kept: new Map() })) ? lean : trial.materialOf(drafts);
  const secrets = new Secrets(material).linkDerived();
  let tries = 0;
  const replaced = await mostThatWorks(
    secrets.groups,
    (groups) => {
      progress(`replacing secrets with dummies (try ${++tries})`);
      return replays(secrets.hide(groups));
    },
    secrets.doubtfulGroups,
  );
  const { hidden, routes: uninspected } = withoutUninspected(secrets.hide(replaced));
  const { failed, changing } = await trial.verify(hidden);
  const [failure] = failed;
  if (failure !== undefined)
    throw new UserError(
      `${failure[0].route} does not replay with its secrets in a file of their own: ${secrets.scrubbed(failure[1])}`,
      'record with test values in the place of these secrets',
    );
  return {
    hidden,
    changing,
    uninspected,
    replaced: secrets.countIn(replaced),
    kept: secrets.groups.filter((group) => !replaced.has(group)),
  };
}

/** The journeys that the config has already stay in it if they still pass. Those of an earlier recording are replaced. */
async function otherJourneys(trial: Trial, hidden: Hidden, config: ConfigText, notes: string[]): Promise<string[]> {
  const staying: string[] = [];
  for (const code of config.elements(['journeys'])) {
    const name = /['"](?:\.\/)?(.*?)['"]/.exec(code)?.[1] ?? code;
    if (new RegExp(`^${PARENT_FOLDER}/recorded(-\\d+)?/`).test(name)) {
      notes.push(`${name} is of an earlier recording. It is still there, but no longer in the config.`);
      continue;
    }
    let why = '';
    try {
      const system = await trial.load(hidden);
      const { journeys = [] } = await trial.stage.definition(trial.output(hidden, trial.stage.folder, [code]).config);
      for (const journey of readJourneys(journeys.slice(hidden.material.journeys.length).map(pathOf))) {
        const { played, failure } = await system.play(journey);
        const failed = played.find(({ isExpected }) => !isExpected);
        why ||= failed === undefined ? failure : `line ${failed.step.line} is answered with ${failed.response.status}`;
      }
    } catch (error) {
      if (!isUserError(error)) throw error;
      why = error.message.split('\n')[0]!;
    }
    if (why === '') staying.push(code);
    else notes.push(`${name} is still there, but no longer in the config. It fails on the recorded system: ${why}.`);
  }
  return staying;
}

function freeFolder(): string {
  for (let count = 1; ; count++) {
    const folder = `${PARENT_FOLDER}/recorded${count === 1 ? '' : `-${count}`}`;
    if (!existsSync(folder)) return folder;
  }
}
