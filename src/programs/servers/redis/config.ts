import { z } from 'zod';
import { UserError } from '../../../plan/user-error.ts';
import type { RedisOptions } from './options.ts';

export const PORT = 6379;

/** Settings that would reach the real machine, or make the server depend on it. Neither `config` nor CONFIG SET may name them. */
export const FIXED_SETTINGS =
  /^(port|bind|unixsocket.*|tls-.*|rdma-.*|dir|logfile|pidfile|dbfilename|append(dir|file)name|aclfile|include|loadmodule|rename-command|daemonize|supervised|syslog-.*|enable-.*|cluster-.*|io-threads.*|activedefrag|jemalloc-bg-thread|oom-score-adj.*|.*cpulist|watchdog-period|repl-diskless-.*|.*rdb-channel|dual-channel.*|set-proc-title|locale-collate)$/i;

/** These change nothing: commands take no time, the network has no queue or marks, and the server gets no signal. */
const WITHOUT_EFFECT =
  /^(slowlog-.*|commandlog-execution-.*|latency-.*|busy-reply-threshold|lua-time-limit|tcp-backlog|socket-mark-id|bind-source-addr|repl-disable-tcp-nodelay|no-appendfsync-on-rewrite|.*-incremental-fsync|shutdown-.*|loglevel|active-defrag-.*|mptcp|repl-mptcp|rdb-key-save-delay|key-load-delay)$/;

/** Settings that have an option of their own. */
const OWN_OPTION = /^(appendonly|appendfsync|replicaof|slaveof)$/i;

const PERSISTENCE = {
  none: ['save ""'],
  // Without a line `save`, the server takes snapshots by its own defaults.
  rdb: [],
  everysec: ['save ""', 'appendonly yes', 'appendfsync everysec'],
  always: ['save ""', 'appendonly yes', 'appendfsync always'],
};

const COMMON = [
  'bind 0.0.0.0',
  'protected-mode no',
  'logfile log',
  'loglevel warning',
  'set-proc-title no',
  'jemalloc-bg-thread no',
  // A child process runs to its end before the server goes on, so it cannot stream a snapshot through a pipe.
  'repl-diskless-sync no',
  // The usual limit of 1,024 open files allows so many. A higher number would be lowered on some machines only.
  'maxclients 990',
];

const SETTING = z
  .string()
  .regex(/^[a-z][a-z0-9-]*$/, 'expected the name of a setting of redis.conf, in lower case')
  .refine((name) => !FIXED_SETTINGS.test(name), 'this setting cannot be changed inside a simulation')
  .refine((name) => !OWN_OPTION.test(name), 'use the option `persist` or `replicaOf` for this');

const FORM = z.strictObject({
  persist: z.enum(['none', 'rdb', 'everysec', 'always']).default('always'),
  replicaOf: z.string().optional(),
  port: z.int().min(1).max(65_535).default(PORT),
  config: z.record(SETTING, z.union([z.number(), z.string().regex(/^\P{Cc}*$/u, 'expected one line')])).default({}),
  bin: z.string().optional(),
});

export type Settings = z.infer<typeof FORM>;

export function settingsOf(host: string, options: RedisOptions): Settings {
  const { data, error } = FORM.safeParse(options);
  if (data !== undefined) return data;
  const lines = error.issues.map((issue) => {
    const message = issue.code === 'invalid_key' ? issue.issues[0]?.message : issue.message;
    return [`redis() of ${host}`, issue.path.join('.'), message].filter(Boolean).join(': ');
  });
  throw new UserError(lines.join('\n'), 'docs/guides/redis.md lists the options');
}

/** With this line the server would stay down after a power loss, until somebody repairs its file. So it is left out. */
const needsRepair = ([name, value]: [string, unknown]): boolean =>
  name === 'aof-load-truncated' && /no/i.test(`${value}`);

export function notSimulated({ config }: Settings): string[] {
  return Object.entries(config).flatMap((entry) =>
    WITHOUT_EFFECT.test(entry[0]) || needsRepair(entry) ? entry[0] : [],
  );
}

/** The text of redis.conf. `primaryPort` is the port of the service that `replicaOf` names. */
export function configText({ persist, replicaOf, port, config }: Settings, primaryPort: number): string {
  const replication = replicaOf === undefined ? [] : [`replicaof ${replicaOf} ${primaryPort}`];
  const persistence = PERSISTENCE[persist].filter((line) => !('save' in config && line.startsWith('save')));
  const own = Object.entries(config)
    .filter((entry) => !needsRepair(entry))
    .map(([name, value]) => `${name} ${value === '' ? '""' : value}`);
  return `${[`port ${port}`, ...COMMON, ...persistence, ...replication, ...own].join('\n')}\n`;
}
