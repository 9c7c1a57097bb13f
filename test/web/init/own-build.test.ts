/** What `init` writes for a project's own build and test runner. */
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { clusterJobs } from '../../../src/commands/init/cluster-jobs.ts';
import { writeTemplates } from '../../../src/commands/init/languages.ts';
import { ownTest } from '../../../src/commands/init/own-tests.ts';
import { Files } from '../../../src/system/project/files.ts';
import type { InitOptions } from '../../../src/system/project/options.ts';
import { toolingOf } from '../../../src/system/project/package.ts';
import { needsPrograms } from '../../support/programs.ts';
import { scratch } from '../../support/scratch.ts';

const CONFIG = 'firedrill.config.mjs';
const read = (path: string): string => readFileSync(path, 'utf8');

function enter(files: Record<string, string>): void {
  const before = process.cwd();
  process.chdir(scratch({ '.git/HEAD': '', ...files }));
  onTestFinished(() => process.chdir(before));
}

it.each([
  [{ 'pom.xml': '<modules>' }, 'java', 'target/firedrill/lib/*', /^ {2}jar --create /m],
  [{ 'pom.xml': '' }, 'java', 'target/classes:target/firedrill/lib/*', /^mvn .* dependency:copy-dependencies /m],
  [{ 'pom.xml': '', mvnw: '' }, 'javascript', 'target/classes:target/firedrill/lib/*', /^\.\/mvnw /m],
  [{ 'log/pom.xml': '' }, 'java', 'log/target/classes:log/target/firedrill/lib/*', /^mvn --file \.\/log /m],
  [{ 'settings.gradle.kts': '', gradlew: '' }, 'java', 'build/firedrill/lib/*', /^\.\/gradlew firedrillClassPath /m],
] as const)('with %j and an adapter in %s, the class path comes from the build', (files, language, jars, line) => {
  enter(files);
  const { missing } = writeTemplates(language, undefined, {} as InitOptions);
  const [config, script] = [read(CONFIG), read('firedrill.build.sh')];
  expect(config).toContain(`'java', '-cp', '${jars}', 'YOUR-SERVER-CLASS'`);
  expect(config).toMatch(/packages: \['org.apache.ratis'\].*'thread.sleep'/s);
  expect(config.includes(`firedrill-adapter/classes:${jars}`)).toBe(language === 'java');
  expect(script.match(new RegExp(line, 'gm'))).toHaveLength(1);
  expect(config + script + missing.join()).not.toMatch(/hashicorp|\$LIBRARY|FILL IN: copy|must run/);
});

it('a project in Python gets no setting that needs compiled code', () => {
  enter({ 'pyproject.toml': '' });
  writeTemplates('python', undefined, {} as InitOptions);
  expect(read(CONFIG)).not.toMatch(/thread\.sleep|packages/);
});

it.each([
  ['mvn package', /~\/\.m2\/repository.*hashFiles/, 'maven.repo.local=$PWD/reports/.cache/'],
  ['./gradlew jar', /~\/\.gradle\/caches.*hashFiles/, 'GRADLE_USER_HOME="$PWD/reports/.cache/'],
  ['cargo build', /~\/\.cargo\/registry.*hashFiles/, 'CARGO_HOME="$PWD/reports/.cache/'],
])(
  "the jobs cache what %s downloads, and on GitLab firedrill's files unless they have images",
  (line, step, variable) => {
    enter({ 'firedrill.build.sh': line });
    const jobs = (ci: 'github' | 'gitlab', n1: object = { command: ['./server'] }) =>
      clusterJobs({ services: { n1 } } as never, { ci, tooling: toolingOf('npm') })
        .texts.filter(([path]) => path.endsWith('.yml'))
        .map(([, text]) => parse(text));
    expect(JSON.stringify(jobs('github')[3])).toMatch(new RegExp(`${step.source}.*sh firedrill.build`));
    const [gitlab] = jobs('gitlab');
    expect(gitlab['firedrill-build'].script.join().split('sh firedrill.build.sh')[0]).toContain(variable);
    expect(gitlab['.firedrill'].before_script[0]).toContain('FIREDRILL_CACHE="$PWD/reports/.cache/');
    for (const job of ['.firedrill', 'firedrill-nightly'])
      expect(gitlab[job].cache[0].paths).toEqual(['reports/.cache/']);
    for (const ci of ['github', 'gitlab'] as const)
      expect(JSON.stringify(jobs(ci, { image: 'a' }))).not.toContain('.cache/firedrill');
  },
);

