/** Reading manifests. test/programs/containers/pods.test.ts runs them. */
import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { kubernetes } from '../../../src/library/node.ts';
import { masked } from '../../../src/plan/secrets/masking.ts';
import { podNoticesOf } from '../../../src/system/definition/pod-notices.ts';
import { firedrillIn } from '../../support/firedrill.ts';
import { scratch } from '../../support/scratch.ts';
import { userProject } from '../../support/user-project.ts';
import { claim, mount, object, read, service, shell, statefulSet, textOf } from './manifests.ts';

const main = (more: object = {}) => shell('store', 'serve', more);
const withMain = (more: object, pod: object = {}) => statefulSet({ containers: [main(more)], ...pod });
const field = (name: string, fieldPath: string) => ({ name, valueFrom: { fieldRef: { fieldPath } } });
const job = (name: string, annotations: object) => ({
  ...object('Job', name, { spec: { template: { spec: { containers: [main()] } } } }),
  metadata: { name, annotations },
});

const CLUSTER = [
  service('peers', { clusterIP: 'None', ports: [{ port: 7000 }] }),
  service('log', { ports: [{ name: 'client', port: 80, targetPort: 'api' }] }),
  object('ConfigMap', 'settings', { data: { 'run.sh': 'one\ntwo\n' } }),
  statefulSet(
    {
      containers: [
        main({
          ports: [{ name: 'api', containerPort: 8080 }],
          livenessProbe: { httpGet: { port: 'api', path: 'up' }, periodSeconds: 5 },
          volumeMounts: [mount('data', '/data'), mount('settings', '/conf')],
        }),
      ],
      volumes: [{ name: 'settings', configMap: { name: 'settings', defaultMode: 493 } }],
    },
    { replicas: 3, volumeClaimTemplates: [claim('data', '1.5Ki'), claim('unused')] },
  ),
];

it('makes a host of each pod', () => {
  const { services } = read(CLUSTER, { namespace: 'prod' });
  expect(Object.keys(services)).toEqual(['log-0', 'log-1', 'log-2']);
  expect(services['log-2']).toMatchObject({
    hostname: 'log-2',
    dependsOn: { 'log-1': 'healthy' },
    env: { LOG_SERVICE_HOST: '10.96.1.1', LOG_PORT: 'tcp://10.96.1.1:80', LOG_SERVICE_PORT_CLIENT: '80' },
    volumes: [{ name: 'data' }, { contents: { 'run.sh': { data: Buffer.from('one\ntwo\n'), mode: 0o755 } } }],
    pod: {
      namespace: 'prod',
      livenessProbe: { port: 8080, path: '/up', periodSeconds: 5 },
      services: [{ name: 'log', ports: [{ port: 80, targetPort: 8080 }] }, { name: 'peers' }],
    },
  });
  expect(services['log-2']!.disks).toEqual({ data: { bytes: 4_096 } });
});

describe('manifests as people save them give the same system', () => {
  const text = textOf(CLUSTER);
  it.each(
    Object.entries({
      'a List': textOf([{ apiVersion: 'v1', kind: 'List', items: CLUSTER }]),
      JSON: JSON.stringify({ apiVersion: 'v1', kind: 'List', items: CLUSTER }, null, '\t'),
      CRLF: text.replaceAll('\n', '\r\n'),
      'a byte-order mark': `\uFEFF${text}`,
      'UTF-16': Buffer.from(`\uFEFF${text}`, 'utf16le'),
      'empty documents': `---\n# Source: nothing\n---\n\n---\n{}\n---\n${text}...\n---\nnull\n`,
      'quoted numbers': text.replace(/: (\d+)$/gm, ': "$1"'),
      'an octal mode': text.replace('493', '0755'),
      'keys without a value': text.replace(
        '  replicas: 3',
        '  replicas: 3\n  minReadySeconds:\n  updateStrategy: null',
      ),
      'a key twice': text.replace('  replicas: 3', '  replicas: 1\n  replicas: 3'),
      'another order': textOf(CLUSTER.toReversed()),
    }),
  )('%s', (_, saved) => expect(read(saved)).toEqual(read(text)));

  it('a folder', () => {
    const folder = scratch({
      'a.yml': textOf(CLUSTER.slice(0, 3)),
      'b.json': JSON.stringify(CLUSTER[3]),
      'README.md': 'text',
    });
    expect(kubernetes(folder)).toEqual(read(text));
  });
});

