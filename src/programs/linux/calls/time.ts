/** Clocks, sleeping and timers. */

import { fail, ints, longBytes, SIGNAL, TIMESPEC_NS, TIMEVAL, TIMEVAL_NS, timeBytes, unsupported } from '../abi.ts';
import { CLOCK, IntervalTimer, isWallClock } from '../clock.ts';
import { TimerFile } from '../files/counters.ts';
import { sleepUntil } from '../lateness.ts';
import { int, long, struct } from '../struct.ts';
import { checkedSignal, SI, send, signalOf } from '../tasks/signals.ts';
import { ALARM_TIMER } from '../tasks/tasks.ts';
import type { SyscallResult } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';

const [ITIMER_REAL, ITIMER_VIRTUAL, ITIMER_PROF] = [0, 1, 2];
const TIMER_ABSTIME = 1;
const [SIGEV_SIGNAL, SIGEV_NONE, SIGEV_THREAD_ID] = [0, 1, 4];
const SIGEVENT = struct({ sigev_value: long, sigev_signo: int, sigev_notify: int, sigev_notify_thread_id: int });
const ITIMERSPEC = struct({ it_interval: TIMESPEC_NS, it_value: TIMESPEC_NS });
const ITIMERVAL = struct({ it_interval: TIMEVAL_NS, it_value: TIMEVAL_NS });
const TIMEZONE = struct({ tz_minuteswest: int, tz_dsttime: int });

const isProcessorClock = (id: number): boolean =>
  id < 0 || id === CLOCK.PROCESS_CPUTIME_ID || id === CLOCK.THREAD_CPUTIME_ID;

function timerClock(id: number): number {
  if (isProcessorClock(id)) unsupported('a timer on processor time', 'EINVAL');
  return id > CLOCK.TAI ? fail('EINVAL') : id;
}

function clock_gettime({ host: { clock }, process, memory }: Caller, id: number, at: number): number {
  if (id > CLOCK.TAI) fail('EINVAL');
  return memory.write(
    at,
    isWallClock(id) ? clock.wallTime : timeBytes(isProcessorClock(id) ? process.usedNs : clock.nowNs),
  );
}

function gettimeofday({ host: { clock }, memory }: Caller, at: number, zoneAt: number): number {
  memory.writeIfAsked(zoneAt, TIMEZONE.encode({}));
  return memory.writeIfAsked(
    at,
    TIMEVAL.encode({ tv_sec: Math.floor(clock.wallUs / 1e6), tv_usec: clock.wallUs % 1e6 }),
  );
}

function time({ host, memory }: Caller, at: number): number {
  const now = Math.floor(host.clock.wallUs / 1e6);
  memory.writeIfAsked(at, longBytes(now));
  return now;
}

function clock_nanosleep(
  { host, thread, memory }: Caller,
  id: number,
  flags: number,
  at: number,
  leftAt: number,
): SyscallResult {
  const { clock } = host;
  const ns = at === 0 ? fail('EFAULT') : memory.time(at);
  const endNs = flags & TIMER_ABSTIME ? clock.whenShows(timerClock(id), ns) : clock.nowNs + ns;
  const onSignal = (): undefined =>
    void memory.writeIfAsked(flags & TIMER_ABSTIME ? 0 : leftAt, timeBytes(Math.max(0, endNs - clock.nowNs)));
  return sleepUntil(host, thread, endNs, onSignal);
}

function timer_gettime({ memory }: Caller, timer: IntervalTimer, at: number, type = ITIMERSPEC): number {
  return memory.writeIfAsked(at, type.encode({ it_interval: timer.intervalNs, it_value: timer.leftNs }));
}

function timer_settime(
  caller: Caller,
  timer: IntervalTimer,
  flags: number,
  at: number,
  oldAt: number,
  type = ITIMERSPEC,
): number {
  const { it_interval, it_value } = caller.memory.get(type, at);
  timer_gettime(caller, timer, oldAt, type);
  timer.set(it_value, it_interval, (flags & TIMER_ABSTIME) !== 0);
  return 0;
}

