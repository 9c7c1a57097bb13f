/** Runs the user's command for real, with the hook in each of its Node processes. */
import { type StdioOptions, spawn } from 'node:child_process';
import { existsSync, globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { shellWord } from '../../plan/shell-word.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';
import { HOOK_VARIABLE, type HookSettings } from './events.ts';

export interface CaptureOptions extends Pick<HookSettings, 'allowsRemote' | 'dataBytesMax'> {
  readonly command: readonly string[];
  /** The command's output goes to stderr, because stdout is for a JSON document. */
  readonly keepsStdout: boolean;
}

/** How the command ran. It is stored beside the events. */
export interface CommandRun {
  readonly command: string;
  readonly cwd: string;
  readonly shellEnv: Readonly<Record<string, string | undefined>>;
  /** Such as `exit code 1`. It is null after a success or Ctrl-C. */
  readonly failure: string | null;
  readonly wasInterrupted: boolean;
}

export const RUN_FILE = 'command.json';

/** A terminal sends Ctrl-C to the command as well. It is passed on only if the command has not ended after this time. */
const FORWARD_MS = 1_500;
const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/** These are TypeScript until firedrill is built. */
const own = (name: string): string =>
  fileURLToPath(new URL(`./hook/${name}${extname(import.meta.url)}`, import.meta.url));

/** Returns the folder of the raw recording. It holds real secrets, and only this user can read it. */
export async function capture(options: CaptureOptions): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-record-'));
  try {
    const hook = join(folder, 'hook.cjs');
    // One CommonJS file loads fast, and in any version of Node that the command may start.
    await build({ entryPoints: [own('hook')], outfile: hook, bundle: true, platform: 'node', target: 'node18' });
    const { allowsRemote, dataBytesMax } = options;
    const redisDump = [process.execPath, own('redis-dump')];
    const mongoDump = [process.execPath, own('mongodb-dump')];
    const mysqlDump = [process.execPath, own('mysql-dump')];
    const settings: HookSettings = {
      folder,
      allowsRemote,
      dataBytesMax,
      pgDumps: pgDumps(),
      redisDump,
      mongoDump,
      mysqlDump,
    };
    const ended = await run(options, {
      ...process.env,
      NODE_OPTIONS: `--require ${JSON.stringify(hook)} ${process.env['NODE_OPTIONS'] ?? ''}`.trim(),
      [HOOK_VARIABLE]: JSON.stringify(settings),
    });
    const command = options.command.map(shellWord).join(' ');
    const commandRun: CommandRun = { command, cwd: process.cwd(), shellEnv: process.env, ...ended };
    writeFileSync(join(folder, RUN_FILE), JSON.stringify(commandRun));
    return folder;
  } catch (error) {
    rmSync(folder, { recursive: true, force: true });
    throw error;
  }
}

function run(
  { command: [program, ...args], keepsStdout }: CaptureOptions,
  env: NodeJS.ProcessEnv,
): Promise<Pick<CommandRun, 'failure' | 'wasInterrupted'>> {
  const stdio: StdioOptions = ['inherit', keepsStdout ? 2 : 'inherit', 'inherit'];
  const child = spawn(program!, args, { stdio, env });
  let wasInterrupted = false;
  const interrupt = (signal: NodeJS.Signals): void => {
    // A second Ctrl-C is for a command that ignores the first.
    if (wasInterrupted) child.kill('SIGKILL');
    else setTimeout(() => child.kill(signal), FORWARD_MS).unref();
    wasInterrupted = true;
  };
  for (const signal of SIGNALS) process.on(signal, interrupt);
  return new Promise<Pick<CommandRun, 'failure' | 'wasInterrupted'>>((resolve, reject) => {
    child.on('error', (error) =>
      reject(new UserError(`cannot run ${program}: ${systemReason(error)}`, 'check the command after --')),
    );
    child.on('exit', (code, signal) => {
      wasInterrupted ||= signal === 'SIGINT' || code === 130;
      const failure = code === 0 || wasInterrupted ? null : code === null ? `signal ${signal}` : `exit code ${code}`;
      // The signal that has ended the command may still be on its way to this process.
      setTimeout(() => resolve({ failure, wasInterrupted }), 50);
    });
  }).finally(() => {
    for (const signal of SIGNALS) process.off(signal, interrupt);
  });
}

function pgDumps(): string[] {
  const { PATH = '', FIREDRILL_POSTGRES: given } = process.env;
  const versioned = globSync(['/usr/lib/postgresql/*/bin', '/usr/pgsql-*/bin']);
  const folders = [
    ...(given ? [given, join(given, 'bin'), dirname(given)] : []),
    ...versioned.sort((left, right) => right.localeCompare(left, 'en', { numeric: true })),
    ...PATH.split(delimiter).filter(Boolean),
  ];
  return [...new Set(folders.map((each) => join(each, 'pg_dump')))].filter(existsSync);
}
