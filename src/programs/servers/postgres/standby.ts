import { Fields, int16, message, typeOf } from './wire.ts';

/** On PGlite, a session on a standby is a read-only session on the one server. */

const PRIMARY_ONLY = /^\s*(LISTEN|NOTIFY)\b/i;

export function readOnlyStartup(startup: Buffer): Buffer {
  return message('', startup.subarray(4, -1), 'default_transaction_read_only', 'on', '');
}

/** Read-only sessions may listen and notify, and those of a standby may not. The backend itself raises the error. */
export function asOnStandby(request: Buffer): Buffer {
  const type = typeOf(request);
  if (type !== 'Q' && type !== 'P') return request;
  const fields = new Fields(request);
  const name = type === 'P' ? fields.text() : '';
  const verb = PRIMARY_ONLY.exec(fields.text())?.[1]?.toUpperCase();
  if (verb === undefined) return request;
  const raise = `DO $$ BEGIN RAISE 'cannot execute ${verb} during recovery' USING ERRCODE = '25006'; END $$`;
  return type === 'Q' ? message('Q', raise) : message('P', name, raise, int16(0));
}
