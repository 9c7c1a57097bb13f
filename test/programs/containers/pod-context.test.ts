/** What the cluster adds to a pod, and what a pod loses when it is replaced. The containers are shell scripts. */

import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { systemOf } from '../../../src/commands/explore/seeds.ts';
import { defineSystem, type KubernetesOptions, type SystemDefinition } from '../../../src/library/node.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import type { World } from '../../../src/sim/world.ts';
import { Firewall } from '../../../src/system/pods/firewall.ts';
import type { Kubelet } from '../../../src/system/pods/kubelet.ts';
import { runOn } from '../../../src/system/prepare/system.ts';
import { scratch } from '../../support/scratch.ts';
import { needs } from '../linux/kit.ts';
import { busyboxImage, certificates, programFiles, workFolder, writeLayout } from './kit.ts';
import { claim, mount, object, read, service, shell, statefulSet } from './manifests.ts';

const root = workFolder();
const image = join(root, 'busybox');
if (needs('busybox')) beforeAll(() => void writeLayout(image, busyboxImage()));

const IDLE = 'trap exit TERM; sleep 9999 & wait';
const SERVES = 'mkdir /www; echo $HOSTNAME >/www/index.html; httpd -p 80 -h /www; httpd -p 81 -h /www';
const PEERS = service('peers', { clusterIP: 'None', publishNotReadyAddresses: true });
const TWO = { replicas: 2, podManagementPolicy: 'Parallel' };
const deletion = (atMs: number, host = 'log-0') => ({ fault: 'process.terminate', host, atMs }) as const;
const field = (name: string, fieldPath: string) => ({ name, valueFrom: { fieldRef: { fieldPath } } });

function setOf(script: string, container: object = {}, pod: object = {}, set: object = {}) {
  const spec = {
    containers: [shell('store', `${script}\n${IDLE}`, container)],
    terminationGracePeriodSeconds: 1,
    ...pod,
  };
  return statefulSet(spec, { volumeClaimTemplates: [claim('data')], ...set });
}

/** Returns a function that runs a seed, with other settings than its own if they are given. */
async function deploy(
  documents: readonly object[],
  more: Partial<SystemDefinition> = {},
  options: KubernetesOptions = {},
) {
  const pods = read(documents, { images: { store: image }, ...options });
  const system = await systemOf(
    defineSystem({ root, faults: [], durationMs: 1_000, finalRestart: false, ...pods, ...more }),
  );
  return async (settings?: RunPlan['settings'], seed = 1) => {
    const { subject, result } = await runOn(
      system,
      { ...system.draw(seed), ...(settings && { settings }) },
      { recording: false },
    );
    return { ...result, logs: subject.world.machines.map(({ id }) => subject.evidence.logs(id)) };
  };
}

const printedBy = async (...input: Parameters<typeof deploy>) => (await (await deploy(...input))()).logs[0]!;

