// @module-tag always
// @module-tag own-process

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  BEFORE_A_RUN,
  DETERMINISTIC_FOLDERS,
  GLOBAL_BANS,
  MEMBER_ALLOW,
  MEMBER_BANS,
  METHOD_BANS,
} from './tidy/ban-table.ts';
import { banFindings } from './tidy/bans.ts';
import { glossaryFindings } from './tidy/glossary.ts';
import { cycles, deadFiles, eagerImports, fileCycles, layerCycles, webImportsOfLogs } from './tidy/graph.ts';
import { importsOf } from './tidy/imports.ts';
import { LAYERS, layerFindings } from './tidy/layers.ts';
import { outputFindings } from './tidy/outputs.ts';
import { fixedPlurals } from './tidy/plurals.ts';
import { RATCHETS } from './tidy/ratchet.ts';
import { reachedFindings } from './tidy/reached.ts';
import { citingTexts, missingFiles, pageText, REFERENCES, unexplained } from './tidy/references.ts';
import { sentenceFindings } from './tidy/sentences.ts';
import { fileLengths, functionLengths, leftovers, namesAndExports } from './tidy/shape.ts';
import { type Finding, filesUnder, parse, ROOT, type Source, show, sourcesUnder } from './tidy/source.ts';

const all = sourcesUnder('src', 'test', 'bench', 'scripts');
const ours = all.filter(({ path }) => path.startsWith('src/'));
const imports = all.flatMap(importsOf);
const srcImports = imports.filter(({ from }) => from.startsWith('src/'));
const isIn = (folders: readonly string[], path: string): boolean => folders.some((folder) => path.startsWith(folder));

describe('layers', () => {
  it('the table itself has no cycle and names only its own rows', () => {
    const rows = LAYERS.map(({ layer }) => layer);
    const edges = LAYERS.flatMap(({ layer, values, types = [] }) =>
      [...values, ...types].map((to) => [layer, to] as const),
    );
    expect(rows).toEqual(expect.arrayContaining(['sim', 'engine', 'cli']));
    expect(cycles(edges)).toEqual([]);
    expect(edges.map(([, to]) => to).filter((to) => !rows.includes(to))).toEqual([]);
  });

  it('every import in src stands in the table', () => {
    expect(show(layerFindings(srcImports))).toEqual([]);
  });

  it('no two layers import each other, types included', () => {
    expect(layerCycles(srcImports)).toEqual([]);
  });

  it('no files import each other, types included', () => {
    expect(fileCycles(imports, ['value', 'lazy', 'type'])).toEqual([]);
  });

  it('only its own folder and the registry name Kimberlite', () => {
    const naming = ours.filter(({ path, text }) => !path.includes('/kimberlite/') && /kimberlite/i.test(text));
    expect(naming.map(({ path }) => path)).toEqual(['src/cluster/registry/registry.ts']);
  });

  it('the library loads no model, shell or alerts, not through other files either', () => {
    const loaded = new Map(
      ours
        .filter(({ path }) =>
          /^src\/(library|node|supervisor|system|runbooks(?!\/oncall\/)|replicated|races|assembly|explore)\//.test(
            path,
          ),
        )
        .map(({ path }) => [path, '']),
    );
    const importsByFile = Map.groupBy(srcImports, ({ from }) => from);
    for (const [path] of loaded) {
      // The library only starts this file, as another process.
      if (path === 'src/campaign/workers/worker.ts') continue;
      for (const { own, kind, target } of importsByFile.get(path) ?? [])
        if (own && kind !== 'type' && !loaded.has(target)) loaded.set(target, path);
    }
    const heavy = /^src\/(platform\/(shell|alerts)\/|scenarios\/operator\/|cluster\/(?!storage))/;
    expect([...loaded].filter(([path]) => heavy.test(path)).map(([path, by]) => `${by} loads ${path}`)).toEqual([]);
  });

  it("a log's commands load nothing of races or servers", () => {
    expect(show(webImportsOfLogs(srcImports))).toEqual([]);
  });

  it('every imported file exists', () => {
    const missing = imports.filter(({ own, target }) => own && !existsSync(join(ROOT, target)));
    expect(missing.map(({ from, line, target }) => `${from}:${line} imports ${target}, which is not there`)).toEqual(
      [],
    );
  });

  it('what scripts load from the build has a source', () => {
    const loaded = all.flatMap(({ text }) => [...text.matchAll(/import\(`\$\{built\}([\w/-]+)\.js`\)/g)]);
    expect(loaded.length).toBeGreaterThan(0);
    expect(loaded.map(([, path]) => `src/${path}.ts`).filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
  });

  it('the command loads its layers lazily', () => {
    expect(show(eagerImports(srcImports))).toEqual([]);
  });
});

