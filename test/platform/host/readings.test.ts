import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const folder = new URL('../../../scenarios/kimberlite/', import.meta.url);
const scenarioLines = readdirSync(folder).flatMap((name) => readFileSync(new URL(name, folder), 'utf8').split('\n'));
const recorded = readFileSync(new URL('recorded/host.txt', import.meta.url), 'utf8').split('\n');

it.each([
  ['iostat -x', 'w_await', ['%util', 'aqu-sz', 'r/s', 'w/s', 'w_await']],
  ['mpstat', '%usr', ['%idle']],
  ['top -b', 'VIRT', ['%CPU']],
  ['ps aux', 'VSZ', ['RSS']],
  ['iotop', 'PRIO', ['PID', 'USER']],
])('the fields that scenarios cut out of %s are the meant columns of the real one', (call, inHeader, meant) => {
  const titles =
    recorded
      .find((line) => line.includes(inHeader))
      ?.trim()
      .split(/ +/) ?? [];
  const programs = scenarioLines.map((line) => new RegExp(`\\b${call}.*awk (.*)`).exec(line)?.[1] ?? '').join('\n');
  const read = [...programs.matchAll(/\$(\d+)/g)].map(([, field]) => titles[Number(field) - 1]);
  expect([...new Set(read)].sort()).toEqual(meant);
  for (const [, label, field] of programs.matchAll(/([^\s"]+) " \$(\d+)/g))
    expect(titles[Number(field) - 1]).toBe(label);
});
