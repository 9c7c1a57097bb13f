import { execFileSync } from 'node:child_process';
import { cpSync, globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { firedrillIn } from '../../support/firedrill.ts';
import { REPETITION } from '../../support/sweep.ts';
import { projectOf } from '../linux/code/kit.ts';
import { needs } from '../linux/kit.ts';
import { DEBIAN_ROOT, debianImage, FIXTURES, layerOf, tarOf, workFolder, writeLayout } from './kit.ts';

const MAIN = 'com.example.server.Ledger';
const JACOCO = process.env['FIREDRILL_JACOCO'] ?? 'the folder in FIREDRILL_JACOCO';

describe('a JVM in an image', REPETITION, () => {
  needs(DEBIAN_ROOT, JACOCO, 'javac', 'jlink');
  const root = workFolder();

  it('runs, and has its coverage', { timeout: 600_000 }, () => {
    const files = join(root, 'files');
    execFileSync('jlink', [
      '--add-modules',
      'java.instrument,java.logging,java.management',
      '--output',
      join(files, 'jre'),
    ]);
    execFileSync('javac', ['-d', join(files, 'classes'), join(FIXTURES, '../linux/java/Ledger.java')]);
    cpSync(JACOCO, join(files, 'jacoco'), { recursive: true });
    // A JVM that Debian has built needs this library.
    const library = layerOf({ 'usr/lib/libstdc++.so.6': readFileSync('/usr/lib/x86_64-linux-gnu/libstdc++.so.6') });
    const agent = `-javaagent:/jacoco/${basename(globSync(join(JACOCO, '*agent*.jar'))[0]!)}=output=tcpserver`;
    const config = { Env: ['PATH=/jre/bin'], User: 'store', Cmd: ['java', '-Xint', agent, '-cp', '/classes', MAIN] };
    const image = writeLayout(join(root, 'image'), {
      layers: [...debianImage().layers, library, tarOf(files, '.')],
      config,
    });
    const policy = 'version: 1\nname: test\nrandom: {seeds: 1}\ncoverage: {functions: [Ledger.append]}\n';
    const definition = { services: { db: { image } }, faults: [], durationMs: 2_000, finalRestart: false };
    const { out, err } = firedrillIn(
      projectOf(definition, { 'policy.yaml': policy }),
      'gate',
      '--verbose',
      '--policy',
      'policy.yaml',
      '--jobs',
      '1',
    );
    expect(out, err).toContain(`reached 2 of 5 functions and 5 of 11 lines of ${MAIN}.`);
  });
});
