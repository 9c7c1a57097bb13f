import { existsSync, readFileSync } from 'node:fs';
import { performance } from 'node:perf_hooks';
import { cpuUsage } from 'node:process';

/** The CPU time of the child processes that have ended. The threads of Linux programs are among them. */
function childrensSeconds(): number {
  if (!existsSync('/proc/self/stat')) return 0;
  const [userTicks, systemTicks] = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)!.split(' ').slice(13);
  return (Number(userTicks) + Number(systemTicks)) / 100;
}

/** Starts a watch that tells wall and CPU seconds, the CPU with that of V8's own threads and of Linux programs. */
export function watch(): () => { readonly seconds: number; readonly cpuSeconds: number } {
  const start = performance.now();
  const cpu = cpuUsage();
  const ofChildren = childrensSeconds();
  return () => {
    const { user, system } = cpuUsage(cpu);
    const cpuSeconds = (user + system) / 1_000_000 + childrensSeconds() - ofChildren;
    return { seconds: (performance.now() - start) / 1_000, cpuSeconds };
  };
}
