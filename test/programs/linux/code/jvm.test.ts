import { execFileSync } from 'node:child_process';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, beforeEach, expect, it } from 'vitest';
import { callMistakes } from '../../../../src/plan/own-code.ts';
import { type Jvm, JvmClasses } from '../../../../src/system/code/jvm-classes.ts';
import { firedrillIn } from '../../../support/firedrill.ts';
import { sweep } from '../../../support/sweep.ts';
import { compiled, needs } from '../kit.ts';
import { FIXTURES, lineOf, projectOf } from './kit.ts';

const MAIN = 'com.example.server.Ledger';
const jacoco = process.env['FIREDRILL_JACOCO'];
const [agent = ''] = jacoco ? globSync(join(jacoco, '*agent*.jar')) : [];
const root = compiled({});
const jar = join(root, 'ledger.jar');
const line = (comment: string): number => lineOf('java/Ledger.java', `// ${comment}`);

if (needs('javac') && agent !== '')
  beforeAll(() => {
    writeFileSync(join(root, 'Library.java'), 'package org.library; class Library {}');
    const sources = [join(FIXTURES, 'java/Ledger.java'), 'Library.java'];
    execFileSync('javac', ['-J-XX:TieredStopAtLevel=1', '-d', 'classes', ...sources], { cwd: root });
    execFileSync('jar', ['cfe', jar, MAIN, '-C', 'classes', '.'], { cwd: root });
  }, 120_000);

beforeEach(({ skip }) => skip(agent === '', "FIREDRILL_JACOCO does not name a folder with JaCoCo's agent and CLI"));

function classesWith(more: Partial<Jvm>, files = [jar]): JvmClasses {
  const java = execFileSync('sh', ['-c', 'command -v java'], { encoding: 'utf8' }).trim();
  const unset = { packages: undefined, includes: undefined, excludes: undefined };
  const [cli] = globSync(join(jacoco!, '*cli*.jar'));
  return new JvmClasses({ java, agent, cli, main: jar, shown: { agent, main: jar }, ...unset, ...more }, files);
}

it('a gate has the coverage of a JVM that never exits in order', { timeout: 600_000 }, () => {
  const command = ['java', '-Xint', `-javaagent:${agent}=output=tcpserver`, '-cp', 'classes', MAIN];
  const policy = 'version: 1\nname: test\nrandom: {seeds: 1}\ncoverage: {functions: [Ledger.append, install]}\n';
  const folder = projectOf(
    { root, services: { db: { command, mounts: [jacoco] } }, faults: [], durationMs: 2_000, finalRestart: false },
    { 'policy.yaml': policy },
  );
  const { out, err } = firedrillIn(folder, 'gate', '--verbose', '--policy', 'policy.yaml', '--jobs', '1');
  expect(out.match(/coverage-too-low: .*/g), err).toEqual(['coverage-too-low: no run reached install']);
  expect(out).toContain(`reached 2 of 5 functions and 5 of 11 lines of ${MAIN}.`);
  const { binaries } = JSON.parse(readFileSync(join(folder, 'reports/gate/report.json'), 'utf8'));
  expect(binaries[0].untested[0]).toMatchObject({
    topic: 'snapshots',
    name: expect.stringContaining('Snapshot.install'),
  });
  const [lcov] = globSync(join(folder, 'reports/**/lcov.info'));
  expect(readFileSync(lcov!, 'utf8').split('\n')).toEqual(
    expect.arrayContaining(['SF:com/example/server/Ledger.java', `DA:${line('append')},1`, `DA:${line('never')},0`]),
  );
});

const CHOICES: [Partial<Jvm>, string[]][] = [
  [{ excludes: '*$Snapshot' }, [MAIN]],
  [{ packages: ['org.library'] }, [MAIN, `${MAIN}$Snapshot`, 'org.library.Library']],
  [{ includes: 'org/*:*.Ledge?' }, [MAIN, 'org.library.Library']],
  [{ packages: ['org.lib'] }, [MAIN, `${MAIN}$Snapshot`]],
];

it.each(CHOICES.slice(0, sweep(1, CHOICES.length)))('%j chooses classes in a JAR file', (choice, expected) => {
  const { functions } = classesWith(choice).code();
  expect([...new Set(functions.map(({ name }) => name.replace(/\.[^.]+$/, '')))].sort()).toEqual(expected);
});

it('says what a JVM lacks', () => {
  expect(classesWith({ cli: undefined }).code().lack).toContain('jacococli.jar');
  expect(callMistakes('append', [classesWith({})])[0]!.remedy).toContain('cannot trigger faults');
});
