import type { Store } from '../store.ts';
import { BEFORE } from './faults.ts';

/** The commands that change keys, from the ACL category `@write` of Redis, and those that run a script. */
const WRITE =
  /^(?:[MH]?SET\w*|PSETEX|GET(?:SET|DEL|EX)|APPEND|[HZ]?(?:INCR|DECR)\w*|[HX]?DEL\w*|UNLINK|H?P?EXPIRE(?:AT)?|H?PERSIST|RENAME\w*|COPY|MOVE|RESTORE|FLUSH\w+|HMSET|HGET(?:DEL|EX)|B?[LRSZ]M?POP\w*|[LR]PUSHX?|B?[LS]MOVE|L(?:INSERT|SET)|[LX]TRIM|[LSZ]REM\w*|(?:[SZX]|PF|GEO)ADD|PFMERGE|\w+STORE|BIT(?:OP|FIELD)|X(?:ACK\w*|GROUP|READGROUP|\w*CLAIM)|EVAL(?:SHA .*)?|FCALL)$/;
const CHATTER = /^(?:PING|INFO|HELLO|AUTH|CLIENT|SELECT|QUIT|COMMAND|CONFIG|REPLCONF|PSYNC)$/;
const ON_KEY =
  /^(?:get|hget|hgetall|exists|sismember|zscore|(set|hset|del|incr|incrby|decr|decrby|[lr]push|sadd|zadd))\s+"?([^\s"]+)/i;

export const REDIS_STORE: Store = {
  mixesSessions: true,
  workAt(point, what) {
    const isChatter = CHATTER.test(what);
    if (point !== BEFORE) return { counted: [], changesData: false, isChatter };
    const changesData = WRITE.test(what);
    return { counted: changesData ? ['commands', 'writes'] : ['commands'], changesData, isChatter };
  },
  touched(text, outcome) {
    const [, write, table] = ON_KEY.exec(text) ?? [];
    const isIdle = write?.toLowerCase() === 'del' && /(^| )0$/.test(outcome);
    return table === undefined || isIdle ? undefined : { table, writes: write !== undefined };
  },
};
