import { method } from '../runtime/packet.ts';

export const REDIS_PORT = 6379;

export type Reply = null | number | string | readonly Reply[];

/** The words of a command. A failure's code is the first word of the error: `OOM`, `READONLY`, `LOADING`, `ERR`. */
export const COMMAND = method<readonly string[], Reply>('redis.command');
