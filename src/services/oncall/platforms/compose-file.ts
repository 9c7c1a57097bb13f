/** Reads what a compose file says of images, variables and replicas. The config says all else about a service. */
import type { ComposeCaller, Wanted } from '../../../platform/host/compose.ts';
import { valueAt } from '../../../platform/host/documents.ts';
import { fail } from '../../../platform/host/tool.ts';
import { variablesIn } from '../../../platform/host/unit-file.ts';
import { parseYaml } from '../../../platform/host/yaml-documents.ts';

/** In the order in which Compose looks for them. */
export const FILE_NAMES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];

export const besideFile = (path: string, name: string): string =>
  name.startsWith('/') ? name : path.replace(/[^/]*$/, () => name.replace(/^\.\//, ''));

/** `$NAME`, `${NAME}`, `${NAME:-default}` and `${NAME:?message}`, with or without the colon. */
function interpolated(text: string, variables: ReadonlyMap<string, string>): string {
  return text.replace(/\$\$|\$(\w+)|\$\{(\w+)(?:(:?)([-?])([^}]*))?\}/g, (all, bare, braced, colon, sign, word) => {
    if (all === '$$') return '$';
    const value = variables.get(bare ?? braced);
    if (sign === undefined || (value !== undefined && (value !== '' || colon === ''))) return value ?? '';
    return sign === '-' ? word : fail(1, `required variable ${braced} is missing a value: ${word}`);
  });
}

function entriesOf(environment: unknown): [string, unknown][] {
  if (!Array.isArray(environment)) return Object.entries(environment ?? {});
  return environment.map((pair) => String(pair).split(/=(.*)/s, 2) as [string, string]);
}

/** By service. `path` is absolute. */
function readComposeFile(path: string, { readFile, env: shell, envFile }: ComposeCaller): Map<string, Wanted> {
  const beside = (name: string): Map<string, string> => variablesIn(readFile(besideFile(path, name)) ?? '');
  const text = readFile(path) ?? fail(1, `open ${path}: no such file or directory`);
  const services = valueAt(parseYaml(text) ?? fail(1, `${path} is not valid YAML`), 'services') ?? {};
  const given = envFile && variablesIn(readFile(envFile) ?? fail(1, `couldn't find env file: ${envFile}`));
  const variables = new Map([...(given || beside('.env')), ...shell]);
  const textOf = (value: unknown): string | undefined =>
    value === undefined || value === null ? undefined : interpolated(String(value), variables);
  return new Map(
    Object.entries(services).map(([name, service]) => {
      const files = [valueAt(service, 'env_file') ?? []]
        .flat()
        .flatMap((file) => [...beside(String(valueAt(file, 'path') ?? file))]);
      const own = entriesOf(valueAt(service, 'environment')).map(
        ([key, value]) => [key, textOf(value) ?? variables.get(key) ?? ''] as const,
      );
      const replicas = textOf(valueAt(service, 'deploy', 'replicas') ?? valueAt(service, 'scale'));
      return [
        name,
        {
          image: textOf(valueAt(service, 'image')),
          env: new Map([...files, ...own]),
          replicas: replicas === undefined ? undefined : Number(replicas),
        },
      ];
    }),
  );
}

/** Later files override earlier ones. */
export function readComposeFiles(paths: readonly string[], around: ComposeCaller): Map<string, Wanted> {
  const all = new Map<string, Wanted>();
  for (const [name, { image, env, replicas }] of paths.flatMap((path) => [...readComposeFile(path, around)])) {
    const before = all.get(name);
    all.set(name, {
      image: image ?? before?.image,
      env: new Map([...(before?.env ?? []), ...env]),
      replicas: replicas ?? before?.replicas,
    });
  }
  return all;
}