it("no code decides anything by a sentence of firedrill's", () => {
  expect(show(sentenceFindings(ours))).toEqual([]);
});

it('a count gets its noun from countText', () => {
  expect(ours.flatMap(fixedPlurals)).toEqual([]);
  expect(fixedPlurals({ path: 'src/cli/a.ts', text: `\${all.length} runs` })).toHaveLength(1);
});

describe('determinism', () => {
  it('the deterministic layers use nothing that differs between two runs', () => {
    const judged = ours.filter(({ path }) => isIn(DETERMINISTIC_FOLDERS, path) && !isIn(BEFORE_A_RUN, path));
    // The SQL parser is loaded at its first use, and its frozen trees are kept; a digest takes any record: docs/internals/determinism.md.
    const isExcepted = ({ path, rule }: Finding): boolean =>
      (path === 'src/cluster/infrastructure/sql/grammar.ts' && /^(node-module|module-state|object-keys)$/.test(rule)) ||
      (path === 'src/cluster/infrastructure/runtime/digest.ts' && rule === 'for-in');
    expect(show(judged.flatMap(banFindings).filter((finding) => !isExcepted(finding)))).toEqual([]);
  });

  it('a rehearsal and its shells need no promise, and no ambient time', () => {
    // bash counts with 64 bits and awk has logarithms, so the rules about numbers and style do not hold there.
    const rules = /^(async|promise|dynamic-import|timer|date|performance|process|crypto|intl|locale|io|weak)$/;
    const judged = ours.filter(({ path }) =>
      /^src\/(platform\/(options|shell)|scenarios\/(operator|rehearsal))\//.test(path),
    );
    const found = judged
      .flatMap(banFindings)
      .filter(({ rule, message }) => rules.test(rule) || message.startsWith('Math.random'));
    expect(show(found)).toEqual([]);
  });

  it('Biome repeats the names and replacements of the ban table', () => {
    const { overrides } = JSON.parse(readFileSync(join(ROOT, 'biome.json'), 'utf8'));
    expect(overrides[0].includes).toEqual([
      ...DETERMINISTIC_FOLDERS.map((folder) => `${folder}**`),
      ...BEFORE_A_RUN.map((folder) => `!${folder}**`),
    ]);
    const rows = GLOBAL_BANS.flatMap(({ names, use }) => names.map((name) => [name, `Use ${use}.`] as const));
    expect(overrides[0].linter.rules.style.noRestrictedGlobals.options.deniedGlobals).toEqual(Object.fromEntries(rows));
  });

  it('the example system keeps the rules where it is copied to', () => {
    const copied = sourcesUnder('examples/counter').map((each) => ({
      ...each,
      path: each.path.replace('examples/counter/', ''),
    }));
    expect(copied).not.toEqual([]);
    expect(show([...copied.flatMap(banFindings), ...layerFindings(copied.flatMap(importsOf))])).toEqual([]);
  });

  it('marks are set by a Host only', () => {
    expect(show(ours.flatMap(reachedFindings))).toEqual([]);
  });
});

