/** Runs pods whose containers are shell scripts. */
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { defineSystem, replay, type SystemDefinition } from '../../../src/library/node.ts';
import { needs } from '../linux/kit.ts';
import { busyboxImage, workFolder, writeLayout } from './kit.ts';
import { claim, mount, object, read, service, shell, statefulSet } from './manifests.ts';

const root = workFolder();
const image = join(root, 'busybox');
if (needs('busybox')) beforeAll(() => void writeLayout(image, busyboxImage()));

/** `at` prints the seconds since the start of the run, and a text. */
const AT = 'at() { echo $(($(date +%s) % 3600)) "$@"; }; ';
const IDLE = 'trap exit TERM; sleep 9999 & wait';
const WAITS = 'while :; do sleep 99 & wait; done';
const SERVES = 'mkdir -p /www; echo $HOSTNAME >/www/index.html; httpd -p 8080 -h /www';
const DATA = { volumeMounts: [mount('data', '/data')] };
const WITH_CLAIM = { volumeClaimTemplates: [claim('data')] };

const run = (definition: SystemDefinition, seed = 1) =>
  replay(defineSystem({ root, faults: [], durationMs: 1_000, finalRestart: false, ...definition }), seed);
const deploy = (documents: readonly object[], more: Partial<SystemDefinition> = {}, seed = 1) =>
  run({ ...read(documents, { images: { store: image } }), ...more }, seed);
const strike = (fault: string, atMs: number) => ({ fault: fault as 'process.crash', host: 'log-0', atMs });

it('gives the containers of a pod their own files and processes, and one network and the same volumes', async () => {
  const init = shell(
    'init',
    'mkdir -p /all/conf; cd /all/conf; pwd; echo made >a; echo own >/own; echo stored >/mnt/b; ls /all',
    {
      volumeMounts: [mount('scratch', '/all'), mount('data', '/mnt')],
    },
  );
  const store = shell(
    'store',
    `echo $$$$ $(cat /etc/app/a /data/b /etc/app/key) $(ls /own /.po* 2>/dev/null); /bin/x/run.sh; ${SERVES}; ${IDLE}`,
    {
      volumeMounts: [
        mount('data', '/data'),
        mount('scratch', '/etc/app', { subPath: 'conf' }),
        mount('keys', '/etc/app/key', { subPath: 'word' }),
        mount('scripts', '/bin/x'),
      ],
    },
  );
  const sidecar = shell(
    'side',
    `sleep 0.5; echo $(wget -qO- localhost:8080) $(ls /www 2>/dev/null) $(pidof httpd) $(cat /d/b); touch /d/c; ${IDLE}`,
    {
      volumeMounts: [mount('data', '/d', { readOnly: true })],
    },
  );
  const volumes = [
    { name: 'scratch', emptyDir: {} },
    { name: 'keys', secret: { secretName: 'keys' } },
    { name: 'scripts', configMap: { name: 'scripts', defaultMode: 0o755 } },
  ];
  const { logs, verdict } = await deploy([
    statefulSet({ initContainers: [init], containers: [store, sidecar], volumes }, WITH_CLAIM),
    object('Secret', 'keys', { stringData: { word: 'open-sesame' } }),
    object('ConfigMap', 'scripts', { data: { 'run.sh': '#!/bin/sh\necho script' } }),
  ]);
  const ofSidecar = ['log-0 stored', 'touch: /d/c: Read-only file system'];
  expect([verdict, logs('log-0')]).toEqual([
    'passed',
    ['/all/conf', 'conf', '1 made stored open-sesame', 'script', ...ofSidecar],
  ]);
});

it('keeps of a container, an emptyDir and a claim what Kubernetes keeps, and runs init containers for each new pod and boot', async () => {
  const script = `for f in /own /memory/f /scratch/f /data/f; do echo >>$f; echo -n "$(wc -l <$f) "; done; echo; sync; ${IDLE}`;
  const volumes = [
    { name: 'memory', emptyDir: { medium: 'Memory' } },
    { name: 'scratch', emptyDir: {} },
  ];
  const volumeMounts = ['memory', 'scratch', 'data'].map((name) => mount(name, `/${name}`));
  const pod = {
    initContainers: [shell('init', 'echo init')],
    containers: [shell('store', script, { volumeMounts })],
    volumes,
  };
  const strikes = [
    strike('process.crash', 1_000),
    strike('host.power-loss', 5_000),
    strike('process.terminate', 40_000),
  ];
  const { logs } = await deploy([statefulSet(pod, WITH_CLAIM)], { strikes });
  expect(logs('log-0')).toEqual(['init', '1 1 1 1 ', '1 2 2 2 ', 'init', '1 1 3 3 ', 'init', '1 1 1 4 ']);
});

