/** Secrets that only files have, of which the definition says nothing. */
import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { declareFile } from '../../src/plan/secrets/files.ts';
import { masked } from '../../src/plan/secrets/masking.ts';
import { withoutFileValues } from '../../src/plan/secrets/quotes.ts';
import { SYSTEM_CALLS } from '../../src/programs/linux/calls/table.ts';
import { OPERATIONS } from '../../src/programs/linux/ring/submission.ts';
import { withoutData } from '../../src/report/recording/calls.ts';
import { declareSecretsIn } from '../../src/system/definition/kubernetes/secrets.ts';
import { needs } from '../programs/linux/kit.ts';
import { firedrillIn } from '../support/firedrill.ts';
import { unpacked } from '../support/unpacked.ts';
import { userProject } from '../support/user-project.ts';

const INPUTS = {
  'store.conf': 'password = madeupPrinted7h\n',
  'secrets/peer': 'madeupPrinted2c\n',
  greeting: 'madeupsentword\n',
  binary: '\0madeupInBinary\0',
  'of-peer': 'madeupofnode',
  'start.sh': `[ -e copy ] && kill -ABRT $$
    cat store.conf secrets/peer
    cat binary given.conf | tee copy | tr a-z A-Z > upper
    sleep 0.1; exec 3<>/dev/tcp/peer/7000
    echo "HELLO $(< greeting) $(base64 greeting) $(< given.conf)" >&3
    exec sleep 99`,
  'peer.js': `import { readFileSync, writeFileSync } from 'node:fs';
    import { createServer } from 'node:net';
    writeFileSync('copy', readFileSync('of-peer'));
    createServer((socket) => socket.on('error', () => {}).write('WELCOME ' + readFileSync('copy'))).listen(7000);`,
  'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
    export default defineSystem({
      services: {
        n1: { command: ['bash', 'start.sh'], files: { 'given.conf': 'motto madeupgiven' } },
        peer: { entry: new URL('./peer.js', import.meta.url) },
      },
      strikes: [{ fault: 'process.crash', host: 'n1', atMs: 400 }],
      faults: [], durationMs: 800, timeoutMs: 3_000, requireWork: false, finalRestart: false,
    });`,
};

describe.skipIf(!needs())('a campaign', () => {
  it('publishes no value that a node reads, copies or sends', { timeout: 300_000 }, () => {
    const cwd = userProject(INPUTS);
    const { code, out, err } = firedrillIn(cwd, ...'fuzz --seeds 1 --jobs 1 --keep night'.split(' '));
    expect(code, out + err).toBe(1);
    const files = globSync(join(cwd, '{reports,corpus}/**')).filter((path) => statSync(path).isFile());
    const all = [out, err, ...files.map((path) => unpacked(readFileSync(path)))].join('\n');
    expect(all.match(new RegExp(`(madeup|${btoa('madeup')})\\w*`, 'gi'))).toBeNull();
    const traces = ['<secret:store.conf>', '<secret:peer>', 'HELLO <left out> <left out>', 'WELCOME <left out>'];
    expect([...traces, '</app/upper>'].filter((text) => !all.includes(text))).toEqual([]);
  });
});

it('a recording has the data of no call, and all paths', () => {
  const ofRing = Object.entries(OPERATIONS).map(([name, each]) => ({ name, kinds: each?.kinds ?? '' }));
  const calls = [...SYSTEM_CALLS.values(), ...ofRing];
  const keeps = ({ name }: { name: string }) =>
    withoutData(`1.0 n1 [2] ${name}(3</a"b>, "x\\"y", 3) = 3`).includes('y"');
  const kept = calls.filter(({ kinds }) => /[bo]/.test(kinds)).filter(keeps);
  expect(kept.map(({ name }) => name).sort()).toEqual(['getcwd', 'readlink', 'readlinkat']);
  expect(calls.filter((call) => call.kinds.includes('s') && !keeps(call))).toEqual([]);
});

it.each([
  ['/etc/zk/jaas', 'Server { x.DigestLoginModule required\n user_admin="wordone"\n user_bob="wordtwo"; };', 'wordtwo'],
  ['/app/users.acl', 'user app on >acl7Password ~* +@all', 'acl7Password'],
  ['/app/sentinel.conf', 'sentinel auth-pass main sentinel7Word', 'sentinel7Word'],
  ['/app/users.xml', '<user>\n<password>inelement</password></user>', 'inelement'],
  ['/entry.sh', 'export DB_PASSWORD=inscript', 'inscript'],
])('the password in %s is masked', (path, text, secret) => {
  declareFile(path, Buffer.from(text));
  expect(masked(`got "${secret}"`)).toMatch(/^got "<secret:[\w.]+>"$/);
});

it.each([
  ['/etc/nsswitch.conf', 'passwd: compat', 'compat'],
  ['/entry.sh', 'key=listeners\npassword="$FROM_ENV1"', 'listeners" "$FROM_ENV1'],
  ['/log.properties', 'log4j.authorizerAppender=org.apache.log4j.FileAppender', 'org.apache.log4j.FileAppender'],
  ['/build.json', '{"digest": "sha256:0a1b2c3d4e5f"}', 'sha256:0a1b2c3d4e5f'],
  ['/app.conf', 'user_agent="firefox"', 'firefox'],
])('an ordinary value in %s is not', (path, text, value) => {
  declareFile(path, Buffer.from(text));
  expect(masked(`got "${value}"`)).toBe(`got "${value}"`);
});

it('a ConfigMap has JAAS entries and unknown secrets', () => {
  const data = {
    'jaas.conf': Buffer.from('Server { x.PlainLoginModule required user_admin="jaas w0rd"; };'),
    'app.yaml': Buffer.from('handshake: p@ss:of/map\n'),
  };
  declareSecretsIn({ entries: new Map([['ConfigMap a', data]]) } as never);
  expect(masked('user_admin="jaas w0rd"')).toBe('user_admin="<secret:jaas.conf>"');
  const forms = ['p@ss:of/map', encodeURIComponent('p@ss:of/map'), btoa('bob:p@ss:of/map'), 'p@ss:of...'];
  expect(withoutFileValues(`handshake ${forms.join(' ')}`)).toBe(`handshake${' <left out>'.repeat(4)}...`);
});
