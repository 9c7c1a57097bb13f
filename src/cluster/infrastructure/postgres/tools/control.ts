import { ok, wrongUse } from '../../../../platform/host/command.ts';
import { CONNECT_TIMEOUT_US } from '../../../../platform/host/host-fleet.ts';
import { type Call, fail, gap, type Steps, tool, until } from '../../../../platform/host/tool.ts';
import { MS, SECOND } from '../../../../sim/time.ts';
import { Failure } from '../../runtime/failure.ts';
import { runTask } from '../../runtime/sockets.ts';
import { NEVER } from '../../runtime/tasks.ts';
import { WAL_FILE } from '../instance.ts';
import { IS_READY, PROMOTE } from '../protocol.ts';
import { markForRewind } from '../rejoin.ts';
import { Postgres } from '../server.ts';
import { CONNECTION_OPTIONS, endpointOf } from './connect.ts';

export const pgIsReady = tool(
  {
    name: 'pg_isready',
    about: 'asks whether the server has started: not whether a slot is free, or a write would succeed',
    options: `${CONNECTION_OPTIONS} -t,--timeout= -q,--quiet`,
  },
  function* (call) {
    const { name, port, host } = endpointOf(call);
    const timeoutUs = (call.args.number('-t') ?? 3) * SECOND || NEVER;
    const answer = yield* runTask(call.machine, (service) => service.call(host, IS_READY, null, timeoutUs));
    const code = answer instanceof Failure ? 2 : Number(!answer);
    const state = ['accepting connections', 'rejecting connections', 'no response'][code];
    return { ...ok(call.args.has('-q') ? '' : `${name}:${port} - ${state}\n`), code };
  },
);

export const pgCtl = tool(
  {
    name: 'pg_ctl',
    about: 'status, start, stop, restart, reload or promote, for the server of this host',
    options: '-D,--pgdata= -m,--mode= -w,--wait -t,--timeout=',
    operands: 'ACTION',
  },
  function* (call) {
    const { args, machine } = call;
    const [action = ''] = args.operands;
    needCluster(call);
    const server = machine.process instanceof Postgres ? machine.process : null;
    const running = (): Postgres =>
      server ?? fail(1, 'pg_ctl: PID file "postmaster.pid" does not exist\nIs server running?');
    switch (action) {
      case 'status':
        return server === null
          ? { ...ok('pg_ctl: no server running\n'), code: 3 }
          : ok('pg_ctl: server is running (PID: 1)\n');
      case 'reload': {
        const { instance } = running();
        machine.act(() => instance.reload());
        return ok('server signaled\n');
      }
      case 'promote':
        if (running().isPrimary) fail(1, 'pg_ctl: cannot promote server; server is not in standby mode');
        return yield* promote(call);
      case 'stop':
        running();
        return ok(stop(call));
      case 'start':
        return server === null ? yield* start(call) : fail(1, 'pg_ctl: another server might be running');
      case 'restart':
        if (server !== null) call.print(stop(call));
        return yield* start(call);
      default:
        if (/^(init|initdb|kill|logrotate)$/.test(action)) gap(args, action);
        return wrongUse(1, `pg_ctl: unrecognized operation mode "${action}"\n`);
    }
  },
);

function needCluster({ args, machine }: Call): void {
  if (machine.fileExists(WAL_FILE)) return;
  fail(1, `${args.name}: directory "${args.text('-D') ?? '.'}" is not a database cluster directory`);
}

const patienceUs = ({ args }: Call): number => (args.number('-t') ?? 60) * SECOND;

function* promote(call: Call): Steps {
  const { machine } = call;
  const outcome = yield* runTask(machine, (service) => service.call(machine.id, PROMOTE, null, patienceUs(call)));
  if (outcome instanceof Failure) fail(1, 'pg_ctl: server did not promote in time');
  return ok('waiting for server to promote.... done\nserver promoted\n');
}

function stop({ fleet, machine }: Call): string {
  fleet.stopping?.(machine, 'pg_ctl');
  machine.stop('stop');
  return 'waiting for server to shut down.... done\nserver stopped\n';
}

function* start(call: Call): Steps {
  const { machine } = call;
  const isOpen = (): boolean => machine.process instanceof Postgres && machine.process.isOpen;
  machine.start();
  yield until(() => isOpen() || !machine.isUp, patienceUs(call), 100 * MS);
  return isOpen()
    ? ok('waiting for server to start.... done\nserver started\n')
    : fail(1, 'pg_ctl: could not start server');
}

export const pgRewind = tool(
  {
    name: 'pg_rewind',
    about: 'makes the stopped server of this host discard what it alone has, and start as a standby',
    options: '-D,--target-pgdata= --source-server=! -R,--write-recovery-conf -P,--progress',
  },
  function* (call) {
    const { args, fleet, machine, onHost } = call;
    needCluster(call);
    const name = /\bhost=(\S+)/.exec(args.text('--source-server') ?? '')?.[1] ?? gap(args, 'a source without host=');
    const source = fleet.machineOf(name, onHost)?.id ?? -1;
    const answer = yield* runTask(machine, (service) => service.call(source, IS_READY, null, CONNECT_TIMEOUT_US));
    if (answer !== true) fail(1, `pg_rewind: error: connection to server at "${name}" failed`);
    if (machine.process instanceof Postgres) fail(1, 'pg_rewind: error: target server must be shut down cleanly');
    fleet.changing(machine, 'pg_rewind');
    markForRewind(machine);
    return { ...ok(''), stderr: 'pg_rewind: Done!\n' };
  },
);
