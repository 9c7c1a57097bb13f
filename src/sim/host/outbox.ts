import type { Message } from '../api.ts';
import type { Network } from '../network/network.ts';

/** What a handler has sent so far: nothing leaves before it has ended without an assertion. */
export class Outbox {
  /** The first `count` entries of both lists hold. Emptying arrays by their length would free them. */
  private count = 0;
  private readonly to: number[] = [];
  private readonly messages: Message[] = [];

  add(to: number, message: Message): void {
    const at = this.count++;
    this.to[at] = to;
    this.messages[at] = message;
  }

  list(): { readonly to: number; readonly message: Message }[] {
    const sent = [];
    for (let at = 0; at < this.count; at++)
      sent.push({ to: this.to[at] as number, message: this.messages[at] as Message });
    return sent;
  }

  flush(network: Network, from: number): void {
    for (let at = 0; at < this.count; at++) network.send(from, this.to[at] as number, this.messages[at] as Message);
    this.count = 0;
  }

  clear(): void {
    this.count = 0;
  }
}
