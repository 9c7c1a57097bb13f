import { type Document, valueAt } from '../../../../documents.ts';
import { addressOf } from '../../../../host-fleet.ts';
import type { Kubernetes, Naming } from '../../../../kubernetes/kubernetes.ts';
import type { Policy, PolicyRule, Service } from '../../../../kubernetes/objects.ts';
import { type Call, fail, gap } from '../../../../tool.ts';
import type { Resource } from '../api.ts';
import { age, head, invalid, metadataOf, only, set, soleAt } from './fields.ts';
import { containerOf } from './pods.ts';

export function clusterIp({ services }: Kubernetes, service: Service): string {
  return `10.96.0.${20 + services.indexOf(service)}`;
}

export function serviceOf(call: Call, cluster: Kubernetes, service: Service): Resource {
  const { name, app, port } = service;
  const { naming } = cluster;
  const address = clusterIp(cluster, service);
  const endpoints = cluster.endpoints(name).map((machine) => `${addressOf(machine)}:${port}`);
  return {
    name,
    document: {
      ...head(call, 'Service', metadataOf(naming, name)),
      spec: {
        clusterIP: address,
        ports: [{ port, protocol: 'TCP' }],
        selector: { [naming.appLabel]: app },
        type: 'ClusterIP',
      },
    },
    container: () =>
      containerOf(
        cluster.workload(app)?.pods.find(({ ready }) => ready) ?? fail(1, 'error: timed out waiting for the condition'),
      ),
    cells: [name, 'ClusterIP', address, '<none>', `${port}/TCP`, age(call, 0), selectorText(naming, app)],
    describe: () => [
      `Selector:      ${selectorText(naming, app)}`,
      `IP:            ${address}`,
      `Endpoints:     ${endpoints.join(',')}`,
    ],
    patch: (patch) => set(service, 'app', String(soleAt(call, patch, 'spec', 'selector', naming.appLabel) ?? app)),
  };
}

export function endpointsOf(call: Call, cluster: Kubernetes, { name, port }: Service): Resource {
  const ips = cluster.endpoints(name).map((machine) => addressOf(machine));
  const subsets =
    ips.length === 0 ? undefined : [{ addresses: ips.map((ip) => ({ ip })), ports: [{ port, protocol: 'TCP' }] }];
  return {
    name,
    document: { ...head(call, 'Endpoints', metadataOf(cluster.naming, name)), subsets },
    cells: [name, ips.map((ip) => `${ip}:${port}`).join(',') || '<none>', age(call, 0)],
  };
}

const selectorText = (naming: Naming, app: string): string => (app === '' ? '<none>' : `${naming.appLabel}=${app}`);
const selectorOf = (naming: Naming, app: string): Document => ({
  podSelector: app === '' ? {} : { matchLabels: { [naming.appLabel]: app } },
});

export function policyManifest(naming: Naming, { name, app, ingress, egress }: Policy): Document {
  const rulesOf = (rules: readonly PolicyRule[] | undefined, side: string): Document[] | undefined =>
    rules?.map(({ apps, ports }) => ({
      [side]: apps.map((each) => selectorOf(naming, each)),
      ports: ports.map((port) => ({ port })),
    }));
  const policyTypes = [...(ingress === undefined ? [] : ['Ingress']), ...(egress === undefined ? [] : ['Egress'])];
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: metadataOf(naming, name),
    spec: { ...selectorOf(naming, app), policyTypes, ingress: rulesOf(ingress, 'from'), egress: rulesOf(egress, 'to') },
  };
}

export function readPolicy(call: Call, naming: Naming, name: string, manifest: unknown): Policy {
  const spec = valueAt(manifest, 'spec');
  const list = (value: unknown, field: string): unknown[] => {
    const found = valueAt(value, field) ?? [];
    return Array.isArray(found) ? found : invalid(found, `${field} must be a list`);
  };
  const appOf = (selector: unknown): string => String(soleAt(call, selector, 'matchLabels', naming.appLabel) ?? '');
  const rulesOf = (direction: string, side: string): PolicyRule[] =>
    list(spec, direction).map((rule) => ({
      apps: list(rule, side).map((peer) => appOf(only(call, peer, 'podSelector'))),
      ports: list(rule, 'ports').map(
        (port) => Number(only(call, port, 'port', 'protocol')) || gap(call.args, 'a port without a number'),
      ),
    }));
  const [ingress, egress, types] = [rulesOf('ingress', 'from'), rulesOf('egress', 'to'), list(spec, 'policyTypes')];
  return {
    name,
    app: appOf(only(call, spec, 'podSelector', 'policyTypes', 'ingress', 'egress')),
    ...(types.length === 0 || types.includes('Ingress') ? { ingress } : {}),
    ...((types.length === 0 ? egress.length > 0 : types.includes('Egress')) ? { egress } : {}),
  };
}

export function policyOf(call: Call, cluster: Kubernetes, policy: Policy): Resource {
  const { name, app } = policy;
  const { naming } = cluster;
  const told = (direction: 'ingress' | 'egress', side: string): string[] => {
    const rules = policy[direction]?.flatMap(({ apps, ports }) => [
      `    To Port: ${ports.join(', ') || '<any>'}`,
      `    ${side}: ${apps.map((each) => selectorText(naming, each)).join(', ') || '<any>'}`,
    ]);
    if (rules === undefined) return [`  Not affecting ${direction} traffic`];
    return [`  Allowing ${direction} traffic:`, ...(rules.length > 0 ? rules : ['    <none>'])];
  };
  return {
    name,
    document: { ...policyManifest(naming, policy), ...head(call, 'NetworkPolicy', metadataOf(naming, name)) },
    cells: [name, selectorText(naming, app), age(call, 0)],
    describe: () => [
      'Spec:',
      `  PodSelector:     ${selectorText(naming, app)}`,
      ...told('ingress', 'From'),
      ...told('egress', 'To'),
    ],
    remove() {
      cluster.policies.remove(name);
      return () => true;
    },
  };
}