it.each([
  [{ 'pom.xml': 'junit-jupiter' }, 'src/test/java/firedrill/FixedBugsTest.java', '"."'],
  [
    {
      'pom.xml': '<modules><module>b</module></modules><profiles><module>a</module></profiles>',
      'a/src/test/java/A.java': 'org.junit.jupiter',
      'b/src/test/java/A.java': 'org.junit.jupiter',
    },
    'b/src/test/java/firedrill/FixedBugsTest.java',
    '".."',
  ],
  [{ 'pom.xml': '<modules>junit-jupiter' }, undefined, undefined],
  [{ 'build.gradle': 'junit:junit', 'src/test/java/A.java': 'org.junit.Test' }, undefined, undefined],
  [
    { 'Cargo.toml': '[workspace]\nmembers = ["c/*"]', 'c/a/Cargo.toml': '[package]' },
    'c/a/tests/fixed_bugs.rs',
    '"../.."',
  ],
  [
    {
      'Cargo.toml': '[workspace]\nmembers = ["a", "b", "c"]\ndefault-members = [\'b\', \'c\']\n[package]',
      'a/Cargo.toml': '[package]',
      'b/Cargo.toml': '[package]\nautotests = false',
      'c/Cargo.toml': '[package]',
    },
    'c/tests/fixed_bugs.rs',
    '".."',
  ],
  [{ 'Cargo.toml': '[package]\nautotests = false' }, undefined, undefined],
  [{ 'build.gradle': 'junit-jupiter\n// doNotTrackState' }, undefined, undefined],
  [
    {
      'settings.gradle': '',
      'api/src/test/java/A.java': 'org.junit.jupiter',
      'server/src/test/java/A.java': 'org.junit.jupiter',
      'server/build.gradle.kts': 'tasks.test { doNotTrackState("") }',
    },
    'server/src/test/java/firedrill/FixedBugsTest.java',
    '".."',
  ],
])('with %j, the test is written only where it compiles and runs', (files, path, root) => {
  enter(files);
  const { texts, notes } = ownTest(CONFIG, toolingOf('npm'));
  expect(texts[0]).toEqual(path && [path, expect.stringContaining(root!)]);
  expect(notes.join()).toMatch(path ? /now also runs/ : /No module with JUnit 5|writes no test|doNotTrackState/);
});

it('the test of a project with the package runs that one, and never downloads another', () => {
  enter({ 'go.mod': '', 'package.json': '{}' });
  expect(ownTest(CONFIG, toolingOf('npm')).texts[0]![1]).toContain('`npx --no-install firedrill corpus run');
});

const answer = (outcome: string, code: number): string =>
  `cat <<'END'\n${JSON.stringify({ entries: [{ outcome, screen: outcome === 'kept' ? undefined : `"outcome": "kept"\nis ${outcome}` }] }, null, 2)}\nEND\nexit ${code}`;

/** An entry is the script that stands in for firedrill's run of it. Only the first may pass. */
const ENTRIES = {
  'corpus/a-passes.json': `test -e built || exit 9\n${answer('kept', 0)}`,
  'corpus/b-fails.json': answer('broken', 1),
  'corpus/c-unsure.json': answer('inconclusive', 2),
  'corpus/d-silent.json': 'echo no such command >&2',
  'corpus/e-crashes.json': answer('kept', 70),
  'corpus/f-empty.json': `echo '{"entries": []}'`,
};

/** The part of JUnit 5 that the class uses, with a runner. Maven would need the network for the real one. */
const JUNIT = {
  'junit/Assertions.java': `package org.junit.jupiter.api; public class Assertions {
    public static void fail(String text) { throw new AssertionError(text); }
    public static void assertTrue(boolean is, String text) { if (!is) fail(text); } }`,
  'junit/TestFactory.java': 'package org.junit.jupiter.api; public @interface TestFactory {}',
  'junit/DynamicTest.java': `package org.junit.jupiter.api; public class DynamicTest { public interface Body { void run() throws Throwable; }
    public static DynamicTest dynamicTest(String name, Body body) {
      try { body.run(); System.out.println("PASS " + name); } catch (Throwable error) { System.out.println("FAIL " + name + error.getMessage()); }
      return null; } }`,
  'junit/Run.java': `package firedrill; class Run {
    public static void main(String[] words) throws Exception { new FixedBugsTest().fixedBugs().toArray(); } }`,
};

describe.each([
  ['go', { 'go.mod': 'module kv\ngo 1.21' }, 'true', 'go test -v ./...', /--- PASS: \w+\/(\S+)/g],
  [
    'rustc',
    { 'Cargo.toml': '[package]' },
    'rustc --edition 2021 tests/fixed_bugs.rs',
    './fixed_bugs',
    /::(\S+) \.\.\. ok/g,
  ],
  [
    'javac',
    { 'pom.xml': 'junit-jupiter', ...JUNIT },
    'javac -d out junit/* src/test/java/*/*',
    'java -cp out firedrill.Run',
    /PASS (\S+)/g,
  ],
])('the test for %s', (tool, files, build, command, passed) => {
  needsPrograms(tool);

  it('builds first, passes only a proven entry, and shows the screen of the others', { timeout: 600_000 }, () => {
    enter({
      ...files,
      ...ENTRIES,
      [CONFIG]: '',
      'firedrill.build.sh': 'touch built',
      firedrill: '#!/bin/sh\nshift 7; sh "$1"',
    });
    chmodSync('firedrill', 0o755);
    for (const [path, text] of ownTest(CONFIG, toolingOf('npm')).texts) new Files().write(path, text);
    const env = { ...process.env, PATH: `${process.cwd()}:${process.env['PATH']}` };
    execFileSync('sh', ['-c', build]);
    const run = () => spawnSync('sh', ['-c', `${command} 2>&1`], { env, encoding: 'utf8' });
    const { stdout, status } = run();
    expect(
      [...stdout.matchAll(passed)].map(([, name]) => name),
      stdout,
    ).toEqual(['a-passes.json']);
    expect(stdout).toMatch(/"outcome": "kept"\n *is broken.*is inconclusive.*gave no result.*no such command/s);
    // The runner for Java has no exit code of its own.
    expect(status === 0).toBe(tool === 'javac');
    writeFileSync('firedrill.build.sh', 'echo a type is wrong; exit 1');
    expect(run()).toMatchObject({
      status: expect.toSatisfy(Boolean),
      stdout: expect.stringContaining('a type is wrong'),
    });
  });
});
