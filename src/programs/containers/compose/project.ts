/** A Compose project, as `docker compose config` shows it. */
import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { InputError, type Mistake, type Path, wholeFile } from '../../../plan/input/diagnostics.ts';
import { readText } from '../../../plan/input/text.ts';
import type { ComposeFile, Service } from './form.ts';
import { isTable, mergeFiles, type ReadFile } from './merge.ts';
import { entriesOf, FILE_NAMES, type Variables, variablesOfFile } from './texts.ts';

function readVariables(path: string, outer: Variables, isRaw = false): Variables {
  const file = relative('.', path);
  const text = statSync(path).size === 0 ? '' : readText(file, 'variables');
  if (isRaw) return new Map(entriesOf(text.match(/^[^#\s=]+=.*/gm)) as [string, string][]);
  return variablesOfFile(text, outer, (problem) => {
    throw wholeFile(file, problem, 'set the variable, or put the value in single quotes');
  });
}

/** A file of a usual name is followed by its override file, as it is for a plain `docker compose up`. */
export function withOverride(path: string): string[] {
  if (!FILE_NAMES.includes(basename(path))) return [path];
  const overrides = FILE_NAMES.map((name) => join(dirname(path), name.replace('.', '.override.')));
  return [path, ...overrides.filter((each) => existsSync(each)).slice(0, 1)];
}

function depthOf(value: unknown, [first, ...rest]: Path): number {
  return first !== undefined && isTable(value) && first in value ? 1 + depthOf(value[String(first)], rest) : 0;
}

const projectName = (text: string): string =>
  text
    .toLowerCase()
    .replace(/[^\w-]/g, '')
    .replace(/^[_-]+/, '');

export class ComposeProject {
  readonly name: string;
  readonly folder: string;
  readonly paths: readonly string[];
  readonly variables: Variables;
  readonly whole: ComposeFile;
  /** Those that the profiles turn on. */
  readonly services: Map<string, Service>;
  private readonly files: readonly ReadFile[];

  /** `paths` are absolute. The variables of the `shell` win over those of `.env`. */
  constructor(paths: readonly string[], shell: Variables, profiles?: readonly string[]) {
    this.paths = paths;
    this.folder = dirname(paths[0]!);
    const dotEnv = join(this.folder, '.env');
    const hasDotEnv = statSync(dotEnv, { throwIfNoEntry: false })?.isFile();
    const given = new Map([...(hasDotEnv ? readVariables(dotEnv, shell) : []), ...shell]);
    // The files can set the name, and can also use it.
    this.name = projectName(
      given.get('COMPOSE_PROJECT_NAME') || mergeFiles(paths, given).whole.name || basename(this.folder),
    );
    this.variables = given.set('COMPOSE_PROJECT_NAME', this.name);
    const { whole, files } = mergeFiles(paths, this.variables);
    this.whole = whole;
    this.files = files;
    const active = profiles ?? given.get('COMPOSE_PROFILES')?.split(',') ?? [];
    const isOn = ({ profiles: own = [] }: Service): boolean =>
      own.length === 0 || active.includes('*') || own.some((profile) => active.includes(profile));
    this.services = new Map(Object.entries(whole.services ?? {}).filter(([, service]) => isOn(service)));
  }

  /** The variables of a service, from its `env_file` and `environment`. */
  environmentOf(name: string): Record<string, string> {
    const { env_file = [], environment = {} } = this.services.get(name)!;
    const all = new Map<string, string>();
    for (const { path, required = true, format } of env_file) {
      if (existsSync(path)) {
        for (const pair of readVariables(path, new Map([...all, ...this.variables]), format === 'raw'))
          all.set(...pair);
      } else if (required) {
        const problem = `there is no file ${relative('.', path)}`;
        throw this.error([
          { path: ['services', name, 'env_file'], problem, remedy: 'create it, or set required: false' },
        ]);
      }
    }
    for (const [key, given] of Object.entries(environment)) {
      const value = given ?? this.variables.get(key);
      if (value === undefined) all.delete(key);
      else all.set(key, value);
    }
    return Object.fromEntries(all);
  }

  /** The variables that a service lists without a value, and that have none. They also remove the image's value. */
  unsetIn(name: string): string[] {
    const { environment = {} } = this.services.get(name)!;
    return Object.keys(environment).filter((key) => (environment[key] ?? this.variables.get(key)) === undefined);
  }

  /** Each mistake is shown in the last file that has its key. */
  error(mistakes: readonly Mistake[]): InputError {
    const diagnostics = mistakes.map(({ path, problem, remedy }) => {
      const nearest = this.files.toSorted((one, other) => depthOf(one.content, path) - depthOf(other.content, path));
      return nearest.at(-1)!.located.at(path, problem, remedy, true);
    });
    return new InputError(diagnostics);
  }
}
