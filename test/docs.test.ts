import { spawnSync } from 'node:child_process';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { describe, expect, it } from 'vitest';
import { guides } from '../scripts/check/guides.mjs';
import { REFERENCES, withGenerated } from '../scripts/generate/references.mjs';
import { readCommandLine } from '../src/cli/command-line.ts';
import type { CommandLine } from '../src/cli/command-values.ts';
import { SHOWN_STRATEGIES, STRATEGY_NAMES } from '../src/cli/fuzz/row.ts';
import { diagnosticText } from '../src/plan/input/diagnostics.ts';
import { EXCUSES } from '../src/plan/read-back.ts';
import { STATE } from '../src/replicated/states/state-shape.ts';
import { toPlan } from '../src/scenarios/format/expand.ts';
import { readScenario } from '../src/scenarios/format/read.ts';
import { scenarioJsonSchema } from '../src/scenarios/format/schema.ts';
import { knownNames } from '../src/scenarios/selection/known-names.ts';
import { checkPlanNames } from '../src/scenarios/selection/plan-files.ts';
import { FOLDERS, LAYERS } from './tidy/layer-table.ts';
import { filesUnder, ROOT } from './tidy/source.ts';

const FRONT = ['README.md', 'ARCHITECTURE.md', 'CONTRIBUTING.md', 'CHANGELOG.md'];
const PAGES = [
  ...FRONT,
  'examples/counter/README.md',
  ...['docs', 'scenarios'].flatMap(filesUnder).filter((path) => path.endsWith('.md')),
];
const SOURCE_PAGES = FOLDERS.map((folder) => `src/${folder}/README.md`);
const FOLDER_PAGES = ['examples/orders/README.md', 'reports/README.md', 'scripts/README.md', ...SOURCE_PAGES];
const INDEXES = [
  'docs/README.md',
  'docs/web-services.md',
  'docs/runbooks.md',
  'docs/internals/README.md',
  'docs/findings/real-logs.md',
];

/** firedrill sets these for its own processes and its build, so users do not. */
const OWN_VARIABLES = [
  'FIREDRILL_BINARY_COVERAGE',
  'FIREDRILL_CONFIG',
  'FIREDRILL_COVERAGE',
  'FIREDRILL_IMAGE_IDS',
  'FIREDRILL_INITIALIZES',
  'FIREDRILL_KNOWN_SYSTEMS',
  'FIREDRILL_LINK',
  'FIREDRILL_ON_PATH',
  'FIREDRILL_PREBUILT',
  'FIREDRILL_PREBUILT_GUEST',
];

const pageText = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

/** Text without fenced blocks, where brackets and backticks mean other things. */
const prose = (text: string): string => text.replaceAll(/^```[^\n]*\n[\s\S]*?^```$/gm, '');

/** Fenced blocks of a language. */
function blocks(text: string, language: string): string[] {
  return [...text.matchAll(/^```([a-z]*)\n([\s\S]*?)^```$/gm)].flatMap(([, found, body]) =>
    found === language ? [body ?? ''] : [],
  );
}

