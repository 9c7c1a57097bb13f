/** `firedrill record`: runs a command, turns what it saw into journeys, and writes them. */
import { existsSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createTwoFilesPatch } from 'diff';
import { readText } from '../../plan/input/text.ts';
import { makeFolder, writeUnmasked } from '../../plan/input/write-file.ts';
import { isUserError, systemReason, UserError } from '../../plan/user-error.ts';
import { isFile, Package } from '../../system/project/package.ts';
import { capture } from './capture.ts';
import { type Converted, convert } from './convert.ts';
import { OLD_CONFIG_FILE, SECRETS_FILE } from './files.ts';
import { type Recording, readRecording } from './recording.ts';
import { routesIn } from './selection.ts';
import { Interrupted, PARENT_FOLDER } from './stage.ts';

export interface RecordOptions {
  readonly command: readonly string[];
  /** A raw recording to use in the place of a command. */
  readonly from: string | undefined;
  readonly entry: string | undefined;
  readonly allowsRemote: boolean;
  readonly dataMbMax: number;
  readonly keep: boolean;
  readonly yes: boolean;
  readonly json: boolean;
}

export interface Dialogue {
  tell(text: string): void;
  progress(text: string): void;
  /** Shows the changes to a config. They are made only if it resolves with true. */
  confirm(patch: string): Promise<boolean>;
}

export interface RecordReport {
  readonly outcome: 'written' | 'nothing seen' | 'nothing replays' | 'not applied' | 'interrupted';
  /** Why the command failed, such as `exit code 1`. */
  readonly commandFailure: string | null;
  readonly requests: number;
  readonly config: string | null;
  readonly configChanges: string;
  readonly journeys: Converted['journeys'];
  readonly covered: readonly string[];
  readonly uncovered: readonly { readonly route: string; readonly reason: string }[];
  readonly secrets: Converted['secrets'] & { readonly file: string | null };
  readonly notes: readonly string[];
  /** The folder of the raw recording, if it still exists. */
  readonly raw: string | null;
}

const NOTHING = {
  config: null,
  configChanges: '',
  journeys: [],
  covered: [],
  uncovered: [],
  secrets: { replaced: 0, kept: [], file: null },
};

export const aboutRaw = (folder: string): string =>
  `The raw recording is in ${folder}, and firedrill record --from ${folder} uses it again. It holds real secrets, so delete it afterwards.`;

export async function record(options: RecordOptions, dialogue: Dialogue): Promise<RecordReport> {
  checkProject(options);
  const { command, allowsRemote, dataMbMax, json: keepsStdout } = options;
  const folder =
    options.from ?? (await capture({ command, allowsRemote, dataBytesMax: dataMbMax * 2 ** 20, keepsStdout }));
  let keeps = options.keep || options.from !== undefined;
  try {
    const recording = readRecording(folder);
    checkStores(recording, options);
    const { run, exchanges } = recording;
    const notes = [...new Set(recording.all('problem').map(({ text }) => text))];
    const seen = {
      ...NOTHING,
      commandFailure: run.failure,
      requests: exchanges.length,
      notes,
      raw: keeps ? folder : null,
    };
    const lack = lackOf(recording);
    if (lack !== undefined)
      return { ...seen, outcome: 'nothing seen', uncovered: idleRoutes(recording), notes: [...notes, lack] };
    const wasKept = keeps;
    // From here on the recording is worth keeping, until it has become files.
    keeps = true;
    if (run.failure !== null && options.from === undefined && existsSync(`${PARENT_FOLDER}/recorded`))
      return {
        ...seen,
        outcome: 'not applied',
        raw: folder,
        notes: [...notes, 'The earlier recording stays in use, because this one may be incomplete.'],
      };
    dialogue.tell(
      `Recorded ${exchanges.length} request${exchanges.length === 1 ? '' : 's'}${run.wasInterrupted ? ' until Ctrl-C' : ''}.`,
    );
    const report = await finished(recording, options, dialogue);
    keeps = wasKept || report.outcome !== 'written';
    return { ...seen, ...report, notes: [...notes, ...(report.notes ?? [])], raw: keeps ? folder : null };
  } catch (error) {
    if (keeps && isUserError(error) && options.from === undefined)
      error.message += `\nNothing was changed. ${aboutRaw(folder)}`;
    else if (keeps && !isUserError(error)) dialogue.tell(aboutRaw(folder));
    throw error;
  } finally {
    if (!keeps) rmSync(folder, { recursive: true, force: true });
  }
}

/** What would fail after the tests have run is reported before. */
function checkProject({ entry }: RecordOptions): void {
  if (!isFile('package.json'))
    throw new UserError('there is no package.json here', "run firedrill record in your service's folder");
  if (new Package('.').installed('firedrill') === undefined)
    throw new UserError(
      'firedrill is not installed in this project, and the config imports it',
      'add it as a development dependency',
    );
  if (entry !== undefined && !isFile(entry))
    throw new UserError(`--entry: there is no file ${entry}`, 'name the file that starts the service');
}

