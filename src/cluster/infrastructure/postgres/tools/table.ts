import type { Tool } from '../../../../platform/host/tool.ts';
import { pgCtl, pgIsReady, pgRewind } from './control.ts';
import { pgDump } from './pg-dump.ts';
import { psql } from './psql.ts';

export const POSTGRES_TOOLS: readonly (readonly [string, Tool])[] = [
  ['psql', psql],
  ['pg_isready', pgIsReady],
  ['pg_dump', pgDump],
  ['pg_ctl', pgCtl],
  ['pg_rewind', pgRewind],
];
