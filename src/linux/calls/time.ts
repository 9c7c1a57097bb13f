/** Clocks, sleeping and timers. */
import { fail, ints, longs, readLong, readTime, SIGNAL, TIMESPEC, TIMEVAL, timeBytes, unsupported } from '../abi.ts';
import { IntervalTimer, isWallClock } from '../clock.ts';
import { TimerFile } from '../files/counters.ts';
import { checkedSignal, ORIGIN, send, signalOf } from '../tasks/signals.ts';
import { ALARM_TIMER } from '../tasks/tasks.ts';
import type { Outcome } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';

const [MONOTONIC, LAST_CLOCK] = [1, 11];
const ABSOLUTE = 1;
/** Linux lets a sleep end so much later, to wake several threads together. */
export const TIMER_SLACK_NS = 50_000;
/** A busy machine wakes a sleeper later still. This also spares most of the stops of runtimes that poll with short sleeps. */
const LATE_NS_MAX = 600_000;
const [NOTIFY_NOBODY, NOTIFY_THREAD] = [1, 4];

const isProcessorClock = (id: number): boolean => id < 0 || id === 2 || id === 3;

function timerClock(id: number): number {
  if (isProcessorClock(id)) unsupported('a timer on processor time', 'EINVAL');
  return id > LAST_CLOCK ? fail('EINVAL') : id;
}

function readClock({ host: { clock }, process, memory }: Caller, id: number, at: number): number {
  if (id > LAST_CLOCK) fail('EINVAL');
  return memory.write(
    at,
    isWallClock(id) ? clock.wallTime : timeBytes(isProcessorClock(id) ? process.usedNs : clock.nowNs),
  );
}

function timeOfDay({ host: { clock }, memory }: Caller, at: number, zoneAt: number): number {
  memory.writeIfAsked(zoneAt, ints(0, 0));
  return memory.writeIfAsked(at, longs(Math.floor(clock.wallUs / 1e6), clock.wallUs % 1e6));
}

function seconds({ host, memory }: Caller, at: number): number {
  const now = Math.floor(host.clock.wallUs / 1e6);
  memory.writeIfAsked(at, longs(now));
  return now;
}

function sleep({ host, memory }: Caller, id: number, flags: number, at: number, leftAt: number): Outcome {
  const { clock } = host;
  const ns = at === 0 ? fail('EFAULT') : memory.time(at);
  const endNs = flags & ABSOLUTE ? clock.whenShows(timerClock(id), ns) : clock.nowNs + ns;
  const onSignal = (): undefined =>
    void memory.writeIfAsked(flags & ABSOLUTE ? 0 : leftAt, timeBytes(Math.max(0, endNs - clock.nowNs)));
  return { deadlineNs: endNs + TIMER_SLACK_NS + host.choose('lateness', LATE_NS_MAX), signals: 'interrupt', onSignal };
}

function readTimer({ memory }: Caller, timer: IntervalTimer, at: number, unitNs = TIMESPEC): number {
  return memory.writeIfAsked(at, Buffer.concat([timeBytes(timer.intervalNs, unitNs), timeBytes(timer.leftNs, unitNs)]));
}

function setTimer(
  caller: Caller,
  timer: IntervalTimer,
  flags: number,
  at: number,
  oldAt: number,
  unitNs = TIMESPEC,
): number {
  const bytes = caller.memory.read(at, 32);
  readTimer(caller, timer, oldAt, unitNs);
  timer.set(readTime(bytes, 16, unitNs), readTime(bytes, 0, unitNs), (flags & ABSOLUTE) !== 0);
  return 0;
}

function alarmOf({ host, process }: Caller, which = 0): IntervalTimer {
  if (which === 1 || which === 2) unsupported('a timer on processor time', 'EINVAL');
  if (which !== 0) fail('EINVAL');
  const ring = (): void => send(process, signalOf(SIGNAL.SIGALRM, ORIGIN.kernel));
  if (!process.timers.has(ALARM_TIMER)) process.timers.set(ALARM_TIMER, new IntervalTimer(host.clock, MONOTONIC, ring));
  return process.timers.get(ALARM_TIMER)!;
}

function setAlarm(caller: Caller, delay: number): number {
  const timer = alarmOf(caller);
  const left = timer.leftNs === 0 ? 0 : Math.max(1, Math.round(timer.leftNs / 1e9));
  timer.set((delay >>> 0) * 1e9);
  return left;
}

function makeTimer({ host, process, memory }: Caller, clockId: number, eventAt: number, idAt: number): number {
  const id = host.nextId();
  const event = eventAt === 0 ? ints(id, 0, SIGNAL.SIGALRM, 0, 0) : memory.read(eventAt, 20);
  const [value, number, how] = [readLong(event, 0), event.readInt32LE(8), event.readInt32LE(12)];
  if (how !== NOTIFY_NOBODY && checkedSignal(number) === 0) fail('EINVAL');
  const thread = how === NOTIFY_THREAD ? (host.threads.get(event.readInt32LE(16)) ?? fail('EINVAL')) : undefined;
  const ring = (): void => {
    if (how !== NOTIFY_NOBODY) send(process, signalOf(number, ORIGIN.timer, 0, value), thread);
  };
  process.timers.set(id, new IntervalTimer(host.clock, timerClock(clockId), ring));
  return memory.write(idAt, ints(id));
}

const timerOf = ({ process }: Caller, id: number): IntervalTimer => process.timers.get(id) ?? fail('EINVAL');

function deleteTimer(caller: Caller, id: number): number {
  timerOf(caller, id).set(0);
  caller.process.timers.delete(id);
  return 0;
}

function timerFileOf({ descriptors }: Caller, fd: number): TimerFile {
  const file = descriptors.get(fd);
  return file instanceof TimerFile ? file : fail('EINVAL');
}

function setTimerFile(caller: Caller, fd: number, flags: number, at: number, oldAt: number): number {
  const file = timerFileOf(caller, fd);
  file.expiries = 0;
  return setTimer(caller, file.timer, flags, at, oldAt);
}

export const TIME_CALLS: Calls = {
  clock_gettime: ['ip', readClock],
  clock_getres: [
    'ip',
    ({ memory }, id, at) => (id > LAST_CLOCK ? fail('EINVAL') : memory.writeIfAsked(at, timeBytes(1))),
  ],
  gettimeofday: ['pp', timeOfDay],
  time: ['p', seconds],
  nanosleep: ['tp', (caller, at, leftAt) => sleep(caller, MONOTONIC, 0, at, leftAt)],
  clock_nanosleep: ['ixtp', sleep],
  alarm: ['i', setAlarm],
  setitimer: ['ipp', (caller, which, at, oldAt) => setTimer(caller, alarmOf(caller, which), 0, at, oldAt, TIMEVAL)],
  getitimer: ['ip', (caller, which, at) => readTimer(caller, alarmOf(caller, which), at, TIMEVAL)],
  timer_create: ['ipp', makeTimer],
  timer_settime: ['ixpp', (caller, id, flags, at, oldAt) => setTimer(caller, timerOf(caller, id), flags, at, oldAt)],
  timer_gettime: ['ip', (caller, id, at) => readTimer(caller, timerOf(caller, id), at)],
  timer_delete: ['i', deleteTimer],
  timerfd_create: [
    'ix',
    ({ host, descriptors }, id, flags) => descriptors.add(new TimerFile(host.clock, timerClock(id)), flags),
  ],
  timerfd_settime: ['fxpp', setTimerFile],
  timerfd_gettime: ['fp', (caller, fd, at) => readTimer(caller, timerFileOf(caller, fd).timer, at)],
};
