import { mixString } from '../../../sim/mix.ts';
import { SECOND } from '../../../sim/time.ts';
import { unmodelled } from '../runtime/failure.ts';
import { sqlFunction } from '../sql/functions.ts';
import type { SqlFunction, Type, Value } from '../sql/relation.ts';
import { refuse } from '../sql/tree.ts';
import { RECORD_BYTES, WAL_FILE } from './instance.ts';
import type { Session } from './session.ts';
import { settingOf } from './settings.ts';
import type { Internals } from './system-views.ts';
import { Lock, MODE } from './tables/locks.ts';

type Entry = [name: string, returns: Type, takes: readonly Type[], call: (...args: never[]) => Value];

/** What a function of type `void` prints. */
const VOID = '';

export function systemFunctions(internals: Internals): Map<string, SqlFunction> {
  const entries = [ofServer, ofSessions, ofLocks, ofReplication].flatMap((group) => group(internals));
  return new Map(entries.map(([name, ...rest]) => [name, sqlFunction(...rest)]));
}

function caller({ instance, sessions }: Internals): Session {
  return sessions.get(instance.store.current.pid) ?? unmodelled('a function of sessions outside of one');
}

/** A function that is called for its effect. */
function giving<Args extends unknown[]>(value: Value, effect: (...args: Args) => unknown): (...args: Args) => Value {
  return (...args) => {
    effect(...args);
    return value;
  };
}

function prettySize(bytes: number, units: readonly string[] = ['bytes', 'kB', 'MB', 'GB', 'TB']): string {
  const fits = Math.abs(bytes) < 10_240 || units.length === 1;
  return fits ? `${Math.floor(bytes + 0.5)} ${units[0]}` : prettySize(bytes / 1_024, units.slice(1));
}

function ofServer({ instance }: Internals): Entry[] {
  const { store, service } = instance;
  const setValue = (name: string, value: number): number => {
    store.beginWrite('setval()', name, MODE.rowExclusive);
    return store.setSequence(name.replace(/^public\./, ''), value);
  };
  const tableBytes = (name: string): number => store.table(name.replace(/^public\./, '')).rows.size * RECORD_BYTES;
  return [
    ['version', 'text', [], () => 'PostgreSQL 15 (simulated)'],
    ['current_database', 'text', [], () => instance.options.database],
    ['clock_timestamp', 'timestamptz', [], () => instance.nowUs()],
    ['pg_reload_conf', 'boolean', [], giving(true, () => instance.reload())],
    ['pg_database_size', 'integer', ['text'], () => service.host.fileSizeBytes(WAL_FILE)],
    ['age', 'interval', ['timestamptz', 'timestamptz'], (later: number, earlier: number) => later - earlier],
    ['pg_size_pretty', 'text', ['numeric'], prettySize],
    ['pg_relation_size', 'integer', ['text'], tableBytes],
    ['pg_total_relation_size', 'integer', ['text'], tableBytes],
    ['setval', 'integer', ['text', 'integer'], setValue],
    // Not PostgreSQL's numbers: they only have to tell the names of advisory locks apart.
    ['hashtext', 'integer', ['text'], (text: string) => mixString(0, text) | 0],
  ];
}

function ofSessions(internals: Internals): Entry[] {
  const { instance, sessions } = internals;
  const signalling = (signal: 'terminate' | 'cancel') => (pid: number) => {
    const session = sessions.get(pid);
    if (session !== undefined) instance.service.host.reached('postgres-backend-signalled');
    session?.[signal]();
    return session !== undefined;
  };
  const sleep = (seconds: number): void => {
    const session = caller(internals);
    session.deferred.push(session.wait(['Timeout', 'PgSleep'], () => false, seconds * SECOND));
  };
  return [
    ['current_user', 'text', [], () => caller(internals).login.user],
    ['current_setting', 'text', ['text'], (name: string) => caller(internals).setting(settingOf(name))],
    ['pg_backend_pid', 'integer', [], () => caller(internals).pid],
    ['pg_terminate_backend', 'boolean', ['integer'], signalling('terminate')],
    ['pg_cancel_backend', 'boolean', ['integer'], signalling('cancel')],
    ['pg_sleep', 'text', ['numeric'], giving(VOID, sleep)],
  ];
}

function ofLocks(internals: Internals): Entry[] {
  const { store } = internals.instance;
  const forTransaction = (busy: 'wait' | 'skip') => (key: number) => store.lock('', key, MODE.exclusive, busy);
  const forSession = (busy: 'wait' | 'skip') => (key: number) => {
    const { pid, kept } = caller(internals);
    const isTaken = forTransaction(busy)(key);
    if (isTaken) kept.push(new Lock(pid, '', key, MODE.exclusive));
    return isTaken;
  };
  const unlock = (key: number): boolean => {
    const { kept } = caller(internals);
    const at = kept.findIndex(({ part }) => part === key);
    if (at >= 0) kept.splice(at, 1);
    return at >= 0;
  };
  const blockers = (pid: number): string => {
    const wanted = store.locks.wanted.get(pid);
    return `{${wanted === undefined ? '' : store.locks.blockers(wanted).join(',')}}`;
  };
  return [
    ['pg_advisory_lock', 'text', ['integer'], giving(VOID, forSession('wait'))],
    ['pg_try_advisory_lock', 'boolean', ['integer'], forSession('skip')],
    ['pg_advisory_xact_lock', 'text', ['integer'], giving(VOID, forTransaction('wait'))],
    ['pg_try_advisory_xact_lock', 'boolean', ['integer'], forTransaction('skip')],
    ['pg_advisory_unlock', 'boolean', ['integer'], unlock],
    ['pg_blocking_pids', 'text', ['integer'], blockers],
  ];
}

function ofReplication(internals: Internals): Entry[] {
  const { instance, receiver } = internals;
  const onStandby = (value: () => Value) => () => (instance.isPrimary ? null : value());
  const current = () => (instance.isPrimary ? instance.position.lsn : refuse('55000', 'recovery is in progress'));
  const promote = (): void => {
    receiver.needRecovery();
    caller(internals).deferred.push(receiver.promote());
  };
  return [
    ['pg_is_in_recovery', 'boolean', [], () => !instance.isPrimary],
    ['pg_current_wal_lsn', 'pg_lsn', [], current],
    ['pg_last_wal_receive_lsn', 'pg_lsn', [], onStandby(() => instance.position.lsn)],
    ['pg_last_wal_replay_lsn', 'pg_lsn', [], onStandby(() => instance.replayed * RECORD_BYTES)],
    [
      'pg_last_xact_replay_timestamp',
      'timestamptz',
      [],
      onStandby(() => instance.wal[instance.replayed - 1]?.atUs ?? null),
    ],
    ['pg_wal_lsn_diff', 'numeric', ['pg_lsn', 'pg_lsn'], (left: number, right: number) => left - right],
    ['pg_wal_replay_pause', 'text', [], giving(VOID, () => receiver.pauseReplay(true))],
    ['pg_wal_replay_resume', 'text', [], giving(VOID, () => receiver.pauseReplay(false))],
    ['pg_is_wal_replay_paused', 'boolean', [], onStandby(() => receiver.isReplayPaused)],
    ['pg_promote', 'boolean', [], giving(true, promote)],
  ];
}
