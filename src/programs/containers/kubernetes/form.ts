/** The forms of the kinds of objects that are simulated. */
import { z } from 'zod';
import { COUNT, FLAG, LABEL, PORT, type Tables, TEXT, TEXTS } from './keys.ts';
import { claimForm, podForm } from './pod-form.ts';

const METADATA = z.object({ labels: TEXTS.default({}), annotations: TEXTS.default({}) }).prefault({});
const BASE64 = TEXT.transform((text) => text.replace(/\s/g, ''))
  .refine((text) => /^[A-Za-z0-9+/]*={0,2}$/.test(text) && text.length % 4 === 0, 'expected base64')
  .transform((text) => Buffer.from(text, 'base64'));
const KEY = TEXT.regex(/^(?!\.\.?$)[\w.-]+$/, 'expected a key of letters, digits, dots and dashes');
const PLAIN = z
  .record(
    KEY,
    TEXT.transform((text) => Buffer.from(text)),
  )
  .default({});
const ENCODED = z.record(KEY, BASE64).default({});
const OF_ANY = ['apiVersion', 'kind', 'metadata', 'status'];
const OF_CONTROLLERS = ['selector', 'revisionHistoryLimit'];

/** The three kinds of workloads have one form, so each of its keys exists for one of them at least. */
function workloadForm(tables: Tables, kind: string) {
  const { keys } = tables;
  // A deployment's pods are replaced one by one, whatever these allow.
  const rolling =
    kind === 'Deployment'
      ? { withoutEffect: ['maxSurge', 'maxUnavailable'] }
      : { usual: { partition: /^0$/, maxUnavailable: /^1$/ } };
  const strategy = keys({
    type: z.enum(['RollingUpdate', 'OnDelete', 'Recreate']).optional(),
    rollingUpdate: keys({}, rolling).optional(),
  }).optional();
  const claim = z.object({ metadata: z.object({ name: LABEL }), spec: claimForm(tables) });
  const ofJobs = ['backoffLimit', 'ttlSecondsAfterFinished', 'activeDeadlineSeconds', 'podReplacementPolicy'];
  const spec = keys(
    {
      replicas: COUNT.default(1),
      template: z.object({ metadata: METADATA, spec: podForm(tables) }, 'expected the template of a pod'),
      serviceName: LABEL.or(z.literal('')).optional(),
      podManagementPolicy: z.enum(['OrderedReady', 'Parallel', '']).optional(),
      updateStrategy: strategy,
      strategy,
      manualSelector: FLAG.optional(),
      minReadySeconds: COUNT.optional(),
      volumeClaimTemplates: z.array(claim).default([]),
      ordinals: keys({}, { usual: { start: /^0$/ } }).optional(),
      persistentVolumeClaimRetentionPolicy: keys(
        {},
        { withoutEffect: ['whenDeleted'], usual: { whenScaled: /^Retain$/ } },
      ).optional(),
    },
    {
      withoutEffect: [...OF_CONTROLLERS, ...ofJobs, 'progressDeadlineSeconds'],
      usual: { parallelism: /^1$/, completions: /^1$/, completionMode: /^NonIndexed$/ },
    },
  );
  return keys({ spec }, { withoutEffect: OF_ANY });
}

function serviceForm({ keys, refuse }: Tables) {
  const port = keys(
    { name: TEXT.optional(), port: PORT, targetPort: TEXT.optional(), protocol: TEXT.optional() },
    { withoutEffect: ['appProtocol', 'nodePort'] },
  );
  // biome-ignore format: a table
  const fromOutside = [
    'clusterIPs', 'externalIPs', 'externalTrafficPolicy', 'healthCheckNodePort', 'loadBalancerIP', 'loadBalancerClass',
    'loadBalancerSourceRanges', 'allocateLoadBalancerNodePorts', 'sessionAffinityConfig', 'trafficDistribution',
  ];
  const spec = keys(
    {
      selector: TEXTS.default({}),
      ports: z.array(port).default([]),
      clusterIP: z.union([z.enum(['None', '']), z.ipv4()], 'expected None or an IPv4 address').optional(),
      publishNotReadyAddresses: FLAG.optional(),
    },
    {
      withoutEffect: fromOutside,
      usual: {
        type: /^(ClusterIP|NodePort|LoadBalancer)$/,
        sessionAffinity: /^None$/,
        internalTrafficPolicy: /^Cluster$/,
        ipFamilies: /^IPv4$/,
        ipFamilyPolicy: /^(SingleStack|PreferDualStack)$/,
      },
    },
  ).superRefine(({ clusterIP, ports }, context) => {
    if (clusterIP !== 'None' && ports.some(({ protocol }) => (protocol || 'TCP') !== 'TCP'))
      refuse(context, 'ports', 'a protocol other than TCP is not simulated behind a cluster IP', 'protocol');
  });
  return keys({ spec }, { withoutEffect: OF_ANY });
}

function policyForm({ keys }: Tables) {
  const expression = z.object({
    key: TEXT,
    operator: z.enum(['In', 'NotIn', 'Exists', 'DoesNotExist']),
    values: z.array(TEXT).default([]),
  });
  const selector = keys({ matchLabels: TEXTS.default({}), matchExpressions: z.array(expression).default([]) });
  const peer = keys({
    podSelector: selector.optional(),
    namespaceSelector: selector.optional(),
    ipBlock: z.object({ cidr: TEXT, except: z.array(TEXT).default([]) }).optional(),
  });
  const port = keys({
    protocol: z.enum(['TCP', 'UDP', 'SCTP']).default('TCP'),
    port: TEXT.optional(),
    endPort: PORT.optional(),
  });
  const [peers, ports] = [z.array(peer).default([]), z.array(port).default([])];
  const ingress = keys({ from: peers, ports }).transform((rule) => ({ peers: rule.from, ports: rule.ports }));
  const egress = keys({ to: peers, ports }).transform((rule) => ({ peers: rule.to, ports: rule.ports }));
  const spec = keys({
    podSelector: selector.prefault({}),
    policyTypes: z.array(z.enum(['Ingress', 'Egress'])).default([]),
    ingress: z.array(ingress).default([]),
    egress: z.array(egress).default([]),
  });
  return keys({ spec: spec.prefault({}) }, { withoutEffect: OF_ANY });
}

export function formsFor(tables: Tables) {
  const rules = { withoutEffect: [...OF_ANY, 'immutable', 'type'] };
  return {
    workload: (kind: string) => workloadForm(tables, kind),
    Service: serviceForm(tables),
    NetworkPolicy: policyForm(tables),
    ConfigMap: tables
      .keys({ data: PLAIN, binaryData: ENCODED }, rules)
      .transform(({ data, binaryData }) => ({ ...data, ...binaryData })),
    Secret: tables
      .keys({ data: ENCODED, stringData: PLAIN }, rules)
      .transform(({ data, stringData }) => ({ ...data, ...stringData })),
    PersistentVolumeClaim: z.object({ spec: claimForm(tables) }).transform(({ spec }) => spec),
  };
}

export type WorkloadSpec = z.output<ReturnType<typeof workloadForm>>['spec'];
export type ServiceSpec = z.output<ReturnType<typeof serviceForm>>['spec'];
export type PolicySpec = z.output<ReturnType<typeof policyForm>>['spec'];