function alarmOf({ host, process }: Caller, which = ITIMER_REAL): IntervalTimer {
  if (which === ITIMER_VIRTUAL || which === ITIMER_PROF) unsupported('a timer on processor time', 'EINVAL');
  if (which !== ITIMER_REAL) fail('EINVAL');
  const ring = (): void => send(process, signalOf(SIGNAL.SIGALRM, SI.KERNEL));
  if (!process.timers.has(ALARM_TIMER))
    process.timers.set(ALARM_TIMER, new IntervalTimer(host.clock, CLOCK.MONOTONIC, ring));
  return process.timers.get(ALARM_TIMER)!;
}

function alarm(caller: Caller, delay: number): number {
  const timer = alarmOf(caller);
  const left = timer.leftNs === 0 ? 0 : Math.max(1, Math.round(timer.leftNs / 1e9));
  timer.set((delay >>> 0) * 1e9);
  return left;
}

function timer_create({ host, process, memory }: Caller, clockId: number, eventAt: number, idAt: number): number {
  const id = host.nextId();
  const usual = { sigev_value: id, sigev_signo: SIGNAL.SIGALRM, sigev_notify: SIGEV_SIGNAL, sigev_notify_thread_id: 0 };
  const { sigev_value, sigev_signo, sigev_notify, sigev_notify_thread_id } =
    eventAt === 0 ? usual : memory.get(SIGEVENT, eventAt);
  if (sigev_notify !== SIGEV_NONE && checkedSignal(sigev_signo) === 0) fail('EINVAL');
  const thread =
    sigev_notify === SIGEV_THREAD_ID ? (host.threads.get(sigev_notify_thread_id) ?? fail('EINVAL')) : undefined;
  const ring = (): void => {
    if (sigev_notify !== SIGEV_NONE) send(process, signalOf(sigev_signo, SI.TIMER, 0, sigev_value), thread);
  };
  process.timers.set(id, new IntervalTimer(host.clock, timerClock(clockId), ring));
  return memory.write(idAt, ints(id));
}

const timerOf = ({ process }: Caller, id: number): IntervalTimer => process.timers.get(id) ?? fail('EINVAL');

function timer_delete(caller: Caller, id: number): number {
  timerOf(caller, id).set(0);
  caller.process.timers.delete(id);
  return 0;
}

function timerfd_settime(caller: Caller, fd: number, flags: number, at: number, oldAt: number): number {
  const file = caller.descriptors.getAs(TimerFile, fd);
  file.expiries = 0;
  return timer_settime(caller, file.timer, flags, at, oldAt);
}

export const TIME_CALLS: Calls = {
  clock_gettime: ['ip', clock_gettime],
  clock_getres: [
    'ip',
    ({ memory }, id, at) => (id > CLOCK.TAI ? fail('EINVAL') : memory.writeIfAsked(at, timeBytes(1))),
  ],
  gettimeofday: ['pp', gettimeofday],
  time: ['p', time],
  nanosleep: ['tp', (caller, at, leftAt) => clock_nanosleep(caller, CLOCK.MONOTONIC, 0, at, leftAt)],
  clock_nanosleep: ['ixtp', clock_nanosleep],
  alarm: ['i', alarm],
  setitimer: [
    'ipp',
    (caller, which, at, oldAt) => timer_settime(caller, alarmOf(caller, which), 0, at, oldAt, ITIMERVAL),
  ],
  getitimer: ['ip', (caller, which, at) => timer_gettime(caller, alarmOf(caller, which), at, ITIMERVAL)],
  timer_create: ['ipp', timer_create],
  timer_settime: [
    'ixpp',
    (caller, id, flags, at, oldAt) => timer_settime(caller, timerOf(caller, id), flags, at, oldAt),
  ],
  timer_gettime: ['ip', (caller, id, at) => timer_gettime(caller, timerOf(caller, id), at)],
  timer_delete: ['i', timer_delete],
  timerfd_create: [
    'ix',
    ({ host, descriptors }, id, flags) => descriptors.add(new TimerFile(host.clock, timerClock(id)), flags),
  ],
  timerfd_settime: ['fxpp', timerfd_settime],
  timerfd_gettime: ['fp', (caller, fd, at) => timer_gettime(caller, caller.descriptors.getAs(TimerFile, fd).timer, at)],
};