it('restarts a container at once, and then after 10, 20 and 40 seconds', async () => {
  const script = `${AT}at; echo >>/data/f; [ $(wc -l </data/f) -gt 4 ] || exit 0; ${IDLE}`;
  const { logs } = await deploy([statefulSet({ containers: [shell('store', script, DATA)] }, WITH_CLAIM)], {
    durationMs: 72_000,
  });
  expect(logs('log-0')).toEqual(['0', '0', '10', '30', '70']);
});

it('runs preStop before SIGTERM, within the grace period, and stops a native sidecar last', async () => {
  const preStop = { exec: { command: ['sh', '-c', 'kill -USR1 1; sleep 3'] } };
  const store = shell('store', `${AT}trap 'at hook' USR1; trap 'at term' TERM; at start; ${WAITS}`, {
    lifecycle: { preStop },
  });
  const helper = shell('proxy', `${AT}trap 'at drains' USR1; trap 'at proxy; exit' TERM; ${WAITS}`, {
    restartPolicy: 'Always',
    lifecycle: { preStop: { exec: { command: ['sh', '-c', 'sleep 1; kill -USR1 1'] } } },
  });
  const pod = { initContainers: [helper], containers: [store], terminationGracePeriodSeconds: 8 };
  const { logs } = await deploy([statefulSet(pod)], { strikes: [strike('process.terminate', 2_000)] });
  expect(logs('log-0')).toEqual(['0 start', '2 hook', '3 drains', '5 term', '10 proxy', '11 start']);
});

it('starts the containers in the order of the manifest, each after the postStart hook of the one before it', async () => {
  const container = (name: string, more: object = {}) => shell(name, `${AT}at ${name}; ${IDLE}`, more);
  const lifecycle = { postStart: { sleep: { seconds: 2 } } };
  const containers = [container('proxy', { lifecycle }), container('store', { ...DATA, lifecycle }), container('last')];
  const { logs } = await deploy([statefulSet({ containers }, WITH_CLAIM)]);
  expect(logs('log-0')).toEqual(['0 proxy', '2 store', '4 last']);
});

describe('an HTTP request of the kubelet', () => {
  // httpd redirects the name of a folder to that name with a slash.
  const withProbe = (path: string) => {
    const more = { readinessProbe: { httpGet: { port: 8080, path }, periodSeconds: 1 } };
    const store = shell('store', `mkdir -p /www/full /www/empty; touch /www/full/index.html; ${SERVES}; ${IDLE}`, more);
    return deploy([statefulSet({ containers: [store], terminationGracePeriodSeconds: 1 })], { timeoutMs: 2_000 });
  };

  it('follows a redirect to the same host', async () => {
    expect((await withProbe('/full')).verdict).toBe('passed');
    await expect(withProbe('/empty')).rejects.toThrow('has got the status 404');
  });

  it('succeeds with any status in a hook', async () => {
    const server = shell('server', `${SERVES}; ${IDLE}`, { lifecycle: { postStart: { sleep: { seconds: 1 } } } });
    const lifecycle = { postStart: { httpGet: { port: 8080, path: '/absent' } } };
    const set = statefulSet({ containers: [server, shell('store', `echo start; ${IDLE}`, { lifecycle })] });
    const { verdict, logs } = await deploy([set], { timeoutMs: 3_000 });
    expect([verdict, logs('log-0')]).toEqual(['passed', ['start']]);
  });
});