describe('shape', () => {
  it('files and functions stay within their limits', () => {
    expect(show([...fileLengths(all), ...functionLengths(all, RATCHETS)])).toEqual([]);
  });

  it('nothing is left over, switched off, misnamed or written without masking', () => {
    expect(show([...all.flatMap(leftovers), ...all.flatMap(namesAndExports)])).toEqual([]);
    expect(show(ours.flatMap(outputFindings))).toEqual([]);
  });

  it('no file is dead', () => {
    // While there is no command yet, nothing can be wired to it.
    const paths = all.map(({ path }) => path);
    expect(show(paths.includes('src/cli/main.ts') ? deadFiles(paths, imports) : [])).toEqual([]);
  });

  it('the glossary defines each of our words once', () => {
    expect(glossaryFindings(readFileSync(join(ROOT, 'docs/reference/glossary.md'), 'utf8'))).toEqual([]);
  });
});

describe('references', () => {
  const texts = citingTexts();

  it.each(REFERENCES)('$page explains each name that is cited', (reference) => {
    expect(unexplained(texts, reference, pageText(reference.page, texts))).toEqual([]);
  });

  it('every file that the source cites is there', () => {
    expect(missingFiles(texts)).toEqual([]);
    expect(missingFiles(new Map([['src/a.ts', 'docs/internals/rules.md, notes/b.md']]))).toEqual([
      'src/a.ts cites notes/b.md',
    ]);
  });

  it('a name without its heading is found', () => {
    const rule = REFERENCES[0];
    const unknown = `R${98}`;
    const texts = new Map([['some.ts', `as R1 and ${unknown} say`]]);
    expect(unexplained(texts, rule, '### R1 Fault classes')).toEqual([
      `some.ts cites ${unknown}, which ${rule.page} does not explain`,
    ]);
  });
});

// Each line of a fixture that ends in `refused: RULE RULE` must give exactly these findings, every other line none.
describe('each check fires', () => {
  const fixtures = filesUnder('test/tidy/fixtures').map((path) => parse(path, readFileSync(join(ROOT, path), 'utf8')));
  const judges: Record<string, (source: Source) => Finding[]> = {
    'reached.ts.txt': (source) => reachedFindings({ ...source, path: 'src/scenarios/fixture.ts' }),
    'sentences.ts.txt': (source) => sentenceFindings([source]),
    'leftovers.ts.txt': leftovers,
    'exports.ts.txt': (source) => namesAndExports({ ...source, path: 'src/plan/fixture.ts' }),
  };

  it.each(fixtures.map((source) => [source.path, source] as const))('%s', (path, source) => {
    const judge = judges[path.split('/').at(-1) ?? ''] ?? banFindings;
    const found = judge(source).map(({ line, rule }) => `${line} ${rule}`);
    expect(found.sort()).toEqual(expectedFindings(source.text).sort());
  });

  it('every ban has a fixture that it refuses, and its message names the replacement', () => {
    const refused = new Set(fixtures.flatMap(({ text }) => expectedFindings(text)).map((each) => each.split(' ')[1]));
    const bans = [...GLOBAL_BANS, ...MEMBER_ALLOW, ...MEMBER_BANS, ...METHOD_BANS];
    expect(bans.map(({ rule }) => rule).filter((rule) => !refused.has(rule))).toEqual([]);
    for (const { use, rule } of bans) {
      const source = fixtures.find(({ text }) => text.includes(`refused: ${rule}`)) as Source;
      expect(banFindings(source).some(({ message }) => message.includes(`use ${use}`))).toBe(true);
    }
  });

  it('every banned name is refused plain, through globalThis and as a type', () => {
    for (const name of GLOBAL_BANS.flatMap(({ names }) => names)) {
      const plain = banFindings(parse('src/sim/x.ts', `export const x = ${name};\nexport type X = ${name};`));
      expect(
        plain.map(({ line }) => line),
        name,
      ).toEqual([1, 2]);
      for (const text of [`globalThis.${name}`, `globalThis['${name}']`, `(globalThis as never)['${name}']`]) {
        expect(banFindings(parse('src/sim/x.ts', `export const x = ${text};`)), text).not.toEqual([]);
      }
      expect(banFindings(parse('src/sim/x.ts', `export const { ${name}: x } = globalThis;`)), name).not.toEqual([]);
    }
  });
});

