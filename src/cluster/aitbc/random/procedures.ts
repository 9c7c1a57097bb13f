import type { FaultKind } from '../../../faults/kind.ts';
import { modelKind } from '../../../faults/own-kind.ts';
import { fired, later, refused } from '../../../faults/strike.ts';
import type { Workload } from '../../../platform/host/kubernetes/objects.ts';
import { type Steps, sleep } from '../../../platform/host/tool.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { MINUTE, SECOND, type Us } from '../../../sim/time.ts';
import { Connection } from '../../infrastructure/postgres/client.ts';
import { IS_READY, PROMOTE } from '../../infrastructure/postgres/protocol.ts';
import { COMMAND } from '../../infrastructure/redis/protocol.ts';
import { Failure } from '../../infrastructure/runtime/failure.ts';
import type { Method } from '../../infrastructure/runtime/packet.ts';
import { runTask } from '../../infrastructure/runtime/sockets.ts';
import { REPLICATION_MODE } from '../deployment/charts.ts';
import type { App } from '../layout.ts';
import { HEALTH, SUBMIT } from '../market/protocol.ts';
import { outageOf } from '../outages.ts';
import type { Platform } from '../platform.ts';

// The operator of random plans. Each procedure is the runbook's where its guards are off, and the corrected one otherwise.

type Say = (text: string) => void;
type Procedure = (platform: Platform, say: Say) => Steps<void>;

/** A step that is triggered, labelled and shrunk as a fault is. It waits by `sleep` alone. */
function procedureKind(kind: string, words: string, procedure: Procedure): FaultKind {
  return modelKind<Platform>({
    kind,
    words,
    lasts: 'instant',
    strike(_, platform) {
      if (procedure === failOver && platform.kubernetes === null) return refused('it needs Kubernetes');
      const { engine, world, procedures } = platform;
      if (procedures.has(kind)) return later('the operator is at it already');
      const steps = procedure(platform, (text) => platform.people.add('decide', kind, text));
      const turn = (): void => {
        const { value: wait } = steps.next(true);
        if (wait?.kind === 'sleep') engine.appoint(world.nowUs + wait.us, turn);
        else procedures.delete(kind);
      };
      procedures.add(kind);
      engine.appoint(world.nowUs, turn);
      return fired();
    },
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

/** An asynchronous replica may lack rows, and these are not lost for as long as the primary's host has power. */
function isWorthWaiting({ databases: [primary], settings, guards }: Platform): boolean {
  return settings.replication === 'asynchronous' && primary.powered && !guards.waives('spare-living-primary');
}

/** Tries until the replica is promoted, or until it is known not to be and the primary is worth waiting for again. */
function* promote(platform: Platform, say: Say): Steps<boolean> {
  const {
    databases: [, replica],
    settings,
    guards,
    people,
  } = platform;
  const login = { user: 'postgres', server: () => replica.id, timeoutUs: 3 * SECOND };
  for (;;) {
    const state = yield* runTask(replica, (service) =>
      new Connection(service, login).query('SELECT pg_is_in_recovery()'),
    );
    if (!(state instanceof Failure)) {
      if (state.rows[0]?.[0] === false) return true;
      if (isWorthWaiting(platform)) return false;
      if (settings.replication === 'asynchronous' && guards.has('declare-loss'))
        people.add('approve', 'data-loss', 'the incident commander');
      say('pg_ctl promote on the replica');
      if (!((yield* ask(replica, replica.id, PROMOTE, null, MINUTE)) instanceof Failure)) return true;
    }
    yield sleep(SECOND);
  }
}

const failOver: Procedure = function* (platform, say) {
  const {
    databases: [primary, replica],
    kubernetes: cluster,
    guards,
  } = platform;
  const service = cluster?.services.find(({ app }) => app === 'postgresql');
  if (cluster === null || service === undefined) return;
  const old = cluster.workload('postgresql') as Workload;
  if (!((yield* ask(replica, primary.id, IS_READY, null, SECOND)) instanceof Failure)) return;
  say('pg_isready: no response from the primary');
  if (isWorthWaiting(platform)) {
    say('its host has power, so the primary is waited for');
    primary.reached('fail-over-declined');
    return;
  }
  const fences = !guards.waives('fence-first');
  if (fences) {
    say('kubectl scale deployment/postgresql --replicas=0');
    old.replicas = 0;
    // A host that its power controller shows as off does not start a pod again that is being deleted.
    while (old.pods.some(({ phase }) => phase !== 'Terminating' || primary.powered)) yield sleep(SECOND);
  }
  if (!(yield* promote(platform, say))) {
    say('the host of the primary is back: kubectl scale deployment/postgresql --replicas=1');
    primary.reached('fail-over-abandoned');
    old.replicas = 1;
    return;
  }
  if (!fences) return;
  say('the service selects the new primary, and the old one rejoins as its replica');
  service.app = 'postgresql-replica';
  cluster.revise(old, { ...old.template, env: new Map([[REPLICATION_MODE, 'slave']]) });
  old.replicas = 1;
};

const clearKeys: Procedure = function* ({ deployment, guards }, say) {
  const [redis] = deployment.hostsOf('redis');
  if (redis === undefined) return;
  const pattern = guards.has('cache-keys-only') ? 'cache:*' : '*:*';
  say(`redis-cli --scan --pattern "${pattern}" | xargs redis-cli del`);
  const keys = yield* ask(redis, redis.id, COMMAND, ['KEYS', pattern]);
  if (Array.isArray(keys) && keys.length > 0) yield* ask(redis, redis.id, COMMAND, ['DEL', ...keys]);
};

/** Only a pass is told: under random faults a failure may have its cause anywhere. */
const verifyDatabase: Procedure = function* (platform, say) {
  const desk = platform.machinesOf('operator')[0] as Machine;
  const [to, sinceUs] = [platform.route('coordinator', desk.id), platform.world.nowUs];
  const wasOut = outageOf(platform, 'database') !== '';
  const writes = !platform.guards.waives('verify-by-write');
  const step = writes ? 'curl -f -m 1 -X POST /v1/jobs' : 'curl -f /v1/health';
  const outcome = yield* writes
    ? ask(desk, to, SUBMIT, { session: '', intent: `verify.${sinceUs}` }, SECOND)
    : ask(desk, to, HEALTH, { isDeep: false });
  say(`${step}: ${outcome instanceof Failure ? outcome.message : 'ok'}`);
  if (!(outcome instanceof Failure))
    platform.tell({ kind: 'verified', area: 'database', step, sinceUs, wasOut, hasPassed: true });
};

export const PROCEDURES: readonly FaultKind[] = [
  procedureKind('operator.fail-over', 'an operator promotes the replica unless the primary answers', failOver),
  procedureKind('operator.clear-keys', 'an operator clears keys of Redis', clearKeys),
  procedureKind('operator.verify', 'an operator verifies that the database works', verifyDatabase),
  modelKind<Platform>({
    kind: 'operator.restart',
    words: "an operator restarts the target's deployment, or all units of its kind",
    lasts: 'instant',
    strike(strike, platform) {
      const workload = platform.workloadOn(strike.machine(strike.hosts[0] as number));
      if (workload === undefined) return refused('nothing is deployed on such a host');
      platform.deployment.rollOut(workload.app as App, (same) => same);
      return fired();
    },
  }),
];
