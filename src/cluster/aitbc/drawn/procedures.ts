import type { FaultKind } from '../../../faults/kind.ts';
import { fired, later, refused } from '../../../faults/strike.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import { type Steps, sleep } from '../../host/tool.ts';
import type { Kubernetes } from '../../services/kubernetes/kubernetes.ts';
import type { Workload } from '../../services/kubernetes/objects.ts';
import { IS_READY, PROMOTE } from '../../services/postgres/protocol.ts';
import { COMMAND } from '../../services/redis/protocol.ts';
import { Failure } from '../../services/runtime/failure.ts';
import type { Method } from '../../services/runtime/packet.ts';
import { runTask } from '../../services/runtime/sockets.ts';
import { REPLICATION_MODE } from '../deployment/charts.ts';
import { clusterKind } from '../faults/pods.ts';
import { HEALTH, SUBMIT } from '../market/protocol.ts';
import type { Platform } from '../platform.ts';

// The operator of drawn plans. Each procedure is the runbook's where its guards are off, and the corrected one otherwise.

type Procedure = (platform: Platform, cluster: Kubernetes, say: (text: string) => void) => Steps<void>;

/** A step that is triggered, labelled and shrunk as a fault is. It waits by `sleep` alone. */
function procedureKind(kind: string, words: string, procedure: Procedure): FaultKind {
  return clusterKind({ kind, words, lasts: 'instant' }, (_, cluster, platform) => {
    const { engine, world, procedures } = platform;
    if (procedures.has(kind)) return later('the operator is at it already');
    const steps = procedure(platform, cluster, (text) => platform.people.add('decide', kind, text));
    const turn = (): void => {
      const { value: wait } = steps.next(true);
      if (wait?.kind === 'sleep') engine.appoint(world.nowUs + wait.us, turn);
      else procedures.delete(kind);
    };
    procedures.add(kind);
    engine.appoint(world.nowUs, turn);
    return fired();
  });
}

function ask<Request, Answer>(
  from: Machine,
  to: number,
  about: Method<Request, Answer>,
  request: Request,
  timeoutUs: Us = 3 * SECOND,
): Steps<Answer | Failure> {
  return runTask(from, (service) => service.call(to, about, request, timeoutUs));
}

const failOver: Procedure = function* ({ databases: [primary, replica], holds, people, settings }, cluster, say) {
  const old = cluster.workload('postgresql') as Workload;
  const service = cluster.services.find(({ app }) => app === old.app);
  if (service === undefined) return;
  // Who knows that a promotion loses rows first gives the primary a little time to come back.
  const declares = settings.replication === 'asynchronous' && holds('declare-loss');
  for (const pauseUs of declares ? [0, 2 * SECOND, 2 * SECOND] : [0]) {
    yield sleep(pauseUs);
    if (!((yield* ask(replica, primary.id, IS_READY, null, SECOND)) instanceof Failure)) return;
  }
  say('pg_isready: no response from the primary');
  const fences = holds('fence-first');
  if (fences) {
    say('kubectl scale deployment/postgresql --replicas=0');
    old.replicas = 0;
    // A host that its power controller shows as off does not start a pod again that is being deleted.
    while (old.pods.some(({ phase }) => phase !== 'Terminating' || primary.powered)) yield sleep(SECOND);
  }
  if (declares) people.add('approve', 'data-loss', 'the incident commander');
  say('pg_ctl promote on the replica');
  for (;;) {
    const outcome = yield* ask(replica, replica.id, PROMOTE, null);
    // 55000: it is no standby, so an earlier attempt has worked.
    if (!(outcome instanceof Failure) || outcome.code === '55000') break;
    yield sleep(SECOND);
  }
  if (!fences) return;
  say('the service selects the new primary, and the old one rejoins as its replica');
  service.app = 'postgresql-replica';
  cluster.revise(old, { ...old.template, env: new Map([[REPLICATION_MODE, 'slave']]) });
  old.replicas = 1;
};

const clearKeys: Procedure = function* ({ deployment, holds }, _, say) {
  const [redis] = deployment.hostsOf('redis');
  if (redis === undefined) return;
  const pattern = holds('cache-keys-only') ? 'cache:*' : '*:*';
  say(`redis-cli --scan --pattern "${pattern}" | xargs redis-cli del`);
  const keys = yield* ask(redis, redis.id, COMMAND, ['KEYS', pattern]);
  if (Array.isArray(keys) && keys.length > 0) yield* ask(redis, redis.id, COMMAND, ['DEL', ...keys]);
};

/** Only a pass is told: under drawn faults a failure may have its cause anywhere. */
const verifyDatabase: Procedure = function* (platform, _, say) {
  const desk = platform.machinesOf('operator')[0] as Machine;
  const [to, sinceUs] = [platform.route('coordinator', desk.id), platform.world.nowUs];
  const writes = platform.holds('verify-by-write');
  const step = writes ? 'curl -f -m 1 -X POST /v1/jobs' : 'curl -f /v1/health';
  const outcome = yield* writes
    ? ask(desk, to, SUBMIT, { session: '', intent: `verify.${sinceUs}` }, SECOND)
    : ask(desk, to, HEALTH, { isDeep: false });
  say(`${step}: ${outcome instanceof Failure ? outcome.message : 'ok'}`);
  if (!(outcome instanceof Failure))
    platform.tell({ kind: 'verified', area: 'database', step, sinceUs, hasPassed: true });
};

export const PROCEDURES: readonly FaultKind[] = [
  procedureKind('operator.fail-over', 'an operator promotes the replica unless the primary answers', failOver),
  procedureKind('operator.clear-keys', 'an operator clears keys of Redis', clearKeys),
  procedureKind('operator.verify', 'an operator verifies that the database works', verifyDatabase),
  clusterKind(
    { kind: 'operator.restart', words: "an operator restarts the target's deployment", lasts: 'instant' },
    (strike, cluster, platform) => {
      const workload = cluster.workload(platform.purposeOf(strike.machine(strike.hosts[0] as number)));
      if (workload === undefined) return refused('no pod runs on such a host');
      cluster.restart(workload);
      return fired();
    },
  ),
];
