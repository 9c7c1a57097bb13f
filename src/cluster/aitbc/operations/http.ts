import type { HttpAnswer, HttpReply, HttpRequest } from '../../../platform/host/host-fleet.ts';
import { jsonAnswer } from '../../../platform/host/prometheus-api.ts';
import type { Steps } from '../../../platform/host/tool.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND } from '../../../sim/time.ts';
import { Failure } from '../../infrastructure/runtime/failure.ts';
import type { Method } from '../../infrastructure/runtime/packet.ts';
import { runTask } from '../../infrastructure/runtime/sockets.ts';
import type { ChainNode } from '../chain/chain-node.ts';
import { HEALTH, LOG_IN, OFFERS, READ_JOB, SUBMIT } from '../market/protocol.ts';
import type { Platform } from '../platform.ts';

const notFound = (): HttpAnswer => jsonAnswer(404, { detail: 'Not Found' });

/** A request of curl becomes a call like those of tenants; the ingress waits a minute for it. */
export function askCoordinator(platform: Platform, machine: Machine, { method, path }: HttpRequest): HttpReply {
  const { guards, world, systemd } = platform;
  function* ask<Request, Answer>(
    about: Method<Request, Answer>,
    request: Request,
    code: number,
    field: string,
  ): Steps<HttpAnswer> {
    const answer = yield* runTask(machine, (service) => service.call(machine.id, about, request, 60 * SECOND));
    return answer instanceof Failure
      ? jsonAnswer(Number(answer.code) || 504, { detail: answer.message })
      : jsonAnswer(code, { [field]: answer });
  }
  const job = /^\/v1\/jobs\/([^/]+)$/.exec(path)?.[1];
  if (job !== undefined && method === 'GET') return ask(READ_JOB, { session: '', job }, 200, 'state');
  // The systemd edition of the runbook asks the same route without its prefix.
  switch (`${method} ${path === '/health' && systemd !== null ? '/v1/health' : path}`) {
    case 'GET /v1/health':
      return ask(HEALTH, { isDeep: guards.has('health-asks-database') }, 200, 'status');
    case 'POST /v1/jobs':
      return ask(SUBMIT, { session: '', intent: `curl.${world.nowUs}` }, 201, 'job_id');
    case 'GET /v1/jobs':
      return jsonAnswer(405, { detail: 'Method Not Allowed' });
    case 'POST /v1/login':
      return ask(LOG_IN, null, 200, 'session');
    case 'GET /v1/marketplace/offers':
      return ask(OFFERS, { session: '' }, 200, 'offers');
    default:
      return notFound();
  }
}

export function askChainNode(platform: Platform, { head, peers }: ChainNode, { path }: HttpRequest): HttpAnswer {
  const { height, hash, body } = head;
  if (path === '/rpc/head') {
    const timestamp = Math.floor(
      platform.engine.plan.startWallMs / 1_000 + (body.slot * platform.settings.blockUs) / SECOND,
    );
    return jsonAnswer(200, { height, hash: `0x${(hash >>> 0).toString(16)}`, timestamp });
  }
  const prefix = platform.kubernetes === null ? '/rpc' : '/v1';
  if (!platform.guards.has('peer-routes')) return notFound();
  if (path === `${prefix}/peers`)
    return jsonAnswer(
      200,
      peers.connected.map((id) => platform.machine(id).name),
    );
  return path === `${prefix}/consensus`
    ? jsonAnswer(200, { height, round: body.slot, leader: body.proposer })
    : notFound();
}