it('publishes the names of ready pods, and balances a cluster IP over them', async () => {
  const asks = [
    'count() { nslookup -type=a $1.default.svc.cluster.local | grep -c "^Address: 10"; }',
    'echo $(hostname -f) $(count peers) $(count all) $(count log-1.peers)',
    'sleep 8',
    'echo $(count peers) $(wget -qO- log-1.peers:8080) $(wget -qO- log-1:8080 2>&1)',
    'echo $(for i in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16; do wget -qO- front; done | sort -u)',
    'nslookup -type=srv _web._tcp.peers.default.svc.cluster.local | grep -c "8080 log-..peers"',
    'wget -qO- $(hostname -i | tr . -).default.pod:8080',
  ].join('; ');
  const script = `if [ $HOSTNAME = log-0 ]; then ${SERVES}; sleep 3; ${asks}; else sleep 5; ${SERVES}; fi; ${IDLE}`;
  const readinessProbe = { tcpSocket: { port: 8080 }, periodSeconds: 1 };
  const documents = [
    statefulSet(
      { containers: [shell('store', script, { readinessProbe })] },
      { replicas: 2, podManagementPolicy: 'Parallel' },
    ),
    service('peers', { clusterIP: 'None', ports: [{ name: 'web', port: 8080 }] }),
    service('all', { clusterIP: 'None', publishNotReadyAddresses: true }),
    service('front', { ports: [{ port: 80, targetPort: 8080 }] }),
  ];
  const { logs } = await deploy(documents, { durationMs: 8_000 });
  expect(logs('log-0')).toEqual([
    'log-0.peers.default.svc.cluster.local 1 2 0',
    "2 log-1 wget: bad address 'log-1:8080'",
    'log-0 log-1',
    '2',
    'log-0',
  ]);
});

it('starts an ordered set after its hook and pod by pod, and upgrades it from the highest ordinal', async () => {
  const readinessProbe = { exec: { command: ['true'] }, initialDelaySeconds: 3 };
  const template = { spec: { initContainers: [shell('wait', 'sleep 2')], containers: [shell('format', 'echo done')] } };
  const hook = {
    ...object('Job', 'format', { spec: { template } }),
    metadata: { name: 'format', annotations: { 'helm.sh/hook': 'pre-install' } },
  };
  const set = statefulSet(
    { containers: [shell('store', `${AT}at; ${IDLE}`, { readinessProbe })] },
    { replicas: 2, minReadySeconds: 2 },
  );
  const { services, jobs } = read([set, hook], { images: { store: image } });
  const upgraded = Object.entries(services).map(([name, program]) => [name, { ...program, upgradeTo: image }]);
  const { logs, verdict } = await run({ services: Object.fromEntries(upgraded), jobs });
  const [first = [], second = []] = ['log-0', 'log-1'].map((host) => logs(host).map(Number));
  expect([verdict, logs('format'), first[0], second[0]]).toEqual(['passed', ['done'], 2, 7]);
  expect(first[1]! - second[1]!).toBeGreaterThanOrEqual(6);
});

it('fills each claim alone, and renames nothing between two', async () => {
  const script = `head -c 99999 /dev/zero >/small/f; head -c 99999 /dev/zero >/data/f; stat -c %s /small/f /data/f; ln /data/f /g; df -k /small | grep -c ' 64 '; ${IDLE}`;
  const store = shell('store', script, { volumeMounts: [mount('small', '/small'), mount('data', '/data')] });
  const { logs } = await deploy([
    statefulSet({ containers: [store] }, { volumeClaimTemplates: [claim('small', '64Ki'), claim('data')] }),
  ]);
  expect(logs('log-0').slice(-4)).toEqual(['65536', '99999', 'ln: /g: Invalid cross-device link', '1']);
});

it("reports a call of Kubernetes' API", async () => {
  const { unsupported } = await deploy([
    statefulSet({ containers: [shell('store', `wget http://kubernetes.default; ${IDLE}`)] }),
  ]);
  expect(unsupported.map(({ what }) => what)).toEqual(["a call of Kubernetes' API"]);
});

it('gives plain programs fixed addresses, shared names and disks, and removes a variable of the image', async () => {
  const script = `sleep 0.1; echo $(hostname -i) $(nslookup -type=a peers | grep '^Address: 1[09]') {ip:b} $FROM_IMAGE. $(stat -fc %b /log); ${IDLE}`;
  const node = { image, command: ['sh', '-c', script], aliases: ['peers'] };
  const a = { ...node, address: '10.0.0.2', unset: ['FROM_IMAGE'], disks: { '/log': { bytes: 40_960 } } };
  const { logs } = await run({ services: { a, b: node, c: { ...node, address: '192.0.2.3' } } });
  expect(logs('a')).toEqual(['10.0.0.2 Address: 10.0.0.2 Address: 10.0.255.2 Address: 192.0.2.3 10.0.255.2 . 10']);
});

