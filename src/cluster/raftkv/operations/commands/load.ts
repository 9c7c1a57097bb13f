import { ok } from '../../../../platform/host/command.ts';
import { reachesPort, roundTripUs } from '../../../../platform/host/host-fleet.ts';
import { fail, tool, until } from '../../../../platform/host/tool.ts';
import { MINUTE, MS, SECOND, type Us } from '../../../../sim/time.ts';
import { HTTP_PORT } from '../../config.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { p99Us } from '../request-log.ts';

const REQUESTS_MAX = 10_000;

/** Stands for the product's Go benchmarks. Its figures are measured on the simulated server and disk. */
export const kvLoad = tool<Fleet>(
  {
    name: 'kv-load',
    about:
      'Puts -n keys, or gets them, over -c connections that each wait for their answer; prints rate and latency as JSON.',
    options: '-n= -c= --get --prefix= --token=',
    operands: 'HOST',
  },
  function* ({ args, fleet, machine, onHost }) {
    const { world, engine, cluster } = fleet;
    const to = fleet.machineOf(args.operands[0]!, onHost);
    if (to === null || !fleet.listens(to, HTTP_PORT) || !reachesPort(fleet, machine, to, HTTP_PORT)) {
      return fail(7, `kv-load: cannot connect to ${args.operands[0]}`);
    }
    const count = args.number('-n') ?? 100;
    if (!(count >= 1 && count <= REQUESTS_MAX)) fail(2, `kv-load: -n takes 1 to ${REQUESTS_MAX}`);
    const [method, headers] = [
      args.has('--get') ? 'GET' : 'PUT',
      args.all('--token').map((token) => `Authorization: Bearer ${token}`),
    ];
    const [beganUs, tripUs] = [world.nowUs, roundTripUs(fleet, machine, to)];
    const timesUs: Us[] = [];
    let [sent, errors, endedUs] = [0, 0, 0];
    const send = (): void => {
      if (sent >= count) return;
      const [sentUs, path] = [world.nowUs, `/keys/${args.text('--prefix') ?? 'load-'}${sent++}`];
      cluster.request(to.id, machine.id, { method, path, query: '', headers, body: `at-${sentUs}` }, ({ code }) => {
        endedUs = world.nowUs + tripUs;
        timesUs.push(endedUs - sentUs);
        if (code >= 300) errors++;
        engine.appoint(endedUs, send);
      });
    };
    for (let connection = 0; connection < Math.min(count, args.number('-c') ?? 1); connection++) send();
    if (!(yield until(() => timesUs.length >= count, MINUTE, 50 * MS))) fail(28, 'kv-load: no answer');
    const figures = {
      errors,
      per_second: Math.floor((count * SECOND) / (endedUs - beganUs)),
      p99_ms: p99Us(timesUs) / MS,
    };
    return { ...ok(`${JSON.stringify(figures)}\n`), code: Number(errors > 0) };
  },
);