describe('a replaced pod', () => {
  const env = [field('IP', 'status.podIP'), field('UID', 'metadata.uid'), { name: 'FIXED', value: '10.0.0.1/8' }];
  const volumes = [{ name: 'own', downwardAPI: { items: [{ path: 'uid', fieldRef: { fieldPath: 'metadata.uid' } }] } }];
  const set = setOf(
    'echo $(IP) $IP `hostname -i` $FIXED; grep $UID /own/uid',
    { env, volumeMounts: [mount('own', '/own')] },
    { volumes },
  );
  const at = (address: string): string => `${address} ${address} ${address} 10.0.0.1/8`;
  const strikes = [deletion(500)];

  it('has another address and uid, but keeps its address in a plan without that setting', async () => {
    const run = await deploy([set], { strikes });
    const [first, firstUid, second, secondUid] = (await run()).logs[0]!;
    expect([first, second, secondUid!.length]).toEqual([at('10.0.0.1'), at('10.0.0.100'), 36]);
    expect(secondUid).not.toBe(firstUid);
    expect((await run({})).logs[0]![2]).toBe(first);
  });

  it('keeps its address if the config says so, or gives it to another program', async () => {
    const clients = { user: { image, command: ['echo', '{ip:log-0}'] } };
    expect((await printedBy([set], { strikes }, { keepAddresses: true }))[2]).toBe(at('10.0.0.1'));
    expect((await printedBy([set], { strikes, clients }))[2]).toBe(at('10.0.0.1'));
  });

  it('is found by its name only after a delay, and its old address is silent until another pod has it', async () => {
    const asks =
      'ask() { wget -qO- $1 2>&1 | sed "s/.*(/(/"; }; sleep 0.5; ask log-1.peers; sleep 3; ask log-1.peers; ask log-1.peers; sleep 4; ask 10.0.0.2';
    const three = setOf(`${SERVES}; if [ $HOSTNAME = log-0 ]; then ${asks}; fi`, {}, {}, { ...TWO, replicas: 3 });
    const run = await deploy([three, PEERS], {
      strikes: [deletion(1_000, 'log-1'), deletion(8_000, 'log-2')],
      durationMs: 12_000,
    });
    const { logs } = await run({ podAddresses: 'reused', dnsCacheMs: 5_000 });
    expect(logs[0]).toEqual(['log-1', '(10.0.0.2): No route to host', 'log-1', 'log-2']);
  });

  it('is reached by a client under its name at once, and no longer at its old address', async () => {
    const script = `await new Promise((resolve) => setTimeout(resolve, 2500));
      for (const host of ['log-0', '10.0.0.1']) console.log(await fetch('http://' + host).then(({ ok }) => ok, ({ cause }) => cause.code));`;
    const clients = { user: { entry: join(scratch({ 'user.mjs': script }), 'user.mjs') } };
    const run = await deploy([setOf(SERVES)], { strikes, clients });
    expect((await run({ podAddresses: 'new', dnsCacheMs: 30_000 })).logs[1]).toEqual(['true', 'EHOSTUNREACH']);
  });

  it('does not get its emptyDir back from a power loss', async () => {
    const script = 'echo has `ls /scratch`; [ -e /data/once ] || { touch /scratch/old /data/once; sync; }';
    const mounts = { volumeMounts: [mount('data', '/data'), mount('scratch', '/scratch')] };
    const run = await deploy([setOf(script, mounts, { volumes: [{ name: 'scratch', emptyDir: {} }] })], {
      strikes: [...strikes, { fault: 'host.power-loss', host: 'log-0', atMs: 2_500 }],
    });
    expect((await run({ unsynced: 'lost' })).logs[0]).toEqual(['has', 'has', 'has']);
  });

  it.each([
    ['Always', '2770 2000 660 2000'],
    ['OnRootMismatch', '2700 2000 600 2000'],
  ])('finds the modes that fsGroup leaves with %s', async (fsGroupChangePolicy, later) => {
    const script =
      "umask 077; mkdir -p /data/a; touch /data/a/key; echo `id -G`, `stat -Lc '%a %g' /keys/k /data/a /data/a/key`";
    const pod = {
      securityContext: { runAsUser: 7, runAsGroup: 7, fsGroup: 2000, fsGroupChangePolicy },
      volumes: [{ name: 'keys', secret: { secretName: 'keys', defaultMode: 0o400 } }],
    };
    const documents = [
      setOf(script, { volumeMounts: [mount('data', '/data'), mount('keys', '/keys')] }, pod),
      object('Secret', 'keys', { stringData: { k: '' } }),
    ];
    expect(await printedBy(documents, { strikes })).toEqual(
      ['2700 2000 600 2000', later].map((each) => `7 2000, 440 2000 ${each}`),
    );
  });
});

it('refuses a container that would run as root despite runAsNonRoot', async () => {
  const pod = { securityContext: { runAsNonRoot: true } };
  await expect(deploy([setOf('id -u', {}, pod)])).rejects.toThrow('has runAsNonRoot and would run as root');
  expect(await printedBy([setOf('id -u', { securityContext: { runAsUser: 7 } }, pod)])).toEqual(['7']);
});

it('lets no link leave a mount', async () => {
  const volumeMounts = ['a', 'b'].map((subPath) => mount('data', `/${subPath}`, { subPath }));
  const printed = await printedBy([setOf('touch /a/1; ln /a/1 /a/2; ln /a/1 /b/3', { volumeMounts })]);
  expect(printed).toEqual(['ln: /b/3: Invalid cross-device link']);
});

it('makes the folder of a subPath in a volume that is also mounted whole', async () => {
  const volumeMounts = [mount('data', '/data'), mount('data', '/w', { subPath: 'log/wal' })];
  const script = 'ls /data/log; echo one >/w/1; echo two >/data/log/wal/2; cat /data/log/wal/1 /w/2';
  expect(await printedBy([setOf(script, { volumeMounts })])).toEqual(['wal', 'one', 'two']);
});

it('shows lost+found, the links of a ConfigMap, and the SRV record of a UDP port', async () => {
  const script = `echo data: $(ls /data /part | grep -c lost); rm -rf /data/lost+found
    echo $(readlink /conf/a) $(cat /conf/a /conf/in/b) $(ls -A /conf | wc -l) $(ls -A /inner) $(readlink /one)
    for p in udp tcp; do nslookup -type=srv _gossip._$p.peers.default.svc.cluster.local | grep -c '7946 log-0'; done`;
  const volumeMounts = [
    mount('data', '/data'),
    mount('more', '/part', { subPath: 'part' }),
    mount('conf', '/conf'),
    mount('conf', '/inner', { subPath: 'in' }),
    mount('conf', '/one', { subPath: 'a' }),
  ];
  const items = ['a', 'in/b'].map((path) => ({ key: 'a', path }));
  const ports = [{ name: 'gossip', port: 7946, protocol: 'UDP' }];
  const documents = [
    setOf(
      script,
      { volumeMounts },
      { volumes: [{ name: 'conf', configMap: { name: 'conf', items } }] },
      { volumeClaimTemplates: [claim('data'), claim('more')] },
    ),
    object('ConfigMap', 'conf', { data: { a: 'x' } }),
    service('peers', { clusterIP: 'None', publishNotReadyAddresses: true, ports }),
  ];
  const printed = await printedBy(documents, { strikes: [deletion(500)] }, { lostAndFound: true });
  expect(printed.slice(0, 4)).toEqual(['data: 1', '..data/a xx 4 b', '1', '0']);
  expect(printed).toContain('data: 0');
});

