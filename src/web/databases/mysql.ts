import type { ServerPart } from '../../system/definition/servers.ts';
import type { MysqlOptions } from './mysql-options.ts';

/** A real MySQL as an entry of `services`. Programs reach it at `mysql://USER@NAME/DATABASE`, with any user and password. */
export function mysql(options: MysqlOptions = {}): ServerPart {
  return {
    server: 'mysql',
    options,
    prepare: async (host, _, startMs, loading) =>
      (await import('./prepare-mysql.ts')).prepareMysql(host, options, startMs, loading),
  };
}
