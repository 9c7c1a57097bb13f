import { restarts } from '../../../../sim/host/journal.ts';
import type { Machine } from '../../../../sim/host/machine.ts';
import { MS, SECOND, type Us } from '../../../../sim/time.ts';
import { type HostFleet, processOn } from '../../host-fleet.ts';
import { gap, sleep, until } from '../../tool.ts';
import type { Unit } from '../../unit.ts';
import type { UnitFile } from '../../unit-file.ts';
import { CHRONYD_PID, SSHD_PID, serverPid } from '../processes/process-table.ts';

const STOP_US: Us = 100 * MS;
/** systemd's DefaultTimeoutStopSec. */
const STOP_TIMEOUT_US: Us = 90 * SECOND;

export const SUB_STATES = {
  active: 'running',
  activating: 'auto-restart',
  inactive: 'dead',
  failed: 'failed',
} as const;
const RESULTS = {
  '': 'success',
  stop: 'success',
  exit: 'success',
  'power-loss': 'success',
  crash: 'exit-code',
  assertion: 'exit-code',
  'oom-kill': 'oom-kill',
} as const;

/** A unit's own name for what somebody typed. */
export function unitName(word: string): string {
  return word.replace(/\.service$/, '').replace(/^(chrony|ssh)d$/, '$1');
}

function stateOf(machine: Machine, file: UnitFile | undefined): Unit['state'] {
  if (machine.isUp) return 'active';
  if (machine.enabled && restarts(machine.supervisor, machine.stopCause)) return 'activating';
  return resultOf(machine, file) === 'success' ? 'inactive' : 'failed';
}

function resultOf({ stopCause }: Machine, file: UnitFile | undefined): string {
  if (file?.isCleared === true) return 'success';
  return RESULTS[stopCause] === 'success' && file?.hasHitLimit === true ? 'start-limit-hit' : RESULTS[stopCause];
}

/** The system under test. Once it is stopped, the supervisor leaves it alone until it is started. */
export function serviceUnit(fleet: HostFleet, machine: Machine, timeoutUs?: Us): Unit {
  const file = fleet.unitFile?.(machine);
  const stopTimeoutUs = timeoutUs ?? file?.settings.TimeoutStopSec ?? STOP_TIMEOUT_US;
  return {
    file,
    name: fleet.unitOn?.(machine) ?? fleet.unit,
    description: processOn(fleet, machine).command,
    folder: '/etc/systemd/system',
    state: stateOf(machine, file),
    result: resultOf(machine, file),
    enabled: machine.startsAtBoot && (machine.enabled || machine.stoppedByHand),
    restart: file?.settings.Restart ?? machine.supervisor.policy,
    pid: machine.isUp ? serverPid(machine) : 0,
    start() {
      machine.enabled = true;
      machine.stoppedByHand = false;
      if (machine.isUp || file?.admits(fleet.world.nowUs) !== false) machine.start();
    },
    enable(atBoot) {
      machine.startsAtBoot = atBoot;
      machine.stoppedByHand ||= atBoot && !machine.enabled;
    },
    *stop(command) {
      fleet.stopping?.(machine, command);
      machine.stoppedByHand ||= machine.enabled;
      machine.enabled = false;
      if (!machine.isUp) return;
      if (!machine.paused && fleet.runtime.terminate?.(machine) === true)
        yield until(() => !machine.isUp, stopTimeoutUs, STOP_US);
      else yield sleep(machine.paused ? stopTimeoutUs : STOP_US);
      if (machine.paused) machine.resume(true);
      machine.stop('stop');
    },
  };
}

function chronyUnit({ clock }: Machine): Unit {
  return {
    name: 'chrony',
    description: 'chrony, an NTP client/server',
    folder: '/lib/systemd/system',
    state: clock.ntpState,
    result: clock.ntpState === 'failed' ? 'signal' : 'success',
    enabled: true,
    restart: 'no',
    pid: clock.ntpState === 'active' ? CHRONYD_PID : 0,
    start() {
      if (clock.ntpState !== 'active') clock.startNtp();
    },
    *stop() {
      if (clock.ntpState !== 'active') return;
      yield sleep(STOP_US);
      clock.stopNtp('inactive');
    },
  };
}

/** A restart of these daemons leaves logins and containers alone. The model cannot do without them. */
function daemonUnit(name: string): Unit {
  return {
    name,
    description: name,
    folder: '/lib/systemd/system',
    state: 'active',
    result: 'success',
    enabled: true,
    restart: 'always',
    pid: name === 'ssh' ? SSHD_PID : 0,
    start() {},
    *stop(command) {
      if (!command.endsWith('restart')) gap({ name: 'systemctl' }, `a host without ${name}`);
      yield sleep(STOP_US);
    },
  };
}

export function unitsOf(fleet: HostFleet, machine: Machine): Unit[] {
  const usual = [chronyUnit(machine), ...(fleet.hasService(machine) ? [serviceUnit(fleet, machine)] : [])];
  const isNode = fleet.kubernetes?.nodes.some((node) => node.machine === machine);
  return [
    ...(fleet.units?.(machine, usual) ?? usual),
    ...['ssh', ...(isNode ? ['containerd', 'kubelet'] : [])].map(daemonUnit),
  ];
}