it('shows the account, the limits, the termination log and a service without pods', async () => {
  const script = `cd /var/run/secrets/kubernetes.io/serviceaccount 2>&- && echo * \`cat namespace\`
    echo bye >/dev/termination-log; cd /sys/fs/cgroup; echo \`cat /dev/termination-log cpu.max memory.max; grep -c cgroup2 /proc/mounts\``;
  const limited = {
    resources: { limits: { cpu: '250m', memory: '1Mi' } },
    securityContext: { readOnlyRootFilesystem: true },
  };
  expect(
    await printedBy(
      [setOf(`${script}; wget -q idle`, limited), service('idle', { selector: {} })],
      {},
      { namespace: 'prod' },
    ),
  ).toEqual([
    'ca.crt namespace token prod',
    'bye 25000 100000 1048576 1',
    expect.stringContaining('(10.96.1.1): Connection refused'),
  ]);
  const account = object('ServiceAccount', 'default', { automountServiceAccountToken: false });
  expect(await printedBy([setOf(script), account])).toEqual(['bye max 100000 max 0']);
});

describe('a network policy', () => {
  const asks = 'sleep 0.2; for port in 80 81; do timeout 1 wget -qO- 10.0.0.2:$port; done';

  it('holds between pods, but not for a pod itself or for a client', async () => {
    const policy = object('NetworkPolicy', 'p', {
      spec: { ingress: [{ from: [{ podSelector: {} }], ports: [{ port: 80 }] }] },
    });
    const clients = { user: { image, command: ['sh', '-ec', asks] } };
    const { logs, verdict } = await (
      await deploy([setOf(`${SERVES}; ${asks}`, {}, {}, TWO), policy], { clients, durationMs: 2_000 })
    )();
    expect([verdict, ...logs]).toEqual(['passed', ['log-1', 'Terminated'], ['log-1', 'log-1'], ['log-1', 'log-1']]);
  });

  it('lets the answer to a datagram pass', () => {
    const podOf = (name: string, context: object) => ({ machine: { name }, spec: { context } }) as Kubelet;
    const kubelets = new Map([podOf('a', { ingress: { b: [] } }), podOf('b', {})].entries());
    const firewall = new Firewall({} as World, kubelets);
    const sends = (from: number, to: number): boolean =>
      firewall.admits({ protocol: 'UDP', from, to, fromPort: from, toPort: to, address: '' });
    expect([sends(1, 0), sends(0, 1), sends(1, 0)]).toEqual([false, true, true]);
  });

  it('is named if it keeps a pod from getting ready', async () => {
    const readinessProbe = { exec: { command: ['wget', '-qO-', 'log-0.peers'] }, periodSeconds: 1 };
    const policy = object('NetworkPolicy', 'p', { spec: { egress: [{ to: [{ podSelector: {} }] }] } });
    await expect(deploy([setOf(SERVES, { readinessProbe }), PEERS, policy], { timeoutMs: 1_000 })).rejects.toThrow(
      'A NetworkPolicy dropped packets from log to the name server',
    );
  });
});

it('says that a pod has called the API', async () => {
  const calls = 'nc $KUBERNETES_SERVICE_HOST 443 || exit 1';
  await expect(deploy([setOf(calls)])).rejects.toThrow("a call of Kubernetes' API is not simulated");
  await expect(
    deploy([setOf('', {}, { initContainers: [shell('init', calls)] })], { timeoutMs: 1_000 }),
  ).rejects.toThrow("A pod has called Kubernetes' API");
});

describe('an HTTPS probe', () => {
  const store = join(root, 'openssl');
  const answers = { up: 'HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n', down: 'HTTP/1.0 503 No\r\n\r\n' };
  if (needs('openssl'))
    beforeAll(
      () => void writeLayout(store, busyboxImage({ ...programFiles('openssl'), ...certificates(), ...answers })),
    );
  const probing = (path: string, flags: string) => {
    const readinessProbe = { httpGet: { scheme: 'HTTPS', port: 443, path }, periodSeconds: 1 };
    const set = setOf(`openssl s_server -HTTP -accept 443 -cert crt -key key ${flags} &`, { readinessProbe });
    return deploy([set], { timeoutMs: 1_000 }, { images: { store } });
  };

  it.each(['', '-groups P-256 -ciphersuites TLS_AES_256_GCM_SHA384 -verify 1 -max_send_frag 512'])(
    'passes and replays (%#)',
    async (flags) => {
      const run = await probing('/up', flags);
      expect(await run()).toMatchObject({ verdict: 'passed', traceHash: (await run()).traceHash });
    },
  );

  it('fails by its status, and names a server without TLS 1.3', async () => {
    await expect(probing('/down', '')).rejects.toThrow('has got the status 503');
    await expect(probing('/up', '-tls1_2')).rejects.toThrow('without TLS 1.3 is not simulated');
  });
});