describe('what fails on Kubernetes fails here, and its correction passes', () => {
  it('a liveness probe that is shorter than the recovery', async () => {
    const script = `[ -e /data/log ] && sleep 20; touch /data/log; sync; ${SERVES}; ${IDLE}`;
    const livenessProbe = { httpGet: { port: 8080 }, periodSeconds: 2 };
    const crash = (more: object) => {
      const containers = [shell('store', script, { ...DATA, livenessProbe, ...more })];
      const set = statefulSet({ containers, terminationGracePeriodSeconds: 5 }, WITH_CLAIM);
      return deploy([set], { strikes: [strike('process.crash', 1_000)], timeoutMs: 60_000 });
    };
    expect(await crash({})).toMatchObject({
      verdict: 'failed',
      reason: expect.stringContaining('its liveness probe has got ECONNREFUSED'),
    });
    expect((await crash({ startupProbe: { ...livenessProbe, failureThreshold: 30 } })).verdict).toBe('passed');
  });

  it('a grace period that is shorter than the shutdown', async () => {
    const store = shell('store', "trap 'sleep 12; echo buffer >/data/log; sync; exit' TERM; sleep 999 & wait", DATA);
    const verdictWith = async (terminationGracePeriodSeconds: number) => {
      const set = statefulSet({ containers: [store], terminationGracePeriodSeconds }, WITH_CLAIM);
      const atEnd: SystemDefinition['atEnd'] = ({ durable, fail }) =>
        durable('log-0', '/data/log') || fail('the buffer is lost');
      return (await deploy([set], { strikes: [strike('process.terminate', 500)], atEnd })).verdict;
    };
    expect([await verdictWith(10), await verdictWith(15)]).toEqual(['failed', 'passed']);
  });

  it('an ordered set whose first pod needs the second to get ready again', async () => {
    const script = `[ -e /data/joined ] || touch /alone; touch /data/joined; sync; ${SERVES}; ${IDLE}`;
    const command = ['sh', '-c', '[ -e /alone ] || wget -qO- log-1.peers:8080'];
    const store = shell('store', script, { ...DATA, readinessProbe: { exec: { command }, periodSeconds: 3 } });
    const deleteBoth = (podManagementPolicy: string) => {
      const pod = { containers: [store], terminationGracePeriodSeconds: 1 };
      const set = statefulSet(pod, { ...WITH_CLAIM, replicas: 2, podManagementPolicy });
      const strikes = ['log-0', 'log-1'].map((host) => ({ ...strike('process.terminate', 500), host }));
      const peers = service('peers', { clusterIP: 'None', publishNotReadyAddresses: true });
      return deploy([set, peers], { strikes, timeoutMs: 5_000 });
    };
    expect(await deleteBoth('OrderedReady')).toMatchObject({
      verdict: 'failed',
      reason: expect.stringContaining('log-0 is not at work'),
    });
    expect((await deleteBoth('Parallel')).verdict).toBe('passed');
  });

  it('a store that assumes an order between two volumes', async () => {
    const check = 'if [ -e /journal/entry ]; then [ -e /ledgers/one ] || echo LOST; else';
    const verdictsOf = async (ledgers: object, sync = ':') => {
      const script = `${check} mkdir /ledgers/one; ${sync}; echo one | dd of=/journal/entry conv=fsync; fi; ${IDLE}`;
      const volumeMounts = [mount('journal', '/journal', { subPath: 'j' }), ledgers];
      const set = statefulSet(
        { containers: [shell('store', script, { volumeMounts })] },
        { volumeClaimTemplates: [claim('journal'), claim('ledgers')] },
      );
      const keys = {
        strikes: [strike('host.power-loss', 100)],
        logLines: { fatal: [/LOST/] },
        fileSystem: 'ext4' as const,
      };
      const system = defineSystem({
        root,
        ...read([set], { images: { store: image } }),
        faults: [],
        durationMs: 200,
        finalRestart: false,
        ...keys,
      });
      const verdicts = new Set<string>();
      // Each loses the folder about half of the time.
      for (let seed = 1; seed <= 12; seed++) verdicts.add((await replay(system, seed)).verdict);
      return [...verdicts];
    };
    expect(await verdictsOf(mount('ledgers', '/ledgers'))).toContain('failed');
    expect(await verdictsOf(mount('ledgers', '/ledgers'), 'sync /ledgers')).toEqual(['passed']);
    expect(await verdictsOf(mount('journal', '/ledgers', { subPath: 'l' }))).toEqual(['passed']);
  });
});
