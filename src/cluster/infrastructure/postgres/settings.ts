import type { VariableSetStmt } from 'libpg-query';
import { namesOf } from '../../../platform/host/documents.ts';
import { parseDurationUs } from '../../../platform/host/wall-time.ts';
import { MS, type Us } from '../../../sim/time.ts';
import { unmodelled } from '../runtime/failure.ts';
import { literal } from '../sql/expression.ts';
import { topFrame } from '../sql/scope.ts';
import { inner, refuse } from '../sql/tree.ts';
import type { PostgresOptions } from './options.ts';

const DURATION = /^\d{1,9} ?(ms|s|min|h|d)?$/;

/** The settings that have an effect in the model, with the values that each takes. */
const FORMS = {
  statement_timeout: DURATION,
  lock_timeout: DURATION,
  idle_in_transaction_session_timeout: DURATION,
  default_transaction_read_only: /^(on|off)$/,
  synchronous_commit: /^(on|local|off)$/,
  synchronous_standby_names: /^[^(]*$|^(any |first )?1 ?\(/i,
  max_connections: /^\d+$/,
} as const;

export type Setting = keyof typeof FORMS;

export const SETTINGS = namesOf(FORMS) as readonly Setting[];

export function settingOf(name = 'ALL'): Setting {
  return Object.hasOwn(FORMS, name) ? (name as Setting) : unmodelled(`the setting ${name}`);
}

export function defaultOf(name: Setting, options: PostgresOptions): string {
  switch (name) {
    case 'max_connections':
      return String(options.maxConnections ?? 100);
    case 'synchronous_standby_names':
      return options.synchronous === true ? '*' : '';
    case 'synchronous_commit':
      return 'on';
    case 'default_transaction_read_only':
      return 'off';
    case 'idle_in_transaction_session_timeout':
      return String(Math.ceil((options.idleInTransactionUs ?? 0) / MS));
    default:
      return '0';
  }
}

/** What SET assigns; null for RESET. */
export function assignmentOf({ name, args, is_local }: VariableSetStmt = {}): [Setting, string | null] {
  const setting = settingOf(name);
  if (is_local === true) unmodelled('SET LOCAL');
  if (args === undefined) return [setting, null];
  const value = String(literal(inner(args[0], 'A_Const')).at(topFrame([])))
    .replace(/^true$/, 'on')
    .replace(/^false$/, 'off');
  if (FORMS[setting].test(value)) return [setting, value];
  if (setting.startsWith('synchronous')) unmodelled(`${setting} = ${value}`);
  return refuse('22023', `invalid value for parameter "${setting}": "${value}"`);
}

/** A bare number counts milliseconds, and 0 is no limit. */
export function limitUs(value: string): Us {
  return (/\d$/.test(value) ? Number(value) * MS : parseDurationUs(value)) || Number.POSITIVE_INFINITY;
}
