/** Works out which ports the network policies leave open between each two pods. */
import type { PolicySpec } from '../../../programs/containers/kubernetes/form.ts';
import type { Policy } from '../../../programs/containers/kubernetes/project.ts';
import type { PodFacts } from '../../../programs/containers/kubernetes/variables.ts';
import { hostOf } from '../compose.ts';
import type { OpenPorts, PodContext, PortRange } from '../pod-context.ts';
import { given, portIn } from './containers.ts';
import { isOnlyInternet, mayHoldPods } from './ip-blocks.ts';

type Direction = 'ingress' | 'egress';
type Rule = PolicySpec[Direction][number];
type Peer = Rule['peers'][number];

const ANY_PORT = { from: 0, to: 65_535 };
const DNS_PORT = 53;

function selects(selector: PolicySpec['podSelector'] | undefined, labels: Readonly<Record<string, string>>): boolean {
  const { matchLabels = {}, matchExpressions = [] } = selector ?? {};
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(({ key, operator, values }) => {
      const [exists, isIn] = [Object.hasOwn(labels, key), values.includes(labels[key]!)];
      return { In: isIn, NotIn: !isIn, Exists: exists, DoesNotExist: !exists }[operator];
    })
  );
}

function isolates({ namespace, spec }: Policy, { workload, labels }: PodFacts, direction: Direction): boolean {
  const usual = spec.egress.length > 0 ? ['ingress', 'egress'] : ['ingress'];
  const types = spec.policyTypes.length > 0 ? spec.policyTypes.map((type) => type.toLowerCase()) : usual;
  return namespace === workload.namespace && types.includes(direction) && selects(spec.podSelector, labels);
}

/** Undefined if no policy isolates the pod. */
function rulesFor(pod: PodFacts, direction: Direction): Rule[] | undefined {
  const policies = pod.project.policies.filter((each) => isolates(each, pod, direction));
  return policies.length === 0 ? undefined : policies.flatMap(({ spec }) => spec[direction]);
}

function isMeant({ ipBlock, namespaceSelector, podSelector }: Peer, own: PodFacts, other: PodFacts): boolean {
  if (ipBlock !== undefined) return mayHoldPods(ipBlock, other.keepsAddress);
  const { namespace } = other.workload;
  const { labels } = Object(own.project.objectNamed('Namespace', namespace)?.['metadata']);
  const isInNamespace = namespaceSelector
    ? selects(namespaceSelector, { ...labels, 'kubernetes.io/metadata.name': namespace })
    : namespace === own.workload.namespace;
  return isInNamespace && selects(podSelector, other.labels);
}

function rangesOf({ ports }: Rule, numberFor: (port: string, protocol: string) => number | undefined): PortRange[] {
  if (ports.length === 0) return ['TCP', 'UDP'].map((protocol) => ({ protocol, ...ANY_PORT }));
  return ports.flatMap(({ protocol, port, endPort }) => {
    if (port === undefined) return { protocol, ...ANY_PORT };
    const from = numberFor(port, protocol);
    return from === undefined ? [] : { protocol, from, to: endPort ?? from };
  });
}

function openPortsOf(own: PodFacts, all: readonly PodFacts[], direction: Direction): OpenPorts | undefined {
  const rules = rulesFor(own, direction);
  const rangesWith = (other: PodFacts): PortRange[] => {
    const { containers, initContainers } = (direction === 'ingress' ? own : other).workload.spec.template.spec;
    return rules!
      .filter(({ peers }) => peers.length === 0 || peers.some((peer) => isMeant(peer, own, other)))
      .flatMap((rule) =>
        rangesOf(rule, (port, protocol) => portIn([...containers, ...initContainers], port, protocol)),
      );
  };
  return rules && Object.fromEntries(all.map((other) => [hostOf(other.name), rangesWith(other)]));
}

/** Where the name server runs is not known, so any rule counts that reaches beyond the pod's namespace, unless it is only for the internet. */
function allowsDns(rule: Rule): boolean {
  const ranges = rangesOf(rule, (port) => (port === 'dns' ? DNS_PORT : portIn([], port)));
  return (
    (rule.peers.length === 0 ||
      rule.peers.some(({ ipBlock, namespaceSelector }) => (ipBlock ? !isOnlyInternet(ipBlock) : namespaceSelector))) &&
    ranges.some(({ protocol, from, to }) => protocol === 'UDP' && from <= DNS_PORT && DNS_PORT <= to)
  );
}

export function firewallOf(pod: PodFacts, all: readonly PodFacts[]): PodContext {
  return given({
    ingress: openPortsOf(pod, all, 'ingress'),
    egress: openPortsOf(pod, all, 'egress'),
    lacksDns: rulesFor(pod, 'egress')?.some(allowsDns) === false,
  });
}
