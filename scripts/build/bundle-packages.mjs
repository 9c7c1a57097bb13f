// Puts some packages into dist/ as one file each. Installed as a package, ink would bring 25 MB, of which it runs less than 2.
// Almost every process loads the others, which have over 200 files.
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { build } from 'esbuild';

const FOLDER = 'dist/vendor';
const PACKAGES = ['ink', 'yaml', 'zod', 'yargs', 'string-width', 'wrap-ansi', '@exodus/bytes/encoding-lite.js'];
const HAVE_ONLY_DEFAULT = ['yargs', 'string-width', 'wrap-ansi'];
const IMPORT = new RegExp(`^(import .* from )'(${PACKAGES.join('|')})';$`, 'gm');

const fileOf = (name) => `${basename(name, '.js')}.js`;

/** The text of a built file, with the bundles in the place of the packages. `file` is its path from the root. */
export function withBundledPackages(file, text) {
  const folder = relative(dirname(file), FOLDER).replaceAll('\\', '/');
  return text.replace(IMPORT, (_, head, name) => `${head}'${folder}/${fileOf(name)}';`);
}

/** Returns the paths of the files that went into the bundle. */
async function bundle(root, name) {
  const outfile = `${FOLDER}/${fileOf(name)}`;
  // yaml is CommonJS, whose names a bundler cannot see.
  const names = name === 'yaml' ? `{ ${Object.keys((await import('yaml')).default)} }` : '*';
  const exported = HAVE_ONLY_DEFAULT.includes(name) ? '{ default }' : names;
  const { metafile } = await build({
    // The packages are JavaScript, and esbuild does not know the target of our tsconfig.json.
    tsconfigRaw: {},
    absWorkingDir: root,
    stdin: { contents: `export ${exported} from '${name}';`, resolveDir: root },
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    metafile: true,
    // Our components must use the same React as ink.
    external: ['react'],
    plugins: [{ name: 'no-devtools', setup: withoutDevtools }],
    banner: { js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);" },
  });
  return Object.keys(metafile.outputs[outfile].inputs).filter((path) => path !== '<stdin>');
}

export async function bundlePackages(root) {
  const inputs = (await Promise.all(PACKAGES.map((name) => bundle(root, name)))).flat();
  writeFileSync(join(root, FOLDER, 'LICENSES.txt'), noticesOf(root, inputs));
}

/** The licences of the packages that the inputs of a bundle belong to. */
export function noticesOf(root, inputs) {
  const folders = new Set(inputs.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []));
  return [...folders]
    .sort()
    .map((folder) => noticeOf(join(root, folder)))
    .join('\n\n');
}

/** With DEV=true, which users may set for their own programs, ink would look for files that the bundle lacks. */
function withoutDevtools(bundler) {
  bundler.onLoad({ filter: /[\\/]ink[\\/]build[\\/].*\.js$/ }, ({ path }) => ({
    contents: readFileSync(path, 'utf8').replaceAll("process.env['DEV'] === 'true'", 'false'),
  }));
}

export function noticeOf(folder) {
  const read = (name) => readFileSync(join(folder, name), 'utf8');
  const { name, version, license, author } = JSON.parse(read('package.json'));
  const texts = globSync('{LICEN[SC]E,[Ll]icense,COPYING,NOTICE}*', { cwd: folder }).map(read);
  if (texts.length === 0)
    texts.push(
      `${author ? `Copyright (c) ${author.name ?? author}. ` : ''}The package has no licence file of its own.`,
    );
  return [`== ${name} ${version} (${license})`, ...texts].join('\n\n');
}