it('works out variables as the kubelet does', () => {
  const env = [
    field('POD', 'metadata.name'),
    field('INDEX', "metadata.labels['apps.kubernetes.io/pod-index']"),
    field('IP', 'status.podIP'),
    { name: 'A', value: '$(POD) $$(POD) $(LATER) $(MAP_B) $POD $(' },
    { name: 'LATER', valueFrom: { secretKeyRef: { name: 'keys', key: 'a' } } },
    { name: 'MAP_C', valueFrom: { configMapKeyRef: { name: 'absent', key: 'c', optional: true } } },
    { name: 'MILLI', valueFrom: { resourceFieldRef: { resource: 'requests.cpu', divisor: '1m' } } },
  ];
  const keys = {
    env,
    envFrom: [{ prefix: 'MAP_', configMapRef: { name: 'map' } }],
    args: ['$(LATER)'],
    resources: { requests: { cpu: '0.3' } },
  };
  const secret = object('Secret', 'keys', { data: { a: btoa('plain-looking') } });
  const program = read([withMain(keys), secret, object('ConfigMap', 'map', { data: { B: 'b', C: '$(POD)' } })])
    .services['log-0']!;
  expect(program.env).toMatchObject({
    INDEX: '0',
    IP: '{ip:log-0}',
    A: 'log-0 $(POD) $(LATER) b $POD $(',
    MAP_C: '$(POD)',
    MILLI: '300',
  });
  expect(program.command).toEqual(['plain-looking']);
  expect(masked(`plain-looking ${btoa('plain-looking')}`)).toMatch(/^<secret:a> <secret:a>=*$/);
});

it("follows Helm's hooks", () => {
  const hooks = ['pre-install,pre-upgrade', 'post-install', 'test', 'pre-delete'].map((hook, at) =>
    job(`job-${at}`, { 'helm.sh/hook': hook }),
  );
  const { services, jobs } = read([withMain({}), ...hooks]);
  expect([Object.keys(jobs), services['log-0']!.dependsOn]).toEqual([['job-0', 'job-1'], { 'job-0': 'completed' }]);
});

it('replaces images, and leaves out workloads and containers', () => {
  const documents = [
    statefulSet({ containers: [main(), shell('metrics', '', { image: 'other', tty: true })] }),
    job('tidy', {}),
  ];
  const { services, jobs } = read(documents, { images: { store: './store.tar' }, without: ['log/metrics', 'tidy'] });
  expect([services['log-0']!.image, services['log-0']!.pod!.sidecars, jobs]).toEqual(['./store.tar', undefined, {}]);
  expect(() => read(documents, { images: { stor: './store.tar' } })).toThrow('images: the input has no stor');
  expect(() => read(documents, { without: ['metrics'] })).toThrow('without: the input has no metrics');
});

const contextOf = (...input: Parameters<typeof read>) => read(...input).services['log-0']!.pod!.context!;
const binding = object('RoleBinding', 'peers', { subjects: [{ kind: 'ServiceAccount', name: 'default' }] });
const ofClaim = { volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'one' } }] };