function checkStores(recording: Recording, { dataMbMax }: RecordOptions): void {
  const [[remote], [huge]] = [recording.all('remote'), recording.all('huge')];
  if (remote !== undefined)
    throw new UserError(
      `the command tried to use the database at ${remote.host}:${remote.port}, which is not on this machine. The connection was refused, and nothing was written`,
      'point the command at a local test database, or pass --allow-remote to let it connect and to copy the rows',
    );
  if (huge !== undefined)
    throw new UserError(
      `${huge.store} is too large to record: it has more than ${dataMbMax} MB, or reading it takes over a minute. Nothing was written`,
      'record against a small test database, or raise --max-data; every simulated run loads these rows',
    );
}

function lackOf({ exchanges, scenes }: Recording): string | undefined {
  if (exchanges.length === 0)
    return 'No request was seen. Record tests that send HTTP requests to the service, or start the service with this command and use it. The service must be a Node process that the command starts, outside any container, and NODE_OPTIONS must reach it.';
  if (!exchanges.some(({ isWrite }) => isWrite))
    return 'No successful request wrote to MySQL, MongoDB, SQLite, PostgreSQL or Redis, so there is nothing to replay. Tests that mock the database cannot be recorded.';
  if (!scenes.some((scene) => routesIn(scene).size > 0 && scene.data() !== undefined))
    return 'The data could not be saved, so no request can be replayed.';
  return undefined;
}

/** The routes that may write by their method, and that the command did not make write. */
function idleRoutes(recording: Recording): RecordReport['uncovered'] {
  const writing = routesIn(recording);
  const others = recording.exchanges.filter(
    ({ route, method }) => !writing.has(route) && !/^(GET|HEAD|OPTIONS)$/.test(method),
  );
  return [...Map.groupBy(others, ({ route }) => route)].map(([route, own]) => {
    const statuses = [...new Set(own.map(({ status }) => status))].sort();
    return {
      route,
      reason:
        statuses[0]! < 400
          ? 'it wrote nothing in the recording'
          : `it never succeeded in the recording (${statuses.join(', ')})`,
    };
  });
}

async function finished(
  recording: Recording,
  { entry }: RecordOptions,
  dialogue: Dialogue,
): Promise<Pick<RecordReport, 'outcome'> & Partial<RecordReport>> {
  let converted: Converted;
  try {
    converted = await convert(recording, { entry, progress: dialogue.progress });
  } catch (error) {
    if (error instanceof Interrupted) return { outcome: 'interrupted' };
    throw error;
  }
  const { config, folder, journeys, notes } = converted;
  const uncovered = [...[...converted.reasons].map(([route, reason]) => ({ route, reason })), ...idleRoutes(recording)];
  if (journeys.length === 0) return { outcome: 'nothing replays', uncovered, notes };
  const patch = (before: string): string =>
    createTwoFilesPatch(config.file, config.file, before, config.after, undefined, undefined, { context: 1 }).replace(
      /^(Index|==).*\n/gm,
      '',
    );
  const configChanges = config.before === undefined ? '' : patch(config.before);
  if (configChanges !== '' && !(await dialogue.confirm(configChanges)))
    return { outcome: 'not applied', configChanges };
  write(converted);
  const secrets = {
    ...converted.secrets,
    file: converted.files.has(SECRETS_FILE) ? `${folder}/${SECRETS_FILE}` : null,
  };
  const covered = [...new Set(journeys.flatMap(({ routes }) => routes))];
  const copy =
    config.before === undefined ? [] : [`The config as it was is in ${folder}/${OLD_CONFIG_FILE}, which git ignores.`];
  return {
    outcome: 'written',
    config: config.file,
    configChanges,
    journeys,
    covered,
    uncovered,
    secrets,
    notes: [...notes, ...copy],
  };
}

/** The folder is new, and appears whole. The config changes last, and only if nobody else has changed it meanwhile. */
function write({ config, folder, files }: Converted): void {
  if (config.before !== (existsSync(config.file) ? readText(config.file, 'config') : undefined))
    throw new UserError(`${config.file} has changed while the journeys were verified`, 'convert the recording again');
  const unfinished = `${folder}.unfinished-${process.pid}`;
  try {
    makeFolder(unfinished);
    for (const [name, content] of files)
      writeFileSync(join(unfinished, name), content, { mode: name === SECRETS_FILE ? 0o600 : 0o666 });
    if (config.before !== undefined) writeFileSync(join(unfinished, OLD_CONFIG_FILE), config.before);
    renameSync(unfinished, folder);
    writeUnmasked(config.file, config.after);
  } catch (error) {
    rmSync(unfinished, { recursive: true, force: true });
    throw new UserError(
      `cannot write ${folder} and ${config.file}: ${systemReason(error)}`,
      'make room, or make them writable',
    );
  }
}
