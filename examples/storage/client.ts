// Writes and reads; with the argument `audit` it only reads. What fails has an unknown outcome.
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { operation } from 'firedrill/probes';

const KEYS = ['a', 'b', 'd'];

async function ask(key: string, options: RequestInit = {}): Promise<string | null> {
  const response = await fetch(`http://db:5432/${key}`, { ...options, signal: AbortSignal.timeout(500) });
  if (!response.ok) throw new Error(`status ${response.status}`);
  return ((await response.json()) as string | null)?.trim() ?? null;
}

const get = (key: string) => operation({ op: 'get', key }, () => ask(key));
// Padded, so that a page spans several sectors.
const put = (key: string, value: string) =>
  operation({ op: 'put', key, value }, () => ask(key, { method: 'PUT', body: value.padStart(900) }));

if (process.argv[2] === 'audit') for (const key of KEYS) await get(key);
else {
  for (let count = 0; count < 8; count++) {
    const key = KEYS[Math.floor(Math.random() * KEYS.length)] as string;
    await (Math.random() < 0.7 ? put(key, `${hostname()}-${count}`) : get(key)).catch(() => sleep(500));
  }
}
