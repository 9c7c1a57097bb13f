import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { needs } from '../programs/linux/kit.ts';
import { firedrillIn } from '../support/firedrill.ts';
import { userProject } from '../support/user-project.ts';

needs();

it('Kafka passes the loss of its quorum', { timeout: 1_800_000 }, ({ skip }) => {
  skip(!process.env['KAFKA_JARS'], 'KAFKA_JARS does not name the folder with the jars of Kafka');
  skip(spawnSync('javac', ['--release', '25', '--version']).status !== 0, 'the PATH has no JDK 25');
  const folder = userProject({}, 'kafka');
  execFileSync(join(folder, 'build.sh'), { cwd: folder });
  const { code, out, err } = firedrillIn(folder, 'run', 'quorum-loss', '--seed', '1');
  expect(code, out + err).toBe(0);
  expect(out).toContain('all answers of the log workload are consistent');
});
