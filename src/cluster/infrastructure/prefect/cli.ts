import { tabbed } from '../../../platform/host/columns.ts';
import { type CommandResult, failed, notModelled, ok } from '../../../platform/host/command.ts';
import { type Call, fail, type Steps, sleep, type Tool, tool } from '../../../platform/host/tool.ts';
import { plainText } from '../../../platform/host/wall-time.ts';
import { MINUTE, SECOND } from '../../../sim/time.ts';
import { Failure } from '../runtime/failure.ts';
import type { Method } from '../runtime/packet.ts';
import { runTask } from '../runtime/sockets.ts';
import { retry } from '../runtime/tasks.ts';
import { API_TIMEOUT_US, CREATE_RUN, OVERVIEW, type Overview, SET_PAUSED, SET_STATE } from './protocol.ts';

function* ask<Request, Answer>(call: Call, about: Method<Request, Answer>, request: Request): Steps<Answer> {
  const url = call.env.get('PREFECT_API_URL') ?? 'http://prefect-server:4200/api';
  const server = call.fleet.machineOf(/\/\/([^:/]*)/.exec(url)?.[1] ?? '', call.onHost)?.id ?? -1;
  const answer = yield* runTask(call.machine, (client) =>
    retry({ attempts: 2, pauseUs: SECOND }, () => client.call(server, about, request, API_TIMEOUT_US)),
  );
  return answer instanceof Failure ? fail(1, `Failed to reach API at ${url}: ${answer.message}`) : answer;
}

function runList({ args }: Call, { runs }: Overview): CommandResult {
  // Only runs that are due are listed, so one that still waits is late.
  const rows = runs.map(({ id, state, name }) => [
    String(id),
    state === 'SCHEDULED' ? 'LATE' : state,
    plainText(id),
    name || '-',
  ]);
  const wanted = args.all('--state').map((state) => state.toUpperCase());
  const shown = rows.filter(([, state = '']) => wanted.length === 0 || wanted.includes(state));
  return ok(tabbed([['ID', 'State', 'When', 'Name'], ...shown.slice(0, args.number('--limit') ?? 15)], 10));
}

/** Its tables have no frames, and the ids of runs are numbers. */
export const prefect: Tool = tool(
  {
    name: 'prefect',
    about: 'flow-run ls|cancel, deployment ls|inspect|run|set-schedule, worker ls.',
    options: '--limit= --state= --paused --active --flow-run-name=',
    operands: 'GROUP VERB [NAME]',
  },
  function* (call) {
    const { args } = call;
    const [group, verb, name = ''] = args.operands;
    yield sleep(2 * SECOND);
    const overview = yield* ask(call, OVERVIEW, null);
    const { deployment, intervalUs, isPaused, hasWorker } = overview;
    const known = (): unknown => name === deployment || fail(1, `Deployment '${name}' not found!`);
    switch (`${group} ${verb}`) {
      case 'flow-run ls':
        return runList(call, overview);
      case 'flow-run cancel':
        return (yield* ask(call, SET_STATE, { id: Number(name) || 0, state: 'CANCELLED' }))
          ? ok(`Flow run '${name}' was cancelled.\n`)
          : failed(1, `Flow run '${name}' not found!\n`);
      case 'worker ls':
        return ok(`ProcessWorker ${hasWorker ? 'ONLINE' : 'OFFLINE'}\n`);
      case 'deployment ls':
        return ok(`${deployment}\n`);
      case 'deployment inspect':
        known();
        return ok(
          `{'schedules': [{'cron': '*/${intervalUs / MINUTE} * * * *', 'active': ${isPaused ? 'False' : 'True'}}]}\n`,
        );
      case 'deployment run':
        known();
        return ok(`Created flow run ${yield* ask(call, CREATE_RUN, args.text('--flow-run-name') ?? '')}\n`);
      case 'deployment set-schedule':
        known();
        if (args.has('--paused') === args.has('--active')) return failed(2, 'Give one of --paused and --active.\n');
        yield* ask(call, SET_PAUSED, args.has('--paused'));
        return ok('Updated deployment schedule!\n');
      default:
        return notModelled('prefect', `${group} ${verb}`);
    }
  },
);
