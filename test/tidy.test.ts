// @module-tag always
// @module-tag own-process

import { existsSync, readdirSync, readFileSync } from 'node:fs';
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
import { FOLDERS, LAYERS } from './tidy/layer-table.ts';
import { layerFindings } from './tidy/layers.ts';
import { NAME_LISTS, nameListFindings } from './tidy/name-lists.ts';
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

const glossaries = (): string =>
  ['docs/reference/glossary.md', 'docs/internals/terms.md']
    .map((path) => readFileSync(join(ROOT, path), 'utf8'))
    .join('');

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

  it('lists the folders of src, which are at most 17', () => {
    expect(readdirSync(join(ROOT, 'src')).sort()).toEqual(FOLDERS.toSorted());
    expect(FOLDERS.length).toBeLessThanOrEqual(17);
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
          /^src\/(library|programs\/(node|supervisor)|system|runbooks(?!\/oncall\/)|replicated|web\/(?!init|record)\w+|commands\/(assembly|explore))\//.test(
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

it.each(NAME_LISTS)('names are listed only in the folders of their table: $rule', (row) => {
  expect(show(nameListFindings(ours, row))).toEqual([]);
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
      /^src\/(platform\/(options|shell)|scenarios\/(operator|running))\//.test(path),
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
    expect(glossaryFindings(glossaries())).toEqual([]);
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
    'name-lists.ts.txt': (source) => NAME_LISTS.flatMap((row) => nameListFindings([source], row)),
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
    const page = glossaries();
    expect(glossaryFindings(page.replace('**Mutant**', '**Mutation**'))).toEqual(['no glossary defines **mutant**']);
    expect(glossaryFindings(`${page}\n- **Mutant** again`)).toEqual([
      '**mutant** is defined 2 times: one meaning, one entry',
    ]);
  });
});
