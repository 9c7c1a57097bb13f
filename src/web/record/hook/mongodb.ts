/** Reads the commands that a process sends to MongoDB, and saves its collections. */
import { passwordsIn } from '../../databases/mongodb-passwords.ts';
import { commandIn, type SeenCommand } from '../../databases/mongodb-traffic.ts';
import type { Peer } from '../events.ts';
import { dumpedBy } from './dump.ts';
import { currentEnv } from './environment.ts';
import { logOnce, settings } from './log.ts';
import { type Store, use } from './scenes.ts';

export interface DumpOptions {
  readonly peer: Peer;
  readonly isTls: boolean;
  readonly databases: readonly string[];
  readonly login: SeenCommand['login'];
  /** SCRAM does not send the password, so it is looked for in the environment. */
  readonly passwords: readonly string[];
}

/** The databases whose documents any connection of this process has used. */
const databases = new Set<string>();

/** A driver begins with OP_QUERY or OP_MSG, in answer to no message. */
export const startsAsMongo = (chunk: Buffer): boolean =>
  chunk.length >= 16 && chunk.readInt32LE(8) === 0 && [2_004, 2_013].includes(chunk.readInt32LE(12));

export class MongoConnection implements Store {
  readonly kind = 'mongodb';
  readonly title = 'MongoDB';
  private readonly peer: Peer;
  private readonly isTls: boolean;
  private pending: Buffer = Buffer.alloc(0);
  private login: SeenCommand['login'];

  constructor(peer: Peer, isTls: boolean) {
    this.peer = peer;
    this.isTls = isTls;
  }

  sent(chunk: Buffer): void {
    this.pending = Buffer.concat([this.pending, chunk]);
    while (this.pending.length >= 16 && this.pending.length >= this.pending.readInt32LE(0)) {
      const message = this.pending.subarray(0, Math.max(16, this.pending.readInt32LE(0)));
      this.pending = this.pending.subarray(message.length);
      const command = commandIn(message);
      if (command === undefined)
        logOnce({
          kind: 'problem',
          text: 'Commands to MongoDB could not be read. Turn `compressors` off while you record.',
        });
      this.login = command?.login ?? this.login;
      if (!command?.usesData || /^(admin|config|local)$/.test(command.database)) continue;
      databases.add(command.database);
      use(this, command.write, command.values);
    }
  }

  save(): Buffer | 'huge' | null {
    const { peer, isTls, login } = this;
    const passwords = passwordsIn(Object.entries(currentEnv()), /(MONGO|DB|DATABASE).*(PASS|PWD)/i);
    const options: DumpOptions = { peer, isTls, databases: [...databases].sort(), login, passwords };
    return dumpedBy(settings.mongoDump, options, this.title);
  }
}
