// Asks a real PostgreSQL and a real Redis, each started in a scratch folder and listening on a socket there alone.
//   node scripts/compare/real-services.mjs           records test/fixtures/services
//   node scripts/compare/real-services.mjs SEED...   compares 2,000 other random statements for each seed with the model
// initdb, pg_ctl, psql and redis-server must be on the PATH (Debian: /usr/lib/postgresql/15/bin).
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { differences, RECORDED } from '../../test/cluster/infrastructure/real/answers.ts';
import { randomStatements } from '../../test/cluster/infrastructure/real/random-sql.ts';

const seeds = process.argv.slice(2).map(Number);
const cwd = mkdtempSync(join(tmpdir(), 'real-services-'));
const env = { PATH: process.env.PATH, HOME: cwd, PGHOST: cwd, PGUSER: 'postgres', PGTZ: 'UTC', LC_ALL: 'C' };
const sh = (script, input = '') => execFileSync('bash', ['-c', script], { cwd, env, input, encoding: 'utf8' });
const fixture = (name) => new URL(`../../test/fixtures/services/${name}`, import.meta.url);
// PostgreSQL does not run as root.
const asOwner = process.getuid() === 0 ? 'chown nobody . && runuser -u nobody --' : '';

function realAnswers(statements) {
  const script = statements.map((sql) => `${sql};\n\\echo ====\n`).join('');
  const text = sh("psql -XtA -P null='~' -v VERBOSITY=sqlstate 2>&1; psql -qc 'DROP TABLE a, b'", script);
  return text.split('====\n').slice(0, -1);
}

function record() {
  const answers = realAnswers(randomStatements(RECORDED.seed, RECORDED.count));
  writeFileSync(fixture('random-sql.jsonl'), answers.map((answer) => `${JSON.stringify(answer)}\n`).join(''));
  writeFileSync(fixture('psql.out'), sh(readFileSync(fixture('psql.sh'), 'utf8')));
  const redis = `redis-server --port 0 --unixsocket redis.sock --save '' > redis.log & trap "kill $!" EXIT
    while [ ! -S redis.sock ]; do kill -0 $! && sleep 0.1 || exit; done
    redis-cli() { command redis-cli -s redis.sock "$@"; }\n`;
  writeFileSync(fixture('redis-cli.out'), sh(redis + readFileSync(fixture('redis-cli.sh'), 'utf8')));
  console.log(`recorded from\n${sh('pg_ctl --version; redis-cli --version')}`);
}

try {
  sh(`${asOwner} initdb -N -A trust -U postgres -D data`);
  sh(`${asOwner} pg_ctl start -D data -l log -o "-F -k '${cwd}' -h '' -c jit=off"`);
  if (seeds.length === 0) record();
  for (const seed of seeds) {
    const statements = randomStatements(seed, RECORDED.count);
    const found = differences(statements, realAnswers(statements));
    console.log(
      `seed ${seed}: ${statements.length - found.length} of ${statements.length} agree`,
      ...found.slice(0, 3),
    );
    if (found.length > 0) process.exitCode = 1;
  }
} finally {
  sh(`[ ! -e data/postmaster.pid ] || { ${asOwner} pg_ctl stop -D data -m immediate; }`);
  rmSync(cwd, { recursive: true });
}
