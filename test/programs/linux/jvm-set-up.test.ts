import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { madeUpStatus } from '../../../src/programs/linux/files/status.ts';
import { readJavaCommand } from '../../../src/system/programs/jvm/command-line.ts';
import { Derived, type RealFiles, type WatchedFiles } from '../../../src/system/programs/jvm/derived.ts';
import { knownOptions, optionsToAdd } from '../../../src/system/programs/jvm/options.ts';
import { firedrillIn } from '../../support/firedrill.ts';
import { scratch } from '../../support/scratch.ts';
import { REPETITION } from '../../support/sweep.ts';
import { userProject } from '../../support/user-project.ts';
import { compiled, IDLE, needs } from './kit.ts';

afterEach(() => vi.unstubAllEnvs());

const FILES: Record<string, string> = {
  options: '# -Xint\n-Xmx1g "-Dname=a #b"\n-cp lib/a.jar:\\\n   lib/b.jar',
  whole: '-Xss1m Main',
  flags: '+UseG1GC',
};
const commandOf = (words: string, env = {}) => readJavaCommand(words.split(' '), env, (path) => FILES[path]);

it.each([
  ['-cp a:b Main -Xint', {}, { options: ['-cp=a:b'], main: 'Main', classPath: 'a:b', mainAt: 2 }],
  ['-jar -Xmx1g app.jar', { CLASSPATH: 'x' }, { main: 'app.jar', classPath: 'app.jar', isJar: true }],
  ['--add-opens a/b=c Main', { CLASSPATH: 'x' }, { options: ['--add-opens=a/b=c'], classPath: 'x' }],
  ['@options Main', {}, { options: ['-Xmx1g', '-Dname=a #b', '-cp=lib/a.jar:lib/b.jar'], mainAt: 1 }],
  ['@whole more', {}, { main: 'Main', classPath: '.', mainAt: -1 }],
  ['-XX:Flags=flags Main', {}, { options: ['-XX:+UseG1GC'] }],
  ['-p mods -m app/app.Main', {}, { main: 'app/app.Main', options: ['-p=mods', '--module'] }],
  [
    '-c Main',
    { JAVA_TOOL_OPTIONS: '-a', JDK_JAVA_OPTIONS: '-b', _JAVA_OPTIONS: '-d' },
    { options: ['-a', '-b', '-c', '-d'] },
  ],
])('reads the command java %s', (words, env, expected) => {
  expect(commandOf(words, env)).toMatchObject(expected);
});

it.each(['-version', '@missing Main'])('leaves java %s alone', (words) => {
  expect(commandOf(words)).toBeUndefined();
});

it('adds only options that the JVM knows and that the user has not decided', () => {
  const library = join(scratch({ 'libjvm.so': 'UseSerialGC\0TieredStopAtLevel\0UsePerfData\0' }), 'libjvm.so');
  const known = knownOptions(library, library);
  expect(optionsToAdd([], known)).toEqual(['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData']);
  expect(optionsToAdd(['-XX:-TieredCompilation', '-XX:+UseG1GC', '-XX:+UsePerfData'], known)).toEqual([]);
  expect(optionsToAdd(['-XX:TieredStopAtLevel=4', '-XX:+UseZGC'], known)).toEqual(['-XX:-UsePerfData']);
});

it('makes a derived value again when a file that it has read or missed changes, and lists what it has read', () => {
  const folder = scratch({ one: 'a', other: 'b' });
  vi.stubEnv('FIREDRILL_CACHE', join(folder, 'cache'));
  const make = vi.fn((files: WatchedFiles) => `${files.bytes('/jar')} ${files.bytes('/added')}`);
  // Sizes and times are equal, as they may be for a rebuilt JAR file. Each call stands for a new process.
  function valueWith(names: Record<string, string>): [string, string[]] {
    const entry: RealFiles['entry'] = (path) =>
      names[path] ? { status: madeUpStatus('file', path, 0o644, 1), real: join(folder, names[path]) } : null;
    const files = { entry, opened: new Map() };
    return [new Derived<string, string>('test', String).get(files, 'key', make), [...files.opened.keys()]];
  }
  expect([valueWith({ '/jar': 'one' }), valueWith({ '/jar': 'one' })]).toEqual(Array(2).fill(['a null', ['/jar']]));
  expect(make).toHaveBeenCalledTimes(1);
  expect(valueWith({ '/jar': 'other' })[0]).toBe('b null');
  expect(valueWith({ '/jar': 'other', '/added': 'one' })[0]).toBe('b a');
});

