import { addressOf } from '../../../platform/host/host-fleet.ts';
import { unmodelled } from '../runtime/failure.ts';
import { columnsOf, type Relation, type Row } from '../sql/relation.ts';
import { type Instance, RECORD_BYTES } from './instance.ts';
import { type Receiver, SILENCE_US } from './replication.ts';
import type { Session } from './session.ts';
import { SETTINGS } from './settings.ts';
import type { Lock } from './tables/locks.ts';

/** What the views and functions of a server look at. */
export interface Internals {
  readonly instance: Instance;
  readonly receiver: Receiver;
  readonly sessions: ReadonlyMap<number, Session>;
}

type View = readonly [columns: string, rows: (internals: Internals) => Row[]];

const ACTIVITY: Readonly<View> = [
  `datname text, pid integer, usename text, application_name text, client_addr text, backend_start timestamptz,
   xact_start timestamptz, query_start timestamptz, state_change timestamptz, wait_event_type text, wait_event text,
   state text, query text, backend_type text`,
  ({ instance, sessions }) =>
    [...sessions.values()].map((session) => [
      instance.options.database,
      session.pid,
      session.login.user,
      session.login.application ?? '',
      session.client === instance.service.host.id ? null : addressOf({ id: session.client }),
      session.startedUs,
      session.transaction?.startedUs ?? null,
      session.queryStartedUs,
      session.stateChangedUs,
      ...(session.isActive ? (session.waitsFor ?? [null, null]) : ['Client', 'ClientRead']),
      session.state,
      session.sql,
      'client backend',
    ]),
];

const LOCKS: Readonly<View> = [
  'locktype text, relation text, pid integer, mode text, granted boolean',
  ({ instance }) => {
    const { held, wanted } = instance.store.locks;
    const row = (lock: Lock, granted: boolean): Row => [
      lock.type,
      lock.relation || null,
      lock.pid,
      lock.modeName,
      granted,
    ];
    // Granted row locks lie in the rows, and PostgreSQL does not list them.
    const listed = [...held.values()].flat().filter(({ type }) => type !== 'tuple');
    return [...listed.map((lock) => row(lock, true)), ...[...wanted.values()].map((lock) => row(lock, false))];
  },
];

const REPLICATION: Readonly<View> = [
  `application_name text, client_addr text, state text, sent_lsn pg_lsn, write_lsn pg_lsn, flush_lsn pg_lsn,
   replay_lsn pg_lsn, replay_lag interval, sync_state text`,
  ({ instance }) =>
    [...instance.followers]
      .filter(([, { heardUs }]) => instance.service.host.monotonicUs() - heardUs < SILENCE_US)
      .map(([id, { sent, flushed, replayed }]) => [
        'walreceiver',
        addressOf({ id }),
        'streaming',
        ...[sent, flushed, flushed, replayed].map((records) => records * RECORD_BYTES),
        instance.nowUs() - (instance.wal[replayed]?.atUs ?? instance.nowUs()),
        instance.setting('synchronous_standby_names') === '' ? 'async' : 'sync',
      ]),
];

const RECEIVER: Readonly<View> = [
  'status text, flushed_lsn pg_lsn, received_tli integer, sender_host text',
  ({ instance, receiver: { sender } }) =>
    sender < 0 ? [] : [['streaming', instance.position.lsn, instance.timeline, addressOf({ id: sender })]],
];

const TABLES: Readonly<View> = [
  'schemaname text, tablename text, tableowner text',
  ({ instance }) => [...instance.store.tables.keys()].map((name) => ['public', name, instance.options.database]),
];

const COLUMNS: Readonly<View> = [
  'table_schema text, table_name text, column_name text, ordinal_position integer, data_type text, is_nullable text',
  ({ instance }) =>
    [...instance.store.tables].flatMap(([table, { definition }]) =>
      definition.columns.map(({ name, type, notNull }, at) => [
        'public',
        table,
        name,
        at + 1,
        type,
        notNull ? 'NO' : 'YES',
      ]),
    ),
];

const DATABASES: Readonly<View> = [
  'datname text, numbackends integer, datistemplate boolean',
  ({ instance, sessions }) => [[instance.options.database, sessions.size, false]],
];

/** A row that is replaced leaves no dead one behind, so nothing is ever vacuumed. */
const TABLE_COUNTS: Readonly<View> = [
  `schemaname text, relname text, relid text, n_live_tup integer, n_dead_tup integer, last_vacuum timestamptz,
   last_autovacuum timestamptz, last_analyze timestamptz, last_autoanalyze timestamptz`,
  ({ instance }) =>
    [...instance.store.tables].map(([name, { rows }]) => ['public', name, name, rows.size, 0, null, null, null, null]),
];

const VIEWS: ReadonlyMap<string, View> = new Map([
  ['pg_catalog.pg_stat_activity', ACTIVITY],
  ['pg_catalog.pg_locks', LOCKS],
  ['pg_catalog.pg_stat_replication', REPLICATION],
  ['pg_catalog.pg_stat_wal_receiver', RECEIVER],
  ['pg_catalog.pg_database', DATABASES],
  ['pg_catalog.pg_stat_database', DATABASES],
  ['pg_catalog.pg_stat_user_tables', TABLE_COUNTS],
  ['pg_catalog.pg_statio_user_tables', TABLE_COUNTS],
  [
    'pg_catalog.pg_settings',
    ['name text, setting text', ({ instance }) => SETTINGS.map((name) => [name, instance.setting(name)])],
  ],
  ['pg_catalog.pg_replication_slots', ['slot_name text, slot_type text, active boolean, restart_lsn pg_lsn', () => []]],
  ['pg_catalog.pg_tables', TABLES],
  [
    'information_schema.tables',
    ['table_schema text, table_name text', (internals) => TABLES[1](internals).map((row) => row.slice(0, 2))],
  ],
  ['information_schema.columns', COLUMNS],
]);

export function systemView(name: string, schema: string, internals: Internals): Relation | undefined {
  const view = VIEWS.get(`${schema || 'pg_catalog'}.${name}`);
  if (view !== undefined) return { columns: columnsOf(view[0]), rows: () => view[1](internals) };
  return name.startsWith('pg_') || schema === 'information_schema' ? unmodelled(`the view ${name}`) : undefined;
}
