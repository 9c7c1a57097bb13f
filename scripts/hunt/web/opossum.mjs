// A circuit that has opened must close again, and a limiter must keep its distance between calls.
import { setTimeout as sleep } from 'node:timers/promises';
import Agent from 'agentkeepalive';
import Bottleneck from 'bottleneck';
import { always } from 'firedrill/node';
import fetch from 'node-fetch';
import Breaker from 'opossum';
import { ask, url } from './ask.mjs';

const agent = new Agent({ timeout: 1000 });
const limiter = new Bottleneck({ minTime: 50, maxConcurrent: 1 });
let lastMs = -Infinity;

async function post(body) {
  always('calls are apart', performance.now() - lastMs >= 45);
  lastMs = performance.now();
  const response = await fetch(url, { method: 'POST', agent, body: JSON.stringify(body) });
  return [response.headers.get('x-seen'), await response.json()];
}

const breaker = new Breaker(limiter.wrap(post), { timeout: 500, resetTimeout: 1000 });
const insist = (body) => breaker.fire(body).catch(() => sleep(200).then(() => insist(body)));
await ask(insist);
