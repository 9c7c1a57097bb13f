import type { OtherProcess } from '../../../../platform/host/host-fleet.ts';
import { sleep } from '../../../../platform/host/tool.ts';
import type { Unit } from '../../../../platform/host/unit.ts';
import { MS } from '../../../../sim/time.ts';
import { HTTP_PORT } from '../../config.ts';

const PID = 777;

/** Another service of a host that wants RaftKV's HTTP port. It is stopped until somebody starts it. */
export class Neighbour {
  isRunning = false;

  processes(): OtherProcess[] {
    const end = (): void => {
      this.isRunning = false;
    };
    return this.isRunning ? [{ pid: PID, user: 'www-data', command: 'nginx', ports: [HTTP_PORT], end }] : [];
  }

  unit(isPortFree: () => boolean): Unit {
    const set = (isRunning: boolean): void => {
      this.isRunning = isRunning;
    };
    return {
      name: 'nginx',
      description: 'nginx',
      folder: '/lib/systemd/system',
      state: this.isRunning ? 'active' : 'inactive',
      result: 'success',
      enabled: false,
      restart: 'no',
      pid: this.isRunning ? PID : 0,
      start: () => set(isPortFree()),
      *stop() {
        yield sleep(100 * MS);
        set(false);
      },
    };
  }
}
