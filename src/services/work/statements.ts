/** What the points that servers pass mean as work. */
import type { Counted } from '../../plan/work-marks.ts';
import { AFTER as AFTER_CALL, BEFORE as CALL } from '../../servers/outside/faults.ts';
import { POINT } from '../../servers/postgres/faults.ts';
import { BEFORE as COMMAND } from '../../servers/redis/faults.ts';

/** The commands that change keys, from the ACL category `@write` of Redis, and those that run a script. */
const REDIS_WRITE =
  /^(?:[MH]?SET\w*|PSETEX|GET(?:SET|DEL|EX)|APPEND|[HZ]?(?:INCR|DECR)\w*|[HX]?DEL\w*|UNLINK|H?P?EXPIRE(?:AT)?|H?PERSIST|RENAME\w*|COPY|MOVE|RESTORE|FLUSH\w+|HMSET|HGET(?:DEL|EX)|B?[LRSZ]M?POP\w*|[LR]PUSHX?|B?[LS]MOVE|L(?:INSERT|SET)|[LX]TRIM|[LSZ]REM\w*|(?:[SZX]|PF|GEO)ADD|PFMERGE|\w+STORE|BIT(?:OP|FIELD)|X(?:ACK\w*|GROUP|READGROUP|\w*CLAIM)|EVAL(?:SHA .*)?|FCALL)$/;
/** Drivers send these by themselves, to set up a connection or to see whether it lives. */
const CHATTER = /^(?:SELECT|SET|SHOW|BEGIN|START|COMMIT|ROLLBACK|DISCARD|LISTEN|SELECT pg_\w+|)$/;
const REDIS_CHATTER = /^(?:PING|INFO|HELLO|AUTH|CLIENT|SELECT|QUIT|COMMAND|CONFIG|REPLCONF|PSYNC)$/;

const NO_WORK: readonly string[] = [...Object.values(POINT), AFTER_CALL];

interface ServerWork {
  readonly counted: readonly Counted[];
  readonly changesData: boolean;
  readonly isChatter: boolean;
}

/** `what` is the class of a statement, as in `UPDATE orders`. Undefined for a point that is no further work. */
export function workAt(point: string, what: string): ServerWork | undefined {
  if (point === POINT.before) return { counted: ['statements'], changesData: false, isChatter: CHATTER.test(what) };
  if (point === POINT.committed) return { counted: ['commits'], changesData: true, isChatter: false };
  if (point === CALL) return { counted: ['calls'], changesData: false, isChatter: false };
  if (NO_WORK.includes(point)) return undefined;
  // Any other point shows at least that the server was reached.
  if (point !== COMMAND) return { counted: [], changesData: false, isChatter: REDIS_CHATTER.test(what) };
  const changesData = REDIS_WRITE.test(what);
  return {
    counted: changesData ? ['commands', 'writes'] : ['commands'],
    changesData,
    isChatter: REDIS_CHATTER.test(what),
  };
}
