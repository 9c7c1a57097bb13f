/** Reads what a compose file says of images, variables, replicas, restarts and dependencies. The config says all else about a service. */

import type { ComposeCaller, Wanted } from '../../../platform/host/compose.ts';
import { RESTART_POLICY } from '../../../platform/host/container.ts';
import { namesOf, valueAt } from '../../../platform/host/documents.ts';
import { fail } from '../../../platform/host/tool.ts';
import { variablesIn } from '../../../platform/host/unit-file.ts';
import { parseYaml } from '../../../platform/host/yaml-documents.ts';
import { entriesOf, interpolated, restartOfPolicy } from '../../../programs/containers/compose/texts.ts';

export const besideFile = (path: string, name: string): string =>
  name.startsWith('/') ? name : path.replace(/[^/]*$/, () => name.replace(/^\.\//, ''));

/** `deploy.restart_policy` wins over `restart`. Undefined where the service has neither. */
function restartOf(service: unknown, textOf: (value: unknown) => string | undefined): string | undefined {
  const policy = valueAt(service, 'deploy', 'restart_policy');
  if (policy === undefined) return textOf(valueAt(service, 'restart'))?.replace(/^(?:false|)$/, 'no');
  return restartOfPolicy(textOf(valueAt(policy, 'condition')), textOf(valueAt(policy, 'max_attempts')));
}

const READ_KEYS =
  /^(?:image|environment|env_file|scale|restart|depends_on|x-.*|deploy\.(?:replicas|restart_policy\.(?:condition|max_attempts)))$/;

/** The keys of a file's services that nothing reads, as `SERVICE.KEY`, and the services that the system does not have. */
export function ignoredKeys(text: string, known: readonly string[]): string[] {
  const services = valueAt(parseYaml(text), 'services');
  const keysOf = (value: unknown, prefix: string): string[] =>
    namesOf(value ?? {}).flatMap((key) => {
      const [path, inner] = [prefix + key, valueAt(value, key)];
      if (/^deploy(?:\.restart_policy)?$/.test(path)) return keysOf(inner, `${path}.`);
      if (path === 'depends_on' && JSON.stringify(inner).includes('"condition"')) return [`${path}.*.condition`];
      return READ_KEYS.test(path) ? [] : [path];
    });
  return namesOf(services ?? {}).flatMap((name) =>
    known.includes(name) ? keysOf(valueAt(services, name), '').map((key) => `${name}.${key}`) : [`the service ${name}`],
  );
}

/** By service. `path` is absolute. */
function readComposeFile(path: string, { readFile, env: shell, envFile }: ComposeCaller): Map<string, Wanted> {
  const beside = (name: string): Map<string, string> => variablesIn(readFile(besideFile(path, name)) ?? '');
  const text = readFile(path) ?? fail(1, `open ${path}: no such file or directory`);
  const services = valueAt(parseYaml(text) ?? fail(1, `${path} is not valid YAML`), 'services') ?? {};
  const given = envFile && variablesIn(readFile(envFile) ?? fail(1, `couldn't find env file: ${envFile}`));
  const variables = new Map([...(given || beside('.env')), ...shell]);
  const textOf = (value: unknown): string | undefined =>
    value === undefined || value === null
      ? undefined
      : interpolated(String(value), variables, (problem) => fail(1, problem));
  return new Map(
    Object.entries(services).map(([name, service]) => {
      const files = [valueAt(service, 'env_file') ?? []]
        .flat()
        .flatMap((file) => [...beside(String(valueAt(file, 'path') ?? file))]);
      const own = entriesOf(valueAt(service, 'environment')).map(
        ([key, value]) => [key, textOf(value) ?? variables.get(key) ?? ''] as const,
      );
      const replicas = textOf(valueAt(service, 'deploy', 'replicas') ?? valueAt(service, 'scale'));
      const restart = restartOf(service, textOf);
      if (restart !== undefined && !RESTART_POLICY.test(restart))
        fail(1, `${path}: service ${name}: invalid restart policy: unknown policy '${restart}'`);
      const needed = valueAt(service, 'depends_on') ?? [];
      return [
        name,
        {
          image: textOf(valueAt(service, 'image')),
          env: new Map([...files, ...own]),
          replicas: replicas === undefined ? undefined : Number(replicas),
          restart,
          dependsOn: Array.isArray(needed) ? needed.map(String) : namesOf(needed),
        },
      ];
    }),
  );
}

/** Later files override earlier ones. */
export function readComposeFiles(paths: readonly string[], around: ComposeCaller): Map<string, Wanted> {
  const all = new Map<string, Wanted>();
  for (const [name, { image, env, replicas, restart, dependsOn = [] }] of paths.flatMap((path) => [
    ...readComposeFile(path, around),
  ])) {
    const before = all.get(name);
    all.set(name, {
      image: image ?? before?.image,
      env: new Map([...(before?.env ?? []), ...env]),
      replicas: replicas ?? before?.replicas,
      restart: restart ?? before?.restart ?? 'no',
      dependsOn: [...(before?.dependsOn ?? []), ...dependsOn],
    });
  }
  return all;
}