function expectedFindings(text: string): string[] {
  return text.split('\n').flatMap((line, index) => {
    const rules = /\/\/ refused: (.*)$/.exec(line)?.[1]?.split(' ') ?? [];
    return rules.map((rule) => `${index + 1} ${rule}`);
  });
}

describe('the layer test refuses', () => {
  const judge = (path: string, text: string): string[] =>
    layerFindings(importsOf(parse(path, text))).map(({ message }) => message);

  it.each([
    ['src/sim/a.ts', `import '../plan/b.ts'`, 'sim may not import plan; see ARCHITECTURE.md'],
    [
      'src/sim/a.ts',
      `import type { B } from '../cluster/vsr/b.ts'`,
      'sim may not import cluster/vsr; see ARCHITECTURE.md',
    ],
    ['src/plan/a.ts', `import { b } from '../sim/b.ts'`, 'plan may import only types of sim; see ARCHITECTURE.md'],
    [
      'src/cluster/vsr/a.ts',
      `export * from '../raft/b.ts'`,
      'cluster/vsr may not import cluster/raft; see ARCHITECTURE.md',
    ],
    [
      'src/cluster/kimberlite/a.ts',
      `export { b } from '../aitbc/b.ts'`,
      'cluster/kimberlite may not import cluster/aitbc; see ARCHITECTURE.md',
    ],
    [
      'src/faults/a.ts',
      `type B = import('../cluster/vsr/b.ts').B`,
      'faults may not import cluster/vsr; see ARCHITECTURE.md',
    ],
    [
      'src/cluster/vsr/properties/a.ts',
      `import { b } from '../b.ts'`,
      'cluster/<protocol>/properties may import only types of cluster/vsr; see ARCHITECTURE.md',
    ],
    [
      'src/report/a.ts',
      `const b = await import('../scenarios/b.ts')`,
      'report may not import scenarios; see ARCHITECTURE.md',
    ],
    [
      'src/platform/alerts/a.ts',
      `import b = require('../../campaign/storage/database/b.ts')`,
      'platform/alerts may not import campaign/storage/database; see ARCHITECTURE.md',
    ],
    [
      'src/report/tui/a.ts',
      `new URL('../../cli/b.ts', import.meta.url)`,
      'report/tui may not import cli; see ARCHITECTURE.md',
    ],
    ['src/cli/a.ts', `import '../../test/b.ts'`, 'cli may not import test/b.ts; see ARCHITECTURE.md'],
    ['src/sim/a.ts', `import 'node:fs'`, 'sim may not import node:fs; see ARCHITECTURE.md'],
    ['src/scenarios/plan.ts', `import 'fs/promises'`, 'scenarios may not import node:fs; see ARCHITECTURE.md'],
    ['src/cli/a.ts', `import { RE2JS } from 're2js'`, 'cli may not import re2js; see ARCHITECTURE.md'],
    [
      'src/cli/a.ts',
      `import 'left-pad'`,
      'left-pad is not listed in test/tidy/layers.ts: say there which layers may import it',
    ],
    [
      'src/cli/gate/a.ts',
      `import '../fuzz/b.ts'`,
      'the command gate may not import the command fuzz; move what they share to a lower layer',
    ],
    ['src/system/a.ts', `import '../replicated/b.ts'`, 'system may not import replicated; see ARCHITECTURE.md'],
    ['src/system/http/a.ts', `import '../run/b.ts'`, 'system/http may not import system/run; see ARCHITECTURE.md'],
    ['src/system/run/a.ts', `import '../odd/b.ts'`, 'system/odd is not listed in ARCHITECTURE.md'],
    ['src/odd/a.ts', `import './b.ts'`, 'src/odd/a.ts stands in no layer; see ARCHITECTURE.md and test/tidy/layers.ts'],
  ])('%s: %s', (path, text, message) => {
    expect(judge(path, text)).toEqual([message]);
  });

  it.each([
    ['src/plan/a.ts', `import type { Us } from '../sim/time.ts'`],
    ['src/plan/a.ts', `import { type Us, type Event } from '../sim/time.ts'`],
    ['src/cluster/vsr/properties/a.ts', `export type { B } from '../b.ts'`],
    ['src/cluster/vsr/properties/a.ts', `import { b } from '../observe.ts'`],
    [
      'src/cluster/kimberlite/a.ts',
      `import '../vsr/b.ts'; import '../storage/b.ts'; import './c.ts'; import '../../engine/system.ts'`,
    ],
    ['src/scenarios/a.ts', `import 're2js'; import '../platform/alerts/b.ts'`],
    ['src/cli/a.ts', `import 'node:fs'; const b = await import('../report/tui/b.ts')`],
  ])('but not %s: %s', (path, text) => {
    expect(judge(path, text)).toEqual([]);
  });

  it('an import whose name is computed', () => {
    expect(() => importsOf(parse('src/cli/a.ts', 'const b = await import(name)'))).toThrow(
      'src/cli/a.ts:1 imports a computed name',
    );
  });
});

