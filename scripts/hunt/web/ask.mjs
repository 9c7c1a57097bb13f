// Each server doubles a number, and its middleware adds a header. Each client must get both through any fault.
import assert from 'node:assert';
import { setTimeout as sleep } from 'node:timers/promises';
export const url = 'http://web/double';
export async function ask(post) {
  for (let n = 1; n <= 5; n++) {
    assert.deepEqual(await post({ n }), ['yes', { n: 2 * n }]);
    await sleep(20);
  }
}
