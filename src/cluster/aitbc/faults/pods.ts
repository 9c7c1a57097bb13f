import { choice, type FaultKind, number } from '../../../faults/kind.ts';
import { type ModelKind, modelKind } from '../../../faults/own-kind.ts';
import { fired, type InjectionResult, later, refused, type Strike } from '../../../faults/strike.ts';
import type { Kubernetes } from '../../../platform/host/kubernetes/kubernetes.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import { NEVER } from '../../infrastructure/runtime/tasks.ts';
import { GIB, MIB, NEXT_IMAGE } from '../deployment/charts.ts';
import type { Platform } from '../platform.ts';

/** A kind that has nothing to strike under systemd. */
function clusterKind(
  about: Omit<ModelKind<Platform>, 'strike'>,
  act: (strike: Strike, cluster: Kubernetes, platform: Platform) => InjectionResult,
): FaultKind {
  return modelKind<Platform>({
    ...about,
    strike: (strike, platform) =>
      platform.kubernetes === null ? refused('it needs Kubernetes') : act(strike, platform.kubernetes, platform),
  });
}

/** Enters the present lives of the targets into a table: a restart cures them. */
function afflict(strike: Strike, lives: Map<number, number>): InjectionResult {
  const up = strike.hosts.filter((host) => strike.machine(host).isUp);
  if (up.length === 0) return later('no process runs there');
  for (const host of up) lives.set(host, strike.machine(host).incarnation);
  return fired(() => {
    for (const host of up) lives.delete(host);
  });
}

/** Long enough for the roll-out to finish before anything shows. */
const DORMANT_US: Us = 45 * SECOND;

export const POD_FAULTS: readonly FaultKind[] = [
  clusterKind(
    { kind: 'pod.deleted', words: 'the pod is deleted and its process killed at once', lasts: 'instant' },
    (strike, cluster, platform) => {
      const pods = strike.hosts.flatMap((host) => cluster.podOn(strike.machine(host)) ?? []);
      platform.isUnderAttack = true;
      for (const pod of pods) {
        cluster.deletePod(pod, true);
        pod.machine?.stop('crash');
      }
      platform.isUnderAttack = false;
      return pods.length === 0 ? later('no pod is there') : fired();
    },
  ),
  clusterKind(
    {
      kind: 'pod.crashed-again',
      words: 'the container dies for the nth time in a row, so its kubelet waits long',
      lasts: 'instant',
      params: [number('nth', 1, 100, 6)],
    },
    (strike, cluster) => {
      const pods = strike.hosts
        .flatMap((host) => cluster.podOn(strike.machine(host)) ?? [])
        .filter(({ machine }) => machine?.isUp);
      for (const pod of pods) {
        pod.deaths = strike.number('nth') - 1;
        pod.restarts += pod.deaths;
        pod.machine?.stop('oom-kill');
      }
      return pods.length === 0 ? later('no process runs there') : fired();
    },
  ),
  clusterKind(
    {
      kind: 'pod.hoards-memory',
      words: 'the pod takes nearly all the memory that its node has free',
      lasts: 'lasting',
    },
    (strike, cluster, { strain }) => {
      const machine = strike.machine(strike.hosts[0] as number);
      const { node } = cluster.podOn(machine) ?? {};
      if (!node || !machine.isUp) return later('no process runs there');
      const [life, sinceUs] = [machine.process, strike.world.nowUs];
      const end = (): boolean => strain.hoards.delete(machine.id);
      return fired(end, -1, () => {
        end();
        if (machine.process !== life) return 60 * SECOND;
        // One peak sets off an eviction. Before and after it the node stays just short of that.
        const spareBytes = strike.world.nowUs - sinceUs === 80 * SECOND ? 50 * MIB : 300 * MIB;
        strain.hoards.set(machine.id, node.capacity.bytes - cluster.usageOn(node).bytes - spareBytes);
        return 20 * SECOND;
      });
    },
  ),
  modelKind<Platform>({
    kind: 'release.bad',
    words: 'a release of the coordinator is rolled out that crashes, or leaks memory',
    lasts: 'lasting',
    params: [choice('defect', ['crash', 'leak'], 'crash'), number('minuteBytes', 1, GIB, 40 * MIB)],
    strike(strike, { deployment, strain, guards }) {
      deployment.rollOut('coordinator', (template) => ({ ...template, image: NEXT_IMAGE }));
      if (guards.waives('revision-kept')) deployment.rollOut('coordinator', (same) => same);
      if (strike.choice('defect') === 'crash') strain.crashesUs = strike.world.nowUs + DORMANT_US;
      else strain.leakBytesPerMinute = strike.number('minuteBytes');
      return fired(() => {
        strain.crashesUs = NEVER;
        strain.leakBytesPerMinute = 0;
      });
    },
  }),
  modelKind<Platform>({
    kind: 'process.workers-hang',
    words: 'all workers of the coordinator hang, while its health route answers',
    lasts: 'lasting',
    strike: (strike, { strain }) => afflict(strike, strain.hung),
  }),
  modelKind<Platform>({
    kind: 'net.half-open',
    words: 'the connections of the chain node are dead, and it never notices',
    disturbs: 'network',
    lasts: 'lasting',
    strike: (strike, { firewalls }) => afflict(strike, firewalls.halfOpen),
  }),
  modelKind<Platform>({
    kind: 'net.dns-down',
    words: "the cluster's name server does not answer",
    disturbs: 'network',
    lasts: 'lasting',
    strike(_, platform) {
      platform.dnsOutages++;
      return fired(() => platform.dnsOutages--);
    },
  }),
  modelKind<Platform>({
    kind: 'load.surge',
    words: "the load on the target's app rises, in thousandths of a core",
    isMild: true,
    lasts: 'lasting',
    params: [number('milliCpu', 1, 1_000_000, 3_000)],
    strike(strike, platform) {
      const { demand } = platform.strain;
      const app = platform.purposeOf(strike.machine(strike.hosts[0] as number));
      const add = (sign: number) => demand.set(app, (demand.get(app) ?? 0) + sign * strike.number('milliCpu'));
      add(1);
      return fired(() => add(-1));
    },
  }),
];
