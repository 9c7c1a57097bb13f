import type { Message } from '../api.ts';
import type { Network } from '../network/network.ts';

/** What a handler has sent so far: nothing leaves before it has ended without an assertion. */
export class Outbox {
  private count = 0;
  /** Most handlers send one message, and a host that seldom runs would wait for the lists' memory. */
  private firstTo = 0;
  private first: Message | null = null;
  /** The others. Emptying arrays by their length would free them. */
  private readonly to: number[] = [];
  private readonly messages: Message[] = [];

  add(to: number, message: Message): void {
    const at = this.count++;
    if (at === 0) {
      this.firstTo = to;
      this.first = message;
    } else {
      this.to[at - 1] = to;
      this.messages[at - 1] = message;
    }
  }

  flush(network: Network, from: number): void {
    for (let at = 0; at < this.count; at++) {
      const to = at === 0 ? this.firstTo : this.to[at - 1];
      network.send(from, to as number, (at === 0 ? this.first : this.messages[at - 1]) as Message);
    }
    this.count = 0;
  }

  clear(): void {
    this.count = 0;
  }
}