/** Anchors of a page's headings as GitHub makes them. */
function anchors(text: string): string[] {
  return [...prose(text).matchAll(/^#+ (.*)$/gm)].map(([, title]) =>
    (title ?? '')
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

const linksIn = (text: string): string[] => [...prose(text).matchAll(/\]\(([^)\s]+)\)/g)].map(([, link]) => link ?? '');

const pagesLinkedIn = (path: string, text = pageText(path)): string[] =>
  linksIn(text).map((link) => join(dirname(path), link.split('#')[0]!));

/** Links of a page that lead nowhere. */
function brokenLinks(path: string, text: string): string[] {
  return linksIn(text).filter((link) => {
    if (/^https?:/.test(link)) return false;
    const [file = '', anchor] = link.split('#');
    const target = file === '' ? path : normalize(join(dirname(path), file));
    if (target !== path && !existsSync(join(ROOT, target))) return true;
    return anchor !== undefined && !anchors(target === path ? text : pageText(target)).includes(anchor);
  });
}

/** Paths in backticks that do not exist; a placeholder (`<system>`, `ID`, `*`) is no path. */
function missingPaths(text: string): string[] {
  const paths = [...prose(text).matchAll(/`((?:src|test|docs|scenarios|scripts)\/[\w./-]+)`/g)].map(
    ([, path]) => path ?? '',
  );
  // The name of a layer, such as `scenarios/operator`, is a path from src.
  const placeOf = (path: string): string => join(ROOT, LAYERS.some(({ layer }) => layer === path) ? 'src' : '', path);
  return paths.filter((path) => !/\b(ID|BUNDLE)\b/.test(path) && !existsSync(placeOf(path)));
}

/** What is wrong with a line that a reader may type; empty when npm and the command table know it. */
async function lineMistake(line: string): Promise<string> {
  const [program, ...words] = (line.match(/"[^"]*"|'[^']*'|\S+/g) ?? []) as string[];
  if (program === 'npm') return npmMistake(words);
  if (program === 'node') return existsSync(join(ROOT, words[0] ?? '-')) ? '' : `${line}: there is no such script`;
  const [name, ...argv] = program === 'npx' ? words : [program!, ...words];
  if (name !== 'firedrill') return `${line}: neither npm nor firedrill`;
  const read: CommandLine = await readCommandLine(argv, '0');
  return read.kind === 'command' ? '' : `${line}: ${read.kind === 'usage' ? read.message : 'prints help'}`;
}

function npmMistake([verb = '', name = '']: readonly string[]): string {
  const scripts = Object.keys(JSON.parse(pageText('package.json')).scripts);
  const wanted = verb === 'run' ? name : verb === 'cit' || verb === 'test' ? 'test' : verb;
  return verb === 'ci' || scripts.includes(wanted) ? '' : `npm ${verb} ${name}: package.json has no script ${wanted}`;
}

/** Each section of the changelog, by its heading. */
const RELEASES = pageText('CHANGELOG.md')
  .split(/^## /m)
  .slice(1)
  .map((text) => [text.split('\n')[0]!, text] as const);

/** Upgrade steps and stored formats cannot be described without the names of releases. */
const PAGES_ON_RELEASES = ['CHANGELOG.md', 'docs/reference/stability.md', 'docs/reference/formats.md'];

/** Other projects have had the same numbers as firedrill. Kimberlite's begin with a `v`, and need no entry. */
const OTHER_PROJECTS = /\b(?:raft-rs |async-raft |PySyncObj |agent[:-]|cli:)[\d.]+/g;

/** The releases of firedrill that a text names. The newest one counts too, because the next release outdates it. */
function releasesIn(text: string): string[] {
  const series = (version: string): string => version.replace(/\.\d+$/, '');
  const versions = text.replaceAll(OTHER_PROJECTS, '').match(/(?<![\w.])\d+\.\d+\.\d+(?!\.?\d)/g) ?? [];
  return versions.filter((version) => RELEASES.some(([release]) => series(release) === series(version)));
}

/** Every line of the pages' shell blocks, `&&` taken apart. Those of the guides are run, by scripts/check/guides.mjs. */
const typed = PAGES.filter((path) => !guides().includes(path))
  .flatMap((path) => blocks(pageText(path), 'sh').flatMap((block) => block.split(/\n|&&/).map((line) => line.trim())))
  .filter((line) => line !== '' && !line.startsWith('#'));

describe('the pages', () => {
  it.each([...PAGES, ...FOLDER_PAGES])('%s: links and paths lead somewhere', (path) => {
    expect({ links: brokenLinks(path, pageText(path)), paths: missingPaths(pageText(path)) }).toEqual({
      links: [],
      paths: [],
    });
  });

  it('links also work in the installed package', () => {
    const packaged: string[] = JSON.parse(pageText('package.json')).files;
    const examples = globSync('examples/*/*.md', { cwd: ROOT });
    const broken = [...PAGES, ...examples].flatMap((path) => {
      const text = pageText(path);
      const outside = linksIn(text).filter(
        (link) => !/^(https?:|#)/.test(link) && !packaged.includes(join(dirname(path), link).split(/[/#]/)[0]!),
      );
      return [...outside, ...brokenLinks(path, text)].map((link) => `${path}: ${link}`);
    });
    expect(broken).toEqual([]);
  });

  it('every page is linked from an index, and the main index from the README', () => {
    const linked = INDEXES.flatMap((index) => pagesLinkedIn(index));
    const listed = PAGES.filter((path) => !['README.md', 'docs/README.md'].includes(path));
    expect(listed.filter((path) => !linked.includes(path))).toEqual([]);
    expect(pageText('README.md')).toContain('](docs/README.md)');
  });

  it('the main manual has at most 28,000 words without its generated pages', () => {
    const [written] = pageText('docs/README.md').split('## Generated lists');
    const words = pagesLinkedIn('docs/README.md', written).flatMap((path) => pageText(path).trim().split(/\s+/));
    expect(words.length).toBeLessThanOrEqual(28_000);
  });

  it('the glossary has at most 40 terms', () => {
    expect(pageText('docs/reference/glossary.md').match(/\*\*[^*]+\*\*/g)!.length).toBeLessThanOrEqual(40);
  });

  it.each([
    ['README.md', 1_500],
    ['ARCHITECTURE.md', 1_800],
    ['CONTRIBUTING.md', 1_800],
  ])('%s has at most %i words', (path, wordsMax) => {
    expect(pageText(path).trim().split(/\s+/).length).toBeLessThanOrEqual(wordsMax);
  });

  it('only the changelog, the page on stability and the formats name a release of firedrill', () => {
    const others = globSync('{examples,src,test,corpus}/**/*.md', { cwd: ROOT, exclude: ['**/node_modules'] });
    const named = [...new Set([...PAGES, ...FOLDER_PAGES, ...others])]
      .filter((path) => !PAGES_ON_RELEASES.includes(path))
      .flatMap((path) => releasesIn(pageText(path)).map((release) => `${path}: ${release}`));
    expect(named).toEqual([]);
  });

  it('the index of the findings links to each of them', () => {
    const linked = linksIn(pageText('docs/findings/real-logs.md'));
    const sections = globSync('*.md', { cwd: join(ROOT, 'docs/findings') })
      .filter((name) => !['real-logs.md', 'runbook-errors.md'].includes(name))
      .flatMap((name) => {
        const [, ...headings] = anchors(pageText(`docs/findings/${name}`));
        return headings.filter((anchor) => !/^(what|beside)-/.test(anchor)).map((anchor) => `${name}#${anchor}`);
      });
    expect(sections.filter((section) => !linked.includes(section))).toEqual([]);
  });

  it.each(SOURCE_PAGES)('%s: each file that it names by a short path is there', (path) => {
    const files = filesUnder('src');
    const named = [...pageText(path).matchAll(/`((?!src\/|test\/)[\w/-]+\.tsx?)`/g)].map(([, name]) => `/${name}`);
    expect(named.filter((name) => !files.some((file) => file.endsWith(name)))).toEqual([]);
  });

  it("paths that are named in users' projects and reports still resolve", () => {
    const named = ['docs/report.schema.json', 'examples/ci/gate.yaml', 'scenarios/scenario.schema.json'];
    expect(named.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
  });

  it('each page that a message or a template names is there', () => {
    const named = ['src', 'examples/adapters', 'examples/ci']
      .flatMap(filesUnder)
      .flatMap((path) => pageText(path).match(/\bdocs\/(?:guides|reference|internals)\/[a-z-]+\.md/g) ?? []);
    expect(named.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
  });

  it.each([...new Set(typed)])('%s can be typed', async (line) => {
    expect(await lineMistake(line)).toBe('');
  });

  it('the page on allowances says when the lag of each field and exemption ends', () => {
    const names = [...STATE.unwrap().keyof().options, ...Object.keys(EXCUSES)];
    const page = pageText('docs/internals/allowances.md');
    expect(names.filter((name) => !page.includes(`\`${name}\``))).toEqual([]);
  });

  it('the page of environment variables has exactly those of the sources and the CI jobs that are for users', () => {
    const variablesIn = (...paths: string[]): string[] =>
      [...new Set(paths.flatMap((path) => pageText(path).match(/\bFIREDRILL_[A-Z_]+/g) ?? []))].sort();
    const listed = [...variablesIn('docs/reference/environment.md'), ...OWN_VARIABLES];
    expect(listed.sort()).toEqual(variablesIn(...['src', 'examples/ci'].flatMap(filesUnder)));
  });

  it('the help has each strategy that a page names in a command, and the table of the search has all', () => {
    const written = PAGES.filter((path) => !['CHANGELOG.md', 'docs/reference/commands.md'].includes(path));
    const named = written.flatMap((path) => pageText(path).match(/(?<=--strategy )[a-z][a-z-]*/g) ?? []);
    expect(named.filter((name) => !SHOWN_STRATEGIES.includes(name))).toEqual([]);
    const [, table] = pageText('docs/internals/search.md').split(/^## (?:Strategies of a cluster|Following values)/m);
    expect(STRATEGY_NAMES.filter((name) => !new RegExp(`^\\| [^|]*\`${name}\``, 'm').test(table!))).toEqual([]);
  });

  it('a guide whose commands are not run counts as skipped, and not as passed', () => {
    const pages = ['docs/guides/set-up.md', 'docs/guides/first-bug.md'];
    const { status, stdout } = spawnSync(process.execPath, ['scripts/check/guides.mjs', ...pages], { cwd: ROOT });
    expect([status, String(stdout).match(/^skipped /gm)?.length]).toEqual([77, 2]);
  });

  it('the README shows the two commands', () => {
    const readme = pageText('README.md');
    expect(blocks(readme, 'sh')[0]).toBe('npm ci && npm start\nnpm cit\n');
  });

  it.each(Object.entries(REFERENCES))(
    '%s is current: node scripts/generate/references.mjs writes it',
    (path, generate) => {
      expect(pageText(path)).toBe(withGenerated(pageText(path), generate()));
    },
  );
});

describe('CHANGELOG.md', () => {
  it.each(RELEASES)('%s has only the four sections, and at most ten highlights', (_, text) => {
    const [introduction = '', ...sections] = text.split(/^#{3,} /m);
    const titles = sections.map((section) => `${section.split('\n')[0]};`).join('');
    expect(titles).toMatch(/^(Security;)?(Upgrading from [\d.]+;)?(Determinism;)?(Highlights;)?$/);
    expect(introduction).not.toMatch(/^[-|] /m);
    const highlights = sections.find((section) => section.startsWith('Highlights')) ?? '';
    expect(highlights.match(/^ *- /gm)?.length ?? 0).toBeLessThanOrEqual(10);
  });
});

describe('docs/reference/scenarios.md', () => {
  const page = pageText('docs/reference/scenarios.md');

  it('shows a scenario that is read and can be expanded', () => {
    const [example = ''] = blocks(page, 'yaml');
    const reading = readScenario(example, 'docs/reference/scenarios.md', knownNames());
    expect(reading.ok ? [] : reading.diagnostics.map(diagnosticText)).toEqual([]);
    if (!reading.ok) return;
    for (const variant of ['safe', 'literal'] as const) {
      expect(() => checkPlanNames(toPlan(reading.scenario, variant, 1), 'docs/reference/scenarios.md')).not.toThrow();
    }
  });

  it('names every key of the form', () => {
    expect(
      keysOf(scenarioJsonSchema()).filter((key) => !page.includes(`\`${key}\``) && !page.includes(`${key}:`)),
    ).toEqual([]);
  });
});

/** Names of all properties of a JSON Schema, at any depth. */
function keysOf(schema: unknown): string[] {
  if (typeof schema !== 'object' || schema === null) return [];
  return Object.entries(schema).flatMap(([key, value]) =>
    key === 'properties' ? [...Object.keys(value), ...Object.values(value).flatMap(keysOf)] : keysOf(value),
  );
}

describe('the checks above refuse', () => {
  it('a link, an anchor and a path that are not there', () => {
    expect(brokenLinks('docs/a.md', '[a](b.md) [c](../README.md) [d](#e) [f](../README.md#limits)\n# E')).toEqual([
      'b.md',
    ]);
    expect(brokenLinks('docs/a.md', '[d](#e) [f](../README.md#nowhere)')).toEqual(['#e', '../README.md#nowhere']);
    expect(missingPaths('`src/sim/time.ts` `src/sim/nothing.ts` `src/cluster/<system>`')).toEqual([
      'src/sim/nothing.ts',
    ]);
  });

  it('a release of firedrill, but not an address or the release of another project', () => {
    expect(releasesIn('After 0.4.0 and in 0.3.1. Not raft-rs 0.7.0, etcd 3.7.4 or 10.0.4.0.')).toEqual([
      '0.4.0',
      '0.3.1',
    ]);
  });

  it.each([
    'npm run nothing',
    'npx firedrill rune',
    'npx firedrill run --sede 1',
    'npx firedrill check-history',
    'yarn test',
    'node scripts/nothing.mjs',
  ])('to type %s', async (line) => {
    expect(await lineMistake(line)).not.toBe('');
  });
});
