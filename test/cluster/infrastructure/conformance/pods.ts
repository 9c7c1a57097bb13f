import { launch } from '../../../../src/platform/host/kubernetes/controllers.ts';
import { Kubernetes } from '../../../../src/platform/host/kubernetes/kubernetes.ts';
import type { Pod, Workload, WorkloadSpec } from '../../../../src/platform/host/kubernetes/objects.ts';
import { SECOND } from '../../../../src/sim/time.ts';
import type { Rig } from '../rig.ts';
import type { Fault } from './faults.ts';
import type { Store } from './kit.ts';

const GIB = 1_073_741_824;

interface Deployed {
  readonly cluster: Kubernetes;
  readonly workload: Workload;
  /** What each pod uses. Its limit is 8 GiB, which is all that its node has. */
  readonly usage: { milliCpu: number; bytes: number };
}

const deployments = new WeakMap<Rig, Deployed>();

/** Makes the servers of a rig the hosts of one workload. */
export function deploy(rig: Rig, changes: Partial<WorkloadSpec>): Deployed {
  const { world } = rig;
  const hosts = world.machines.slice(0, -1);
  const usage = { milliCpu: 1, bytes: 1 };
  const limits = { milliCpu: 1_000, bytes: 8 * GIB };
  const spec: WorkloadSpec = {
    kind: 'Deployment',
    name: 'store',
    app: 'store',
    container: 'store',
    port: 1,
    hosts,
    claims: ['data'],
    strategy: 'recreate',
    requestBytes: 1,
    priority: 0,
    startUs: SECOND,
    replicas: 1,
    template: { image: 'store', limits, env: new Map() },
    ...changes,
  };
  const containers = {
    exists: (image: string) => image === 'store',
    isReady: () => true,
    usage: () => usage,
  };
  for (const machine of hosts) machine.stop('stop');
  const cluster = new Kubernetes(world, containers, [{ machine: rig.clientHost, capacity: limits }], [spec]);
  const turn = launch(cluster);
  world.onControl = () => world.scheduleControl(world.nowUs + turn(), 0, 0, null);
  world.scheduleControl(world.nowUs, 0, 0, null);
  rig.pass(SECOND);
  const deployed = { cluster, workload: cluster.workloads[0] as Workload, usage };
  deployments.set(rig, deployed);
  return deployed;
}

export function inPod(store: Store, changes: Partial<WorkloadSpec> = {}): Store {
  return { ...store, supervise: (rig) => deploy(rig, changes) };
}

type Change = (deployed: Deployed) => unknown;

/** Lasts until the kubelet has measured once, and must have cost the store its process. */
function ofPod(begin: Change, end?: Change): Fault {
  return (rig) => {
    const deployed = deployments.get(rig) as Deployed;
    const life = rig.host(0).process;
    begin(deployed);
    rig.pass(15 * SECOND);
    end?.(deployed);
    if (life !== null && rig.host(0).process === life) throw new Error('the fault has left the process alone');
  };
}

const deleting =
  (isForced: boolean): Change =>
  ({ cluster, workload }) =>
    cluster.deletePod(workload.pods[0] as Pod, isForced);
const using =
  (bytes: number): Change =>
  ({ usage }) =>
    Object.assign(usage, { bytes });
const scaling =
  (replicas: number): Change =>
  ({ workload }) =>
    Object.assign(workload, { replicas });

export const POD_FAULTS: Readonly<Record<string, Fault>> = {
  deletion: ofPod(deleting(false)),
  'forced deletion': ofPod(deleting(true)),
  restart: ofPod(({ cluster, workload }) => cluster.restart(workload)),
  'scaling to 0 and back': ofPod(scaling(0), scaling(1)),
  'a missing image and an undo': ofPod(
    ({ cluster, workload }) => cluster.revise(workload, { ...workload.template, image: 'missing' }),
    ({ cluster, workload }) => cluster.undo(workload, 0),
  ),
  eviction: ofPod(using(8 * GIB), using(1)),
  'a kill at the memory limit': ofPod(using(9 * GIB), using(1)),
};
