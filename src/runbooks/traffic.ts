import type { Packet } from '../programs/kernel/packet.ts';
import { SECOND, type Us } from '../sim/time.ts';
import type { World } from '../sim/world.ts';
import { type Exchange, Exchanges } from '../system/work/exchanges.ts';

/** For so long no request may have failed or waited when a system counts as recovered. */
const CALM_US = 15 * SECOND;

const hasFailed = ({ status, endUs }: Exchange): boolean => endUs !== null && (status === null || status >= 500);

/** The clients' HTTP requests during a scenario. Only kinds of requests that worked before the incident are judged. */
export class Traffic {
  private readonly world: World;
  private readonly exchanges: Exchanges;
  private working: ReadonlySet<string> | undefined;

  constructor(world: World, services: number, clients: readonly number[]) {
    const exchanges = new Exchanges(world, services);
    const isClients = (from: number, to: number): boolean => clients.includes(from) || clients.includes(to);
    this.world = world;
    this.exchanges = exchanges;
    world.network.taps.unshift({
      onSend(from, to, packet) {
        if (isClients(from, to)) exchanges.onSend(from, to, packet as Packet);
      },
      onDeliver(from, to, packet) {
        if (isClients(from, to)) exchanges.onDeliver(from, to, packet as Packet);
      },
    });
  }

  requests(): ReturnType<Exchanges['requests']> {
    return this.exchanges.requests();
  }

  /** What shows that the clients are not served as they were before `incidentUs`; '' when nothing does. */
  lack(incidentUs: Us): string {
    const { all } = this.exchanges;
    const { nowUs } = this.world;
    const working = (this.working ??= workingRoutes(all, incidentUs));
    if (working.size === 0) return '';
    const judged = all.filter((each) => (each.endUs ?? nowUs) > incidentUs && working.has(each.route));
    const waiting = judged.find(({ startUs, endUs }) => endUs === null && nowUs - startUs > CALM_US);
    if (waiting !== undefined) return `${waiting.route} gets no answer`;
    const failed = judged.findLast(hasFailed);
    const served = judged.findLast(
      (each) => each.endUs !== null && (failed === undefined || each.route === failed.route),
    );
    if (failed !== undefined && (served === failed || nowUs - failed.endUs! < CALM_US))
      return `${failed.route} ${failed.status === null ? 'gets no answer' : `is answered with ${failed.status}`}`;
    return served === undefined ? 'no request of a client has been answered since the fault' : '';
  }
}

function workingRoutes(all: readonly Exchange[], incidentUs: Us): Set<string> {
  const before = all.filter(({ line, endUs }) => line !== undefined && endUs !== null && endUs <= incidentUs);
  // The last one counts, because the first requests of a run may meet a service that is still starting.
  const last = new Map(before.map((each) => [each.route, each]));
  return new Set([...last].flatMap(([route, each]) => (hasFailed(each) ? [] : [route])));
}
