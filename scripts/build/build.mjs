// Builds dist/ from src/ with tsc: a clean folder first, so that a deleted source file leaves nothing behind. The page of
// the HTML report is bundled into two strings, which the writer of the report puts into its file.
import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { bundlePackages, noticesOf, withBundledPackages } from './bundle-packages.mjs';
import { withYoungClosures } from './young-closures.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
// The first `npx firedrill` in a clone runs `prepare` again. That would take the build away from commands that are running.
const isForNpx = process.env.npm_command === 'exec' && process.env.npm_lifecycle_event === 'prepare';
if (isForNpx && existsSync(`${root}dist/report/page/parts.json`)) process.exit();
rmSync(`${root}dist`, { recursive: true, force: true });
// Every installation builds; types are the business of `npm run typecheck`.
execFileSync(process.execPath, [`${root}node_modules/typescript/bin/tsc`, '-p', `${root}tsconfig.json`, '--noCheck'], {
  stdio: 'inherit',
  cwd: root,
  // The compiler is a Go program, and would collect garbage each time that its heap has doubled.
  env: { ...process.env, GOGC: '300' },
});
for (const file of globSync('dist/**/*.js', { cwd: root })) {
  const text = readFileSync(root + file, 'utf8');
  const changed = withBundledPackages(file, withYoungClosures(file, text));
  if (changed !== text) writeFileSync(root + file, changed);
}
await bundlePackages(root);
// Only the exports need types. The other declarations would be a thousand more files in every installation.
const typed = new Set(['firedrill', 'node', 'probes'].map((name) => join(root, `dist/library/${name}.d.ts`)));
for (const file of typed) {
  for (const [, path] of readFileSync(file, 'utf8').matchAll(/(?:from |import\()['"](\.[^'"]+)\.[jt]s['"]/g)) {
    if (existsSync(join(file, `../${path}.d.ts`))) typed.add(join(file, `../${path}.d.ts`));
  }
}
for (const file of globSync('dist/**/*.d.ts', { cwd: root })) if (!typed.has(join(root, file))) rmSync(root + file);
// These are compiled or loaded on the user's machine, for the programs that are installed there.
for (const file of globSync('{programs,replicated,system}/**/*.{c,h,lds,lua,java,py}', { cwd: `${root}src` })) {
  cpSync(`${root}src/${file}`, `${root}dist/${file}`);
}
const main = `${root}dist/cli/main.js`;
if (existsSync(main)) chmodSync(main, 0o755);
(await import(`${new URL('../../dist/', import.meta.url)}scenarios/selection/prebuilt.js`)).prebuild();
await (await import(`${new URL('../../dist/', import.meta.url)}programs/node/realm/guest-script.js`)).prebuildGuest();
const { OWN_WORDS_FILE, readOwnWords } = await import(
  `${new URL('../../dist/', import.meta.url)}plan/publishing/own-words.js`
);
writeFileSync(OWN_WORDS_FILE, [...readOwnWords()].sort().join('\n'));

const page = await build({
  absWorkingDir: root,
  entryPoints: { page: 'src/report/page/main.tsx', style: 'src/report/page/page.css' },
  outdir: `${root}dist/report/page`,
  bundle: true,
  minify: true,
  write: false,
  metafile: true,
  format: 'iife',
  target: ['chrome109', 'firefox115', 'safari16.4'],
  jsx: 'automatic',
  jsxImportSource: 'preact',
  define: { 'process.env.NODE_ENV': '"production"' },
  charset: 'ascii',
  legalComments: 'none',
  // It does not know the target of tsconfig.json, which the list above replaces anyway.
  logOverride: { 'tsconfig.json': 'silent' },
});
const built = (name) => page.outputFiles.find(({ path }) => path.endsWith(name)).text.trim();
// The chart library puts this style sheet into each chart; a strict policy must know it (src/commands/report/html.ts).
const library = readFileSync(`${root}node_modules/@observablehq/plot/dist/plot.js`, 'utf8');
const chart = /`(:where\(\.\$\{className\}\)[^`]*)`/.exec(library)?.[1];
if (chart === undefined)
  throw new Error('@observablehq/plot has no style sheet where it had one: see scripts/build/build.mjs');
const parts = {
  script: built('page.js'),
  style: built('style.css'),
  chartStyle: chart.replaceAll(/\$\{className\}/g, 'plot-d6a7b5'),
};
mkdirSync(`${root}dist/report/page`, { recursive: true });
writeFileSync(`${root}dist/report/page/parts.json`, JSON.stringify(parts));
writeFileSync(`${root}dist/report/page/LICENSES.txt`, noticesOf(root, Object.keys(page.metafile.inputs)));
