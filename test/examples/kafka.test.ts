import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { firedrillIn } from '../support/firedrill.ts';
import { userProject } from '../support/user-project.ts';

it('Kafka passes the loss of its quorum', { timeout: 1_800_000 }, ({ skip }) => {
  const jars = process.env['KAFKA_JARS'];
  skip(!jars, 'KAFKA_JARS does not name the folder with the jars of Kafka');
  const folder = userProject({}, 'kafka');
  execFileSync('javac', ['-proc:none', '-cp', `${jars}/*`, '-d', 'classes', 'Adapter.java'], { cwd: folder });
  const { code, out, err } = firedrillIn(folder, 'run', 'quorum-loss', '--seed', '1');
  expect(code, out + err).toBe(0);
  expect(out).toContain('all answers of the log workload are consistent');
});