describe('a JVM', { timeout: 600_000 }, () => {
  const root = compiled({});
  const PARTS = Array.from({ length: 100 }, (_, at) => `Part${at}`);
  const MAIN = `public class Main { public static void main(String[] args) { System.out.println(Library.text()); } }`;

  function build(text: string): void {
    const uses = `static Object[] parts() { return new Object[] { ${PARTS.map((part) => `new ${part}()`)} }; }`;
    const library = `class Library { static String text() { return "${text}"; } ${uses} }`;
    const run = (tool: string, ...words: string[]) =>
      execFileSync(tool, ['-J-XX:TieredStopAtLevel=1', ...words], { cwd: root });
    writeFileSync(join(root, 'Main.java'), [MAIN, library, ...PARTS.map((part) => `class ${part} {}`)].join('\n'));
    for (const folder of ['classes', 'lib']) mkdirSync(join(root, folder), { recursive: true });
    run('javac', '-d', 'classes', 'Main.java');
    const ofLibrary = readdirSync(join(root, 'classes')).filter((name) => name !== 'Main.class');
    run('jar', 'cf', 'lib/library.jar', ...ofLibrary.flatMap((name) => ['-C', 'classes', name]));
    for (const name of ofLibrary) rmSync(join(root, 'classes', name));
  }

  function definitionOf(options: string, env: Record<string, string>) {
    const script = `java ${options} -Xlog:class+load -cp 'classes:lib/*' Main | grep -E '^[^[]| Library '`;
    const clients = { user: { command: ['sh', '-c', script], tools: ['java'], env } };
    return { root, services: { idle: IDLE }, clients, faults: [] };
  }

  async function run(options = '', env = {}) {
    const { caveats, logs } = await replay(defineSystem(definitionOf(options, env)), 1);
    return { output: logs('user').join('\n'), note: caveats[0] };
  }

  if (needs('javac', 'jar')) beforeAll(() => build('old'), 120_000);

  it('that a script starts gets options and an archive, and prints nothing about them', async () => {
    const { output, note } = await run('-XX:+UseParallelGC');
    expect(output).toMatch(/^.* Library source: shared objects file\nold$/);
    expect(note).toMatch(/JVM of Main: an archive of \d+ classes, and -XX:TieredStopAtLevel=1 .* moved to the front/);
    expect(note).not.toContain('SerialGC');
  });

  it('gets nothing if the user says so, and a wrong word is rejected', async () => {
    expect(await run('', { FIREDRILL_JVM: 'off' })).toMatchObject({
      output: expect.stringMatching(/Library source: file:.*\nold$/),
      note: undefined,
    });
    await expect(run('', { FIREDRILL_JVM: 'no' })).rejects.toThrow('FIREDRILL_JVM is no');
  });

  it('runs a changed JAR file, and has the same run with two cold caches and a warm one', REPETITION, async () => {
    build('new');
    expect((await run()).output).toMatch(/shared objects file\nnew$/);
    const folder = userProject({
      'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
        export default defineSystem(${JSON.stringify({ ...definitionOf('', {}), requireWork: false })});`,
    });
    const runs = ['one', 'other', 'other'].map((cache) => {
      vi.stubEnv('FIREDRILL_CACHE', join(folder, `.${cache}`));
      const { out } = firedrillIn(folder, 'run', '--seed', '1', '--jobs', '1', '--json');
      return [/"traceHash": ?"(\w+)"/.exec(out)![1], statSync(join(folder, `.${cache}/class-archives`)).mtimeMs];
    });
    expect(runs[1]![0]).toBe(runs[0]![0]);
    // The third command has written no archive.
    expect(runs[2]).toEqual(runs[1]);
  });
});
