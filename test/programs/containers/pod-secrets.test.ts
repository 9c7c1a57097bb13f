/** The containers of a pod print the values of Secrets in many forms, which must be in no file and no line of any command. */
import { hash } from 'node:crypto';
import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { firedrillIn } from '../../support/firedrill.ts';
import { sweep } from '../../support/sweep.ts';
import { unpacked } from '../../support/unpacked.ts';
import { userProject } from '../../support/user-project.ts';
import { needs } from '../linux/kit.ts';
import { busyboxImage, digestOf, type ImageParts, workFolder, writeLayout } from './kit.ts';
import { mount, object, shell, statefulSet, textOf } from './manifests.ts';

const root = workFolder();
let ofSidecar: ImageParts;
if (needs('busybox'))
  beforeAll(() => {
    writeLayout(join(root, 'store'), busyboxImage());
    writeLayout(join(root, 'tools'), (ofSidecar = busyboxImage({ 'etc/motd': 'hello\n' })));
  });

/** No name here looks like that of a secret. */
const textFor = (key: string, length = 18): Buffer => Buffer.from(hash('sha512', key, 'base64url').slice(0, length));
const DATA = {
  one: textFor('one'),
  line: Buffer.from(`${textFor('line')}\n`),
  long: textFor('long', 84),
  bytes: hash('sha256', 'bytes', 'buffer'),
};
const STRINGS = { two: textFor('two'), three: textFor('three'), four: textFor('four'), five: textFor('five') };
const encoded = (values: Record<string, Buffer>, as: BufferEncoding) =>
  Object.fromEntries(Object.entries(values).map(([key, bytes]) => [key, bytes.toString(as)]));

const SHOW = 'show() { for v; do echo "ERROR $v"; printf %s "$v" | base64; echo "me:$v" | base64; done; }';
const IDLE = 'trap exit TERM; sleep 9999 & wait';
const from = (name: string, secret: string, key: string) => ({
  name,
  valueFrom: { secretKeyRef: { name: secret, key } },
});
const store = shell(
  'store',
  `${SHOW}; show "$A" "$0" "$B" "$(cat /etc/four)"; env; for f in /keys/*; do cat $f; echo; base64 $f; done
   read -r word </keys/line; cp /keys/one /tmp/copy; cat /tmp/copy; sleep 0.05; echo "FATAL $word"; ${IDLE}`,
  {
    args: ['--with=$(A)'],
    env: [from('A', 'encoded', 'one'), { name: 'B', value: 'before-$(ALL_two)-after' }],
    envFrom: [{ prefix: 'ALL_', secretRef: { name: 'plain' } }],
    volumeMounts: [mount('keys', '/keys'), mount('mixed', '/etc/four', { subPath: 'four' })],
  },
);
const companion = (name: string, then: string) =>
  shell(name, `${SHOW}; show "$C"; cat /etc/motd; ${then}`, { image: 'tools', env: [from('C', 'plain', 'three')] });
const MANIFESTS = textOf([
  object('Secret', 'encoded', { data: encoded(DATA, 'base64') }),
  object('Secret', 'plain', { stringData: encoded(STRINGS, 'utf8') }),
  statefulSet({
    initContainers: [companion('init', 'true')],
    containers: [store, companion('side', IDLE)],
    volumes: [
      { name: 'keys', secret: { secretName: 'encoded' } },
      { name: 'mixed', projected: { sources: [{ secret: { name: 'plain' } }] } },
    ],
  }),
]);

/** `reader` is outside an image, so the files that it reads may be packed. */
const CONFIG = `import { defineSystem, kubernetes } from 'firedrill/node';
const { services } = kubernetes('log.yaml', { images: { store: '${root}/store', tools: '${root}/tools' } });
export default defineSystem({
  services: { ...services, reader: { command: ['sh', '-c', 'cat log.yaml >/dev/null; exec sleep 999'] } },
  faults: [],
  logLines: { fatal: [/FATAL/] },
  durationMs: 500,
  requireWork: false,
  finalRestart: false,
});`;

/** The keys of which a text has any nine bytes in a row, as they are or encoded. */
function keysIn(text: string): string[] {
  const isThere = (piece: Buffer): boolean =>
    (['latin1', 'base64', 'hex'] as const).some((as) => text.includes(piece.toString(as)));
  return Object.entries({ ...DATA, ...STRINGS }).flatMap(([key, bytes]) =>
    [...bytes.keys()].slice(0, -8).some((at) => isThere(bytes.subarray(at, at + 9))) ? key : [],
  );
}

it('no command writes a Secret', { timeout: 900_000 }, () => {
  const inputs = {
    'log.yaml': MANIFESTS,
    'firedrill.config.js': CONFIG,
    'firedrill.gate.yaml': 'version: 1\nname: g\nrandom: { seeds: 1 }\nfaults: none\n',
  };
  const cwd = userProject(inputs);
  const outputs = new Map<string, string>();
  const run = (line: string): void => {
    const { code, out, err } = firedrillIn(cwd, ...line.split(' '));
    expect(code, line + out + err).toBeLessThan(3);
    outputs.set(line, out + err);
  };
  const reports = ['html', 'perfetto'].map((as) => `report --format ${as} --out reports/as.${as}`);
  const more = ['replay --strace', 'replay --rerun --strace', 'replay --raw', ...reports];
  const lines = [
    'run app-swarm --seed 1 --jobs 1',
    'replay --logs',
    ...sweep([], [...more, 'fuzz --seeds 1 --jobs 1 --keep night', 'gate --commit a --jobs 1']),
  ];
  for (const line of lines) run(line);
  for (const name of globSync('**', { cwd, exclude: ['node_modules'] }))
    if (!(name in inputs) && statSync(join(cwd, name)).isFile())
      outputs.set(name, unpacked(readFileSync(join(cwd, name))));
  expect([...outputs].flatMap(([name, text]) => keysIn(text).map((key) => `${key} in ${name}`))).toEqual([]);
  const everyKey = Object.keys({ ...DATA, ...STRINGS });
  expect(keysIn(inputs['log.yaml'].replace(/\s/g, ''))).toEqual(everyKey);
  for (const key of everyKey) expect(outputs.get('replay --logs')).toContain(`<secret:${key}>`);
  expect(outputs.get('replay --logs'), 'a binary key that is read as text').not.toContain('\uFFFD');
  expect(outputs.get('replay --logs')).toContain('kubelet: starts the container side');
  expect(globSync('reports/runs/pack/*', { cwd })).not.toEqual([]);
  const { files } = JSON.parse(outputs.get(globSync('reports/runs/*.json', { cwd })[0]!)!);
  expect(files, 'the files of a sidecar').toContainEqual(
    expect.objectContaining({
      image: digestOf(ofSidecar),
      files: expect.objectContaining({ '/etc/motd': expect.anything() }),
    }),
  );
});
