// Puts ink into dist/ as one file. Installed as a package it would bring 25 MB, of which it runs less than 2.
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { build } from 'esbuild';

const BUNDLE = 'dist/vendor/ink.js';

/** The text of a built file, with the bundle in the place of the package. `file` is its path from the root. */
export function withBundledInk(file, text) {
  return text.replace(" from 'ink';", () => ` from '${relative(dirname(file), BUNDLE).replaceAll('\\', '/')}';`);
}

export async function bundleInk(root) {
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: ['ink'],
    outfile: BUNDLE,
    bundle: true,
    format: 'esm',
    platform: 'node',
    metafile: true,
    // Our components must use the same React as ink.
    external: ['react'],
    plugins: [{ name: 'no-devtools', setup: withoutDevtools }],
    banner: { js: "import { createRequire } from 'node:module';\nconst require = createRequire(import.meta.url);" },
  });
  const inputs = Object.keys(metafile.outputs[BUNDLE].inputs);
  const folders = new Set(inputs.map((path) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(path)[0]));
  const notices = [...folders].sort().map((folder) => noticeOf(join(root, folder)));
  writeFileSync(join(root, dirname(BUNDLE), 'LICENSES.txt'), notices.join('\n\n'));
}

/** With DEV=true, which users may set for their own programs, ink would look for files that the bundle lacks. */
function withoutDevtools(bundler) {
  bundler.onLoad({ filter: /[\\/]ink[\\/]build[\\/].*\.js$/ }, ({ path }) => ({
    contents: readFileSync(path, 'utf8').replaceAll('isDev()', 'false'),
  }));
}

function noticeOf(folder) {
  const read = (name) => readFileSync(join(folder, name), 'utf8');
  const { name, version, license, author } = JSON.parse(read('package.json'));
  const texts = globSync('{LICENSE,license,NOTICE}*', { cwd: folder }).map(read);
  if (texts.length === 0) texts.push(`Copyright (c) ${author}. The package has no licence file of its own.`);
  return [`== ${name} ${version} (${license})`, ...texts].join('\n\n');
}
