import { hash } from 'node:crypto';
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { builtinModules, SourceMap } from 'node:module';
import { basename, dirname, extname, join } from 'node:path';
import { Script } from 'node:vm';
import { type BuildFailure, build, type Loader, type Metafile, type Plugin } from 'esbuild';
import { systemReason, UserError } from '../../plan/user-error.ts';
import { HOME, type HttpKind } from '../syscalls.ts';
import type { Image } from './image.ts';
import { loadGuest } from './realm.ts';

/** By this name Node keeps quiet about deprecated calls, as it does for the packages in it. */
const SCRIPT = 'firedrill:/node_modules/program';
const FROM_REALM = new RegExp(`^(node:.*|firedrill/(node|probes)|${builtinModules.join('|')})$|\\.node$`);

/** All modules seem to stand in one folder, and only the entry file takes itself for the main one. */
const PRELUDE = `const __load = require, __dirname = '${HOME}', __meta = (filename, main) =>
  ({ url: 'file://' + filename, filename, dirname: __dirname, main }),
  __entryMeta = __meta(__entry, true), __otherMeta = __meta('${HOME}/module.js', false),
  __filename = __entry;`.replaceAll('\n', '');

/** esbuild's helper that copies a module for each `import` of it. The realm has copies of its own ones ready. */
const TO_NAMESPACE = /^var __toESM = \(mod, .*?\) =>/m;

/** Bundles an entry file with its packages: what a module remembers then belongs to one life. */
export async function compile(
  file: string,
  substitutes: Readonly<Record<string, string>>,
  http: HttpKind,
): Promise<Image> {
  let entry: string;
  try {
    entry = realpathSync(file);
  } catch (error) {
    throw new UserError(
      `cannot read the program ${file}: ${systemReason(error)}`,
      "name its entry file as new URL('./service.ts', import.meta.url)",
    );
  }
  const [guest, { outputFiles, metafile }] = await Promise.all([loadGuest(), bundle(entry, substitutes, [])]);
  const [map = '', code = ''] = ['.map', '.js'].map((end) => outputFiles.find(({ path }) => path.endsWith(end))?.text);
  const strict = isStrict(metafile, dirname(entry)) ? "'use strict';" : '';
  const imports = Object.values(metafile.outputs).flatMap((output) => output.imports);
  let sources: SourceMap | undefined;
  return {
    name: basename(entry),
    folder: dirname(entry),
    digest: hash('sha256', code),
    guest,
    http,
    script: new Script(
      `(function (require, __entry) {${strict}${PRELUDE} return (async () => {\n${code.replace(TO_NAMESPACE, '$& __load.namespaceOf(mod) ??')}\n})()})`,
      {
        filename: SCRIPT,
        lineOffset: -1,
      },
    ),
    missing: imports.map(({ path }) => path),
    locate(script, line, column) {
      if (script !== SCRIPT) return null;
      sources ??= new SourceMap(JSON.parse(map));
      const found = sources.findEntry(line - 1, column - 1);
      if (!('originalSource' in found) || found.generatedLine !== line - 1 || /^(realm:|<)/.test(found.originalSource))
        return null;
      return `${found.originalSource.replace(/.*(?=node_modules\/)/, '')}:${found.originalLine + 1}:${found.originalColumn + 1}`;
    },
  };
}

const bundleOnce = (entry: string, alias: Record<string, string>, external: string[]) =>
  build({
    // Imported, so that what the entry file exports does not leave the bundle.
    stdin: { contents: `import ${JSON.stringify(`./${basename(entry)}`)}`, resolveDir: dirname(entry) },
    absWorkingDir: dirname(entry),
    outfile: 'program.js',
    bundle: true,
    write: false,
    metafile: true,
    platform: 'node',
    format: 'esm',
    target: 'node22',
    supported: { 'dynamic-import': false },
    define: { 'import.meta': '__otherMeta' },
    sourcemap: 'external',
    sourcesContent: false,
    keepNames: true,
    ignoreAnnotations: true,
    logLevel: 'silent',
    alias,
    external,
    plugins: [plugin(entry)],
  });

async function bundle(entry: string, alias: Record<string, string>, external: string[]): ReturnType<typeof bundleOnce> {
  try {
    return await bundleOnce(entry, alias, external);
  } catch (error) {
    const { errors } = error as Partial<BuildFailure>;
    if (errors === undefined) throw error;
    // Packages require optional ones on paths that are seldom taken: that fails when it happens, as it does in Node.
    const optional = errors.flatMap(({ text, location }) =>
      location?.file.includes('node_modules/') && /(require|import)\(/.test(location.lineText)
        ? (/^Could not resolve "(.*)"/.exec(text)?.[1] ?? [])
        : [],
    );
    if (external.length === 0 && optional.length > 0) return bundle(entry, alias, optional);
    const lines = errors.map(
      ({ text, location: at }) =>
        `${at ? `${join(dirname(entry), at.file)}:${at.line}:${at.column + 1}` : entry}: ${text}`,
    );
    throw new UserError(lines.join('\n'), 'mend the file, install the package, or name a stand-in under `substitutes`');
  }
}

function plugin(entry: string): Plugin {
  return {
    name: 'realm',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: FROM_REALM }, ({ path, resolveDir }) => {
        // `./crypto.node` may also mean `./crypto.node.js`.
        if (path.endsWith('.node') && existsSync(join(resolveDir, `${path}.js`))) return undefined;
        return { path: path.replace('firedrill/node', 'firedrill/probes'), namespace: 'realm' };
      });
      onLoad({ filter: /./, namespace: 'realm' }, ({ path }) => ({
        contents: `module.exports = __load(${JSON.stringify(path)})`,
      }));
      onLoad({ filter: new RegExp(`^${entry.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')}$`) }, () => ({
        contents: readFileSync(entry, 'utf8')
          .replace(/\bimport\.meta\b/g, '__entryMeta')
          .replace(/\brequire\.main(?= ?[!=]==? ?module\b)|(?<=\bmodule ?[!=]==? ?)require\.main\b/g, 'module'),
        loader: extname(entry).replace(/^\.[cm]?/, '') as Loader,
      }));
    },
  };
}

/** A bundle is strict or not as a whole, and old CommonJS may depend on its not being so. */
function isStrict({ inputs }: Metafile, folder: string): boolean {
  return Object.entries(inputs).every(
    ([path, { format }]) =>
      format !== 'cjs' ||
      !existsSync(join(folder, path)) ||
      readFileSync(join(folder, path), 'utf8').includes('use strict'),
  );
}
