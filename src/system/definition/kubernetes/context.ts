/** The context of each pod of the manifests. */
import type { ContainerSpec } from '../../../programs/containers/kubernetes/pod-form.ts';
import type { KubernetesProject, Workload } from '../../../programs/containers/kubernetes/project.ts';
import { accountOf, type PodFacts } from '../../../programs/containers/kubernetes/variables.ts';
import type { PodContext } from '../pod-context.ts';
import { companionsOf } from '../pods.ts';
import type { ImageProgram } from '../programs.ts';
import { given } from './containers.ts';
import { firewallOf } from './policies.ts';
import { clusterIpsIn } from './services.ts';

function containersOf({ spec: { template } }: Workload): ContainerSpec[] {
  return [...template.spec.initContainers, ...template.spec.containers];
}

function limitsOf(workload: Workload): [container: string, limits: Record<string, number>][] {
  return containersOf(workload).flatMap(({ name, resources: { limits = {} } = {} }) =>
    Object.keys(limits).length === 0 ? [] : [[name, limits]],
  );
}

/** What is the same for all pods. */
export function sharedContextOf(project: KubernetesProject): PodContext {
  const { workloads, policies, omissions, ignore } = project;
  for (const workload of workloads) {
    for (const limits of limitsOf(workload)) {
      if (ignore.includes('limits')) project.noteIgnored(workload, 'limits', limits);
      else omissions.addPart(workload, 'limits', 'shown in the cgroup files, but not enforced', limits);
    }
  }
  for (const policy of policies) {
    const { ingress, egress } = policy.spec;
    const hasBlock = [...ingress, ...egress].some(({ peers }) => peers.some(({ ipBlock }) => ipBlock));
    if (hasBlock) omissions.addPart(policy, 'ipBlock', 'a private range counts as all pods', null);
    omissions.addPart(policy, 'the rules', 'enforced between the pods, but not for clients', policy.spec);
  }
  return { clusterIps: clusterIpsIn(project), notSimulated: omissions.digests() };
}

function ownTextsOf({ address, uid }: PodFacts, program: ImageProgram): string[] {
  const texts = [program, ...companionsOf(program.pod!)].flatMap(({ entrypoint = [], command = [], env = {} }) => [
    ...entrypoint,
    ...command,
    ...Object.values(env),
  ]);
  return [...new Set([uid, ...texts.filter((text) => text.includes(uid) || (address && text.includes(address)))])];
}

export function contextOf(facts: PodFacts, all: readonly PodFacts[], program: ImageProgram): PodContext {
  const { project, workload, uid } = facts;
  const { securityContext, automountServiceAccountToken } = workload.spec.template.spec;
  const { fsGroup, fsGroupChangePolicy, supplementalGroups, runAsNonRoot } = securityContext ?? {};
  const account = project.objectNamed('ServiceAccount', accountOf(workload), workload.namespace);
  const limits = project.ignore.includes('limits') ? [] : limitsOf(workload);
  return {
    uid,
    ...(fsGroup !== undefined && { fsGroup }),
    ...given({
      ownTexts: ownTextsOf(facts, program),
      checksOnlyRoot: fsGroupChangePolicy === 'OnRootMismatch',
      groups: supplementalGroups,
      nonRoot: containersOf(workload).flatMap((each) =>
        (each.securityContext?.runAsNonRoot ?? runAsNonRoot) ? each.name : [],
      ),
      limits: Object.fromEntries(limits.map(([name, { cpu, memory }]) => [name, given({ cpu, memory })])),
      mountsAccount: automountServiceAccountToken ?? account?.['automountServiceAccountToken'] !== 'false',
    }),
    ...firewallOf(facts, all),
  };
}