it.each([
  [
    [withMain({}, { hostNetwork: true })],
    'hostNetwork',
    'log.yaml:19:7: StatefulSet log: spec.template.spec.hostNetwork: hostNetwork is not simulated',
  ],
  [[withMain({ madeUp: 1 })], 'madeUp', 'containers[0].madeUp'],
  [[withMain({ securityContext: { privileged: true } })], 'privileged', 'securityContext.privileged'],
  [[withMain({ readinessProbe: { grpc: { port: 1 } } })], 'readinessProbe', 'grpc is not simulated'],
  [[withMain({}, { dnsPolicy: 'None' })], 'dnsPolicy', 'not simulated with this value'],
  [
    [withMain({ volumeMounts: [mount('v', '/v')] }, { volumes: [{ name: 'v', hostPath: { path: '/srv' } }] })],
    'hostPath',
    'the files of a node',
  ],
  [
    [statefulSet({ containers: [main()], ...ofClaim }, { replicas: 2 })],
    'claimName',
    'several pods mount the claim one',
  ],
  [[withMain({}), service('db', { type: 'ExternalName' })], 'type', 'Service db: spec.type'],
  [[withMain({}), object('CronJob', 'backup')], 'CronJob', 'the kind CronJob is not simulated'],
  [
    [withMain({}), { ...object('EtcdCluster', 'c'), apiVersion: 'etcd.io/v1' }],
    'EtcdCluster',
    "call Kubernetes' API are out of scope",
  ],
  [[withMain({}), object('MutatingWebhookConfiguration', 'm')], 'MutatingWebhookConfiguration', 'no webhook is called'],
])('refuses what is not simulated, until it is ignored by name (%#)', (documents, word, problem) => {
  expect(() => read(documents)).toThrow(problem);
  expect(() => read(documents)).toThrow(`add '${word}' to \`ignore\``);
  expect(JSON.stringify(read(documents, { ignore: [word] }))).not.toMatch(/\/srv|Probe"/);
  expect(Object.keys(contextOf(documents, { ignore: [word] }).notSimulated!)).toEqual([expect.stringContaining(word)]);
});

it('accepts a role binding, and lists it', () => {
  expect(Object.keys(contextOf([withMain({}), binding]).notSimulated!)).toEqual([
    "RoleBinding peers (no pod can reach Kubernetes' API)",
  ]);
});

it('simulates limits, policies and HTTPS probes, unless they are ignored', () => {
  const keys = { resources: { limits: { memory: '1Ki' } }, livenessProbe: { httpGet: { port: 1, scheme: 'HTTPS' } } };
  const simulated = (ignore: string[]) => {
    const { context, livenessProbe } = read([withMain(keys), object('NetworkPolicy', 'closed')], { ignore }).services[
      'log-0'
    ]!.pod!;
    return [context!.limits, context!.ingress, livenessProbe?.usesTls];
  };
  expect(simulated([])).toEqual([{ store: { memory: 1_024 } }, { 'log-0': [] }, true]);
  expect(simulated(['limits', 'NetworkPolicy', 'livenessProbe'])).toEqual([{}, undefined, undefined]);
});

const from = (...peers: object[]) => ({ ingress: [{ from: peers, ports: [{ port: 'api' }] }] });
const inNamespace = (name: string) => ({ matchLabels: { 'kubernetes.io/metadata.name': name } });
const PRIVATE = ['192.168.0.0/16', '10.128.0.0/9', '10.0.0.0/9', '172.16.0.0/12'];
const API = [{ protocol: 'TCP', from: 80, to: 80 }];

it.each([
  [from(), API],
  [from({ podSelector: { matchLabels: { app: 'web' } } }), []],
  [from({ podSelector: { matchExpressions: [{ key: 'tier', operator: 'NotIn', values: ['web'] }] } }), API],
  [from({ podSelector: {}, namespaceSelector: inNamespace('other') }), []],
  [from({ podSelector: {} }, { namespaceSelector: inNamespace('other') }), API],
  [from({ ipBlock: { cidr: '203.0.113.0/24' } }), []],
  [{ ingress: [{ ports: [{ protocol: 'UDP', port: 1, endPort: 9 }] }] }, [{ protocol: 'UDP', from: 1, to: 9 }]],
  [from({ ipBlock: { cidr: '0.0.0.0/0', except: PRIVATE } }), []],
  [from({ ipBlock: { cidr: '0.0.0.0/0', except: PRIVATE.slice(1) } }), API],
  [from({ ipBlock: { cidr: '10.244.0.0/16', except: ['10.244.0.0/24'] } }), API],
  [from({ ipBlock: { cidr: '100.64.0.0/10' } }), API],
  [from({ ipBlock: { cidr: '10.1.2.3/32' } }), []],
  [{ ingress: [{ ports: [{ protocol: 'UDP', port: 'api' }] }] }, []],
  [{ policyTypes: ['Egress'] }, undefined],
  [{ podSelector: { matchLabels: { app: 'web' } } }, undefined],
])('works out the ports that a policy leaves open (%#)', (spec, open) => {
  const set = statefulSet({ containers: [main({ ports: [{ name: 'api', containerPort: 80 }] })] }, { replicas: 2 });
  expect(contextOf([set, object('NetworkPolicy', 'p', { spec })]).ingress?.['log-1']).toEqual(open);
});

it.each([
  [{ cidr: '0.0.0.0/0', except: PRIVATE }, true],
  [{ cidr: '10.96.0.10/32' }, undefined],
])('works out whether the block %j closes the name server', (ipBlock, lacksDns) => {
  const policy = object('NetworkPolicy', 'p', { spec: { egress: [{ to: [{ ipBlock }] }] } });
  expect(contextOf([withMain({}), policy]).lacksDns).toBe(lacksDns);
});

it.each(['job-name', 'batch.kubernetes.io/job-name'])('gives the pod of a job the label %s', (label) => {
  const spec = { ingress: [{ from: [{ podSelector: { matchLabels: { [label]: 'fill' } } }], ports: [{ port: 80 }] }] };
  const open = [false, true].map((manualSelector) => {
    const job = object('Job', 'fill', {
      apiVersion: 'batch/v1',
      spec: { manualSelector, template: { spec: { containers: [main()] } } },
    });
    return contextOf([withMain({}), job, object('NetworkPolicy', 'p', { spec })]).ingress!['fill'];
  });
  expect(open).toEqual([API, []]);
});

it('lists lost+found as not simulated until the config decides', () => {
  const set = statefulSet(
    { containers: [main({ volumeMounts: [mount('v', '/v')] })] },
    { volumeClaimTemplates: [claim('v')] },
  );
  const notices = [{}, { lostAndFound: false }].map((options) => podNoticesOf(read([set], options)));
  expect(notices).toEqual([[expect.stringContaining('lost+found')], []]);
});

it('gives out the values of secrets', () => {
  const { secret } = read([withMain({}), object('Secret', 'keys', { data: { word: btoa('sesame') } })]);
  expect(secret('keys', 'word')).toBe('sesame');
  expect(() => secret('key', 'word')).toThrow(/no Secret key\n.*name one of keys/);
  expect(() => secret('keys', 'toString')).toThrow('has no key toString');
});

it('lets a template of claims replace a volume of its name', () => {
  const pod = { containers: [main({ volumeMounts: [mount('v', '/v')] })], ...ofClaim };
  const { services } = read([statefulSet(pod, { replicas: 2, volumeClaimTemplates: [claim('v')] })]);
  expect(services['log-1']!.disks).toEqual({ v: { bytes: 2 ** 30 } });
});

const doubling = Array.from({ length: 40 }, (_, at) => ({ name: `V${at + 1}`, value: `$(V${at})$(V${at})` }));
const aliases = Array.from({ length: 9 }, (_, at) => `k${at + 1}: &k${at + 1} [${`*k${at},`.repeat(9)}]`).join('\n');

it.each([
  ['#'.repeat(4 * 2 ** 20 + 1), 'larger than 4 MiB'],
  ['['.repeat(100_000), 'nested too deeply'],
  [`k0: &k0 x\n${aliases}`, 'a YAML bomb'],
  [[withMain({ env: doubling })], 'longer than 128 KiB'],
  [[statefulSet({ containers: [main()] }, { replicas: 2e9 })], 'more than 64 pods'],
  [[statefulSet({ containers: [main()] }, { replicas: 'three' })], 'spec.replicas: expected a whole number'],
  [[withMain({ envFrom: [{ secretRef: { name: 'keys' } }] })], 'there is no Secret keys'],
  [[withMain({ volumeMounts: [mount('data', '/data')] })], 'there is no such volume'],
  [[withMain({}), object('Secret', 'keys', { data: { a: 'not base64!' } })], 'Secret keys: data.a: expected base64'],
  ['kind: {{ .Values.kind }}\n{{- if x }}', "this is a chart's template"],
  ['services: {a: {image: store}}', 'this looks like a Compose file'],
  [[withMain({}), object('SERVICE', 'log')], /has no kind SERVICE; write Service$/],
  [`\`\`\`yaml\n${textOf(CLUSTER)}\`\`\``, 'a Markdown code fence'],
  [textOf(CLUSTER).replace('replicas: ', 'replicas:\u00a0'), 'no-break space'],
  [textOf(CLUSTER).replace('  name: peers', '\u00a0\u00a0name: peers'), 'no-break space'],
  [[service('log', {})], 'no StatefulSet or Deployment'],
])('rejects bad input (%#)', (documents, problem) => {
  expect(() => read(documents)).toThrow(problem);
});

describe("the user's own tool", () => {
  function withTool(name: string, script: string, files: Record<string, string>): string {
    const folder = scratch({ [`bin/${name}`]: `#!/bin/sh\n${script}`, 'output.yaml': textOf(CLUSTER), ...files });
    chmodSync(join(folder, 'bin', name), 0o755);
    vi.stubEnv('PATH', `${folder}/bin:/usr/bin:/bin`);
    onTestFinished(() => void vi.unstubAllEnvs());
    return folder;
  }
  const PRINTS = 'cd "$(dirname "$0")/.."; echo "$@" >asked; cat output.yaml';

  it('renders a chart', () => {
    const folder = withTool('helm', PRINTS, { 'chart/Chart.yaml': '' });
    expect(kubernetes(join(folder, 'chart'), { release: 'one', values: [join(folder, 'a b.yaml')] })).toEqual(
      read(CLUSTER),
    );
    expect(readFileSync(join(folder, 'asked'), 'utf8')).toBe(
      `template one ${folder}/chart --namespace default --values ${folder}/a b.yaml\n`,
    );
  });

  it('renders a kustomization', () => {
    const folder = withTool('kustomize', PRINTS, { 'base/kustomization.yaml': '' });
    expect(kubernetes(join(folder, 'base/kustomization.yaml'))).toEqual(read(CLUSTER));
  });

  it('passes on what it complains of', () => {
    const folder = withTool('helm', 'echo Error: no such value >&2; exit 1', { 'Chart.yaml': '' });
    expect(() => kubernetes(folder)).toThrow(/has failed: Error: no such value.*--values/s);
  });

  describe('a chart that gives other output each time', () => {
    const chartOf = (documents: readonly object[]): string =>
      withTool('helm', 'sed s/RANDOM/$(printf r%09d $$)/ "$(dirname "$0")/../output.yaml"', {
        'Chart.yaml': '',
        'output.yaml': textOf(documents),
        'own.yaml': textOf([object('ConfigMap', 'keys', { data: { word: 'fixed' } })]),
      });

    it('gets a stand-in in a secret, which is masked', () => {
      const chart = chartOf([...CLUSTER, object('Secret', 'made', { stringData: { made: 'RANDOM' } })]);
      const [one, other] = [1, 2].map(() => kubernetes(chart).secret('made', 'made'));
      expect([one, masked(one!)]).toEqual([other, '<secret:made>']);
    });

    it('is refused by any other key that differs, unless a later file replaces the object', () => {
      const chart = chartOf([...CLUSTER, object('ConfigMap', 'keys', { data: { user: 'me', word: 'RANDOM' } })]);
      expect(() => kubernetes(chart)).toThrow(/^[^\n]*ConfigMap keys: data.word: the chart gives this[^\n]*$/);
      expect(kubernetes([chart, join(chart, 'own.yaml')])).toEqual(read(CLUSTER));
    });

    it('is read if only annotations and the objects of its tests differ', () => {
      const set = withMain({ env: [field('ROLL', "metadata.annotations['roll']")] });
      Object.assign(Object(set).spec.template.metadata, { annotations: { roll: 'RANDOM' } });
      const chart = chartOf([set, job('test-RANDOM', { 'helm.sh/hook': 'test' })]);
      expect(kubernetes(chart)).toEqual(kubernetes(chart));
    });
  });
});

it('init finds the manifests, and writes a config that reads them', () => {
  const folder = userProject({ 'deploy/log.yaml': textOf(CLUSTER) });
  const { code, out } = firedrillIn(folder, 'init', '--json');
  expect([code, JSON.parse(out).found]).toEqual([
    2,
    { manifests: 'deploy', images: 'store:1', nodes: 'the 3 pods of StatefulSet log' },
  ]);
  expect(readFileSync(join(folder, 'firedrill.config.mjs'), 'utf8')).toContain(
    `kubernetes(new URL('./deploy', import.meta.url)`,
  );
});
