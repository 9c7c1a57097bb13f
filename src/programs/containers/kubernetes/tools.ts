/** Gets the manifests of a chart or a kustomization from the user's own tools. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { masked } from '../../../plan/secrets/masking.ts';
import { UserError } from '../../../plan/user-error.ts';

export const KUSTOMIZATIONS = ['kustomization.yaml', 'kustomization.yml', 'Kustomization'];
const OUTPUT_BYTES_MAX = 64 << 20;
const TIMEOUT_MS = 120_000;
const GIVE_VALUES = '; a file with values goes after --values of init, or under `values` of kubernetes()';

export interface Rendering {
  readonly namespace: string;
  /** Of a chart: the name of its release, and the absolute paths of files with values. */
  readonly release: string;
  readonly values: readonly string[];
}

export const isChart = (path: string): boolean => path.endsWith('.tgz') || existsSync(join(path, 'Chart.yaml'));
export const isKustomization = (path: string): boolean => KUSTOMIZATIONS.some((name) => existsSync(join(path, name)));

/** Each is a command line. The first whose tool is installed counts. */
function commandsFor(path: string, { namespace, release, values }: Rendering): string[][] {
  if (!isChart(path))
    return [
      ['kustomize', 'build', path],
      ['kubectl', 'kustomize', path],
    ];
  return [
    ['helm', 'template', release, path, '--namespace', namespace, ...values.flatMap((file) => ['--values', file])],
  ];
}

/** `title` stands for the output in the places of errors. */
export function render(path: string, how: Rendering): { text: string; title: string } {
  const commands = commandsFor(path, how);
  const title = relative('.', path) || '.';
  for (const [tool = '', ...words] of commands) {
    const options = { encoding: 'utf8', maxBuffer: OUTPUT_BYTES_MAX, timeout: TIMEOUT_MS } as const;
    const { error, status, stdout, stderr } = spawnSync(tool, words, options);
    if (Object(error).code === 'ENOENT') continue;
    const line = `${tool} ${words[0]} ${title}`;
    if (error === undefined && status === 0) return { text: stdout, title: `(${line})` };
    const complaint = stderr?.match(/^error.*/im)?.[0] ?? (stderr?.trim().split('\n').at(-1) || error?.message);
    throw new UserError(
      `${line} has failed: ${masked(complaint ?? '')}`,
      `run it by hand, and correct what it reports${isChart(path) ? GIVE_VALUES : ''}`,
    );
  }
  const tools = commands.map(([tool]) => tool).join(' or ');
  throw new UserError(
    `${title} needs ${tools}, which is not in PATH`,
    'install it, or give kubernetes() a file with its output',
  );
}
