import { execFileSync } from 'node:child_process';
import { accessSync, constants, existsSync, globSync, realpathSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { attempt, succeeds } from '../../plan/attempt.ts';
import { UserError } from '../../plan/user-error.ts';

/** A program of the real machine, and how to get it. */
export interface Wanted {
  /** As messages call it. */
  readonly title: string;
  /** Its file names, the preferred one first. */
  readonly names: readonly string[];
  /** The environment variable that names the file or its folder. */
  readonly variable: string;
  /** Where packages put it outside `PATH`. These are glob patterns, and the highest version wins. */
  readonly folders?: readonly string[];
  /** Where the system's own package manager lacks it, conda is recommended if it has it. */
  readonly packages: { readonly apt?: string; readonly dnf?: string; readonly brew?: string; readonly conda?: string };
}

const USUAL_FOLDERS = ['/usr/bin', '/usr/local/bin', '/opt/homebrew/bin', '/home/linuxbrew/.linuxbrew/bin'];
const CONDA_ROOTS = ['micromamba', 'miniforge3', 'miniconda3', 'anaconda3'];

/**
 * The path of a program: from the user's option, the environment variable, `PATH` or the usual folders, in this order.
 * An option or a variable that names nothing is an error, because another version would give other runs.
 */
export function findBinary(wanted: Wanted, option?: string): string {
  const { title, names, variable } = wanted;
  const given = option ?? (process.env[variable] || undefined);
  const candidates =
    given === undefined
      ? searchedFolders(wanted).flatMap((folder) => names.map((name) => join(folder, name)))
      : [given, ...names.flatMap((name) => [join(given, name), join(given, 'bin', name)])];
  const found = candidates.find(isExecutable);
  if (found !== undefined) return found;
  if (given === undefined)
    throw new UserError(
      `${title} is not installed: ${names.join(' or ')} is neither in PATH nor in the usual folders`,
      `${installCommand(wanted)}, or set ${variable} to its folder`,
    );
  throw new UserError(
    `${option === undefined ? variable : 'the option `bin`'} names ${given}, and ${title} is not there`,
    `name the file ${names[0]} or its folder; to install it, ${installCommand(wanted)}`,
  );
}

/** The first dotted number that `binary --version` prints. */
export function versionOf(binary: string): string {
  try {
    const text = execFileSync(realpathSync(binary), ['--version'], {
      encoding: 'utf8',
      stdio: 'pipe',
      timeout: 30_000,
    });
    return /\d+(\.\d+)+|\d+(?=beta|rc|devel)/.exec(text)![0];
  } catch {
    throw new UserError(
      `${binary} --version prints no version`,
      'check that it is the server and runs on this machine',
    );
  }
}

export function searchedFolders({ folders = [] }: Wanted): string[] {
  const { PATH = '', CONDA_PREFIX } = process.env;
  const newestFirst = (pattern: string): string[] =>
    globSync(pattern).sort((left, right) => right.localeCompare(left, 'en', { numeric: true }));
  const conda = [CONDA_PREFIX ?? '/opt/conda', ...CONDA_ROOTS.map((root) => join(homedir(), root))];
  return [
    ...PATH.split(delimiter).filter(Boolean),
    ...folders.flatMap(newestFirst),
    ...USUAL_FOLDERS,
    ...conda.map((root) => join(root, 'bin')),
  ];
}

export function isExecutable(path: string): boolean {
  return succeeds(() => accessSync(path, constants.X_OK)) && attempt(() => statSync(path).isFile(), false);
}

function installCommand({ packages }: Wanted): string {
  if (process.platform === 'darwin' && packages.brew) return `run \`brew install ${packages.brew}\``;
  if (process.platform === 'win32' && packages.apt)
    return `run the tests in WSL, after \`sudo apt-get install ${packages.apt}\``;
  if (existsSync('/etc/debian_version') && packages.apt) return `run \`sudo apt-get install ${packages.apt}\``;
  if (existsSync('/etc/redhat-release') && packages.dnf) return `run \`sudo dnf install ${packages.dnf}\``;
  if (packages.conda === undefined) return `install what Debian calls ${packages.apt}`;
  return `run \`conda install -c conda-forge ${packages.conda}\``;
}