describe('the shape tests refuse', () => {
  const lines = (count: number) =>
    Array.from({ length: count }, (_, index) => `export const x${index} = 0;`).join('\n');

  it('file 401 lines long, and let 400 pass', () => {
    expect(fileLengths([parse('src/sim/a.ts', `${lines(400)}\n`)])).toEqual([]);
    expect(fileLengths([parse('src/sim/a.ts', `${lines(401)}\n`)])).toHaveLength(1);
  });

  it('a function 61 lines long, one that outgrows its ratchet, and a ratchet without use', () => {
    const body = (count: number) => `export function f() {\n${'g();\n'.repeat(count - 2)}}\n`;
    const row = { path: 'src/sim/a.ts', name: 'f', lines: 70, reason: 'a table' };
    expect(functionLengths([parse('src/sim/a.ts', body(60))], [])).toEqual([]);
    expect(functionLengths([parse('src/sim/a.ts', body(61))], [])).toHaveLength(1);
    expect(functionLengths([parse('src/sim/a.ts', body(70))], [row])).toEqual([]);
    expect(functionLengths([parse('src/sim/a.ts', body(71))], [row])).toHaveLength(1);
    expect(functionLengths([parse('src/sim/a.ts', body(60))], [row]).map(({ rule }) => rule)).toEqual(['ratchet']);
    expect(functionLengths([parse('test/a.test.ts', `describe('x', () => {\n${'g();\n'.repeat(80)}});`)], [])).toEqual(
      [],
    );
  });

  it('barrels and folders without a meaning', () => {
    const rules = (path: string) => namesAndExports(parse(path, '')).map(({ rule }) => rule);
    expect(rules('src/sim/index.ts')).toEqual(['barrel']);
    expect(rules('src/utils/a.ts')).toEqual(['folder-name']);
    expect(rules('src/sim/helpers/a.ts')).toEqual(['folder-name']);
    expect(rules('src/sim/common.ts')).toEqual([]);
  });

  it('a glossary that misses a word or defines one twice', () => {
    const page = readFileSync(join(ROOT, 'docs/reference/glossary.md'), 'utf8');
    expect(glossaryFindings(page.replace('**Mutant**', '**Mutation**'))).toEqual([
      'docs/reference/glossary.md does not define **mutant**',
    ]);
    expect(glossaryFindings(`${page}\n- **Mutant** again`)).toEqual([
      'docs/reference/glossary.md defines **mutant** 2 times: one meaning, one entry',
    ]);
  });
});
