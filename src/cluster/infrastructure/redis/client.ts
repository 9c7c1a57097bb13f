import type { Us } from '../../../sim/time.ts';
import { failureOf } from '../runtime/failure.ts';
import type { Service } from '../runtime/service.ts';
import type { Task } from '../runtime/tasks.ts';
import { COMMAND, type Reply } from './protocol.ts';

export interface RedisClientOptions {
  /** Resolved at the first command and after each broken connection; negative when the name has no address. */
  server(): number;
  readonly timeoutUs: Us;
}

/** The one connection of a process, which its tasks share. */
export class RedisClient {
  private readonly service: Service;
  private readonly options: RedisClientOptions;
  private server = -1;

  constructor(service: Service, options: RedisClientOptions) {
    this.service = service;
    this.options = options;
  }

  *command(...words: readonly (string | number)[]): Task<Reply> {
    if (this.server < 0) this.server = this.options.server();
    try {
      return yield* this.service.call(this.server, COMMAND, words.map(String), this.options.timeoutUs);
    } catch (thrown) {
      if (failureOf(thrown).isOfNetwork) this.server = -1;
      throw thrown;
    }
  }
}
