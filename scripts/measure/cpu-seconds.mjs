import { globSync, readFileSync } from 'node:fs';

/** A process that has ended counts for the one that has waited for it. Linux gives hundredths of a second. */
export function cpuSeconds(pid = process.pid) {
  try {
    const ticks = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1).split(' ').slice(11, 15);
    const lists = globSync(`/proc/${pid}/task/*/children`).map((file) => readFileSync(file, 'utf8'));
    const children = lists.join(' ').split(' ').filter(Boolean);
    return [...ticks.map((each) => each / 100), ...children.map(cpuSeconds)].reduce((sum, each) => sum + each);
  } catch {
    return 0;
  }
}
