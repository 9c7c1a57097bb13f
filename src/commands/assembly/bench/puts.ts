import { Agent, request } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const WRITERS = 16;
const ATTEMPTS = 300;

function put(url: string, agent: Agent, number: number): Promise<boolean> {
  return new Promise((resolve) => {
    request(`${url}/v3/kv/put`, { method: 'POST', agent }, (response) => {
      response.resume().on('close', () => resolve(response.statusCode === 200));
    })
      .on('error', () => resolve(false))
      .end(JSON.stringify({ key: btoa(`key ${number % 100}`), value: btoa(`value ${number}`) }));
  });
}

/** Makes `count` puts on the nodes of etcd. Each writer sends its next one as soon as it has an answer. */
export async function makePuts(urls: readonly string[], count: number): Promise<void> {
  const agent = new Agent({ keepAlive: true });
  let left = count;
  async function write(url: string): Promise<void> {
    while (left-- > 0) {
      for (let attempt = 1; !(await put(url, agent, left)); attempt++) {
        if (attempt === ATTEMPTS) throw new Error(`${url} takes no puts`);
        await sleep(100);
      }
    }
  }
  await Promise.all(Array.from({ length: WRITERS }, (_, index) => write(urls[index % urls.length]!)));
  agent.destroy();
}
