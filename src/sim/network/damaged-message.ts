import type { Message } from '../api.ts';

/** Stands in the queue for a message that will fail its checksum on arrival. */
export class DamagedMessage implements Message {
  readonly kind: string;
  readonly tag: number;
  readonly id0: number;
  readonly id1: number;
  readonly digest: number;
  readonly sizeBytes: number;

  constructor(message: Message) {
    this.kind = message.kind;
    this.tag = message.tag;
    this.id0 = message.id0;
    this.id1 = message.id1;
    this.digest = message.digest;
    this.sizeBytes = message.sizeBytes;
  }
}
