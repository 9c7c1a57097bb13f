/**
 * Writes a reproduction: a schedule with the programs that play it. `confirm` makes its own runs from such a folder too,
 * so a maintainer gets exactly what was tried. It has nothing of the user's files, and reads those from the project.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, extname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { makeFolder, writeUnmasked } from '../../../plan/input/write-file.ts';
import { maskedData } from '../../../plan/secrets/masking.ts';
import { NATIVE_PARTS, sourcesOf } from '../../../programs/toolchain/native-parts.ts';
import { NATIVE_SOURCES } from '../preflight.ts';
import type { Schedule } from '../schedule.ts';

/** These files are TypeScript until firedrill is built. */
const sourceOf = (path: string): string => fileURLToPath(new URL(path + extname(import.meta.url), import.meta.url));

/** What run.mjs needs beside the schedule. */
export interface Origin {
  /** From the folder of the reproduction. */
  readonly project: string;
  /** The variables that the config reads and that were set. A value that may be a secret is null. */
  readonly variables: Readonly<Record<string, string | null>>;
}

const PROGRAMS = {
  run: './run',
  'parts/play': '../play/main',
  'parts/library': './library',
  'parts/node-hooks': './node-hooks',
  'parts/thread': '../../own/thread',
  'parts/module': '../../own/module',
  'parts/adapter': '../../adapters/real-node',
};
const BUNDLED_PACKAGES = ['zod', 'dotenv', 'seedrandom'];

function readme({ config, expected }: Schedule, { variables }: Origin): string {
  const hidden = Object.keys(variables).filter((name) => variables[name] === null);
  return `This folder repeats the failure "${expected.site}" on real processes. It does not need firedrill.

    node run.mjs [--project FOLDER] [--runs 5] [--controls 3] [--disk ext4|model] [--jobs N]

It needs the project with its built programs, its adapter and ${config}. It has none of those files, and no value from them.
Name the project's folder with --project if either folder has been moved.${hidden.length === 0 ? '' : `\nSet these variables, whose values are left out: ${hidden.join(', ')}.`}
It also needs Linux on x86-64, Node 26 or later, a C compiler and iproute2.
With root and e2fsprogs, the nodes get a real ext4. Otherwise a power loss is a model.

Each node runs in namespaces of its own, which have no route out. It can write only to a disk that is made for the run.
schedule.json lists the requests and the faults. A control run has the same requests without the faults and actions.
The exit code is 1 if the failure came and no control had it, and otherwise 2. Runs without the failure prove nothing.
The logs of run.mjs have what the programs print, and nothing in them is masked.
`;
}

function licences(): string {
  const require = createRequire(import.meta.url);
  const textOf = (name: string): string => {
    const folder = dirname(require.resolve(`${name}/package.json`));
    // seedrandom has its licence at the top of its main file.
    if (name === 'seedrandom') return readFileSync(join(folder, 'seedrandom.js'), 'utf8').split('*/')[0]!.slice(2);
    return readFileSync(join(folder, 'LICENSE'), 'utf8');
  };
  const own = readFileSync(new URL('../../../../LICENSE', import.meta.url), 'utf8');
  return [`== firedrill\n\n${own}`, ...BUNDLED_PACKAGES.map((name) => `== ${name}\n\n${textOf(name)}`)].join('\n\n');
}

export async function writeReproduction(
  folder: string,
  schedule: Schedule,
  variables: Origin['variables'],
): Promise<void> {
  const { outputFiles } = await build({
    entryPoints: Object.fromEntries(Object.entries(PROGRAMS).map(([name, path]) => [name, sourceOf(path)])),
    absWorkingDir: dirname(sourceOf('../schedule')),
    outdir: folder,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    write: false,
    format: 'esm',
    platform: 'node',
    // Comments would name the folders of this machine.
    minifyWhitespace: true,
    lineLimit: 160,
    logLevel: 'silent',
    banner: {
      js: "import { createRequire as requireAt } from 'node:module';\nconst require = requireAt(import.meta.url);",
    },
  });
  const origin: Origin = { project: relative(folder, '.') || '.', variables };
  const { steps, ...head } = maskedData(schedule);
  const lines = steps.map((step) => JSON.stringify(step)).join(',\n');
  const texts = {
    'README.txt': readme({ ...head, steps }, origin),
    'origin.json': `${JSON.stringify(maskedData(origin), null, 1)}\n`,
    'schedule.json': `${JSON.stringify(head, null, 1).slice(0, -2)},\n "steps": [\n${lines}\n]}\n`,
    'parts/LICENSES.txt': licences(),
    ...Object.fromEntries(
      sourcesOf(NATIVE_PARTS.sandbox).map((url, at) => [`parts/${NATIVE_SOURCES[at]}`, readFileSync(url, 'utf8')]),
    ),
  };
  makeFolder(join(folder, 'parts'));
  for (const { path, contents } of outputFiles) writeUnmasked(path, contents);
  for (const [name, text] of Object.entries(texts)) writeUnmasked(join(folder, name), text);
}
